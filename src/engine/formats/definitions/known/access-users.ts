/** Recognizes access logs that have something else where the Common Log Format has the user. */

import { GIVE_UP_LINES, spread } from "../../lines/sample-lines.js";
import { latin1Of } from "../../model/latin1.js";
import { type TokenOperation, withOperations } from "../../parsing/take-operation.js";

/** Matches the start of a word that is an address, a duration, a protocol, a port of HTTP or a host name. */
export const NOT_A_USER = String.raw`(?:"?\d+\.\d|[\da-f]*:[\da-f]*:|TLSv|www\.|(?:\d+m?s|https?|80|443|[\w.-]+\.(?:com|org|net|io))[ :])`;

const isOther = (word: string): boolean => new RegExp(`^${NOT_A_USER}`).test(`${word} `);

/** Hexadecimal digits, a UUID, a ULID, Apache's `UNIQUE_ID`, a trace of AWS or of W3C, and a ray of Cloudflare. */
const REQUEST_ID = /^"?(?:Root=1-.*|(?=.*\d)(?:[\da-f]{16,}(?:-[A-Z]{3})?|[\da-f-]{32,}|(?=.*[A-Z])[\w@-]{24,27}))"?$/;

/** An ID can be a user, but not next to another word in that place. */
const hasRequestId = (words: readonly string[]): boolean =>
  words.length > 1 && words.some((word) => REQUEST_ID.test(word));

const HEAD: TokenOperation = { kind: "access-head", host: "host", client: "client", user: "user" };

/** Returns the tokens before the timestamp as Latin-1, and the offset after its opening bracket. */
function accessHeadOf(
  line: Uint8Array,
): { host: string | undefined; client: string; user: string; next: number } | undefined {
  const taken = withOperations(line, (take) => take(HEAD, 0));
  const [host, client = "", user = ""] =
    taken?.tokens.map((span) => span && latin1Of(line.subarray(span.start, span.end))) ?? [];
  return taken && { host, client, user, next: taken.next };
}

/** Returns a template in which the other words are `fieldN`, if most lines have some. */
export function templateWithoutFalseUser(lines: readonly Uint8Array[]): string | undefined {
  const heads = spread(lines, GIVE_UP_LINES).flatMap((bytes) => {
    const line = latin1Of(bytes);
    const head = accessHeadOf(bytes);
    return head === undefined ? [] : { line, head };
  });
  const odd = heads.filter(
    ({ head: { user } }) =>
      user !== "-" && (hasRequestId(user.split(" ")) || user.split(" ").some((word) => word === "-" || isOther(word))),
  );
  const [first] = odd;
  if (first === undefined || odd.length * 2 <= heads.length) return undefined;
  const rows = heads.map(({ line, head }) => line.slice(0, head.next - " [".length).split(" "));
  const { client, host, user, next } = first.head;
  const words = first.line.slice(0, next - " [".length).split(" ");
  if (!words.includes(client) || rows.some(({ length }) => length !== words.length)) return undefined;
  const firstOfUser = words.length - user.split(" ").length;
  const places = [...words.keys()].filter((at) => at >= firstOfUser && !rows.some((row) => isOther(row[at] ?? "")));
  const isId = (at: number): boolean => rows.every((row) => REQUEST_ID.test(row[at] ?? ""));
  const userAt = places.find((at) => !isId(at)) ?? places[0];
  const variables = words.map((word, at) => {
    if (at === words.indexOf(client)) return "$remote_addr";
    if (at < 2 && host !== undefined) return word === host ? "$host" : "$host:$server_port";
    return at === userAt ? "$remote_user" : `$field${at + 1}`;
  });
  const agent = /" \d+ \S+ "/.test(first.line) ? ' "$http_referer" "$http_user_agent"' : "";
  return `${variables.join(" ")} [$time_local] "$request" $status $body_bytes_sent${agent}`;
}
