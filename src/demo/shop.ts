/** Simulates the requests, failures and deployments of a small shop. */

import type { SeededRandom } from "../base/seeded-random.js";
import { HOUR_MS, MINUTE_MS } from "../base/time-units.js";
import type { LogEvent } from "./log-event.js";
import { ATTRIBUTES, type Attributes, type Fault, NODES, type Plan, pick } from "./scenarios.js";

const BACKGROUND: readonly Fault[] = [
  { status: 504, message: "inventory lookup # timed out" },
  { status: 500, message: "order # is locked by another request" },
];
const CRAWLER = "PriceCrawler/2.0";

export class Shop {
  readonly #plan: Plan;
  readonly #random: SeededRandom;

  constructor(plan: Plan, random: SeededRandom) {
    this.#plan = plan;
    this.#random = random;
  }

  /** Returns the events of a period in order. */
  events(fromMs: number, untilMs: number, requestsPerMinute: number): readonly LogEvent[] {
    const { scenario, onsetMs, affected } = this.#plan;
    const events = this.#deployEvents().filter(({ timeMs }) => timeMs >= fromMs && timeMs < untilMs);
    for (let timeMs = fromMs; ; ) {
      const load = 1 + 0.6 * Math.cos((2 * Math.PI * (timeMs / HOUR_MS - 14)) / 24);
      const isSurge = scenario === "surge" && timeMs >= onsetMs - MINUTE_MS;
      timeMs += (this.#exponential() * MINUTE_MS) / (requestsPerMinute * load * (isSurge ? 3 : 1));
      if (timeMs >= untilMs) break;
      events.push(...this.#request(Math.floor(timeMs), load, isSurge && this.#random.chance(2 / 3)));
    }
    const isLost = ({ node, timeMs }: LogEvent): boolean =>
      scenario === "silent" && node === affected.node && timeMs > onsetMs;
    return events.filter((event) => !isLost(event)).sort((left, right) => left.timeMs - right.timeMs);
  }

  #exponential(): number {
    return -Math.log(1 - this.#random.next() / 2 ** 32);
  }

  #deployEvents(): LogEvent[] {
    return this.#plan.deploys.flatMap(({ node, timeMs, version }): LogEvent[] => {
      const event = { node, version, level: "info" } as const;
      const warning = "unknown setting DB_POOL_SIZE=40 ignored; DB_POOL_MAX defaults to 2";
      return [
        { ...event, timeMs: timeMs - 7000, program: "deploy[812]", message: `installing shop ${version}` },
        { ...event, timeMs: timeMs - 1000, program: "systemd[1]", message: "Restarted shop.service" },
        ...(version === this.#plan.affected.version
          ? [{ ...event, timeMs, level: "warn", message: warning } as const]
          : []),
        { ...event, timeMs, message: "listening on port 3000" },
      ];
    });
  }

  #attributes(timeMs: number, isCrawler: boolean): Attributes {
    const [random, { deploys, affected }] = [this.#random, this.#plan];
    const node = pick(random, NODES);
    // The affected tenant is a large one, with 3% of the requests.
    const tenant = (random.chance(0.03) && affected.tenant) || `t-${random.between(1000, 5999)}`;
    return {
      ...{ node, tenant, region: pick(random, ATTRIBUTES.region), plan: pick(random, ATTRIBUTES.plan) },
      ...{ path: pick(random, ATTRIBUTES.path), user_agent: isCrawler ? CRAWLER : pick(random, ATTRIBUTES.user_agent) },
      version: deploys.findLast((deploy) => deploy.node === node && deploy.timeMs <= timeMs)?.version ?? "4.17.3",
    };
  }

  #faultOf(timeMs: number, node: string, isAffected: boolean): Fault | undefined {
    const [random, { scenario, fault, burst, onsetMs, recoveryMs }] = [this.#random, this.#plan];
    const failing = { healthy: 0, slow: 0, silent: 0, spike: 0.5, ramp: (timeMs - onsetMs) / (recoveryMs - onsetMs) }[
      scenario as string
    ];
    // A tenant's failures have no message of their own.
    if (isAffected && random.chance(failing ?? 0.8)) return scenario === "tenant" ? BACKGROUND[0] : fault;
    const isBurst = burst?.node === node && timeMs >= burst.fromMs && timeMs < burst.untilMs;
    return random.chance(isBurst ? 0.4 : scenario === "tenant" ? 0.03 : 0.004) ? pick(random, BACKGROUND) : undefined;
  }

  #request(timeMs: number, load: number, isCrawler: boolean): LogEvent[] {
    const [random, { scenario, affected, onsetMs, recoveryMs }] = [this.#random, this.#plan];
    const attributes = this.#attributes(timeMs, isCrawler);
    const { node, version, path } = attributes;
    const hasValues = Object.entries(affected).every(
      ([field, value]) => attributes[field as keyof Attributes] === value,
    );
    const isAffected = hasValues && timeMs >= onsetMs && timeMs < recoveryMs;
    const fault = this.#faultOf(timeMs, node, isAffected);
    const usualMs = (20 + 40 * this.#exponential()) * (0.8 + 0.2 * load) * (random.chance(0.003) ? 25 : 1);
    const request = {
      ...{
        attributes,
        id: random.next().toString(16).padStart(8, "0"),
        url: path.replace(":id", String(random.between(100, 9999))),
      },
      client: isCrawler ? "192.0.2.66" : `${pick(random, ["198.51.100", "203.0.113"])}.${random.between(1, 254)}`,
      status: fault?.status ?? (random.chance(0.02) ? 404 : 200),
      durationMs: Math.round(usualMs + (scenario === "slow" && isAffected ? random.between(1000, 3000) : 0)),
    };
    const fill = (text: string): string => text.replace("#", String(random.between(100, 9999)));
    const number = fault === undefined ? 0 : random.between(100, 9999);
    const waitedMs = this.#plan.failuresWait === true && fault === this.#plan.fault ? number : 0;
    const event = { timeMs, node, version, level: "info" } as const;
    return [
      {
        ...event,
        request: { ...request, waitedMs, durationMs: request.durationMs + waitedMs },
        ...(fault
          ? { level: "error", message: fault.message.replace("#", String(number)) }
          : { message: "request served" }),
      },
      ...(random.chance(0.01) ? [{ ...event, level: "warn", message: fill("cache entry # is stale") } as const] : []),
      ...(random.chance(0.02) ? [{ ...event, program: fill("CRON[#]"), message: "(root) CMD (rotate-sessions)" }] : []),
    ];
  }
}
