/**
 * Compares queries over a SeaweedFS bucket with ClickHouse. Their results must equal those over local files.
 *
 *     npm run tool -- bench-s3 --size 128MiB --objects 2000
 */

import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { packageRoot } from "../../src/base/package-root.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../test/support/logs/generator/log-generator.js";
import { CLIENT_FILE, Processes, runClient } from "../../test/support/node-process.js";
import { eventually } from "../../test/support/polling.js";
import {
  BUCKET,
  hasSeaweed,
  KEYS,
  type Seaweed,
  seaweedEnvironment,
  startSeaweed,
  useEndpoint,
} from "../../test/support/servers/seaweed.js";
import { byteSize, onSignals, readFlags, run, wholeNumber } from "../command-line.js";
import { Inputs } from "./local/inputs.js";
import { BenchError, childCpuSeconds, median, runAtOnce, timeText } from "./local/measure.js";
import { installEngines } from "./local/peers.js";
import { textTable } from "./local/text-table.js";

const HELP = `Usage: npm run tool -- bench-s3 [options]

Needs weed, the program of SeaweedFS, on the PATH: micromamba create -p DIR -c conda-forge seaweedfs

  --size SIZE             size of the large object (default 1GiB)
  --objects N             number of small gzip objects (default 20000)
  --object-size SIZE      uncompressed size of each (default 32KiB)
  --latency MS,…          delays that a proxy adds to each request (default 0,30)
  --runs N                runs of each query, in turns; medians are shown (default 1)
  --clickhouse-threads N  its threads for the small objects; each reads one at a time (default 32)
  --only NAME,…           large, small or cluster (default all)
`;

const SQL = "SELECT status, count(*) GROUP BY status";
const THREADS = 2;
const UPLOADS = 16;
/** The small objects repeat this many different texts. */
const DISTINCT_OBJECTS = 100;

const clickhouseSql = (url: string): string =>
  `SELECT substring(line, position(line, '" ') + 2, 3) AS status, count()
  FROM s3('${url}', '${KEYS.accessKeyId}', '${KEYS.secretAccessKey}', 'LineAsString', 'line String') GROUP BY status`;

/** Returns the sorted pairs of status and count, whatever separates them. */
const answerOf = (stdout: string): string =>
  Array.from(stdout.matchAll(/(\d{3})[ ,](\d+)/g), ([, status, count]) => `${status} ${count}`)
    .sort()
    .join("\n");

const logProgress = (text: string): void => void process.stderr.write(`${text}\n`);

/** Forwards to the server, after holding each request for `delayMs`. Counts the requests for objects. */
async function startProxy(target: number, delayMs: number): Promise<{ readonly port: number; downloads: number }> {
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ port: target, host: "127.0.0.1", noDelay: true });
    upstream.pipe(client);
    client.on("data", (request) => {
      if (/^GET \/[^ ?]+ /.test(request.toString("latin1", 0, 256))) proxy.downloads += 1;
      setTimeout(() => upstream.write(request), delayMs);
    });
    client.on("error", () => undefined).on("close", () => upstream.destroy());
    upstream.on("error", () => client.destroy());
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  const proxy = { port: (server.address() as AddressInfo).port, downloads: 0 };
  return proxy;
}

/** Writes the small objects to `directory` and to the bucket. */
async function storeSmall({ put }: Seaweed, directory: string, count: number, bytes: number): Promise<void> {
  const blocks = generateLog({ ...DEFAULT_LOG_OPTIONS, length: { bytes: (DISTINCT_OBJECTS + 1) * bytes } });
  const text = Buffer.concat(Array.from(blocks, (block) => Buffer.from(block)));
  const lineAt = (index: number): number => text.lastIndexOf("\n", index * bytes) + 1;
  const contents = Array.from({ length: DISTINCT_OBJECTS }, (_, at) =>
    gzipSync(text.subarray(lineAt(at), lineAt(at + 1))),
  );
  mkdirSync(directory);
  const queue = Array.from({ length: count }).keys();
  const upload = async (): Promise<void> => {
    for (const index of queue) {
      const content = contents[index % DISTINCT_OBJECTS] ?? Buffer.alloc(0);
      writeFileSync(join(directory, `${index}.log.gz`), content);
      await put(`small/${index}.log.gz`, content);
    }
  };
  await Promise.all(Array.from({ length: UPLOADS }, upload));
}

interface Timing {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly answer: string;
}

/** Does not block, because the proxy runs in this process. */
async function timed(args: readonly string[]): Promise<Timing> {
  const [startMs, cpuBefore] = [performance.now(), childCpuSeconds()];
  const [answer = ""] = await runAtOnce({ name: "", command: process.execPath, args, answerOf }, 1);
  return { seconds: (performance.now() - startMs) / 1000, cpuSeconds: childCpuSeconds() - cpuBefore, answer };
}

const logmr = (...words: readonly string[]): readonly string[] => [
  CLIENT_FILE,
  "query",
  SQL,
  ...words,
  "--output",
  "csv",
];

function checkAnswer({ answer }: Timing, expected: string, title: string): void {
  if (answer !== expected || answer === "")
    throw new BenchError(`${title} returned\n${answer}\ninstead of\n${expected}`);
}

/** Runs the query twice on three nodes, and returns a line with the number of object requests of each run. */
async function onCluster(processes: Processes, port: number, expected: string): Promise<string> {
  const proxy = await startProxy(port, 0);
  const flags = ["--shared-logs", `logs=s3://${BUCKET}`, "--threads", "1"];
  const first = await processes.node(flags, "127.0.0.1", seaweedEnvironment(proxy.port));
  const join = (): ReturnType<Processes["node"]> =>
    processes.node([...flags, "--join", first.listen], "127.0.0.1", seaweedEnvironment(proxy.port));
  const [second] = await Promise.all([join(), join()]);
  for (const { grpc } of [first, second]) {
    await eventually(async () => {
      const { stdout } = await runClient(["members", "--node", grpc, "--output", "json"]);
      return stdout.match(/"alive"/g)?.length === 3 ? { found: true, seen: stdout } : { seen: stdout };
    });
  }
  const runs: string[] = [];
  for (const { grpc } of [first, second]) {
    proxy.downloads = 0;
    const timing = await timed(logmr("logs:", "--node", grpc));
    checkAnswer(timing, expected, "the cluster");
    runs.push(`${timing.seconds.toFixed(2)} s and ${proxy.downloads} object requests`);
  }
  return `three nodes, all objects: ${runs.join("; again: ")}`;
}

async function main(processes: Processes): Promise<void> {
  const flags = readFlags(HELP, {
    size: { type: "string", default: "1GiB" },
    objects: { type: "string", default: "20000" },
    "object-size": { type: "string", default: "32KiB" },
    latency: { type: "string", default: "0,30" },
    runs: { type: "string", default: "1" },
    "clickhouse-threads": { type: "string", default: "32" },
    only: { type: "string", default: "large,small,cluster" },
  });
  if (!hasSeaweed()) throw new BenchError("weed is not on the PATH; see --help");
  const [count, rounds] = [wholeNumber("--objects", flags.objects, 1), wholeNumber("--runs", flags.runs, 1)];
  const clickhouse = installEngines(logProgress).get("chdb");
  const seaweed = await startSeaweed(processes);
  const [wanted, small] = [flags.only.split(","), join(processes.directory, "small")];
  const inputs = new Inputs(join(packageRoot(), ".cache/bench"), byteSize("--size", flags.size));
  const large = await inputs.prepare("combined");
  const threads = wholeNumber("--clickhouse-threads", flags["clickhouse-threads"], 1);
  const cases = [
    { name: "large", title: `one object of ${flags.size}`, local: large, key: "large.log", threads: THREADS },
    { name: "small", title: `${count} gzip objects`, local: small, key: "small/*.gz", threads },
  ].filter(({ name }) => wanted.includes(name));
  logProgress("uploading …");
  if (wanted.some((name) => name !== "small")) await seaweed.put("large.log", { file: large });
  if (wanted.some((name) => name !== "large"))
    await storeSmall(seaweed, small, count, byteSize("--object-size", flags["object-size"]));
  const rows: string[][] = [];
  for (const { title, local, key, threads } of cases) {
    const { answer } = await timed(logmr(local));
    for (const delayMs of flags.latency.split(",").map((text) => wholeNumber("--latency", text, 0))) {
      const { port } = delayMs === 0 ? seaweed : await startProxy(seaweed.port, delayMs);
      useEndpoint(port);
      const peer = clickhouse && [clickhouse, clickhouseSql(`http://127.0.0.1:${port}/${BUCKET}/${key}`), `${threads}`];
      const own: Timing[] = [];
      const others: Timing[] = [];
      for (let round = 0; round < rounds; round += 1) {
        own.push(await timed(logmr(`s3://${BUCKET}/${key}`, "--threads", `${THREADS}`)));
        if (peer) others.push(await timed(peer));
      }
      for (const timing of [...own, ...others]) checkAnswer(timing, answer, title);
      const figures = (["seconds", "cpuSeconds"] as const).flatMap((figure) => {
        const [one = [], other = []] = [own, others].map((timings) => timings.map((timing) => timing[figure]));
        return [timeText(one), timeText(other), (median(one) / median(other)).toFixed(2)];
      });
      rows.push([title, `${delayMs} ms`, ...figures]);
    }
  }
  const header = ["input", "latency", "logmr s", "ClickHouse s", "ratio", "logmr CPU s", "ClickHouse CPU s", "ratio"];
  if (rows.length > 0) process.stdout.write(`${textTable(header, rows)}\n`);
  if (!wanted.includes("cluster")) return;
  process.stdout.write(`${await onCluster(processes, seaweed.port, (await timed(logmr(large, small))).answer)}\n`);
}

await run("bench-s3", async () => {
  const processes = new Processes();
  onSignals((code) => void processes.close().then(() => process.exit(code)));
  await main(processes).finally(() => processes.close());
});
