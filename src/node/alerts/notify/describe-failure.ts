/** Describes a failed delivery for logs and users, who must not see the secrets in the receiver's URL. */

import { unescape as percentDecode } from "node:querystring";
import { messageOf } from "../../../base/message-of.js";
import { fitWidth, safeText } from "../../../base/safe-text.js";

const MAX_COLUMNS = 250;
/** Shorter parts of a path or a query, such as `api`, are too common to hide and too short to be secrets. */
const MIN_SECRET_CHARACTERS = 8;

/** Returns one line. Servers often repeat the request's path in an error page, so every part of `url` is hidden, as are `others`. */
export function describeFailure(error: unknown, url: string, others: readonly string[] = []): string {
  // A host with several addresses fails with one error per address, and no message of its own.
  const message = messageOf(error instanceof AggregateError ? error.errors[0] : error);
  const { host, hostname, username, password, pathname, search } = new URL(url);
  const parts = `${pathname}${search}`.split(/[/?&=]/).filter((part) => part.length >= MIN_SECRET_CHARACTERS);
  const basic = username === "" ? "" : Buffer.from(percentDecode(`${username}:${password}`)).toString("base64");
  const words = others.flatMap((other) => other.split(" ")).filter((word) => word.length >= MIN_SECRET_CHARACTERS);
  const secrets = [host, hostname, password || username, basic, pathname + search, pathname, ...parts, ...words]
    .flatMap((secret) => [secret, percentDecode(secret)])
    .filter((secret) => secret.length > 1)
    .sort((left, right) => right.length - left.length);
  const hidden = secrets.reduce((text, secret) => text.replaceAll(secret, "***"), message);
  return fitWidth(safeText(hidden.replace(/\s+/g, " ").trim()), MAX_COLUMNS);
}
