/** Counts the healthy days on which `logmr why` reports an incident. Exits with code 1 if that is more than one in 50. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SeededRandom } from "../../src/base/seeded-random.js";
import { whyLogs } from "../../src/client/why-logs.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { readFlags, run, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run tool -- check-calm-days [options]

  --days N          (default 100)
  --first-seed N    (default 1)
  --history N       the days of logs before each day (default 1)
`;

const DAY = 86_400;
const SERVICES = ["gateway", "orders", "stock"];
const WORDS = ["cart", "token", "price", "label", "image", "quota", "locale", "coupon"];
const STACK = "TypeError: value is undefined\n    at read (/app/read.js:9:3)";

/** Writes the logs of three services, which end at a random time of day. Times are in seconds. */
function writeDays(directory: string, seed: number, days: number): void {
  const random = new SeededRandom(seed);
  const between = (low: number, high: number): number => low + ((high - low) * random.next()) / 2 ** 32;
  const word = (): string => WORDS[random.next() % WORDS.length] ?? "";
  const start = Date.UTC(2026, 2, 2) / 1000 + between(0, DAY);
  const end = start + days * DAY;
  /** Returns the times of a Poisson process. */
  const times = (count: number, from = start, until = end): number[] => {
    const found: number[] = [];
    const pause = (): number => (-Math.log(1 - between(0, 1)) * (until - from)) / count;
    for (let time = from + pause(); time < until; time += pause()) found.push(time);
    return found;
  };
  for (const service of SERVICES) {
    const records: (readonly [time: number, line: string])[] = [];
    const deploys = times(days);
    const log = (time: number, level: string, msg: string, fields: object = {}): void => {
      const version = `1.${deploys.filter((deployed) => deployed <= time).length}.0`;
      if (time >= start && time < end)
        records.push([time, `${JSON.stringify({ time: new Date(time * 1000), level, msg, version, ...fields })}\n`]);
    };
    const request = (time: number, hasFailed: boolean): void => {
      const fields = { route: `/${word()}`, duration_ms: Math.round(10 * Math.exp(between(0, 1.5) + between(0, 1.5))) };
      log(time, hasFailed ? "error" : "info", hasFailed ? "upstream timed out" : "request completed", fields);
    };
    const errorShare = between(0, 0.01);
    const surges = times(2 * days).flatMap((time) => times(300, time, time + between(120, 900)));
    const cycle = times(6000 * days).filter((time) => between(0, 1) < 0.6 + 0.4 * Math.sin((2 * Math.PI * time) / DAY));
    for (const time of [...cycle, ...surges]) request(time, between(0, 1) < errorShare);
    for (const burst of times(4 * days))
      for (const time of times(between(3, 25), burst, burst + 40)) request(time, true);
    for (const time of times(3 * days))
      log(time, "error", `cannot read the ${word()} of a ${word()}`, { stack: STACK });
    for (const deployed of deploys) {
      log(deployed, "info", "deployed a new version");
      for (const time of times(4, deployed, deployed + 20)) log(time, "error", "connection closed during shutdown");
    }
    for (let night = start - (start % DAY) + 7200; service === "stock" && night < end; night += DAY) {
      const from = night + between(0, 300);
      for (const time of times(400, from, from + 900)) log(time, "info", "imported a batch", { duration_ms: 900 });
      for (const time of times(40, from, from + 900)) log(time, "error", "skipped an invalid row");
    }
    mkdirSync(join(directory, service));
    const lines = records.sort(([left], [right]) => left - right).map(([, line]) => line);
    writeFileSync(join(directory, service, "app.log"), lines.join(""));
  }
}

const flags = readFlags(HELP, {
  days: { type: "string", default: "100" },
  "first-seed": { type: "string", default: "1" },
  history: { type: "string", default: "1" },
});

await run("check-calm-days", async () => {
  const [days, first] = [wholeNumber("--days", flags.days, 1), wholeNumber("--first-seed", flags["first-seed"], 0)];
  let alarms = 0;
  for (let seed = first; seed < first + days; seed++) {
    const directory = temporaryDirectory("calm");
    try {
      writeDays(directory, seed, 1 + wholeNumber("--history", flags.history, 0));
      const { incidents } = (await whyLogs({ inputs: [directory], threads: 1 }, {})).value;
      alarms += Math.min(1, incidents.length);
      for (const { summary } of incidents) process.stdout.write(`seed ${seed}: ${summary[0]}\n`);
    } finally {
      removeDirectory(directory);
    }
  }
  process.stdout.write(`${alarms} of ${days} healthy days have an incident\n`);
  if (50 * alarms > days) process.exitCode = 1;
});
