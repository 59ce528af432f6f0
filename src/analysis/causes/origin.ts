/** Joins the chain of an incident with the change before it, and makes its origin the first finding. */

import { definedOnly } from "../../base/defined-only.js";
import { groupsOf } from "../../base/group-by.js";
import { sqlTime } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import type { ResultTable } from "../../job/result.js";
import type { Chain, Step } from "../chain/chain-model.js";
import type { Services } from "../failures/services.js";
import { LOG_KIND, OF_WRITER, stemOf } from "../series/dimensions.js";
import { fraction, sum, totalCount } from "../series/statistics.js";
import { windowSql } from "../series/time-windows.js";
import { isoOf } from "../series/timeline.js";
import type { Finding, FirstRecord, Story } from "../series/why-model.js";
import { isDominantClient, MIN_OTHERS, SATURATED } from "./rank-values.js";
import type { Selection } from "./target.js";

/** Counts the records of each writer: before the window and in it, by whether they match, and by whether they only record a request. */
export const writersSql = ({ condition, window, baselineMs }: Selection, services: Services): string =>
  `SELECT ${services.sql}, _time >= ${sqlTime(window.fromMs)}, (${condition}) IS TRUE, count(*), min(_time),
    contains(_pattern, '<path>'), _level = 'info' FROM records() WHERE ${windowSql({ ...window, fromMs: baselineMs })} GROUP BY 1, 2, 3, 4, 5, 8, 9`;

type WriterCount = ReturnType<typeof writerCountsOf>[number];

/** Reads the result of {@link writersSql}. */
export const writerCountsOf = (rows: ResultTable["rows"], services: Services) =>
  rows.map((row) => ({
    service: services.writerOf(row).service,
    isInWindow: row[3] === true,
    isMatch: row[4] === true,
    count: Number(row[5]),
    firstMs: msOf(row[6]),
    isRequest: row[7] === true || row[8] === true,
    isInfo: row[8] === true,
    isOfServer: LOG_KIND.test(stemOf(String(row[0]))),
  }));

export const countOf = (writers: readonly WriterCount[], test: (writer: WriterCount) => boolean): number =>
  sum(writers.filter(test).map(({ count }) => count));

/** A failed request also has an error in the server's error log or, if it is logged as `info`, in the same service. */
export function distinctShare(writers: readonly WriterCount[], isInWindow: boolean): number {
  const matches = writers.filter((one) => one.isMatch && one.isInWindow === isInWindow);
  const repeats = groupsOf(matches, ({ service }) => service.replace(LOG_KIND, "")).map((own) => {
    const errors = countOf(own, (one) => !one.isRequest && (one.isOfServer || own.some(({ isInfo }) => isInfo)));
    return Math.min(
      errors,
      countOf(own, (one) => one.isRequest),
    );
  });
  return 1 - fraction(sum(repeats), totalCount(matches));
}

/** A proxy or a regular caller has most of the baseline too. */
const isUnusualClient = ({ field, share, baselineShare }: Finding): boolean =>
  isDominantClient(field, share) && baselineShare < 0.5;

interface Observations {
  readonly chain: Chain;
  readonly change: FirstRecord | null;
  readonly findings: readonly Finding[];
  readonly writers: readonly WriterCount[];
}

export function storyOf(
  { chain, change, findings, writers }: Observations,
  services: Services,
): Story & Pick<Observations, "findings"> {
  // A name that all machines share, such as `web`, or that nearly all records have, does not set one failing service apart.
  // But a few matches have no other finding.
  const hasMany = countOf(writers, (one) => one.isInWindow && one.isMatch) >= MIN_OTHERS;
  const others = writers.filter((one) => one.isInWindow && !one.isMatch);
  const isOfAll = (service: string): boolean =>
    services.isRoleOfAll(service) ||
    (hasMany && countOf(others, (one) => one.service === service) > SATURATED * countOf(others, () => true));
  // If one client causes the matches, the service that logs them is only its target.
  const isFromClient = hasMany && findings.slice(0, 1).some(isUnusualClient);
  const isVague = chain.steps.length === 1 && chain.steps.every(({ service }) => isFromClient || isOfAll(service));
  const { callee, topError, start } = chain;
  // The access log and the error log of a web server are one service.
  const hasSeveral = new Set([...writers, ...chain.steps].map(({ service }) => service.replace(LOG_KIND, ""))).size > 1;
  const steps = hasSeveral ? chain.steps : chain.steps.slice(0, 1);
  const hasOthers = writers.some(({ service }) => service !== writers[0]?.service);
  const evidence = hasSeveral && (steps.length > 1 || (hasOthers && !isVague)) ? chain.evidence : null;
  const origins = steps.slice(0, evidence === null ? 0 : 1).map((origin): Finding => {
    const count = (isMatch: boolean, service?: string): number =>
      countOf(writers, (one) => one.isInWindow && one.isMatch === isMatch && one.service === (service ?? one.service));
    if (callee !== undefined) return findings.find(({ value }) => value === callee.value) ?? callee;
    const own = services.describe(origin);
    return (
      findings.find(({ field, value }) => field === own.field && value === own.value) ?? {
        ...own,
        share: fraction(count(true, origin.service), count(true)),
        baselineShare: fraction(count(false, origin.service), count(false)),
        matches: count(true, origin.service),
        baseline: "same-time",
        firstSeen: null,
        firstMatch: isoOf(origin.timeMs),
      }
    );
  });
  const exceptions = chain.exception && !findings.some(({ field }) => field === "exception") ? [chain.exception] : [];
  return {
    chain: steps.map((step) => ({
      service: step.service,
      time: isoOf(step.timeMs),
      message: step.message,
      node: step.machine,
      file: step.path,
      offset: step.offset,
      ...definedOnly({
        trace: step.trace,
        instance: step.instance,
        observation: step.observation,
        call: step.reported,
      }),
    })),
    evidence,
    ...(evidence === "weak" && chain.doubt !== undefined && { doubt: chain.doubt }),
    change: change ?? (start === undefined || evidence === null ? null : recordOf(start)),
    ...(topError !== undefined && { topError }),
    findings: [
      ...new Set([
        ...origins,
        ...exceptions,
        ...findings.filter(({ field }) => evidence === null || !OF_WRITER.test(field)),
      ]),
    ],
  };
}

const recordOf = ({ timeMs, message, machine, path, offset }: Step): FirstRecord => ({
  time: isoOf(timeMs),
  level: null,
  message,
  node: machine,
  file: path,
  offset,
});
