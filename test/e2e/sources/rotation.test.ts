/** Runs queries in a loop during real `logrotate` rotations. No result may miss a line or count one twice. */

import { execFile, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { NodeClient } from "../../../src/client/remote/node-client.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES } from "../../../src/job/request.js";
import { type NodeProcess, Processes } from "../../support/node-process.js";

/** Rotations per kind. Use `LOGMR_ROTATIONS=50` for a long run. */
const ROTATIONS = Number(process.env.LOGMR_ROTATIONS ?? 2);

/** Lines written before each rotation. gzip takes a few tenths of a second for them. */
const LINES = 100_000;

/** Older logs are trimmed between rotations, so that all names keep moving but queries do not get slower. */
const WHOLE_LOGS = 3;
const SHORT_LINES = 100;

/** Per kind. */
const TIMEOUT_MS = Math.max(120_000, ROTATIONS * 30_000);

const LOGROTATE = ["logrotate", "/usr/sbin/logrotate"].find((file) => spawnSync(file, ["--version"]).status === 0);

/** logrotate options, one per line. */
const KINDS: readonly (readonly string[])[] = [
  ["compress", "create"],
  ["compress", "delaycompress", "create"],
  ["copytruncate"],
  ["copytruncate", "compress"],
  ["compress", "dateext", "dateformat -%Y%m%d-%s", "create"],
];

const processes = new Processes();
const root = join(processes.directory, "logs");
let node: NodeProcess;
let client: NodeClient;
beforeAll(async () => {
  mkdirSync(root);
  node = await processes.node(["--logs", `app=${root}`, "--threads", "2", "--name", "one"]);
  client = new NodeClient(node.grpc);
});
afterAll(async () => {
  client.close();
  await processes.close();
});

async function askNode(folder: string): Promise<bigint> {
  const sql = `SELECT count(*) FROM 'app:${folder}/access.log*'`;
  const limits = { deadlineMs: DEFAULT_DEADLINE_MS, maxResultBytes: DEFAULT_MAX_RESULT_BYTES };
  const { jobId } = await client.submit(randomUUID(), { sql, format: "plain", allowIncomplete: false, ...limits });
  return (await client.result(jobId)).table.rows[0]?.[0] as bigint;
}

async function askFiles(folder: string): Promise<bigint> {
  const files = [join(root, folder, "access.log*")];
  const { table } = await runLocalQuery({ sql: "SELECT count(*)", files, format: "plain", threads: 1 });
  return table.rows[0]?.[0] as bigint;
}

/** Trims the older logs in a directory that is not being read. Returns the total number of remaining lines. */
function shortenOlder(folder: string): number {
  const files = readdirSync(folder).map((name) => ({ path: join(folder, name), ...statSync(join(folder, name)) }));
  const youngestFirst = files.sort((left, right) => right.mtimeMs - left.mtimeMs);
  const counts = youngestFirst.map(({ path, atime, mtime }, index) => {
    const isCompressed = path.endsWith(".gz");
    const bytes = readFileSync(path);
    const lines = (isCompressed ? gunzipSync(bytes) : bytes).toString().split(/(?<=\n)/);
    const count = lines[0] === "" ? 0 : lines.length;
    if (index <= WHOLE_LOGS || count <= SHORT_LINES) return count;
    const text = lines.slice(0, SHORT_LINES).join("");
    const short = join(processes.directory, "short");
    writeFileSync(short, isCompressed ? gzipSync(text) : text);
    utimesSync(short, atime, mtime);
    renameSync(short, path);
    return SHORT_LINES;
  });
  return counts.reduce((sum, count) => sum + count, 0);
}

interface Outcomes {
  readonly wrong: string[];
  readonly refusals: string[];
  right: number;
}

/** Queries repeatedly until `until` settles, and then once more. */
async function askDuring(
  runQuery: (folder: string) => Promise<bigint>,
  folder: string,
  until: Promise<unknown>,
  lines: number,
  seen: Outcomes,
): Promise<void> {
  let isOver = false;
  const over = until.finally(() => {
    isOver = true;
  });
  for (let isLast = false; !isLast; ) {
    isLast = isOver;
    try {
      const count = await runQuery(folder);
      if (count === BigInt(lines)) seen.right += 1;
      else seen.wrong.push(`${runQuery.name}: ${count} of ${lines}`);
    } catch (error) {
      seen.refusals.push(`${runQuery.name}: ${error}`);
    }
  }
  await over;
}

describe.skipIf(LOGROTATE === undefined)("During logrotate rotations (skipped without logrotate)", () => {
  test.each(KINDS.map((options) => ({ name: options.join(", "), options })))(
    "with $name, every result has each line once",
    async ({ options }) => {
      const folder = options.join(" ").replaceAll(/\W+/g, "-");
      const log = join(root, folder, "access.log");
      mkdirSync(join(root, folder), { mode: 0o755 });
      writeFileSync(log, "");
      const settings = join(processes.directory, `${folder}.conf`);
      const outcomes = { node: newOutcomes(), files: newOutcomes() };
      let kept = 0;
      for (let rotation = 1; rotation <= ROTATIONS; rotation += 1) {
        const start = rotation * LINES;
        appendFileSync(log, Array.from({ length: LINES }, (_, index) => `${(start + index) * 7919} GET /\n`).join(""));
        // logrotate skips a name that already exists, and two rotations can fall into one second.
        const rules = options.join("\n").replace("%s", String(1_000_000_000 + rotation));
        writeFileSync(settings, `${log} {\nrotate 1000\n${rules}\n}\n`);
        const state = join(processes.directory, `${folder}.state`);
        const rotated = promisify(execFile)(LOGROTATE ?? "", ["--force", "--state", state, settings]);
        await Promise.all([
          askDuring(askNode, folder, rotated, kept + LINES, outcomes.node),
          askDuring(askFiles, folder, rotated, kept + LINES, outcomes.files),
        ]);
        kept = shortenOlder(join(root, folder));
      }
      expect(readdirSync(join(root, folder))).toHaveLength(ROTATIONS + 1);
      for (const { wrong, refusals, right } of [outcomes.node, outcomes.files]) {
        expect(wrong).toEqual([]);
        expect(refusals.filter((reason) => !/while it was being read|changed|being copied/.test(reason))).toEqual([]);
        expect(right).toBeGreaterThanOrEqual(ROTATIONS);
      }
      if (process.env.LOGMR_ROTATIONS !== undefined) console.log(folder, JSON.stringify(outcomes));
    },
    TIMEOUT_MS,
  );
});

const newOutcomes = (): Outcomes => ({ wrong: [], refusals: [], right: 0 });
