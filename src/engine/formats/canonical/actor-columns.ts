/** Adds `_client` and `_user`. Each comes from the first of: a column or key with a usual name, the message, and its header. */

import { lazy } from "../../../base/lazy.js";
import { CLIENT_KEYS, QUOTED_USER, USER_KEYS, USER_PATTERNS, VAGUE_CLIENT_KEYS } from "../model/actor-words.js";
import type { Derivation, FieldSpec, Format } from "../model/format.js";
import { normalizedName, RECORD_TEXT, type Source } from "../model/pick.js";
import { isXml } from "./embedded-columns.js";
import { listOf } from "./profiles.js";
import type { SampledKeys } from "./sampled-keys.js";

/** Unlike the other canonical columns, these yield to a log's own key in searches too. */
export const ACTOR_FIELDS: readonly FieldSpec[] = [
  { name: "_client", type: "string", description: "the client's address, without a port", isHidden: true },
  { name: "_user", type: "string", description: "the user that the record names", isHidden: true },
];

type Actor = "client" | "user";

/** Groups of keys. Of each group, only the first key with a value is examined. */
const KEYS: Readonly<Record<Actor, readonly string[]>> = {
  client: [
    `${CLIENT_KEYS} clientIp remoteAddr client.ip source.ip req.remoteAddress request.remote_ip attr.remote sourceIPs`,
    ...listOf(VAGUE_CLIENT_KEYS),
  ],
  user: [
    `${USER_KEYS.replace(" usr ", " username user.name user.username userIdentity.userName attr.user usr ")} userId`,
  ],
};

/** Fields inside text that apply as they are: the log's own key, and those of LEEF and CEF, whose values can have spaces. */
const EXACT_KEYS: Readonly<Record<Actor, readonly string[]>> = {
  client: ["_client"],
  user: ["_user", "usrName", "suser"],
};

const XML_KEYS: Readonly<Record<Actor, string>> = {
  client: "IpAddress ClientAddress ClientIP SourceAddress SourceIp client ip",
  user: "TargetUserName SubjectUserName UserName User AccountName",
};

const OCSF_KEYS: Readonly<Record<Actor, string>> = {
  client: "src_endpoint.ip",
  user: "actor.user.name actor.user.email_addr user.email_addr actor.user.uid user.uid",
};

/** Part A of ModSecurity's audit log has a time, an ID, and the address and port of the client and then of the server. */
const TRANSACTION_CLIENT = String.raw`--+\w+-+A--\r?\n\[[^\]\n]*\] \S+ (\S+) \d+ \S+ \d+`;

const normalizedKeys = lazy(() => ({
  client: listOf(KEYS.client.join(" ")).map(normalizedName),
  user: listOf(KEYS.user.join(" ")).map(normalizedName),
}));

/** `keys` are those of a structured log, and `message` are the sources of its message. */
export function withActorColumns(format: Format, keys: SampledKeys | undefined, message: readonly Source[]): Format {
  const added = ACTOR_FIELDS.filter(({ name }) => !format.fields.some((field) => field.name.toLowerCase() === name));
  const derivations = added.flatMap(({ name }) =>
    derivationsOf(name === "_client" ? "client" : "user", format, keys, message),
  );
  return { ...format, fields: [...format.fields, ...added], derivations: [...format.derivations, ...derivations] };
}

function derivationsOf(
  kind: Actor,
  format: Format,
  keys: SampledKeys | undefined,
  message: readonly Source[],
): readonly Derivation[] {
  const steps: Derivation[] = [];
  const add = (step: (field: string) => Derivation): string => {
    const field = `${kind} candidate ${steps.length}`;
    steps.push(step(field));
    return field;
  };
  const pick = (sources: readonly Source[], as: "text" | "message" = "text"): string =>
    add((field) => ({ kind: "pick", as, sources, field }));
  const search = (from: string): string => add((field) => ({ kind, from, field }));
  const firstAddress = (from: string): string => add((field) => ({ kind: "address", from, field }));
  const checked = (from: string): string => (kind === "client" ? search(firstAddress(from)) : from);
  const texts = format.fields.filter(({ type }) => type === "string").map(({ name }) => name);
  const whole = pick([{ field: RECORD_TEXT }]);
  const syntax = isXml(format) ? "xml" : "pairs";
  const embedded = (key: string): string =>
    add((field) => ({
      kind: "embedded",
      from: whole,
      key,
      syntax,
      isDecoded: syntax === "xml" || format.joins !== undefined,
      field,
    }));
  const isText = keys === undefined && (message.length > 0 || format.isPlain === true);
  // The sample may lack the log's own key.
  const found = keys === undefined ? [] : [pick([{ key: `_${kind}` }])];
  if (isText) found.push(...EXACT_KEYS[kind].map(embedded));
  const column = kind === "client" ? "client_addr" : "remote_user";
  if (texts.includes(column)) found.push(kind === "client" ? firstAddress(column) : column);
  if (keys !== undefined) {
    found.push(...KEYS[kind].map((group) => checked(pick(keys.sourcesFor(group)))));
  } else if (syntax === "xml") {
    found.push(...listOf(XML_KEYS[kind]).map(embedded).map(checked));
  } else if (!texts.includes(column)) {
    const names = new Map(texts.map((name) => [normalizedName(name), name]));
    found.push(
      ...normalizedKeys()
        [kind].flatMap((key) => names.get(key) ?? [])
        .map(checked),
    );
  }
  if (keys !== undefined) found.push(checked(pick(listOf(OCSF_KEYS[kind]).map((key) => ({ key })))));
  const hasText = message.length > 0 || isText || keys?.isAudit === true;
  const text = !hasText ? undefined : message.length === 0 ? whole : pick(message, isText ? "text" : "message");
  if (text !== undefined) {
    for (const pattern of kind === "user" ? USER_PATTERNS : [])
      found.push(add((field) => ({ kind: "match", from: text, pattern, field })));
    found.push(search(text));
  }
  // An address in a host or in the name of a thread is that of the machine.
  const hasHeader =
    isText && message.length > 0 && syntax !== "xml" && !texts.includes("host") && !texts.includes("thread");
  if (hasHeader) found.push(search(whole));
  if (kind === "user" && text !== undefined)
    found.push(add((field) => ({ kind: "match", from: text, pattern: QUOTED_USER, field })));
  if (kind === "client" && isText && format.startShapes?.some((shape) => shape.startsWith("--")) === true)
    found.push(checked(add((field) => ({ kind: "match", from: whole, pattern: TRANSACTION_CLIENT, field }))));
  return [...steps, { kind: "pick", as: "text", sources: found.map((field) => ({ field })), field: `_${kind}` }];
}
