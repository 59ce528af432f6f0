/** Records that contradict what a sample of the others suggests, and their place in a log. */

import type { RandomStream } from "../../support/random-stream.js";

export const KEY_NAMES = [
  ["time", "level", "msg"],
  ["ts", "level", "msg"],
  ["@timestamp", "severity", "message"],
  ["timestamp", "level", "message"],
] as const;

const ACTOR_KEYS = [
  ["client_ip", "user"],
  ["remote_addr", "username"],
  ["src_ip", "user_name"],
  ["rhost", "user"],
] as const;
const XML_ACTOR_KEYS = [
  ["ClientIP", "UserName"],
  ["IpAddress", "TargetUserName"],
] as const;

/** The names that one record uses. */
export interface Spelling {
  /** Of the time, the level and the message. */
  readonly keys: (typeof KEY_NAMES)[number];
  /** Of the client and the user. Null if the record has neither. */
  readonly actorKeys: readonly [string, string] | null;
  /** Of an XML record. */
  readonly element: string;
}

export interface Unusual extends Spelling {
  /** `outside` is between the middle and the end of a file that is larger than its sample. */
  readonly place: "start" | "outside" | "appended";
}

/** The head, the middle and the end of a sample fit in this size with room to spare. */
export const LARGER_THAN_SAMPLE_BYTES = 320 * 1024;

/** Ways to write a name such as `client_ip`. */
const STYLES: readonly ((name: string) => string)[] = [
  (name) => name,
  (name) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase()),
  (name) => name.replace(/(?:^|_)(.)/g, (_, letter) => letter.toUpperCase()),
  (name) => name.replaceAll("_", "-"),
];

/** `formats` are all those that the log has over time. */
export function drawSpellings(random: RandomStream, formats: readonly string[]): { usual: Spelling; unusual: Unusual } {
  const isXml = formats.includes("xml");
  // Such a file declares its keys once.
  const isFixed = formats.includes("csv") || formats.includes("parquet");
  const hasKeys = formats.every((format) => ["json", "logfmt", "csv", "parquet"].includes(format));
  const keyNames = KEY_NAMES.filter(([time]) => !isXml || !time.startsWith("@"));
  const drawActorKeys = (): readonly [string, string] => {
    const [client, user] = random.pick<readonly [string, string]>(isXml ? XML_ACTOR_KEYS : ACTOR_KEYS);
    const style = hasKeys ? random.pick(STYLES) : String;
    return [style(client), style(user)];
  };
  const [keys, actors] = [random.pick(keyNames), drawActorKeys()];
  return {
    usual: { keys, actorKeys: random.chance(0.5) ? actors : null, element: "Event" },
    unusual: {
      keys: isFixed || random.chance(0.6) ? keys : random.pick(keyNames),
      actorKeys: isFixed ? actors : drawActorKeys(),
      element: random.pick(["Event", "Failure", "Failure"]),
      place: random.pick(["start", "outside", "outside", "appended"]),
    },
  };
}

/** Returns the positions of the unusual records, given the step in which each record is written. */
export function unusualPositions({ place }: Unusual, steps: readonly number[]): ReadonlySet<number> {
  const count = Math.max(2, Math.floor(steps.length * 0.04));
  const start = { start: 0, outside: Math.floor(steps.length * 0.62), appended: steps.indexOf(steps.at(-1) ?? 0) }[
    place
  ];
  return new Set(Array.from({ length: count }, (_, index) => start + index));
}
