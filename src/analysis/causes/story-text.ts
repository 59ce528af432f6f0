/** Words where an incident began, what changed before it, and what it affected. This also runs in a browser. */

import type { Incident, Story } from "../series/why-model.js";

const MAX_QUOTED = 140;
const MAX_NAMED = 3;
/** Timestamps and IDs at the start of a message would crowd out its words. */
const PREAMBLE = /^(?:\[[^\]]*[\da-f]{12}\]|\d\d[\d:.,TZ -]{6}.{0,140}id[:=] ?[\da-f-]{16,36}) +(?=\S.{20})/i;

/** The line of an access log says no more than the findings do. */
const isRequest = (message: string): boolean => /\bHTTP\/\d[.\d]*" \d{3} /.test(message);

export function quoted(message: string, maxLength = MAX_QUOTED): string {
  const characters = [...(message.length > maxLength ? message.replace(PREAMBLE, "…") : message)];
  return `"${characters.slice(0, maxLength).join("")}${characters.length > maxLength ? "…" : ""}"`;
}

function serviceList(steps: Story["chain"]): string {
  const names = steps.slice(0, MAX_NAMED).map(({ service }) => service);
  const last = steps.length > MAX_NAMED ? `${steps.length - MAX_NAMED} more` : names.pop();
  return names.length === 0 ? `${last}` : `${names.join(", ")} and ${last}`;
}

/** Whether a value only names a service that the incident spread to, or a machine of that service. */
export const isOfVictim = ({ value }: { readonly value: string }, { chain, evidence }: Story): boolean =>
  Boolean(evidence) && chain.findIndex(({ service, node }) => value === service || value === node) > 0;

/** Returns the sentence that leads a summary, if the origin is known. */
export function originSentence({ chain: [first], evidence }: Story, kind: Incident["kind"]): readonly string[] {
  if (first === undefined || evidence === null) return [];
  const what = kind === "slow" ? `where ${first.message}` : `which logged ${quoted(first.message)}`;
  return [`The origin is ${evidence === "weak" ? "possibly" : "likely"} ${first.service}, ${what}.`];
}

/** Returns the sentences that follow the rise: the first error, the change before it, the affected services and doubts. */
export function storySentences({ chain, evidence, change }: Story, kind: Incident["kind"], onsetMs: number): string[] {
  const [first, ...others] = chain;
  const seconds = Math.round((onsetMs - Date.parse(change?.time ?? "")) / 1000);
  const delay = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} minutes`;
  const writer = `${seconds < 1 ? "At that time" : `${delay} earlier`}, ${change?.node ?? change?.file.replace(/^.*\//, "")}`;
  const isOrigin = evidence !== null && first?.file === change?.file && first?.offset === change?.offset;
  const symptom = isOrigin && others[0] ? ` as ${quoted(others[0].message)}` : "";
  const doubt = kind === "slow" ? "few traces show it, or another service slowed too" : "no trace or clock confirms it";
  return [
    !evidence && first && !others[0] && !isRequest(first.message) && `The first was ${quoted(first.message)}.`,
    change && !isOrigin && `${writer} logged ${quoted(change.message)}.`,
    evidence && others[0] && `The incident spread to ${serviceList(others)}${symptom}.`,
    !evidence &&
      others[0] &&
      `The origin is unclear: the logs do not show which of ${serviceList(chain)} failed first.`,
    evidence === "weak" && `The evidence for the origin is weak: ${doubt}.`,
  ].flatMap((sentence) => sentence || []);
}
