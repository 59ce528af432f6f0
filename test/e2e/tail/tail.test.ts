import { spawn, spawnSync } from "node:child_process";
import {
  appendFileSync,
  closeSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { tail as tailInLibrary } from "../../../src/client/library/query.js";
import { TailCluster, TailProcess } from "../../support/clusters/tail-cluster.js";
import { CLIENT_FILE, runClient } from "../../support/node-process.js";
import { until } from "../../support/polling.js";
import { environment } from "../../support/spawn-node.js";

const cluster = new TailCluster();
afterAll(() => cluster.close());

const tail = (flags: readonly string[], variables?: NodeJS.ProcessEnv): TailProcess =>
  cluster.adopt(new TailProcess(flags, undefined, variables));

const event = (level: string, message: string, more = {}): string =>
  `${JSON.stringify({ time: "2026-03-02T10:00:00Z", level, message, ...more })}\n`;

describe("A local tail", () => {
  test("prints the newest matches, and then new ones in rotated and new files of any format", async () => {
    const directory = cluster.logs("local");
    const log = join(directory, "app.json");
    writeFileSync(log, event("error", "first") + event("error", "second") + event("info", "fine"));
    const running = await tail(["level:error OR user:7", directory, join(directory, "*.none"), "-n", "1"]).started();
    await running.until(() => running.records.length === 1);
    const offset = readFileSync(log).length;
    appendFileSync(log, event("info", "new key", { user: 7 }) + event("info", "other", { user: 8 }));
    renameSync(log, `${log}.1`);
    await running.until(() => running.records.length === 2);
    const trace = "2026-03-02 10:00:01,000 ERROR [main] shop.Pool - exhausted\n\tat Pool.take(Pool.java:7)";
    writeFileSync(join(directory, "shop.log"), `2026-03-02 10:00:00,000 INFO [main] shop.Pool - ready\n${trace}\n`);
    await running.until(() => running.records.length === 3);
    expect(running.records).toMatchObject([
      { message: "second" },
      { message: "new key", level: "info", time: "2026-03-02T10:00:00Z", offset, node: null, match: true },
      { raw: trace, level: "error", file: join(directory, "shop.log") },
    ]);
    expect([await running.interrupt(), running.gaps]).toEqual([0, []]);
  });

  test("does not follow its own output", async () => {
    const directory = cluster.logs("output");
    const [log, output] = [join(directory, "app.log"), join(directory, "app.out")];
    writeFileSync(log, "one\n");
    const descriptor = openSync(output, "a");
    const env = environment();
    const running = spawn(process.execPath, [CLIENT_FILE, "tail", directory], {
      env,
      stdio: ["ignore", descriptor, "ignore"],
    });
    onTestFinished(() => {
      running.kill();
      closeSync(descriptor);
    });
    const printed = (): string => readFileSync(output, "utf8");
    for (const [line, next] of [
      ["one", "two"],
      ["two", "three"],
      ["three", "four"],
      ["four", "five"],
    ]) {
      await until(() => printed().includes(`${line}\n`), printed);
      writeFileSync(log, `${next}\n`);
    }
    expect(printed()).toMatch(/^one\ntwo\nthree\nfour\n(five\n)?$/);
    const refused = spawnSync(process.execPath, [CLIENT_FILE, "tail", output], {
      env,
      stdio: ["ignore", descriptor, "pipe"],
    });
    expect([refused.status, String(refused.stderr)]).toEqual([3, expect.stringContaining("is also the output")]);
  });

  test("prints standard input as it arrives, with context, and ends with it", async () => {
    const running = tail(["-e", "needle", "-C", "1", "-"]);
    running.process.stdin.write("one\ntwo\nneedle\n");
    await running.until(() => running.records.length === 2);
    running.process.stdin.end("three\nfour\nlast needle");
    expect(await running.ended).toBe(0);
    expect(running.records.map(({ raw, match }) => (match ? `> ${raw}` : raw))).toEqual([
      ...["two", "> needle", "three", "four", "> last needle"],
    ]);
  });

  test("detects the format of a log that starts with a long preamble", async () => {
    const log = join(cluster.logs("preamble"), "app.log");
    writeFileSync(log, "running a migration\n".repeat(8_000) + event("info", "fine").repeat(8_000));
    const running = await tail(["-n", "0", log]).started();
    appendFileSync(log, event("error", "failed"));
    await running.until(() => running.records.length > 0);
    expect(running.records).toMatchObject([{ level: "error", message: "failed" }]);
    await running.interrupt();
  });

  test("prints the last multiline record of a rotated file before the lines of its successor", async () => {
    const log = join(cluster.logs("order"), "app.log");
    const line = (text: string): string => `2026-03-02 10:00:00,000 INFO [main] shop.Pool - ${text}\n`;
    writeFileSync(log, line("zero"));
    const running = await tail(["-n", "0", log]).started();
    appendFileSync(log, line("one"));
    renameSync(log, `${log}.1`);
    writeFileSync(log, line("two") + line("three"));
    await running.until(() => running.records.length === 3);
    expect(running.lines.map((raw) => raw.split(" ").at(-1))).toEqual(["one", "two", "three"]);
    await running.interrupt();
  });

  test("shows a gap where it splits a very long line", async () => {
    const log = join(cluster.logs("long"), "app.log");
    writeFileSync(log, "");
    const running = await tail(["needle", log]).started();
    appendFileSync(log, `${"x".repeat(2 ** 20)} needle\n`);
    await running.until(() => running.records.length > 0);
    expect([running.lines, running.gaps.map(({ kind }) => kind)]).toEqual([[" needle"], ["split"]]);
    expect(await running.interrupt()).toBe(4);
  });

  test("refuses an unknown format, and a file that does not exist", async () => {
    const unknown = await runClient(["tail", "-n", "0", "--format", "nope", cluster.logs("none")]);
    expect(unknown).toMatchObject({ code: 2, stderr: expect.stringContaining("Unknown format") });
    const finished = await runClient(["tail", "error", join(cluster.directory, "typo.log")]);
    expect(finished).toMatchObject({ code: 3, stderr: expect.stringContaining("No such file") });
  });

  test("is available in the library, with its gaps", async () => {
    const log = join(cluster.logs("library"), "app.log");
    writeFileSync(log, "a line from before\n");
    const items: unknown[] = [];
    for await (const item of tailInLibrary("", { files: log, onStart: () => writeFileSync(log, "new\n") })) {
      if (items.push(item) === 2) break;
    }
    expect(items).toMatchObject([
      { gap: true, kind: "truncated", lost: true, file: log },
      { raw: "new", offset: 0 },
    ]);
  });
});

test("A tail of a cluster delivers every line once when its node dies, a log is rotated meanwhile, and a node joins", async () => {
  const shared = join(cluster.directory, "shared");
  mkdirSync(shared);
  const start = (name: string) => cluster.start(name, ["--shared-logs", `nfs=${shared}`]);
  const logOf = (name: string): string => join(name === "shared" ? shared : cluster.logs(name), "app.log");
  const written: string[] = [];
  const write = (...names: readonly string[]): void => {
    for (const name of names)
      appendFileSync(logOf(name), `${written[written.push(`${name} ${written.length}`) - 1]}\n`);
  };
  write("a", "b", "shared");
  for (const name of ["a", "b"]) await start(name);
  await cluster.converge();
  const running = await tail(["--node", cluster.node("a").grpc]).started();
  const received = (count = written.length) => running.until(() => running.records.length >= count);
  write("a", "b", "shared");
  await received();

  // Whichever node reads the shared source, it dies once.
  for (const name of ["a", "b"]) {
    await cluster.kill(name);
    const log = logOf(name);
    write(name);
    writeFileSync(`${log}.2.gz`, gzipSync(readFileSync(log)));
    rmSync(log);
    write(name);
    renameSync(log, `${log}.1`);
    write("a", "b", "shared");
    await received(written.length - 3);
    await running.until(() => running.gaps.at(-1)?.kind === "unreachable");
    await start(name);
    await received();
  }
  write("c");
  await start("c");
  write("a", "b", "c", "shared");
  await received();

  expect(await running.interrupt()).toBe(0);
  expect([...running.lines].sort()).toEqual(written.sort());
  expect(running.records.findLast(({ raw }) => raw.startsWith("c"))).toMatchObject({ node: "c", file: "web:app.log" });
  expect(running.records.findLast(({ raw }) => raw.startsWith("s"))).toMatchObject({ node: null, file: "nfs:app.log" });
  expect(running.gaps.filter(({ node }) => node !== null).map(({ node, kind }) => `${node} ${kind}`)).toEqual([
    ...["a unreachable", "a resumed", "b unreachable", "b resumed"],
  ]);

  await cluster.kill("c");
  const partial = await tail(["web:", "--node", cluster.node("a").grpc]).started();
  await partial.until(() => partial.gaps.some(({ lost, message }) => lost && message.includes("Earlier lines of c")));
  expect(await partial.interrupt()).toBe(4);
});

test("A tail reads only permitted sources, in their zone, is audited when it starts, and ends when its user is revoked", async () => {
  const secured = new TailCluster();
  try {
    const node = await secured.start("s", [
      "--new-cluster",
      "--log-tz",
      "web=Europe/Berlin",
      "--logs",
      `secret=${secured.logs("secret")}`,
    ]);
    const dataDir = ["--data-dir", join(secured.directory, "s")];
    const ada = { XDG_CONFIG_HOME: join(secured.directory, "ada"), XDG_DATA_HOME: join(secured.directory, "none") };
    const token = await runClient([
      "cluster",
      "token",
      ...dataDir,
      "--user",
      "ada",
      "--roles",
      "submit",
      "--sources",
      "web",
    ]);
    await runClient(["login", node.listen, "--token", token.stdout.trim()], ada);
    expect(await runClient(["tail", "secret:"], ada)).toMatchObject({ code: 2, stdout: "" });
    const running = await tail(["-n", "0", "line"], ada).started();
    for (const name of ["secret", "s"])
      writeFileSync(join(secured.logs(name), "app.log"), `2026-03-02 10:00:00 INFO line of ${name}\n`);
    await running.until(() => running.records.length > 0);
    const audit = readFileSync(join(secured.directory, "s", "audit.log"), "utf8")
      .trim()
      .split("\n");
    expect(audit.map((line) => JSON.parse(line)).filter(({ call }) => call === "Tail.Follow")).toMatchObject([
      { name: "ada", inputs: ["secret:"], outcome: "STARTED" },
      { name: "ada", inputs: ["secret:"], outcome: "PERMISSION_DENIED" },
      { name: "ada", search: "line", sources: ["web"], outcome: "STARTED" },
    ]);
    await runClient(["cluster", "revoke", "ada", ...dataDir]);
    expect([await running.ended, running.records]).toMatchObject([
      2,
      [{ file: "web:app.log", time: "2026-03-02T09:00:00Z" }],
    ]);
    expect(running.stderr).toContain("revoked");
  } finally {
    await secured.close();
  }
});
