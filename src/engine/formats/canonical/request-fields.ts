/** Derives the standard access log fields from the keys of a JSON, logfmt or CSV access log. */

import type { Derivation } from "../model/format.js";
import { CLOUDFRONT_KEYS } from "./cloudfront-keys.js";
import { COMMON_KEYS, COMMON_REQUEST_KEYS, listOf, PROFILES, type RequestKeys } from "./profiles.js";
import { unitOfResponseTime } from "./response-times.js";
import type { SampledKeys } from "./sampled-keys.js";

type Part = Exclude<keyof RequestKeys, "perSecond">;

export interface RequestFields {
  /** They fill intermediate values, whose names {@link requestValue} returns. */
  readonly derivations: readonly Derivation[];
  /** The standard fields for which the sample has keys. */
  readonly names: readonly string[];
  /** Set if `request_time` comes from a key that names its unit. */
  readonly hasNamedUnit: boolean;
}

/** Returns the intermediate value that holds a standard field. A log's own key can have the name of the field itself. */
export const requestValue = (name: string): string => `request's ${name}`;

const tokenOf = (part: string): string => `request's ${part} as text`;

/** Returns the request keys of the profiles that the sample matches, or an empty list if it is not an access log. */
function requestKeysOf(sampled: SampledKeys): readonly RequestKeys[] {
  if (sampled.isCloudfront) return [CLOUDFRONT_KEYS];
  const matching = PROFILES.flatMap(
    ({ signature, request }) => (request && sampled.hasAll(listOf(signature)) && request) || [],
  );
  const has = (...lists: readonly string[]): boolean => sampled.hasAny(sampled.withSpellings(lists.join(" ")));
  const { status, method, url, path, line } = COMMON_REQUEST_KEYS;
  // An application that logs its requests among other messages does not write an access log.
  const isApplication = has(COMMON_KEYS.level) && has(COMMON_KEYS.message);
  const isCommon = !isApplication && has(status) && has(method, line) && has(url, path, line);
  return isCommon ? [...matching, COMMON_REQUEST_KEYS] : matching;
}

/** Whether an access log writes an integer as `503.0`, as those do that pass through a Protocol Buffers `Struct`. */
export const hasFractions = (sampled: SampledKeys, part: Part): boolean =>
  requestKeysOf(sampled)
    .flatMap((keys) => sampled.withSpellings(keys[part]))
    .some((key) => ["f64", "decimals"].includes(sampled.types.get(key) ?? ""));

function integerOf(sampled: SampledKeys, part: Part): readonly Derivation[] {
  const [from, whole] = [tokenOf(part), tokenOf(`whole ${part}`)];
  const convert = { kind: "convert", from, field: requestValue(part), conversion: { type: "i64" } } as const;
  if (!hasFractions(sampled, part)) return [convert];
  return [
    { kind: "match", from, pattern: String.raw`(.*?)(?:\.0+)?$`, field: whole },
    { ...convert, from: whole },
  ];
}

const TEXT_PARTS = [
  "remote_user",
  "referer",
  "user_agent",
  "host",
  "cache_status",
  "tls_protocol",
  "mime_type",
] as const;
const DURATIONS = ["request_time", "upstream_time"] as const;

/** Returns undefined unless the sample is that of an access log. */
export function requestFieldsOf(sampled: SampledKeys): RequestFields | undefined {
  const profiles = requestKeysOf(sampled);
  if (profiles.length === 0) return undefined;
  const keysOf = (part: Part, from = profiles): readonly string[] =>
    from.flatMap((keys) => sampled.withSpellings(keys[part]));
  const has = (...parts: readonly Part[]): boolean => parts.some((part) => sampled.hasAny(keysOf(part)));
  const pick = (part: Part, field = tokenOf(part), from = profiles): Derivation => {
    return { kind: "pick", as: "text", sources: from.flatMap((keys) => sampled.sourcesFor(keys[part])), field };
  };
  const either = (name: string, from: string, other: string): Derivation => ({
    kind: "either",
    from,
    other,
    field: name,
  });
  const named = has("request_time") ? [] : keysWithUnit(sampled);
  const [method, url, protocol] = ["line's method", "line's url", "line's protocol"];
  const derivations: Derivation[] = [
    ...(["status", "bytes", "remote_addr", "method", "protocol", "url", "path", "query", "line"] as const).map((part) =>
      pick(part),
    ),
    ...integerOf(sampled, "status"),
    ...integerOf(sampled, "bytes"),
    { kind: "address", from: tokenOf("remote_addr"), field: requestValue("remote_addr") },
    { kind: "request", from: tokenOf("line"), method, url, protocol },
    either(requestValue("method"), tokenOf("method"), method),
    either(requestValue("protocol"), tokenOf("protocol"), protocol),
    { kind: "join-url", from: tokenOf("path"), query: tokenOf("query"), url: "joined url" },
    either("whole url", tokenOf("url"), url),
    either("any url", "whole url", "joined url"),
    { kind: "local-path", from: "any url", field: requestValue("url") },
    { kind: "url", from: requestValue("url"), path: requestValue("path"), query: requestValue("query") },
    // A header can be an array of values.
    ...TEXT_PARTS.flatMap((part): Derivation[] => [
      pick(part),
      { kind: "first", from: tokenOf(part), field: requestValue(part) },
    ]),
    ...DURATIONS.flatMap((part) =>
      durationOf(part, part === "request_time" ? [...profiles, ...named] : profiles, (keys, field) =>
        pick(part, field, [keys]),
      ),
    ),
  ];
  const names = [
    ...(["status", "bytes", "remote_addr", ...TEXT_PARTS, ...DURATIONS] as const).filter((part) => has(part)),
    ...(["method", "protocol"] as const).filter((part) => has(part, "line")),
    ...(has("url", "path", "line") ? ["url", "path", "query"] : []),
  ];
  return {
    derivations: sampled.isCloudfront ? derivations.flatMap(asInCloudfront) : derivations,
    names,
    hasNamedUnit: named.length > 0,
  };
}

/** Returns the first sampled key of a response time that names its unit, such as `duration_ms`. */
function keysWithUnit({ types }: SampledKeys): readonly RequestKeys[] {
  for (const [key, type] of types) {
    const perSecond = ["i64", "f64", "numbers", "decimals"].includes(type) ? unitOfResponseTime(key) : undefined;
    if (perSecond !== undefined) return [{ status: "", request_time: key, perSecond }];
  }
  return [];
}

/** CloudFront writes the status 000 if the client has disconnected, and `%20` for the spaces of a user agent. */
function asInCloudfront(step: Derivation): readonly Derivation[] {
  if (step.kind !== "convert" && step.kind !== "first") return [step];
  const { field } = step;
  const from = `${field} as written`;
  if (field === requestValue("status"))
    return [
      { ...step, field: from },
      { kind: "positive", from, field },
    ];
  return field === requestValue("user_agent")
    ? [
        { ...step, field: from },
        { kind: "blanks", from, plus: false, field },
      ]
    : [step];
}

/** Converts a duration separately for each profile, because their units differ. */
function durationOf(
  part: (typeof DURATIONS)[number],
  profiles: readonly RequestKeys[],
  pick: (keys: RequestKeys, field: string) => Derivation,
): readonly Derivation[] {
  const resultOf = (index: number): string =>
    index === profiles.length - 1 ? requestValue(part) : `${part} up to ${index}`;
  return profiles.flatMap((keys, index): readonly Derivation[] => {
    const [text, number, unit, field] = [
      `${part} ${index} as text`,
      `${part} ${index}`,
      `${part} ${index} unit`,
      `${part} ${index} in seconds`,
    ];
    const { perSecond: divisor } = keys;
    return [
      pick(keys, text),
      // Google writes `0.025s`, and nginx writes one duration per upstream attempt.
      { kind: "split-last", from: text, delimiter: "s", before: number, after: unit, whole: "before" },
      divisor === undefined
        ? { kind: "total", from: number, type: "f64", field }
        : { kind: "convert", from: number, field, conversion: { type: "f64", divisor } },
      index === 0
        ? { kind: "copy", from: field, field: resultOf(index) }
        : { kind: "either", from: resultOf(index - 1), other: field, field: resultOf(index) },
    ];
  });
}
