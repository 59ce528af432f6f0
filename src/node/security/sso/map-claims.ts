/** Turns the claims of a verified ID token into a person's name and rights. */

import { nameList } from "../../../base/name-list.js";
import { safeText } from "../../../base/safe-text.js";
import { isUserName } from "../../../credentials/certificates.js";
import { isGoogle } from "../../../credentials/provider.js";
import type { UserGrant } from "../../../credentials/tokens.js";
import type { SsoGroup, SsoSettings } from "../../../generated/logmr/v1/admin.js";
import { rightsOf, USER_NAME_RULE } from "../grants.js";
import { SignInError } from "./id-tokens.js";

type Claims = Readonly<Record<string, unknown>>;

const MAX_NAMED_GROUPS = 5;

/** Whether the ID token alone decides. Okta, for one, leaves most claims to its UserInfo endpoint. */
export function hasAllClaims(claims: Claims, settings: SsoSettings): boolean {
  const { nameClaim, groupsClaim, trustsUnverified, groups } = settings;
  const lacksGroups = groups.some(({ group }) => group !== undefined) && groupsOf(claims, groupsClaim).length === 0;
  return nameClaim in claims && (trustsUnverified || "email_verified" in claims) && !lacksGroups;
}

/** Returns the name in lower case. Throws a {@link SignInError}. */
export function nameOf(claims: Claims, { nameClaim, trustsUnverified }: SsoSettings): string {
  const name = claims[nameClaim];
  if (typeof name !== "string")
    throw new SignInError(
      `the identity provider sent no claim "${nameClaim}"; an administrator must set name_claim or scopes`,
    );
  // Checked before the case is changed, which turns the Kelvin sign into a k.
  if (!isUserName(name)) throw new SignInError(`"${safeText(name)}" cannot sign in: ${USER_NAME_RULE}`);
  // Amazon Cognito writes a string.
  if (!trustsUnverified && String(claims.email_verified) !== "true")
    throw new SignInError(
      `the identity provider has not verified the email address of ${name}. Verify it there. If people cannot change their addresses, an administrator can set verify_email: false`,
    );
  return name.toLowerCase();
}

/** Returns the rights of the first group that matches. Throws a {@link SignInError} if there is none, or an earlier one might match. */
export function grantFor(name: string, claims: Claims, settings: SsoSettings): UserGrant {
  const groups = groupsOf(claims, settings.groupsClaim);
  const address = settings.trustsUnverified ? name : String(claims.email).toLowerCase();
  // Anyone can create a Google account with a company's address. Only `hd` shows that the company manages it.
  const domain = isGoogle(settings.issuer) ? claims.hd : /@([^@]+)$/.exec(address)?.[1];
  const matches = ({ group, address: wanted }: SsoGroup): boolean =>
    group === undefined
      ? wanted === address || (domain !== undefined && wanted === `@${domain}`)
      : groups.includes(group);
  const areGroupsUnknown = groups.length === 0 && omitsGroups(claims, settings.groupsClaim);
  const isUndecided = ({ group }: SsoGroup): boolean => areGroupsUnknown && group !== undefined;
  const found = settings.groups.find((entry) => isUndecided(entry) || matches(entry));
  if (found !== undefined && isUndecided(found))
    throw new SignInError(
      `${name} has no access. The account has too many groups for an ID token. An administrator must limit the claim to the application's groups.`,
    );
  if (found === undefined) throw new SignInError(`${name} has no access. ${reasonOf(groups, settings)}`);
  return { name, ...rightsOf(found), validMs: settings.validSeconds * 1000, isFromSso: true };
}

/** Entra ID replaces more than 200 groups with a link (OpenID Connect Core 1.0, section 5.6.2), or with `hasgroups`. */
function omitsGroups(claims: Claims, claim: string): boolean {
  const linked = Object.keys(claims._claim_names ?? {});
  if (String(claims.hasgroups) === "true") linked.push("groups");
  return linked.some((name) => claim === name || claim.startsWith(`${name}.`));
}

/** A claim may be nested, like Keycloak's `realm_access.roles`. */
function groupsOf(claims: Claims, claim: string): readonly string[] {
  const inside = (value: unknown, key: string): unknown => (value as Claims | undefined)?.[key];
  const value = claims[claim] ?? claim.split(".").reduce(inside, claims);
  return [value].flat().filter((group) => typeof group === "string");
}

function reasonOf(groups: readonly string[], { groupsClaim }: SsoSettings): string {
  if (groups.length > 0) {
    const named = safeText(nameList(groups.slice(0, MAX_NAMED_GROUPS)));
    const more = groups.length > MAX_NAMED_GROUPS ? `, and ${groups.length - MAX_NAMED_GROUPS} more` : "";
    return `None of the account's groups (${named}${more}) has a role in this cluster. Ask an administrator.`;
  }
  return `The account has no groups in the claim "${groupsClaim}", and its address has no role. Ask an administrator.`;
}
