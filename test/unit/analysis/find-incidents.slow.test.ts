import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { Incident } from "../../../src/analysis/series/why-model.js";
import { whyText } from "../../../src/cli/search/why-text.js";
import { openClient } from "../../../src/client/open-client.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { whyLogs } from "../../../src/client/why-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { buildReport } from "../../../src/report/build-report.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { ageOf, type Effect, type Request, type Service, writeStreamingLogs } from "./streaming-logs.js";

const root = temporaryDirectory("incidents");
afterAll(() => removeDirectory(root));

type Effects = (request: Request) => readonly Effect[];
/** The onset and the end are ages in minutes. The cause is part of a value among the first findings, as in `/search`. */
type Planted = readonly [kind: Incident["kind"], cause: string, onset: number, end?: number];

const MAX_ERROR_MINUTES = 3;
/** `LOGMR_INCIDENT_SEEDS=5` tries more. */
const SEEDS = Array.from({ length: Number(process.env.LOGMR_INCIDENT_SEEDS ?? 1) }, (_, index) => index + 1);

function logsWith(effects: Effects, service: Service) {
  const directory = mkdtempSync(join(root, "case-"));
  writeStreamingLogs(directory, service, effects);
  return { inputs: [directory], threads: 1 };
}

/** Returns an incident in the form of `planted`, with the planted values wherever it is close enough to them. */
function outline({ kind, onset, end, findings }: Incident, planted: Planted | undefined): unknown {
  const age = (time: string, wanted = Number.NaN): number =>
    Math.abs(ageOf(time) - wanted) <= MAX_ERROR_MINUTES ? wanted : ageOf(time);
  const causes = findings.slice(0, 2).map(({ value }) => value);
  const cause = planted && causes.some((value) => value.includes(planted[1])) ? planted[1] : causes;
  return [kind, cause, age(onset, planted?.[2]), ...(end === null ? [] : [age(end, planted?.[3])])];
}

const everything: Effects = ({ age, operation, channel, machine, device, chance }) => [
  age < 110 && operation === "manifest" && { slowdown: 10, build: "r71" },
  age < 50 && channel === "channel-c" && { error: "shard is read-only", slowdown: 60 },
  age < 25 && machine === "edge-d" && { isLost: true },
  age < 8 && device === "tv" && chance < 0.3 && { error: "certificate has expired" },
];

const oneOfEach: Effects = ({ age, operation, channel, machine, chance }) => [
  age < 95 && operation === "search" && { slowdown: 6 },
  age < 45 && channel === "channel-f" && chance < 0.8 && { error: "quota exceeded" },
  age < 15 && machine === "edge-b" && { isLost: true },
];
const ONE_OF_EACH: readonly Planted[] = [
  ["errors", "channel-f", 45],
  ["silent", "edge-b", 15],
  ["slow", "search", 95],
];

/** Rises from 0 to 1 in the `minutes` after the age `onset`. */
const ramp = (age: number, onset: number, minutes: number): number => Math.max(0, Math.min(1, (onset - age) / minutes));
/** Uniform from 0 to 1, and constant for a minute. */
const moodAt = (age: number, salt: number): number =>
  Math.abs(Math.sin(12.9898 * Math.floor(age) + salt) * 43758.5) % 1;

type Case = readonly [string, Effects, readonly Planted[], Omit<Service, "seed">?];

const CASES: readonly Case[] = [
  ...(["logfmt", "nested", "text", "access"] as const).map(
    (format): Case => [`one incident of each kind in ${format} logs`, oneOfEach, ONE_OF_EACH, { format }],
  ),
  ["one incident of each kind at a low rate", oneOfEach, ONE_OF_EACH, { perMinute: 30, hours: 6 }],
  [
    "errors and a slowdown that build up gradually",
    ({ age, device, operation, chance }) => [
      operation === "manifest" && { slowdown: 1 + 9 * ramp(age, 120, 15) },
      device === "console" && chance < 0.6 * ramp(age, 50, 15) && { error: "token is invalid" },
    ],
    [
      ["errors", "console", 50],
      ["slow", "manifest", 120],
    ],
    { perMinute: 150 },
  ],
  [
    "two machines that fall silent",
    ({ age, machine }) => [
      ((age < 60 && machine === "edge-a") || (age < 20 && machine === "edge-c")) && { isLost: true },
    ],
    [
      ["silent", "edge-c", 20],
      ["silent", "edge-a", 60],
    ],
  ],
  [
    "nothing in noisy logs, whose traffic, errors and durations vary from minute to minute",
    ({ age, machine, chance }) => [
      chance > 0.4 + 0.6 * moodAt(age, 1) && { isLost: true },
      chance < 0.12 * moodAt(age, 2) ** 4 && { error: "upstream timed out" },
      { slowdown: moodAt(age, machine.charCodeAt(5)) > 0.97 ? 5 : 0.7 + 0.7 * moodAt(age, 3) },
    ],
    [],
    { format: "logfmt", hours: 5 },
  ],
  [
    "two kinds of errors, a silent machine and slow requests at once",
    everything,
    [
      ["errors", "tv", 8],
      ["errors", "channel-c", 50],
      ["silent", "edge-d", 25],
      ["slow", "manifest", 110],
    ],
  ],
  [
    "two failures with the same message",
    ({ age, channel, operation }) => [
      ((age < 70 && channel === "channel-a") || (age < 30 && operation === "upload")) && { error: "request failed" },
    ],
    [
      ["errors", "upload", 30],
      ["errors", "channel-a", 70],
    ],
  ],
  [
    "a large burst during a small failure",
    ({ age, machine, operation }) => [
      age < 90 && operation === "license" && { error: "key server refused" },
      age < 40 && age > 30 && machine === "edge-b" && { error: "out of memory" },
    ],
    [
      ["errors", "license", 90],
      ["errors", "edge-b", 40, 30],
    ],
  ],
  [
    "a rare, fast operation that slows during another slowdown",
    ({ age, operation }) => [
      age < 100 && operation === "search" && { slowdown: 8 },
      age < 40 && operation === "subtitles" && { slowdown: 10 },
    ],
    [
      ["slow", "subtitles", 40],
      ["slow", "search", 100],
    ],
  ],
  [
    "incidents that are over",
    ({ age, machine, device }) => [
      age < 120 && age > 100 && device === "phone" && { slowdown: 12 },
      age < 70 && age > 55 && machine === "edge-a" && { isLost: true },
    ],
    [
      ["silent", "edge-a", 70, 55],
      ["slow", "phone", 120, 100],
    ],
  ],
  [
    "one bad build that reaches a machine every ten minutes",
    ({ age, machine, chance }) => {
      const isDeployed = age < 60 - 10 * "abcd".indexOf(machine.slice(-1));
      return [isDeployed && { build: "r71" }, isDeployed && chance < 0.3 && { error: "cannot parse the playlist" }];
    },
    [["errors", "r71", 60]],
  ],
  [
    "one failure that gets worse",
    ({ age, operation, chance }) => [
      operation === "segment" && chance < (age < 30 ? 0.9 : age < 80 ? 0.15 : 0) && { error: "cache is full" },
    ],
    [["errors", "segment", 80]],
  ],
  ["nothing in healthy logs", () => [], []],
  [
    "nothing after a harmless build that rewords an error",
    ({ age, chance }) => [
      chance < 0.1 && { error: age < 45 ? "client went away" : "broken pipe" },
      age < 45 && { build: "r71" },
    ],
    [],
  ],
  [
    "nothing in what happens every day",
    ({ age, machine, channel, operation }) => [
      age % 1440 < 40 && channel === "channel-b" && { error: "catalog is being rebuilt" },
      age % 1440 < 60 && operation === "search" && { slowdown: 8 },
      age % 1440 > 100 && age % 1440 < 160 && machine === "edge-c" && { isLost: true },
    ],
    [],
    { hours: 30, perMinute: 10 },
  ],
];

test.each(CASES)("The list has %s", async (_, effects, planted, service) => {
  for (const seed of SEEDS) {
    const { incidents } = (await whyLogs(logsWith(effects, { ...service, seed }), {})).value;
    const found = incidents.map((incident, index) => outline(incident, planted[index]));
    expect.soft(found, `seed ${seed}: ${incidents.flatMap(({ summary }) => summary).join("\n")}`).toEqual(planted);
  }
});

test("Each incident has a search for its records, and a command that finds some", async () => {
  const options = logsWith(everything, { seed: 2 });
  const { value } = await whyLogs(options, {});
  const count = async (text: string, from: string, until: string): Promise<number> => {
    const request = { search: parseSearch(text), sinceMs: Date.parse(from), untilMs: Date.parse(until) };
    return (await searchLogs(options, request, { onRecords: () => undefined })).matches;
  };
  for (const { search, window, kind } of value.incidents) {
    if (kind === "errors" && window !== null)
      expect(await count(search ?? "", window.from, window.until)).toBe(window.matches);
  }
  expect(value.silent).toMatchObject([{ value: "edge-d", usualShare: expect.closeTo(0.25, 1) }]);
  const page = {
    width: 100,
    colors: false,
    timeZone: undefined,
    inputWords: [],
    matchWords: [],
    undatedFlag: undefined,
  } as const;
  const commands = [...whyText(value, page).matchAll(/^Next: logmr search '?(.*?)'? --since (\S+) --until (\S+)$/gm)];
  expect(commands).toHaveLength(4);
  for (const [, text = "", since = "", until = ""] of commands)
    expect(await count(text, since, until)).toBeGreaterThan(0);
});

test("A report lists the same incidents, and does not blame the slowdown on the failures", async () => {
  const client = await openClient(logsWith(everything, { seed: 2 }));
  const request = { kind: "data", top: 10, times: {}, isLive: false, panels: undefined } as const;
  const { report } = await client.snapshot("report", (snapshot) =>
    buildReport(snapshot, { ...request, command: { arguments: "", inputs: "" }, onFirstResult() {} }),
  );
  const incidents = report.verdict.findings.filter(({ expected }) => expected !== undefined);
  expect(incidents.map(({ tone, subject, text }) => `${tone} ${subject} ${text}`)).toEqual([
    expect.stringMatching(/^bad .*edge-d.* has logged nothing since 17:3/),
    expect.stringMatching(/^bad Errors with .* since 17:5.*device tv/),
    expect.stringMatching(/^bad Errors .* since 17:1.*channel channel-c/),
    expect.stringMatching(/^warn .* since 16:(?:09|1)(?!.*channel-c).*operation manifest/),
  ]);
});
