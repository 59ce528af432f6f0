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

/** `isFixed` is set for a format whose files declare their keys once. */
export function drawSpellings(
  random: RandomStream,
  isXml: boolean,
  isFixed: boolean,
): Record<"usual", Spelling> & Record<"unusual", Unusual> {
  const keyNames = KEY_NAMES.filter(([time]) => !isXml || !time.startsWith("@"));
  const actorKeys = isXml ? XML_ACTOR_KEYS : ACTOR_KEYS;
  const [keys, actors] = [random.pick(keyNames), random.pick<readonly [string, string]>(actorKeys)];
  return {
    usual: { keys, actorKeys: random.chance(0.5) ? actors : null, element: "Event" },
    unusual: {
      keys: isFixed || random.chance(0.6) ? keys : random.pick(keyNames),
      actorKeys: isFixed ? actors : random.pick<readonly [string, string]>(actorKeys),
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
