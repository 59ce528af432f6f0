/** Defines the rules, and checks that each incident is notified and that nothing else fires. */

import { clockText, type Finding } from "./model.js";

/** A rule matches the lines that contain its name. */
export const RULES = Array.from({ length: 20 }, (_, index) => `incident${String(index).padStart(2, "0")}`);
export const WEBHOOK_PATH = "canary-receiver";
/** The plan's spacing multiplies both. */
const EVERY_MS = 10_000;
const WINDOW_MS = 30_000;

/** Returns the file for `logmr alerts apply`. Two rules are SQL, and half of the others read `sources`. */
export function rulesFile(webhook: string, sources: readonly string[], spacing: number): string {
  const rules = RULES.map((name, index) => ({
    name,
    sources: index % 2 === 0 ? ["web"] : sources,
    ...(index % 10 === 0
      ? { sql: `SELECT _node, count(*) WHERE url LIKE '%${name}' GROUP BY ALL` }
      : { search: name, above: 0 }),
    every: `${(spacing * EVERY_MS) / 1000}s`,
    window: `${(spacing * WINDOW_MS) / 1000}s`,
    notify: ["soak"],
  }));
  return JSON.stringify({ receivers: [{ name: "soak", webhook }], rules });
}

/** One line that matches a rule. */
interface Incident {
  readonly rule: string;
  readonly node: string;
  readonly timeMs: number;
}

/** The body of a webhook request, and when it arrived. */
export interface Notification {
  readonly id: string;
  readonly rule: string;
  readonly state: string;
  /** The tick, in ISO 8601. */
  readonly time: string;
  readonly value: number | null;
  readonly atMs: number;
}

export class AlertLedger {
  readonly incidents: Incident[] = [];
  readonly notifications: Notification[] = [];
  readonly #everyMs: number;
  readonly #windowMs: number;

  constructor(spacing = 1) {
    this.#everyMs = spacing * EVERY_MS;
    this.#windowMs = spacing * WINDOW_MS;
  }

  #isAbout({ rule, state, time }: Notification, incident: Incident): boolean {
    if (state !== "firing" || rule !== incident.rule) return false;
    const ageMs = Date.parse(time) - incident.timeMs;
    return ageMs >= 0 && ageMs <= this.#windowMs;
  }

  /** The time from each notified incident to its first notification. */
  get delaysMs(): readonly number[] {
    return this.incidents.flatMap((incident) => {
      const first = this.notifications.find((one) => this.#isAbout(one, incident));
      return first === undefined ? [] : first.atMs - incident.timeMs;
    });
  }

  /** Whether an incident would leave its window unnoticed if its rule were replaced now, and so lost its missed ticks. */
  hasOverdue(nowMs: number): boolean {
    return this.judge().some(
      ({ kind, atMs }) => kind === "missed alert" && nowMs - atMs > this.#everyMs && nowMs - atMs < 2 * this.#windowMs,
    );
  }

  /** Notifications that are still on their way count as missed. */
  judge(): readonly Finding[] {
    const findingOf = (kind: Finding["kind"], rule: string, atMs: number): Finding => ({
      kind,
      atMs,
      text: `${rule} at ${clockText(atMs)}`,
      evidence: [...this.incidents, ...this.notifications].filter((one) => one.rule === rule),
    });
    const firing = this.notifications.filter(({ state }) => state === "firing");
    // After `unknown`, an alert fires again with the same ID and a later tick.
    const justified = new Set(
      firing.filter((one) => this.incidents.some((incident) => this.#isAbout(one, incident))).map(({ id }) => id),
    );
    return [
      ...this.incidents
        .filter((incident) => !firing.some((one) => this.#isAbout(one, incident)))
        .map(({ rule, timeMs }) => findingOf("missed alert", rule, timeMs)),
      ...firing
        .filter(({ id }) => !justified.has(id))
        .map(({ rule, time }) => findingOf("false alert", rule, Date.parse(time))),
      // The incidents of a rule are several windows apart.
      ...firing
        .filter(({ value }) => (value ?? 0) > 1)
        .map(({ rule, time }) => findingOf("doubled line", rule, Date.parse(time))),
    ];
  }
}
