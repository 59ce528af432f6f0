/** Which text rules count as new after a log is copied, replaced or touched. */

import * as fs from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, expect, test } from "vitest";
import { ArrivalTracker } from "../../../src/sources/arrivals/arrival-tracker.js";
import { exactStat, identityOf } from "../../../src/sources/files/file-identity.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const parent = temporaryDirectory("new-text");
afterAll(() => removeDirectory(parent));

const OLD_REQUEST = '192.0.2.7 - - [02/Mar/2020:10:00:00 +0000] "GET / HTTP/1.1" 200 5 "-" "curl/8"\n';
const PANIC = "panic: nil map\n\ngoroutine 1 [running]:\n";
/** File times advance in steps of a few milliseconds. */
const pause = (): Promise<void> => sleep(25);

class Logs {
  readonly #directory = fs.mkdtempSync(join(parent, "logs-"));
  readonly #tracker = new ArrivalTracker(`${this.#directory}.json`);
  readonly #format: string;
  #appliedMs = 0;

  constructor(format: string) {
    this.#format = format;
  }

  path(name: string): string {
    return join(this.#directory, name);
  }

  append(name: string, text: string): void {
    fs.appendFileSync(this.path(name), text);
  }

  async applyRule(): Promise<void> {
    await pause();
    this.#appliedMs = Date.now();
    await pause();
  }

  /** Lists the files as a rule does. Returns the text that counts, by file. */
  async counted(names = fs.readdirSync(this.#directory)): Promise<Record<string, string>> {
    const files = names.map((path) => {
      const stats = exactStat(this.path(path));
      const { size, mtimeMs } = stats;
      const sizes = { size, scanSize: size, sealedSize: size, leafDigests: [] };
      return { path, ...sizes, mtimeMs, grewAtMs: mtimeMs, format: this.#format, identity: identityOf(stats) };
    });
    const arrivals = { sinceMs: this.#appliedMs, tickMs: Date.now() };
    const listing = { directory: this.#directory, glob: "**", arrivals, wallMs: Date.now() };
    const observed = this.#tracker.observe(files, listing, (path) => fs.openSync(this.path(path), "r"));
    expect(observed.filter(({ grewAtMs }) => grewAtMs !== undefined)).toEqual([]);
    const texts = observed.flatMap(({ path, arrivals = [] }) => {
      const text = fs.readFileSync(this.path(path), "utf8");
      return arrivals.length === 0 ? [] : [[path, arrivals.map(({ start, end }) => text.slice(start, end)).join("")]];
    });
    await pause();
    return Object.fromEntries(texts);
  }
}

/** Returns logs whose file `job.out` has this text from before a rule, which has listed it. */
async function watching(text: string, format = "plain"): Promise<Logs> {
  const logs = new Logs(format);
  logs.append("job.out", text);
  await logs.applyRule();
  expect(await logs.counted()).toEqual({});
  return logs;
}

test("A log that is replaced by a longer one, as rsync does, adds only its new lines", async () => {
  const logs = await watching("FATAL old\n");
  let added = "";
  for (const line of ["one\n", "two\n", "three\n", "four\n"]) {
    added += line;
    logs.append("next", `FATAL old\n${added}`);
    fs.renameSync(logs.path("next"), logs.path("job.out"));
    expect(await logs.counted()).toEqual({ "job.out": added });
  }
});

test("The successor of a rotated log is new, although it starts with the same text", async () => {
  const logs = await watching("FATAL\n");
  fs.renameSync(logs.path("job.out"), logs.path("job.out.1"));
  logs.append("job.out", "FATAL\nFATAL\n");
  expect(await logs.counted()).toEqual({ "job.out": "FATAL\nFATAL\n" });
});

test("Another run of a job counts, although it has the same output and may reuse the inode", async () => {
  const logs = await watching("FATAL\n");
  fs.rmSync(logs.path("job.out"));
  logs.append("job.out", "FATAL\n");
  expect(await logs.counted()).toEqual({ "job.out": "FATAL\n" });
});

test.each(["job.out.bak", "job.out~", "job.out.1"])(
  "The copy %s is not new, even if another rule has seen the truncation first",
  async (name) => {
    const logs = await watching("FATAL old\n");
    fs.copyFileSync(logs.path("job.out"), logs.path(name));
    fs.truncateSync(logs.path("job.out"));
    expect([await logs.counted(["job.out"]), await logs.counted()]).toEqual([{}, {}]);
  },
);

test("The crashes of a restored or trimmed log are not new, but a later one is", async () => {
  const logs = await watching(OLD_REQUEST.repeat(3) + PANIC, "combined");
  logs.append("restored.log", OLD_REQUEST + PANIC);
  fs.writeFileSync(logs.path("job.out"), OLD_REQUEST + PANIC);
  expect(await logs.counted()).toEqual({});
  logs.append("job.out", PANIC);
  expect(await logs.counted()).toEqual({ "job.out": PANIC });
});

test.each([
  ["plain", "FATAL old\n", "FATAL new\n"],
  ["combined", OLD_REQUEST + PANIC + OLD_REQUEST, PANIC],
])("What a %s log gets between a rule and its first listing counts", async (format, old, added) => {
  const logs = new Logs(format);
  logs.append("job.out", old);
  await logs.applyRule();
  logs.append("job.out", added);
  expect(await logs.counted()).toEqual({ "job.out": added });
});
