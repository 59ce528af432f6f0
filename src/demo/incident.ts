/** Generates the logs of three machines with one planted incident. The same options give the same bytes. */

import { SeededRandom } from "../base/seeded-random.js";
import { HOUR_MS } from "../base/time-units.js";
import { type FormatName, RECORD_FORMATS } from "./record-formats.js";
import { NODES, type Plan, planIncident, type Scenario } from "./scenarios.js";
import { Shop } from "./shop.js";

export interface IncidentOptions {
  readonly scenario: Scenario;
  readonly seed: number;
  /** The time at which the logs end. */
  readonly endMs?: number;
  /** Simulates the time of day before this time, and shifts the timestamps. Only they then depend on `endMs`. */
  readonly simulatedEndMs?: number;
  readonly hours?: number;
  /** The daily mean over all machines. The rate is 60% higher at 14:00 UTC, and 60% lower at night. */
  readonly requestsPerMinute?: number;
  /** At most one of `json`, `traced`, `logfmt` and `text`. */
  readonly formats?: readonly FormatName[];
  /** Replaces these parts of the scenario's plan. */
  readonly plan?: Partial<Pick<Plan, "burst" | "failuresWait">>;
}

export const DEFAULT_INCIDENT = {
  endMs: Date.UTC(2026, 2, 10, 14, 20),
  hours: 6,
  requestsPerMinute: 120,
  formats: ["access", "json", "syslog"],
} as const;

export interface Truth {
  readonly scenario: Scenario;
  /** Null for healthy logs. */
  readonly onset: string | null;
  /** The values that the affected requests have, as far as the logs show them. */
  readonly values: Readonly<Record<string, string>>;
  /** The message of the failures, with `<*>` for its number. */
  readonly pattern: string;
}

export interface LogText {
  /** One of {@link Incident.files}. */
  readonly file: string;
  /** Whole lines, or nothing. */
  readonly text: string;
}

export interface Incident {
  readonly truth: Truth;
  /** Relative paths, such as `web-1/app.log`. */
  readonly files: readonly string[];
  /**
   * Continues the logs from the previous call, an hour at a time. An incident that lasts until `endMs` goes on after it.
   * The default for `untilMs` is `endMs`.
   */
  textUntil(untilMs?: number): Iterable<LogText>;
}

export function generateIncident(given: IncidentOptions): Incident {
  const options = { ...DEFAULT_INCIDENT, ...given };
  const { scenario, seed, hours, requestsPerMinute, formats } = options;
  const endMs = options.simulatedEndMs ?? options.endMs;
  const shiftMs = options.endMs - endMs;
  const startMs = endMs - hours * HOUR_MS;
  const random = new SeededRandom(seed);
  const hasApplication = formats.some((name) => RECORD_FORMATS[name].file === "app.log");
  const fields = hasApplication ? (["region", "plan", "path"] as const) : (["path"] as const);
  const plan = { ...planIncident(scenario, random, { startMs, endMs }, fields), ...options.plan };
  const shop = new Shop(plan, random);
  const later = new Shop(plan.recoveryMs < endMs ? plan : { ...plan, recoveryMs: Number.POSITIVE_INFINITY }, random);
  const logs = NODES.flatMap((node) =>
    formats.map((name) => ({ node, line: RECORD_FORMATS[name].line, file: `${node}/${RECORD_FORMATS[name].file}` })),
  );
  let doneMs = startMs;
  function* textUntil(untilMs: number = options.endMs): Iterable<LogText> {
    while (doneMs < untilMs - shiftMs) {
      const [writer, limitMs] = doneMs < endMs ? [shop, endMs] : [later, Number.POSITIVE_INFINITY];
      const nextMs = Math.min(untilMs - shiftMs, doneMs + HOUR_MS, limitMs);
      const events = writer
        .events(doneMs, nextMs, requestsPerMinute)
        .map((event) => ({ ...event, timeMs: event.timeMs + shiftMs }));
      doneMs = nextMs;
      for (const { node, line, file } of logs) {
        const lines = events.flatMap((event) => (event.node === node && line(event)) || []);
        yield { file, text: lines.map((text) => `${text}\n`).join("") };
      }
    }
  }
  const shown = Object.entries(plan.affected).filter(
    ([field]) => hasApplication || field === "node" || field === "path",
  );
  const onset = scenario === "healthy" ? null : new Date(plan.onsetMs + shiftMs).toISOString();
  return {
    truth: { scenario, onset, values: Object.fromEntries(shown), pattern: plan.fault.message.replace("#", "<*>") },
    files: logs.map(({ file }) => file),
    textUntil,
  };
}
