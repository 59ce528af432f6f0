/**
 * Measures what metrics from logs add to a node. A node without them, and mtail if it is installed, follow the same log at the
 * same time. Needs /proc.
 */

import { spawn, spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { freePort, Processes } from "../../test/support/node-process.js";
import { eventually } from "../../test/support/polling.js";
import { cpuSecondsOf, memoryBytesOf } from "../../test/support/process-usage.js";
import { scrape, totalOf } from "../../test/support/scrape.js";
import { readFlags, run, ScriptError, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run tool -- bench-metrics [options]

  --rate N       lines per second (default 2000)
  --settle N     seconds to write before measuring (default 120)
  --seconds N    seconds to measure (default 60)
  --distinct N   distinct label values to write afterward (default 1000000)
`;

const BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];
const SCRAPE_MS = 15_000;
/** As in the packaged unit. */
const VARIABLES = {
  MALLOC_MMAP_THRESHOLD_: "32768",
  MALLOC_ARENA_MAX: "1",
  NODE_OPTIONS: "--max-semi-space-size=2 --v8-pool-size=1",
};

const METRICS: readonly { name: string; by: string[]; value?: string; buckets?: number[]; minStatus?: number }[] = [
  { name: "web_lines_total", by: [] },
  { name: "web_requests_total", by: ["status", "method"] },
  { name: "web_paths_total", by: ["path"] },
  { name: "web_clients_total", by: ["remote_addr"] },
  { name: "web_errors_total", by: ["path"], minStatus: 500 },
  { name: "web_refusals_total", by: ["method"], minStatus: 400 },
  { name: "web_bytes_total", by: ["status"], value: "bytes" },
  { name: "web_seconds", by: [], value: "request_time", buckets: BUCKETS },
  { name: "web_method_seconds", by: ["method"], value: "request_time", buckets: BUCKETS },
  { name: "web_size_bytes", by: [], value: "bytes", buckets: [100, 1_000, 10_000] },
];

const definitions = METRICS.map(({ by, minStatus, ...rest }) => ({
  ...rest,
  sources: ["web"],
  labels: Object.fromEntries(by.map((name) => [name, name])),
  search: minStatus && `status>=${minStatus}`,
}));

const mtailProgram = [
  ...METRICS.map(
    ({ name, by, buckets }) =>
      `${buckets ? "histogram" : "counter"} ${name}${by.length > 0 ? ` by ${by}` : ""}${buckets ? ` buckets ${buckets}` : ""}`,
  ),
  String.raw`/^(?P<remote_addr>\S+) \S+ \S+ \[[^\]]+\] "(?P<method>\S+) (?P<path>\S+) [^"]*" (?P<status>\d+) (?P<bytes>\d+) "[^"]*" "[^"]*" (?P<request_time>\d+\.\d+)$/ {`,
  ...METRICS.map(({ name, by, value, buckets, minStatus }) => {
    const update = `${name}${by.map((label) => `[$${label}]`).join("")}${value ? ` ${buckets ? "=" : "+="} $${value}` : "++"}`;
    return minStatus === undefined ? update : `$status >= ${minStatus} {\n${update}\n}`;
  }),
  "}\n",
].join("\n");

function linesOf(from: number, length: number, paths: number): string {
  const lineOf = (at: number): string =>
    `10.0.0.${at % 53} - - [02/Mar/2026:10:00:00 +0000] "${at % 5 === 0 ? "POST" : "GET"} /items/${at % paths} HTTP/1.1" ` +
    `${[502, 404, 301][at % 17] ?? 200} ${(at * 37) % 20_000} "https://example.com/" ` +
    `"Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0" ${((at % 997) / 1000).toFixed(3)}\n`;
  return Array.from({ length }, (_, index) => lineOf(from + index)).join("");
}

interface Subject {
  readonly label: string;
  readonly pid: number | undefined;
  readonly http: string;
}

async function startMtail(processes: Processes, log: string): Promise<readonly Subject[]> {
  if (spawnSync("mtail", ["--version"]).error !== undefined) return [];
  const [program, port] = [join(processes.directory, "web.mtail"), await freePort()];
  writeFileSync(program, mtailProgram);
  const flags = ["--progs", program, "--logs", log, "--address", "127.0.0.1", "--port", `${port}`, "--logtostderr"];
  const child = spawn("mtail", flags, { stdio: "ignore" });
  processes.adopt(child);
  return [{ label: "mtail", pid: child.pid, http: `127.0.0.1:${port}` }];
}

const megabytes = ({ pid }: Subject, field: string): string => `${(memoryBytesOf(pid, field) / 1e6).toFixed(0)} MB`;

const awaitTotal = ({ http }: Subject, lines: number): Promise<number> =>
  eventually(async () => {
    const samples = await scrape(http, "web_paths_total");
    await setTimeout(500);
    return { ...(totalOf(samples) === lines && { found: Object.keys(samples).length }), seen: totalOf(samples) };
  });

async function measure(
  processes: Processes,
  { rate, settle, seconds, distinct }: Readonly<Record<"rate" | "settle" | "seconds" | "distinct", number>>,
): Promise<void> {
  const at = (path: string): string => join(processes.directory, path);
  const log = at("web/access.log");
  mkdirSync(at("web"));
  writeFileSync(log, "");
  writeFileSync(at("metrics.yaml"), JSON.stringify(definitions));
  const start = async (label: string, ...flags: readonly string[]): Promise<Subject> => {
    const node = await processes.node(["--insecure", "--logs", `web=${at("web")}`, ...flags], undefined, VARIABLES);
    return { label, pid: node.process.pid, http: node.http };
  };
  const mtail = await startMtail(processes, log);
  const counting = await start("with ten metrics", "--metrics", at("metrics.yaml"));
  const subjects = [await start("without metrics"), counting, ...mtail];
  let [written, scrapedMs] = [0, 0];
  const writeFor = async (duration: number): Promise<void> => {
    for (
      const [startMs, first] = [performance.now(), written];
      written < first + duration * rate;
      await setTimeout(50)
    ) {
      const due = first + Math.floor(((performance.now() - startMs) * rate) / 1000);
      appendFileSync(log, linesOf(written, due - written, 41));
      written = due;
      if (performance.now() - scrapedMs < SCRAPE_MS) continue;
      scrapedMs = performance.now();
      await Promise.all(subjects.map(({ http }) => scrape(http, "web_")));
    }
  };
  await writeFor(settle);
  const before = subjects.map(({ pid }) => cpuSecondsOf(pid).own);
  await writeFor(seconds);
  for (const [index, one] of subjects.entries()) {
    const percent = (100 * (cpuSecondsOf(one.pid).own - (before[index] ?? 0))) / seconds;
    console.log(
      `${one.label}: ${percent.toFixed(1)}% of a core, ${megabytes(one, "VmRSS")}, at most ${megabytes(one, "VmHWM")}`,
    );
  }
  for (const one of [counting, ...mtail]) await awaitTotal(one, written);
  for (const { http, pid } of mtail) {
    for (const name of ["web_errors_total", "web_bytes_total", "web_method_seconds_count"]) {
      const [own, other] = [totalOf(await scrape(counting.http, name)), totalOf(await scrape(http, name))];
      if (own !== other) throw new ScriptError(`${name} is ${own}, but ${other} in mtail`);
    }
    if (pid !== undefined) process.kill(pid, "SIGKILL");
  }
  for (let from = 0; from < distinct; from += 10_000) {
    appendFileSync(log, linesOf(from, Math.min(10_000, distinct - from), distinct));
    await setTimeout(0);
  }
  const series = await awaitTotal(counting, written + distinct);
  console.log(
    `${distinct} distinct paths: an exact total in ${series} series, at most ${megabytes(counting, "VmHWM")}`,
  );
}

await run("bench-metrics", async () => {
  const flags = readFlags(HELP, {
    rate: { type: "string", default: "2000" },
    settle: { type: "string", default: "120" },
    seconds: { type: "string", default: "60" },
    distinct: { type: "string", default: "1000000" },
  });
  const [rate, seconds] = [wholeNumber("--rate", flags.rate, 1), wholeNumber("--seconds", flags.seconds, 1)];
  const [settle, distinct] = [wholeNumber("--settle", flags.settle, 0), wholeNumber("--distinct", flags.distinct, 0)];
  const processes = new Processes();
  await measure(processes, { rate, settle, seconds, distinct }).finally(() => processes.close());
});
