/** Words where an incident began, what changed before it, and what it affected. This also runs in a browser. */

import type { Incident, Story } from "../series/why-model.js";

const MAX_QUOTED = 140;
const MAX_NAMED = 3;
/** Timestamps and IDs at the start of a message would crowd out its words. */
const PREAMBLE = /^(?:\[[^\]]*[\da-f]{12}\]|\d\d[\d:.,TZ -]{6}.{0,140}id[:=] ?[\da-f-]{16,36}) +(?=\S.{20})/i;

/** The line of an access log says no more than the findings do. */
const isRequest = (message: string): boolean => /\bHTTP\/\d[.\d]*" \d{3} /.test(message);

export function quoted(message: string): string {
  const characters = [...(message.length > MAX_QUOTED ? message.replace(PREAMBLE, "…") : message)];
  return `"${characters.slice(0, MAX_QUOTED).join("")}${characters.length > MAX_QUOTED ? "…" : ""}"`;
}

function serviceList(steps: Story["chain"]): string {
  const names = steps.slice(0, MAX_NAMED).map(({ service }) => service);
  const last = steps.length > MAX_NAMED ? `${steps.length - MAX_NAMED} more` : names.pop();
  return names.length === 0 ? `${last}` : `${names.join(", ")} and ${last}`;
}

function delayText(ms: number): string {
  if (ms < 1000) return "just as";
  return ms < 120_000 ? `${Math.round(ms / 1000)} s after` : `${Math.round(ms / 60_000)} minutes after`;
}

/** Returns the clauses that continue a headline, such as `starting in db with "disk full"`. */
export function storyClauses({ chain, evidence, change }: Story, kind: Incident["kind"], onsetMs: number): string[] {
  const [first, ...others] = chain;
  const writer = change?.node ?? change?.file.replace(/^.*\//, "");
  const after = change
    ? [`${delayText(onsetMs - Date.parse(change.time))} ${writer} logged ${quoted(change.message)}`]
    : [];
  if (first === undefined || (evidence === null && others.length === 0)) {
    return first && !isRequest(first.message) ? [`starting with ${quoted(first.message)}`, ...after] : after;
  }
  if (evidence === null) return [`in ${serviceList(chain)}`, ...after];
  const start = `${evidence === "weak" ? "possibly " : ""}starting in ${first.service}`;
  if (first.file === change?.file && first.offset === change.offset && others[0] !== undefined) {
    return [
      start,
      `which logged ${quoted(first.message)}`,
      `and reaching ${serviceList(others)} as ${quoted(others[0].message)}`,
    ];
  }
  return [
    kind === "slow" ? `${start}, where ${first.message}` : `${start} with ${quoted(first.message)}`,
    ...after,
    ...(others.length === 0 ? [] : [`and spreading to ${serviceList(others)}`]),
  ];
}

/** Returns a sentence on why the origin is in doubt, if it is. */
export function doubtSentence({ chain, evidence }: Story, kind: Incident["kind"]): string | undefined {
  if (evidence === null && chain.length > 1)
    return "The origin is unclear: the logs do not show which service failed first.";
  if (evidence !== "weak") return undefined;
  const reason =
    kind === "slow"
      ? "few traces show it, or another service slowed almost as much"
      : "neither traces nor clocks confirm it";
  return `The evidence for the origin is weak: ${reason}.`;
}
