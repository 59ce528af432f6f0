/** Words an incident for its card, or for the headline. */

import { percentText } from "../../../analysis/why/summary.js";
import type { Finding, Incident } from "../../../analysis/why/why-model.js";
import { MINUTE_MS } from "../../../base/time-units.js";
import type { Interval } from "../../explore/model.js";
import { numberOf } from "../format.js";
import { timeIn } from "../times.js";

/** A value describes an incident if this share of its records have it. */
const MIN_SHARE = 0.5;
const ROUTE_FIELD = /(?:^|[._])(?:route|path|url|uri|endpoint|operation)$/i;

export interface IncidentText {
  readonly tone: "error" | "warn";
  /** Without a period. */
  readonly title: string;
  readonly figures: string;
  /** Such as `96% tenant globex.`, or empty. */
  readonly cause: string;
}

export function incidentText(incident: Incident, range: Interval): IncidentText {
  const { kind, onset, end, scope, findings, perMinute, usualPerMinute } = incident;
  const whole = { ...range, sinceMs: Math.min(range.sinceMs, Date.parse(onset)) };
  const clock = (time: string): string => timeIn(whole, Date.parse(time) - (Date.parse(time) % MINUTE_MS));
  const until = end === null ? "" : ` until ${clock(end)}`;
  const common = findings.filter(({ share }) => share >= MIN_SHARE);
  const causeOf = (finding: Finding | undefined): string =>
    finding === undefined ? "" : `${percentText(finding.share)} ${finding.field} ${finding.value}.`;
  const rates = `per minute${until}, up from ${numberOf(usualPerMinute)}.`;
  if (kind === "silent") {
    const isMachine = scope.some(({ field }) => field === "node" || field === "host");
    return {
      tone: end === null && isMachine ? "error" : "warn",
      title: `${scope[0]?.value} stopped logging at ${clock(onset)}`,
      figures: `Usually ${numberOf(usualPerMinute)} lines per minute.`,
      cause: end === null ? "" : `It resumed at ${clock(end)}.`,
    };
  }
  if (kind === "slow") {
    const route = common.find(({ field }) => ROUTE_FIELD.test(field));
    const cause = causeOf(common.find(({ value }) => value !== route?.value));
    const title = `${route?.value ?? "Requests"} slowed at ${clock(onset)}`;
    return { tone: "warn", title, figures: `${numberOf(perMinute)} slow ${rates}`, cause };
  }
  const title = `Errors ${end === null ? "began" : "rose"} at ${clock(onset)}`;
  return {
    tone: end === null ? "error" : "warn",
    title,
    figures: `${numberOf(perMinute)} ${rates}`,
    cause: causeOf(common[0]),
  };
}
