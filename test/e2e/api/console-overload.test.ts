/** The console of a secured cluster under bursts, canceled requests and large results, as a limited user. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startConsole, startSecuredCluster } from "../../support/console-process.js";
import { Processes } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());
const LONG_LINES = 600;
const isLinux = process.platform === "linux";
let [cluster, ui] = [];

beforeAll(async () => {
  const flagsOf = (name: string) => {
    const [web, secret] = ["web", "secret"].map((source) => join(processes.directory, name, source));
    const line = (text: string) => `${new Date().toISOString()} INFO ${text}\n`;
    for (const directory of [web, secret]) mkdirSync(directory, { recursive: true });
    writeFileSync(
      join(web, "app.log"),
      line(`needle on ${name}`) + line(`long ${"x".repeat(5000)}`).repeat(LONG_LINES),
    );
    writeFileSync(join(secret, "app.log"), line("needle that ada may not read"));
    return ["--logs", `web=${web}`, "--logs", `secret=${secret}`];
  };
  cluster = await startSecuredCluster(processes, { one: flagsOf("one"), two: flagsOf("two") });
  ui = await startConsole(
    processes,
    ["--node", cluster.nodes.one.grpc],
    await cluster.signIn("ada", "--sources", "web"),
  );
});

const workers = () => readFileSync(`/proc/${ui.pid}/task/${ui.pid}/children`, "utf8").trim().split(" ");

async function search(text: string, more = {}, init = {}) {
  const response = await ui.call("search", { text, output: "json", allowIncomplete: true, ...more }, init);
  const { status, headers } = response;
  const body = await response.json();
  return { status, missing: headers.get("Logmr-Missing"), retryAfter: headers.get("Retry-After"), body };
}

const messagesOf = ({ body }) => body.map(({ message }) => message).sort();

test.skipIf(!isLinux)("A burst of 30 searches is answered with the user's rights, and starts no process", async () => {
  const before = workers();
  const answers = await Promise.all(Array.from({ length: 30 }, () => search("needle")));
  expect(answers.map(({ status }) => status)).toEqual(Array(30).fill(200));
  for (const answer of answers) expect(messagesOf(answer)).toEqual(["needle on one", "needle on two"]);
  expect((await search("needle", { inputs: ["secret:"] })).status).toBe(403);
  expect(workers()).toEqual(before);
});

test("Beyond its queue, the console refuses with 503 and Retry-After, and answers the rest", async () => {
  const leaving = new AbortController();
  const answers = Array.from({ length: 300 }, () => search("needle", {}, { signal: leaving.signal }));
  const refusal = await Promise.any(
    answers.map(async (answer) => ((await answer).status === 200 ? Promise.reject() : await answer)),
  );
  leaving.abort();
  expect(refusal).toMatchObject({ status: 503, retryAfter: "3", body: { error: { code: "busy" } } });
  await Promise.allSettled(answers);
  await eventually(async () => {
    const answer = await search("needle");
    return { found: answer.status === 200 || undefined, seen: JSON.stringify(answer) };
  });
});

test("A search with a large result starts over in a worker, and is complete", async () => {
  const { status, body } = await search("long", { limit: 2000 });
  expect([status, body.length]).toEqual([200, 2 * LONG_LINES]);
  const text = await (await ui.call("explore/search", { text: "long", limit: 2000 })).text();
  const events = text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const ofType = (wanted: string) => events.filter(({ type }) => type === wanted);
  expect([ofType("start").length, ofType("error"), ofType("lines")[0].lines.length]).toEqual([1, [], 2 * LONG_LINES]);
});

test.skipIf(!isLinux)("Beside a frozen node, a search names it, and canceled queries keep their worker", async () => {
  const query = (init = {}) => ui.call("query", { sql: "SELECT count(*) FROM 'web:**'" }, init);
  const running = async () => await (await ui.call("jobs")).text();
  // The worker is idle again only once the body has ended.
  expect(await (await query()).json()).toEqual([{ "count(*)": 2 * (LONG_LINES + 1) }]);
  const before = workers();
  cluster.nodes.two.process.kill("SIGSTOP");
  try {
    const leaving = new AbortController();
    const canceled = query({ signal: leaving.signal }).catch(() => "canceled");
    const searching = search("needle");
    const opening = ui.call("explore/record", { node: "two", file: "web:app.log", offset: 0 });
    await eventually(async () => {
      const seen = await running();
      return { found: seen.includes("count(*)") || undefined, seen };
    });
    leaving.abort();
    expect(await canceled).toBe("canceled");
    const answer = await searching;
    expect([messagesOf(answer), answer.missing]).toEqual([["needle on one"], expect.stringContaining("two")]);
    expect(await (await opening).text()).toContain("two is not responding");
    expect(await running()).not.toContain("RUNNING");
    expect(workers()).toEqual(before);
  } finally {
    cluster.nodes.two.process.kill("SIGCONT");
  }
  await eventually(async () => {
    const answer = await search("needle");
    return { found: (answer.missing === null && answer.body.length === 2) || undefined, seen: JSON.stringify(answer) };
  });
});

test("A response that the console's exit cuts short does not end as if it were whole", async () => {
  const own = await startConsole(processes, ["--node", cluster.nodes.one.grpc], await cluster.signIn("bob"));
  const response = await own.call("search", { text: "long", limit: 350, output: "csv" });
  const stopped = own.stop();
  const lines = await response.text().then(
    (text) => text.trim().split("\n").length,
    () => "reset",
  );
  await stopped;
  expect(["reset", 351]).toContain(lines);
});
