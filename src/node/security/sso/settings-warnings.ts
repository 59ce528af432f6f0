/** Finds the settings of single sign-on that are valid, but do not do what they appear to. */

import { isGoogle } from "../../../credentials/provider.js";
import type { SsoGroup, SsoSettings } from "../../../generated/logmr/v1/admin.js";
import { ineffectiveLimits } from "../grants.js";

/** Returns one sentence per finding, in the terms of the YAML file. */
export function settingsWarnings(settings: SsoSettings): string[] {
  const { groups, groupsClaim, clientId, cliClientId, cliClientSecret } = settings;
  const warnings = groups.flatMap((entry, index) => {
    const reason = whyUnmatched(entry, groups.slice(0, index), settings);
    return reason === undefined
      ? ineffectiveLimits(entry).map((warning) => `in ${keyOf(entry)}, ${warning}`)
      : `${keyOf(entry)} never applies, because ${reason}`;
  });
  if (groupsClaim !== "groups" && groups.every(({ group }) => group === undefined))
    warnings.push('groups_claim has no effect, because no entry is a group; write one with an @ as "group:NAME"');
  if (cliClientSecret !== "" && cliClientId === clientId)
    warnings.push("cli_client_secret is public, but applies to the console's client; set cli_client_id");
  return warnings;
}

const keyOf = ({ group, address }: SsoGroup): string => JSON.stringify(group ?? address);

function whyUnmatched(
  { group, address }: SsoGroup,
  earlier: readonly SsoGroup[],
  { issuer, groupsClaim }: SsoSettings,
): string | undefined {
  if (group !== undefined && isGoogle(issuer) && groupsClaim === "groups")
    return "Google sends no groups; map addresses or a domain";
  if (address?.includes("*")) return 'addresses have no wildcards; write a domain as "@example.com"';
  const domain = address?.slice(address.lastIndexOf("@"));
  const first = earlier.find((other) => other.group === group && [address, domain].includes(other.address));
  return first && `${keyOf(first)} matches first; move it up, or remove it`;
}
