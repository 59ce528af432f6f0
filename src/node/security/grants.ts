/** Validates the rights that a token or a group of single sign-on grants. */

import type { UserGrant as WireGrant } from "../../generated/logmr/v1/admin.js";
import { isSourceName } from "../settings/config.js";
import { isRole, isUserName, type UserPrincipal } from "./certificates.js";
import type { UserGrant } from "./tokens.js";

const VALID_MS = 90 * 24 * 60 * 60_000;

export const USER_NAME_RULE =
  "a user name must start with a letter or digit, and have up to 64 letters, digits and . _ @ + -";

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
export function rightsOf({
  roles,
  sources,
  maxJobs,
}: Pick<WireGrant, "roles" | "sources" | "maxJobs">): Pick<UserPrincipal, "roles" | "sources" | "maxJobs"> {
  const known = roles.filter(isRole);
  if (known.length === 0 || known.length < roles.length)
    throw new Error("the valid roles are metrics, read, submit, admin and code");
  const isAll = sources.length === 0 || sources.join() === "*";
  const invalid = isAll ? undefined : sources.find((source) => !isSourceName(source));
  if (invalid !== undefined)
    throw new Error(`${JSON.stringify(invalid)} is not a valid source name; separate names with commas`);
  if (maxJobs !== undefined && maxJobs < 1) throw new Error("max_jobs must be at least 1");
  return { roles: known, sources: isAll ? "all" : sources, ...(maxJobs === undefined ? {} : { maxJobs }) };
}
