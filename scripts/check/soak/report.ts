/** Formats the figures of a soak, their course over time, and the targets. */

import { MINUTE_MS } from "../../../src/base/time-units.js";
import type { ProblemCode } from "../../../src/client/doctor/diagnosis.js";
import { percentilesOf } from "../../bench/local/percentiles.js";
import { textTable } from "../../bench/local/text-table.js";
import { overlaps } from "./ledger.js";
import { type Finding, type Stage, VIOLATION_KINDS } from "./model.js";
import {
  attemptsOf,
  FIRST_MINUTES,
  firstBusyShareOf,
  inStage,
  megabytes,
  type Outcome,
  shareText,
  TRANSITIONS,
  thirdOf,
} from "./outcome.js";
import { phaseText } from "./overload-phases.js";
import { overloadName } from "./overloads.js";
import { STEADY_NODE, ZONES } from "./plan.js";
import type { Attempt } from "./recorder.js";
import type { Sample } from "./sampler.js";
import { targetsOf } from "./targets.js";
import { timelineOf } from "./timeline.js";

type Figures = readonly (readonly string[])[];

function secondsText(durationsMs: readonly number[]): string {
  const { p50, p99, most } = percentilesOf(durationsMs);
  return `${[p50, p99, most].map((ms) => (ms / 1000).toFixed(1)).join(", ")} s`;
}

const latencyText = (attempts: readonly Attempt[]): string =>
  secondsText(attempts.filter(({ isAnswered }) => isAnswered).map(({ elapsedMs }) => elapsedMs));

function memoryCacheFigures(samples: readonly Sample[]): Figures {
  const names = new Set(samples.flatMap(({ node }) => Object.keys(node.memoryCaches)));
  return [...names].sort().map((name) => {
    const sizes = samples.map(({ node }) => Math.round((node.memoryCaches[name] ?? 0) / 1000));
    return [`cache ${name}: last, peak`, `${sizes.at(-1)} kB, ${Math.max(...sizes)} kB`];
  });
}

/** Describes what the targets leave out: the usual searches, `doctor` and the memory during the overloads. */
function overloadFigures({ attempts, doctor, overloadPeriods, samples }: Outcome): Figures {
  const searches = attempts.filter(({ kind, inOverload }) => kind === "search" && inOverload);
  const checkups = doctor.checkups.filter((checkup) => overloadPeriods.some((period) => overlaps(period, checkup)));
  const codes: readonly ProblemCode[] = ["queries-refused", "node-busy", "node-unresponsive", "node-down"];
  return [
    ["overloads: usual searches correct and in time", shareText(searches, ({ isGood }) => isGood)],
    ["overloads: p50, p99, max", latencyText(searches)],
    ...codes.map((wanted) => [
      `overloads: runs of doctor with ${wanted}`,
      shareText(checkups, ({ problems }) => problems.some(({ code }) => code === wanted)),
    ]),
    [
      `peak memory of ${STEADY_NODE} including overloads, without mapped files`,
      megabytes(Math.max(...samples.map(({ node }) => node.privateBytes))),
    ],
  ];
}

/** Describes the cluster and its load, and how much of the machine they take. */
export function scaleFigures(outcome: Outcome): Figures {
  const { nodes, fullLoad, searchEveryMs } = outcome.plan;
  const busyShare = firstBusyShareOf(outcome);
  const cores = outcome.samples[0]?.machine.cores;
  return [
    ["full nodes, restricted nodes", `${nodes.length}, 1`],
    ["zones of the nodes", ZONES.join(", ")],
    ["application lines per second and full node", `${fullLoad.linesPerSecond}`],
    ["searches per minute", `${Math.round(MINUTE_MS / searchEveryMs)}`],
    ["spacing of rules and other requests", `${outcome.plan.spacing}`],
    [
      `machine busy in the first ${FIRST_MINUTES} minutes, outside overloads`,
      Number.isNaN(busyShare) ? "not sampled" : `${(100 * busyShare).toFixed(1)}% of ${cores} cores`,
    ],
  ];
}

function figuresOf(outcome: Outcome): Figures {
  const { plan, attempts, findings, tail, alerts, samples, lines, rotations } = outcome;
  const inOutages = attemptsOf(outcome, "search", true);
  const count = (stage: Stage, ...kinds: readonly Finding["kind"][]): string =>
    `${inStage(outcome, stage, findings).filter(({ kind }) => kinds.includes(kind)).length}`;
  const firstPeak = (field: "cacheBytes" | "keptMs"): number =>
    Math.max(...thirdOf(outcome, 0).map(({ node }) => node[field]));
  const faults = plan.faults.filter(({ kind }) => kind !== "overload").length;
  return [
    ...scaleFigures(outcome),
    ["lines written, rotations, faults", `${lines}, ${rotations}, ${faults}`],
    ["rows judged", `${attempts.reduce((sum, { rows }) => sum + rows, 0)}`],
    ["answered searches: p50, p99, max", latencyText(attemptsOf(outcome, "search"))],
    ["answers that omit a healthy node", count("full load", "omitted healthy node")],
    ["delays that doctor reported without a fault", count("full load", "overload")],
    ["bucket outages: complete searches", shareText(inOutages, ({ isComplete }) => isComplete)],
    ["bucket outages: p50, p99, max", secondsText(inOutages.map(({ elapsedMs }) => elapsedMs))],
    ...overloadFigures(outcome),
    ...TRANSITIONS.map((stage) => [`violations during the ${stage}`, count(stage, ...VIOLATION_KINDS)]),
    ["tail: lines printed, not printed", `${tail.printed}, ${tail.unprinted}`],
    ["incidents notified", `${alerts.delaysMs.length} of ${alerts.incidents.length}`],
    ["alert delay: p50, p99, max", secondsText(alerts.delaysMs)],
    [`peak memory of ${STEADY_NODE} with mapped files`, megabytes(samples.at(-1)?.node.peakBytes ?? Number.NaN)],
    ...memoryCacheFigures(samples),
    ["first third: cache size, limit", `${megabytes(firstPeak("cacheBytes"))}, ${megabytes(plan.cacheBytes)}`],
    [
      "first third: oldest kept line, retention",
      `${Math.round(firstPeak("keptMs") / 1000)} s, ${plan.retentionMs / 1000} s`,
    ],
  ];
}

function overloadsText({ overloads }: Outcome): string {
  const lines = overloads.flatMap((overload) => [
    `${overloadName(overload)}, with a capacity of ${overload.capacity.toFixed(2)} searches per second`,
    `  during it: ${phaseText(overload.peak)}`,
    `  after it: ${phaseText(overload.recovery)}`,
  ]);
  return lines.join("\n");
}

export function reportOf(outcome: Outcome): string {
  const { minutes, seed } = outcome.plan;
  const [periods = [], ...timeline] = timelineOf(outcome);
  const targets = targetsOf(outcome).map(({ name, bar, figure, verdict }) => [name, bar, figure, verdict]);
  const sections = [
    textTable([`${minutes} minutes, seed ${seed}`, ""], figuresOf(outcome)),
    overloadsText(outcome),
    textTable(periods, timeline),
    textTable(["", "target", "measured", ""], targets),
  ];
  return `${sections.join("\n\n")}\n`;
}
