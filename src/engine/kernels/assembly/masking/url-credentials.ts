/** Masks the credentials before the `@` of a URL or a data source name. */

import { AT, COLON, COMMA, DOT, isDigit, OPEN_BRACKET, OPEN_PAREN, QUESTION, SLASH, STAR } from "../ascii";
import { findByte } from "../bytes";
import { byteAt, digitsEnd, hasWord, isNameByte } from "./characters";
import { classOfOption } from "./command-options";
import { delimits, depthAt, endsWord, fill } from "./decoded-text";
import { isUuid, looksRandom } from "./random-words";
import { MaskSettings } from "./settings";

const MAX_USER_INFO_BYTES: usize = 512;
const MAX_HOST_BYTES: usize = 255;
const MIN_TOKEN_BYTES: usize = 16;
const MIN_PASSWORD_BYTES: usize = 8;

/** Masks the password in `scheme://user:password@host`, and a token in the place of the user. */
function maskUserInfo(user: usize, sign: usize): void {
  const depth = depthAt(sign);
  let colon = user;
  for (; colon < sign && byteAt(colon) != COLON; colon++) {
    const byte = byteAt(colon);
    if ((byte == SLASH || byte == QUESTION || byte == OPEN_BRACKET || byte == COMMA) && delimits(colon, depth)) return;
  }
  const portEnd = digitsEnd(colon + 1);
  const next = byteAt(portEnd);
  const isPort = portEnd - colon - 3 < 4 && (next == SLASH || next == QUESTION || next == COMMA) && delimits(portEnd, depth);
  if (isPort) return;
  const hasPassword = colon + 2 < sign && !hasWord(colon, ":x-oauth-basic@");
  if (!hasPassword && looksRandom(user, colon, MIN_TOKEN_BYTES)) fill(user, colon, STAR);
  fill(colon + 1, sign, STAR);
}

/** Whether the host has a port, a database or parentheses, which the domain of an email address lacks. */
function isServer(host: usize): bool {
  let at = host;
  while (at - host < MAX_HOST_BYTES && (isNameByte(byteAt(at)) || byteAt(at) == DOT)) at++;
  const next = byteAt(at);
  return !hasWord(host, "sha256:") && (next == SLASH || next == OPEN_PAREN || (next == COLON && isDigit(byteAt(at + 1))));
}

export function maskUrlCredentials(settings: MaskSettings, sign: usize): void {
  const depth = depthAt(sign);
  let user = sign;
  let isOracle = false;
  for (; sign - user < MAX_USER_INFO_BYTES && !endsWord(user - 1, depth) && !hasWord(user - 3, "://"); user--) {
    isOracle = hasWord(user - 12, "oracle:thin:") || hasWord(user - 11, "oracle:oci:");
    if (isOracle) break;
  }
  if (hasWord(user - 3, "://") || hasWord(sign, "@tcp(") || hasWord(sign, "@unix(")) return maskUserInfo(user, sign);
  // Oracle writes `user/password@service`.
  const slash = findByte(user, sign, SLASH);
  if (slash > user && slash < sign && (isOracle || classOfOption(settings, user, AT) != 0)) return fill(slash + 1, sign, STAR);
  const password = findByte(user, sign, COLON) + 1;
  if (password < slash && isServer(sign + 1) && looksRandom(password, sign, MIN_PASSWORD_BYTES) && !isUuid(password, sign)) fill(password, sign, STAR);
}
