/** Decides whether a request may be served: by its Host, its Origin and its token. */

import { createHash, timingSafeEqual } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";
import { isIP } from "node:net";
import { HttpError } from "../service/failure.js";

export interface Access {
  /** Absent if people can sign in only with single sign-on. */
  readonly token: string | undefined;
  /** The host of `--listen`. */
  readonly host: string;
  /** The address that users open, if it is a DNS name or a reverse proxy. */
  readonly publicUrl: URL | undefined;
}

const parseUrl = (text: string): URL | undefined => (URL.canParse(text) ? new URL(text) : undefined);

/**
 * Throws an {@link HttpError} for a request that another site may have caused. A site can point its own DNS name at this
 * server (DNS rebinding), so only known names are accepted. It cannot do that with an IP address.
 */
export function checkSite({ host = "", origin }: IncomingHttpHeaders, access: Access): void {
  const { hostname = "" } = parseUrl(`http://${host}`) ?? {};
  const names = ["localhost", access.host.toLowerCase(), access.publicUrl?.hostname];
  if (!names.includes(hostname) && isIP(hostname.replace(/^\[|\]$/g, "")) === 0) {
    const message = `the console does not serve the host ${JSON.stringify(host)}; to use that name, start it with --url`;
    throw new HttpError({ status: 403, code: "foreign-host", message });
  }
  if (origin === undefined || origin === access.publicUrl?.origin || parseUrl(origin)?.host === host) return;
  const message = `requests from the origin ${JSON.stringify(origin)} are not allowed`;
  throw new HttpError({ status: 403, code: "foreign-origin", message });
}

const digest = (text: string): Buffer => createHash("sha256").update(text).digest();

export const bearerOf = ({ authorization = "" }: IncomingHttpHeaders): string | undefined =>
  /^Bearer +(\S+)$/i.exec(authorization)?.[1];

/** Throws an {@link HttpError} unless the request has the shared token. */
export function checkToken(headers: IncomingHttpHeaders, { token }: Access): void {
  const given = bearerOf(headers);
  if (token === undefined)
    throw new HttpError({ status: 401, code: "unauthorized", message: "sign in on the console's page" });
  if (given !== undefined && timingSafeEqual(digest(given), digest(token))) return;
  const problem = given === undefined ? "the request has no token" : "the token is wrong";
  const message = `${problem}; send "Authorization: Bearer TOKEN" with the token of this console`;
  throw new HttpError({ status: 401, code: "unauthorized", message });
}
