/** Removes personal names from templates for anonymized reports. */

const ANY = "<*>";
/** Matches a quoted string that is not a JSON key. A long pattern may end inside one. */
const QUOTED = /("[^"]*":)|"[^"]*"?/g;
/** Matches a keyword followed by a user or client name. */
const NAMED =
  /\b((?:password for(?: (?:invalid |illegal )?user)?|(?:user|username|login|logname|ruser|rhost|account|owner|client|email)(?: name)?)(?: ?[=:] ?| ))("[^"]*"|'[^']*'|[^\s,;)\]]+)/gi;

/** Masks names in a template. IP and email addresses are already masked. */
export const maskNames = (template: string): string =>
  template.replace(QUOTED, (_, key: string | undefined) => key ?? `"${ANY}"`).replace(NAMED, `$1${ANY}`);
