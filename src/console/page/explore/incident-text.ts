/** Words an incident for its card, or for the headline. */

import { MIN_RATED } from "../../../analysis/causes/summary.js";
import { percentText } from "../../../analysis/series/phrases.js";
import type { Finding, Incident } from "../../../analysis/series/why-model.js";
import { MINUTE_MS } from "../../../base/time-units.js";
import type { Interval } from "../../explore/model.js";
import { numberOf } from "../format.js";
import { status } from "../status.js";
import { timeIn } from "../times.js";
import { ROUTE_FIELD } from "./columns.js";

/** A value describes an incident if this share of its records have it. */
const MIN_SHARE = 0.5;

export interface IncidentText {
  readonly tone: "error" | "warn";
  /** Without a period. */
  readonly title: string;
  readonly figures: string;
  /** Such as `96% tenant globex.`, or empty. */
  readonly cause: string;
  /** Such as `Likely origin: billing.` */
  readonly origin?: string | undefined;
}

/** Returns the route that most of an incident's records have, once for each field that holds it. */
export function routeOf({ findings }: Incident): readonly Finding[] {
  const routes = findings.filter(({ field, share }) => share >= MIN_SHARE && ROUTE_FIELD.test(field));
  return routes.filter(({ value }) => value === routes[0]?.value);
}

export const isMachine = ({ scope }: Incident): boolean =>
  scope.some(({ field }) => field === "node" || field === "host");

/** Tells a crashed machine from one that runs but no longer logs. */
function nodeState({ scope: [origin] }: Incident): string {
  const members =
    status.value.cluster?.members.filter(({ name }) => origin?.field === "node" && name === origin.value) ?? [];
  if (members.length === 0) return "";
  return members.some(({ state }) => state === "alive") ? "Its node is up." : "Its node is down.";
}

export function incidentText(incident: Incident, range: Interval, noun = "Errors"): IncidentText {
  const { kind, onset, end, scope, findings, perMinute, usualPerMinute } = incident;
  const whole = { ...range, sinceMs: Math.min(range.sinceMs, Date.parse(onset)) };
  const clock = (time: string): string => timeIn(whole, Date.parse(time) - (Date.parse(time) % MINUTE_MS));
  const until = end === null ? "" : ` until ${clock(end)}`;
  const common = findings.filter(({ share }) => share >= MIN_SHARE);
  const causeOf = (finding: Finding | undefined): string =>
    finding === undefined ? "" : `${percentText(finding.share)} ${finding.field} ${finding.value}.`;
  const { evidence, chain, window } = incident;
  const origin =
    evidence === null ? undefined : `${evidence === "weak" ? "Possible" : "Likely"} origin: ${chain[0]?.service}.`;
  const rates = `per minute${until}, up from ${numberOf(usualPerMinute)}.`;
  if (kind === "silent") {
    return {
      tone: end === null && isMachine(incident) ? "error" : "warn",
      title: `${scope[0]?.value} stopped logging at ${clock(onset)}`,
      figures: `Usually ${numberOf(usualPerMinute)} lines per minute.`,
      cause: end === null ? nodeState(incident) : `It resumed at ${clock(end)}.`,
    };
  }
  if (kind === "slow") {
    const [route] = routeOf(incident);
    const cause = causeOf(common.find(({ value }) => value !== route?.value));
    const title = `${route?.value ?? "Requests"} slowed at ${clock(onset)}`;
    return { tone: "warn", title, figures: `${numberOf(perMinute)} slow ${rates}`, cause: origin ?? cause, origin };
  }
  const title = `${noun} ${end === null || usualPerMinute === 0 ? "began" : "rose"} at ${clock(onset)}`;
  return {
    tone: end === null ? "error" : "warn",
    title,
    figures:
      window !== null && window.matches < MIN_RATED.matches
        ? `${window.matches} in all.`
        : `${numberOf(perMinute)} ${rates}`,
    origin,
    cause: causeOf(common[0]),
  };
}
