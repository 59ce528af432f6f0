/** Draws a scenario, and writes its logs: the same unusual lines at several places among the usual lines of a real log. */

import { groupBy } from "../../../../src/base/group-by.js";
import { RandomStream } from "../../../support/random-stream.js";
import { type RealLog, type RealLogs, shapeOf, startOf, undecorated } from "./real-lines.js";

export const PLACES = ["start", "third", "end"] as const;
export type Place = (typeof PLACES)[number];

/** A third of this is well beyond the sample. */
const LOG_BYTES = 512 * 1024;
const SAMPLE_BYTES = 128 * 1024;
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

const repeated = (lines: readonly string[], bytes: number): string[] =>
  Array.from(
    { length: Math.ceil((bytes * lines.length) / lines.join("\n").length) },
    (_, index) => lines[index % lines.length] ?? "",
  );

const hasUsual = ({ usual }: RealLog): boolean => usual.length > 0;
const firstOf = ({ usual: [first = ""] }: RealLog): string => first;
/** For example, an access log with trailing pairs and one without. */
const isVariant = (one: RealLog, other: RealLog): boolean =>
  startOf(firstOf(one)) === startOf(firstOf(other)) && shapeOf(firstOf(one)) !== shapeOf(firstOf(other));
const isStructured = ({ usual: [first = ""] }: RealLog): boolean => /^(?:\{|\w+=)/.test(first);

/** The unusual lines are the log's own, a recorded trace, a line of a log that starts in the same way, or lines with pairs or colors. */
export function drawScenario({ fixtures, traces, recordings }: RealLogs, seed: number, number: number): Scenario {
  const random = new RandomStream(seed, `moved ${number}`);
  const hosts = (recordings.length > 0 && random.chance(0.4) ? recordings : fixtures).filter(hasUsual);
  const kind = number % 4;
  if (kind === 0) {
    const [host, guest] = [random.pick(random.chance(0.5) ? hosts.filter(isStructured) : hosts), random.pick(traces)];
    const unusual = guest.unusual.flat();
    return { number, host, guest: guest.name, unusual, isOnStderr: !/\d\d:\d\d:\d\d/.test(unusual[0] ?? "") };
  }
  if (kind === 1 && number % 8 === 5) {
    // The program's configuration changes for a while, which the sample sees only if that is at the start.
    const guest = random.pick(
      fixtures.filter((log) => hasUsual(log) && !isStructured(log) && undecorated(firstOf(log)) !== firstOf(log)),
    );
    const host = { name: `${guest.name} without pairs and colors`, usual: guest.usual.map(undecorated), unusual: [] };
    return { number, host, guest: guest.name, unusual: repeated(guest.usual, SAMPLE_BYTES), isOnStderr: false };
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
  const lines = repeated(usual, LOG_BYTES).map((line) => wrap(line));
  const at = { start: 0, third: Math.floor(lines.length / 3), end: lines.length }[place];
  const moved = unusual.map((line) => wrap(line, isOnStderr ? "stderr" : "stdout"));
  const [before, block] = [lines.slice(0, at).join(""), [wrap(usual[0]), ...moved, wrap(usual[0])].join("")];
  const text = Buffer.from(before + block + lines.slice(at).join(""), "latin1");
  return { text, start: before.length, end: before.length + block.length };
}

/** A container runtime does not wrap the lines of another one. */
export const canBeWrapped = ({ host: { usual } }: Scenario): boolean =>
  !/^\S+ std(?:out|err) [FP] |^\{"log":/.test(usual[0] ?? "");
