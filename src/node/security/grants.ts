/** Validates the rights that a token or a group of single sign-on grants. */

import { expandBraces } from "../../base/glob-braces.js";
import { MAX_RESTRICTED_SOURCES } from "../../cluster/member.js";
import { isRole, isUserName, type UserPrincipal } from "../../credentials/certificates.js";
import type { UserGrant } from "../../credentials/tokens.js";
import type { UserGrant as WireGrant } from "../../generated/logmr/v1/admin.js";
import { parseMask } from "../../job/masks.js";
import { isLimited, sourceOfEntry } from "../../job/source-rights.js";
import { isSourceName } from "../settings/config.js";

type WireRights = Pick<WireGrant, "roles" | "sources" | "maxJobs" | "masked">;

const MAX_GLOB_CHARACTERS = 256;
const VALID_MS = 90 * 24 * 60 * 60_000;

export const USER_NAME_RULE =
  "a user name must start with a letter or digit, and have up to 64 letters, digits and . _ @ + - ' ! # ^ ~";

/** Applies the defaults. Throws an error with a message for the user. */
export function grantOf({ name, validMs, renewForMs, ...rights }: WireGrant): UserGrant {
  if (!isUserName(name)) throw new Error(USER_NAME_RULE);
  if (renewForMs !== undefined && renewForMs <= (validMs ?? VALID_MS))
    throw new Error("--renew-for must be longer than --valid, which is 90 days by default");
  return {
    name,
    ...rightsOf(rights),
    validMs: Number(validMs ?? VALID_MS),
    ...(renewForMs === undefined ? {} : { renewForMs: Number(renewForMs) }),
  };
}

/** Throws like {@link grantOf}. */
export function rightsOf(rights: WireRights): Pick<UserPrincipal, "roles" | "sources" | "maxJobs" | "mask"> {
  const { sources, maxJobs, masked } = rights;
  const { roles } = masked ?? rights;
  if (masked !== undefined && rights.roles.length > 0)
    throw new Error("a grant has roles or masked roles, but not both");
  const known = roles.filter(isRole);
  if (known.length === 0 || known.length < roles.length)
    throw new Error("the valid roles are metrics, read, submit, admin and code");
  const isAll = sources.length === 0 || sources.join() === "*";
  const granted = isAll ? "all" : sources.map(grantedSource);
  const unlimited = known.find((role) => role === "admin" || role === "code");
  if (unlimited !== undefined && isLimited(granted))
    throw new Error(`the role ${unlimited} can read every log, so it cannot be limited to part of a source`);
  if (unlimited !== undefined && masked !== undefined)
    throw new Error(`the role ${unlimited} can read the original logs, so it cannot have a mask; remove one of them`);
  if (known.includes("admin") && !isAll)
    throw new Error("the role admin reads all sources; remove it, or remove --sources");
  if (maxJobs !== undefined && maxJobs < 1) throw new Error("max_jobs must be at least 1");
  return {
    roles: known,
    sources: granted,
    ...(maxJobs === undefined ? {} : { maxJobs }),
    ...(masked && { mask: parseMask(masked.mask) }),
  };
}

/** Returns a warning for each limit of valid rights that has no effect. */
export function ineffectiveLimits({ roles, sources, maxJobs, masked }: WireRights): string[] {
  const submits = (masked?.roles ?? roles).some((role) => role !== "read" && role !== "metrics");
  const covered = sources.filter((entry) => entry.includes(":") && sources.includes(sourceOfEntry(entry)));
  return [
    ...(maxJobs === undefined || submits ? [] : ["the job limit has no effect without the role submit"]),
    ...covered.map((entry) => `"${entry}" limits nothing, because all of "${sourceOfEntry(entry)}" is granted too`),
  ];
}

/** Validates the sources of a restricted token. Throws like {@link grantOf}. */
export function restrictedSourcesOf(given: readonly string[]): readonly string[] {
  const sources = [...new Set(given)].sort();
  const invalid = sources.find((source) => !isSourceName(source));
  if (invalid !== undefined)
    throw new Error(
      `${JSON.stringify(invalid)} is not a source name; a restricted token takes names without globs, as in web,system`,
    );
  if (sources.length > MAX_RESTRICTED_SOURCES)
    throw new Error(`a restricted token can have at most ${MAX_RESTRICTED_SOURCES} sources`);
  return sources;
}

/** Validates `NAME` or `NAME:glob`. A glob that ends in a slash includes everything below. */
function grantedSource(entry: string): string {
  const source = sourceOfEntry(entry);
  const invalid = (problem: string): Error => new Error(`${JSON.stringify(entry)} ${problem}`);
  if (!isSourceName(source)) throw invalid("is not a valid source name; separate names with commas");
  const glob = entry.slice(source.length + 1).replace(/\/$/, "/**");
  if (glob === "" || glob === "**") return source;
  // A certificate separates its sources with `+`, and Node.js quotes a URI with an apostrophe.
  if (/[+'\p{Cc}]/u.test(glob)) throw invalid("has a +, an apostrophe or a control character; write ? in its place");
  const globs = glob.length > MAX_GLOB_CHARACTERS ? [] : expandBraces(glob);
  if (globs.length === 0) throw invalid("is too long; split it into several globs");
  if (globs.some((one) => one.split("/").some((segment) => ["", ".", ".."].includes(segment))))
    throw invalid(`must be relative to the source's directory, without "." or "..", as in ${source}:shop_*/**`);
  return `${source}:${glob}`;
}
