/**
 * Checks notifications to receivers that are down, slow or failing. A real node must deliver the alert afterwards, under
 * one ID, also after a 429 or 500, and must evaluate the rule at every tick meanwhile. Exits with code 1 otherwise.
 *
 *     npm run tool -- check-notify
 */

import { appendFileSync, writeFileSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { Notification } from "../../src/analysis/rules/notification.js";
import { TailCluster } from "../../test/support/clusters/tail-cluster.js";
import { freePort, runClient } from "../../test/support/node-process.js";
import { until } from "../../test/support/polling.js";
import { onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run tool -- check-notify [options]

  --seconds N    how long the receivers fail, from the first error in the log (default 60)
`;
const EVERY_MS = 2_000;

/** How each receiver responds until the outage ends. `down` does not listen. */
const FAULTS: Readonly<Record<string, (response: ServerResponse) => unknown>> = {
  down: () => undefined,
  slow: () => undefined,
  limited: (response) => response.writeHead(429, { "retry-after": "7" }).end(),
  failing: (response) => response.writeHead(500).end(),
};

async function startReceiver(name: string, endsAtMs: () => number) {
  const port = await freePort();
  const accepted: (Notification & { readonly atMs: number })[] = [];
  const server = createServer(async (request, response) => {
    const body = (await json(request)) as Notification;
    if (name in FAULTS && Date.now() < endsAtMs()) return FAULTS[name]?.(response);
    accepted.push({ ...body, atMs: Date.now() });
    return response.end();
  });
  const listen = (): unknown => server.listen(port, "127.0.0.1").unref();
  if (name !== "down") listen();
  return { name, webhook: `http://127.0.0.1:${port}/`, accepted, listen };
}

await run("check-notify", async () => {
  const flags = readFlags(HELP, { seconds: { type: "string", default: "60" } });
  const outageMs = 1000 * wholeNumber("--seconds", flags.seconds, 1);
  let endsAtMs = Number.POSITIVE_INFINITY;
  const receivers = await Promise.all(
    ["healthy", ...Object.keys(FAULTS)].map((name) => startReceiver(name, () => endsAtMs)),
  );
  const cluster = new TailCluster();
  onSignals((code) => void cluster.close().finally(() => process.exit(code)));
  try {
    const write = (level: string): void =>
      appendFileSync(
        join(cluster.logs("web-1"), "app.log"),
        `${JSON.stringify({ time: new Date(), level, message: "checkout" })}\n`,
      );
    write("info");
    const { grpc } = await cluster.start("web-1");
    const file = join(cluster.directory, "rules.yaml");
    const notify = receivers.map(({ name }) => name);
    const rule = {
      name: "errors",
      search: "level:error",
      sources: "web",
      every: `${EVERY_MS}ms`,
      window: "10s",
      above: 0,
      notify,
    };
    writeFileSync(
      file,
      JSON.stringify({ receivers: receivers.map(({ name, webhook }) => ({ name, webhook })), rules: [rule] }),
    );
    const applied = await runClient(["alerts", "apply", file, "--node", grpc]);
    if (applied.code !== 0) throw new ScriptError(applied.stderr);
    write("error");
    endsAtMs = Date.now() + outageMs;
    await sleep(outageMs);
    receivers.find(({ name }) => name === "down")?.listen();
    const listed = await runClient(["alerts", "list", "--node", grpc, "--output", "json"]);
    const [{ recent }] = JSON.parse(listed.stdout) as [{ readonly recent: readonly { readonly time: string }[] }];
    const ticksMs = recent.map(({ time }) => Date.parse(time));
    const gapMs = Math.max(...ticksMs.slice(1).map((ms, index) => ms - (ticksMs[index] ?? ms)));
    process.stdout.write(`during the outage: ${ticksMs.length} ticks, at most ${gapMs / 1000} s apart\n`);
    await until(
      () => receivers.every(({ accepted }) => accepted.at(-1)?.state === "resolved"),
      () => receivers,
    );
    for (const { name, accepted } of receivers) {
      const arrivals = accepted.map(
        ({ state, atMs }) => `${state} after ${Math.round((atMs - endsAtMs + outageMs) / 1000)} s`,
      );
      process.stdout.write(`${name}: ${arrivals.join(", ")}\n`);
    }
    const ids = new Set(receivers.flatMap(({ accepted }) => accepted.map(({ id }) => id)));
    const isComplete = receivers.every(({ accepted }) => accepted[0]?.state === "firing");
    const isTimely = gapMs === EVERY_MS && ticksMs.length >= Math.min(100, outageMs / EVERY_MS - 3);
    if (ids.size !== 1 || !isComplete || !isTimely) process.exitCode = 1;
  } finally {
    await cluster.close();
  }
});
