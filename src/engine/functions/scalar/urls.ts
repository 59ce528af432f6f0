/** Functions on URLs as they appear in logs: absolute (`https://host/path?query`), or a path with a query string. */

import { orElse } from "../../../base/or-else.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, inKernels, strictFunction, stringFunction } from "./define-function.js";

interface UrlParts {
  /** In lowercase, or null if the URL has no host. */
  readonly host: string | null;
  readonly path: string;
  readonly query: string | null;
}

const AUTHORITY = /^(?:[a-z][a-z0-9+.-]*:)?\/\/([^/?#]*)/i;

function splitUrl(url: string): UrlParts {
  const authority = AUTHORITY.exec(url);
  const rest = authority === null ? url : url.slice(authority[0].length);
  const beforeFragment = rest.split("#", 1)[0] ?? "";
  const mark = beforeFragment.indexOf("?");
  const path = mark < 0 ? beforeFragment : beforeFragment.slice(0, mark);
  return {
    host: authority === null ? null : hostOf(authority[1] ?? ""),
    path: path === "" && authority !== null ? "/" : path,
    query: mark < 0 ? null : beforeFragment.slice(mark + 1),
  };
}

/** Strips the user and port. An IPv6 address keeps its brackets. */
function hostOf(authority: string): string | null {
  const afterUser = authority.slice(authority.lastIndexOf("@") + 1);
  const host = afterUser.startsWith("[")
    ? afterUser.slice(0, afterUser.indexOf("]") + 1)
    : (afterUser.split(":", 1)[0] ?? "");
  return host === "" ? null : host.toLowerCase();
}

/** Decodes `%41` and `+`. If any escape is invalid, all escapes are left as they are. */
function decoded(text: string): string {
  const spaced = text.replaceAll("+", " ");
  return orElse(() => decodeURIComponent(spaced), spaced);
}

/** Returns the value of the first parameter with this name: empty if it has no value, null if it is absent. */
function parameterOf(url: string, name: string): string | null {
  const { query } = splitUrl(url);
  for (const pair of query?.split("&") ?? []) {
    const equals = pair.indexOf("=");
    const written = equals < 0 ? pair : pair.slice(0, equals);
    if (pair !== "" && decoded(written) === name) return equals < 0 ? "" : decoded(pair.slice(equals + 1));
  }
  return null;
}

/** Integers, UUIDs, hex digests, and long alphanumeric strings such as ULIDs and tokens. */
const ID = /^(?:\d+|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?=[a-f]*\d)[0-9a-f]{8,}|(?=[a-z]*\d)[0-9a-z]{20,})$/i;
const EXTENSION = /\.[a-z]\w{0,4}$/i;

/** Turns `17` into `:id`, and `17.json` into `:id.json`. */
function routePart(part: string): string {
  const extension = EXTENSION.exec(part)?.[0] ?? "";
  return ID.test(part.slice(0, part.length - extension.length)) ? `:id${extension}` : part;
}

/** The target of a CONNECT request (RFC 9110, section 9.3.6). Digits alone, as in `10:30`, are not a host. */
const HOST_AND_PORT = /^(?!\d*:)(?:[\w.-]+|\[[\w.:-]*\]):\d{1,5}$/;

const urlHost = (url: string): string | null => (HOST_AND_PORT.test(url) ? hostOf(url) : splitUrl(url).host);

export const URLS: readonly ScalarFunction[] = [
  documented(
    [
      "url_host(url)",
      "The host of a URL or of `host:port` in lowercase, or NULL if there is none.",
      "url_host('https://Example.com:8443/a')",
      "example.com",
    ],
    inKernels(stringFunction("url_host", "string", urlHost)),
  ),
  documented(
    ["url_path(url)", "The path, without the query string.", "url_path('/shop?item=7')", "/shop"],
    inKernels(stringFunction("url_path", "string", (url) => splitUrl(url).path)),
  ),
  documented(
    [
      "url_param(url, name)",
      "The decoded value of a query parameter, or NULL if it is absent.",
      "url_param('/shop?item=7&q=a%20b', 'q')",
      "a b",
    ],
    inKernels(strictFunction("url_param", ["string", "string"], "string", parameterOf)),
  ),
  documented(
    [
      "url_route(url)",
      "The path, with numbers, UUIDs and other IDs replaced by `:id`. Use it to group requests by route.",
      "url_route('/users/4711/orders/9f1c2e4d?page=2')",
      "/users/:id/orders/:id",
    ],
    inKernels(stringFunction("url_route", "string", (url) => splitUrl(url).path.split("/").map(routePart).join("/"))),
  ),
  documented(
    ["status_class(status)", "The class of an HTTP status code. NULL outside 100 to 599.", "status_class(404)", "4xx"],
    inKernels(
      strictFunction("status_class", ["i64"], "string", (status) =>
        status >= 100n && status < 600n ? `${status / 100n}xx` : null,
      ),
    ),
  ),
];
