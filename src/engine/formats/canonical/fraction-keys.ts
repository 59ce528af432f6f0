/** Finds the fraction of a time whose own key has only whole seconds, as in `timestampSeconds` and `timestampNanos`. */

import { INSTANT_KEYS, type KeySource, normalizedName } from "../model/pick.js";
import type { SampledKeys } from "./sampled-keys.js";

/** These keys apply to any record: Google Cloud's layout for Logback, and `Timestamp` of Protocol Buffers. */
const KNOWN_SECONDS = ["timestampSeconds", "timestamp.seconds"];

/** The patterns match normalized names. */
const SECONDS = /(?:epoch|unix)?sec(?:ond)?s?(?:sinceepoch)?$/;
const FRACTION =
  /^(.*?)(?:sub(?:sec)?)?(?:(n)(?:ano(?:sec(?:ond)?)?|sec|s)|(u)(?:sec|s)|(micro|milli)(?:sec(?:ond)?)?|m(?:sec|s))s?(?:ofsecond|sinceepoch|part)?$/;
/** Next to a time, a key such as `ms` or `time_ns` is more likely a duration. */
const BARE_FRACTION = /^(?:nanos?|nanoseconds?|nsec|usec|microseconds?|subsecnanos)$/;

/** Returns the sampled key that has the fraction of `key`, and its number of digits. */
function sampledFractionOf(key: string, { types }: SampledKeys): KeySource["fraction"] {
  const name = normalizedName(key);
  const stem = name.replace(SECONDS, "");
  for (const [other, type] of types) {
    if (other === key || !["i64", "numbers", "codes"].includes(type)) continue;
    const [all, otherStem, nano, micro, unit] = FRACTION.exec(normalizedName(other)) ?? [];
    if (all === undefined) continue;
    const isSibling = otherStem === stem && name !== "time" && name !== "t";
    if (isSibling || (BARE_FRACTION.test(all) && !key.includes(".")))
      return { key: other, digits: nano !== undefined ? 9 : micro !== undefined || unit === "micro" ? 6 : 3 };
  }
  return undefined;
}

/** Writers omit a fraction of 0, so the sample may lack its key. */
function expectedFractionOf(key: string): KeySource["fraction"] {
  if (key === INSTANT_KEYS[0]) return { key: INSTANT_KEYS[1] ?? "", digits: 9 };
  const other = key.replace(/seconds$/, "nanos").replace(/Seconds$/, "Nanos");
  return other === key ? undefined : { key: other, digits: 9 };
}

/** Precedes each source of a time with one that also reads its fraction, if it may have one. */
export function withFractions(sources: readonly KeySource[], sampled: SampledKeys): readonly KeySource[] {
  const known = KNOWN_SECONDS.filter((key) => !sources.some((source) => source.key === key));
  const all: readonly KeySource[] = [...sources, ...known.map((key) => ({ key }))];
  return all.flatMap((source): readonly KeySource[] => {
    const { key, when, inAnySpelling } = source;
    if (inAnySpelling) return [source];
    const fraction = (sampled.types.has(key) ? sampledFractionOf(key, sampled) : undefined) ?? expectedFractionOf(key);
    return fraction === undefined ? [source] : [{ key, fraction, ...(when && { when }) }, source];
  });
}
