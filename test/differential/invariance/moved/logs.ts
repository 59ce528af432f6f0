/** Draws a scenario, and writes its logs: the same unusual lines at several places among the usual lines of a real log. */

import { groupBy } from "../../../../src/base/group-by.js";
import { RandomStream } from "../../../support/random-stream.js";
import { type RealLog, type RealLogs, shapeOf, startOf } from "./real-lines.js";

export const PLACES = ["start", "third", "end"] as const;
export type Place = (typeof PLACES)[number];

/** A third of this is well beyond the sample. */
const LOG_BYTES = 512 * 1024;
/** The time of every line in a wrapper. No real line has it. */
export const WRAPPER_TIME = "2021-02-03T04:05:06Z";

export interface Scenario {
  readonly number: number;
  readonly host: RealLog;
  /** The log from which the unusual lines come. */
  readonly guest: string;
  readonly unusual: readonly string[];
  /** Whether a container writes the unusual lines to stderr, as a runtime does with a crash. */
  readonly isOnStderr: boolean;
}

const hasUsual = ({ usual }: RealLog): boolean => usual.length > 0;
const firstOf = ({ usual: [first = ""] }: RealLog): string => first;
/** For example, an access log with trailing pairs and one without. */
const isVariant = (one: RealLog, other: RealLog): boolean =>
  startOf(firstOf(one)) === startOf(firstOf(other)) && shapeOf(firstOf(one)) !== shapeOf(firstOf(other));
const isStructured = ({ usual: [first = ""] }: RealLog): boolean => /^(?:\{|\w+=)/.test(first);

/** The unusual lines are the log's own, a recorded trace, or a line of a log that starts in the same way but has another shape. */
export function drawScenario({ fixtures, traces, recordings }: RealLogs, seed: number, number: number): Scenario {
  const random = new RandomStream(seed, `moved ${number}`);
  const hosts = (recordings.length > 0 && random.chance(0.4) ? recordings : fixtures).filter(hasUsual);
  const kind = number % 4;
  if (kind === 0) {
    const [host, guest] = [random.pick(random.chance(0.5) ? hosts.filter(isStructured) : hosts), random.pick(traces)];
    const unusual = guest.unusual.flat();
    return { number, host, guest: guest.name, unusual, isOnStderr: !/\d\d:\d\d:\d\d/.test(unusual[0] ?? "") };
  }
  if (kind === 1) {
    const pairs = hosts.flatMap((host) => hosts.flatMap((guest) => (isVariant(guest, host) ? { host, guest } : [])));
    const { host, guest } = random.pick(
      random.pick([...groupBy(pairs, ({ host }) => startOf(firstOf(host))).values()]),
    );
    return { number, host, guest: guest.name, unusual: [random.pick(guest.usual)], isOnStderr: false };
  }
  const host = random.pick(hosts.filter(({ unusual }) => unusual.length > 0));
  return { number, host, guest: host.name, unusual: random.pick(host.unusual), isOnStderr: false };
}

export interface PlacedLog {
  readonly text: Buffer;
  /** The bytes of the unusual lines, and of one usual line on either side. */
  readonly start: number;
  readonly end: number;
}

export function placedLog(
  { host: { usual }, unusual, isOnStderr }: Scenario,
  place: Place,
  isWrapped: boolean,
): PlacedLog {
  const wrap = (line = "", stream = "stdout"): string =>
    isWrapped ? `${WRAPPER_TIME} ${stream} F ${line}\n` : `${line}\n`;
  const count = Math.ceil((LOG_BYTES * usual.length) / usual.join("\n").length);
  const lines = Array.from({ length: count }, (_, index) => wrap(usual[index % usual.length]));
  const at = { start: 0, third: Math.floor(count / 3), end: count }[place];
  const moved = unusual.map((line) => wrap(line, isOnStderr ? "stderr" : "stdout"));
  const [before, block] = [lines.slice(0, at).join(""), [wrap(usual[0]), ...moved, wrap(usual[0])].join("")];
  const text = Buffer.from(before + block + lines.slice(at).join(""), "latin1");
  return { text, start: before.length, end: before.length + block.length };
}

/** A container runtime does not wrap the lines of another one. */
export const canBeWrapped = ({ host: { usual } }: Scenario): boolean =>
  !/^\S+ std(?:out|err) [FP] |^\{"log":/.test(usual[0] ?? "");
