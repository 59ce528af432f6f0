/** Sends requests with Poisson arrivals. The rate does not drop when the servers are slow, as with independent users. */

import { setMaxListeners } from "node:events";
import { request } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import type { SeededRandom } from "../../../../src/base/seeded-random.js";
import { drawOne } from "./draw.js";
import type { Request } from "./stack.js";

const REQUESTS_PER_SECOND = 5;
const TIMEOUT_MS = 30_000;
/** A few users leave a page that does not load at once. */
const SHORT_TIMEOUT = { probability: 0.03, ms: 800 };

const USER_AGENTS = [
  "Mozilla/5.0 (X11; Linux x86_64; rv:133.0) Gecko/20100101 Firefox/133.0",
  "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/131.0.0.0 Safari/537.36",
  "Mozilla/5.0 (iPhone; CPU iPhone OS 17_6 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Mobile/15E148",
];

function send(port: number, { method, path, body }: Request, random: SeededRandom, signal: AbortSignal): void {
  const headers = {
    host: "shop.example.com",
    "user-agent": drawOne(random, USER_AGENTS),
    // The proxies log this address, from a range reserved for documentation, as the client.
    "x-forwarded-for": `203.0.113.${random.between(1, 120)}`,
    ...(body && { "content-type": "application/json", accept: "application/json" }),
  };
  const timeout = random.chance(SHORT_TIMEOUT.probability) ? SHORT_TIMEOUT.ms : TIMEOUT_MS;
  const outgoing = request({ host: "127.0.0.1", port, method, path, headers, timeout, signal, agent: false });
  outgoing.on("response", (response) => response.resume());
  outgoing.on("timeout", () => outgoing.destroy());
  // Failures are expected, and the servers log them.
  outgoing.on("error", () => undefined);
  outgoing.end(body && JSON.stringify(body));
}

/** Sends requests to a loopback port until `signal` aborts. */
export async function sendTraffic(
  port: number,
  drawRequest: (random: SeededRandom) => Request,
  random: SeededRandom,
  signal: AbortSignal,
): Promise<void> {
  setMaxListeners(0, signal);
  while (!signal.aborted) {
    send(port, drawRequest(random), random, signal);
    const uniform = (random.next() + 1) / 2 ** 32;
    await sleep((-Math.log(uniform) * 1000) / REQUESTS_PER_SECOND);
  }
}
