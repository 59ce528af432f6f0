/** The previous release cannot mask, so it must refuse. `LOGMR_PREVIOUS_RELEASE` names a built checkout of it. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { withMasks } from "../../../src/job/masks.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { freeListeners, nodeFile } from "../../support/spawn-node.js";
import { ORIGINAL, ruleOf, twinLog } from "../security/mask-cases.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const processes = new Processes();
const at = (name: string): string => join(processes.directory, name);
afterAll(() => processes.close());

const flagsOf = (name: string): string[] => [
  ...freeListeners(),
  "--name",
  name,
  "--threads",
  "1",
  "--data-dir",
  at(name),
  "--logs",
  `app=${at("logs")}`,
];
const startOld = (flags: readonly string[]) => processes.command(process.execPath, [nodeFile(RELEASED), ...flags]);
const token = async (...flags: readonly string[]): Promise<string> =>
  (await runClient(["cluster", "token", "--data-dir", at("a"), ...flags])).stdout.trim();

/** Repeats a command until its output matches. No attempt may show an original value. */
const shows = (pattern: RegExp, words: readonly string[], program?: string): Promise<boolean> =>
  eventually(async () => {
    const { stdout, stderr, code } = await runClient(words, { XDG_CONFIG_HOME: at("ada") }, program);
    const seen = `${stdout}${stderr}exit ${code}`;
    expect(seen).not.toMatch(ORIGINAL);
    return { seen, ...(pattern.test(seen) && { found: true }) };
  });

test.skipIf(RELEASED === undefined)(
  "A masked user is refused beside an older node, and after a rollback (skipped without LOGMR_PREVIOUS_RELEASE)",
  async () => {
    mkdirSync(at("logs"));
    writeFileSync(at("logs/app.log"), twinLog(0, 9));
    writeFileSync(at("rules.yaml"), ruleOf("leaks", ", mask: all").replace("TWIN", "app"));
    const current = await processes.nodeWith([...flagsOf("a"), "--new-cluster"]);
    const search = ["search", "login", "app:"];
    await shows(/mask secrets/, ["login", current.listen, "--token", await token("--user", "ada", "--mask", "all")]);
    await shows(/\*{16}/, [...search, "--node", current.grpc]);
    await shows(/created/, ["alerts", "apply", at("rules.yaml"), "--data-dir", at("a")]);

    const old = await startOld([...flagsOf("b"), "--join", current.listen, "--token", await token()]);
    await shows(/an older node cannot mask/, [...search, "--node", current.grpc]);
    await shows(/too old to mask/, ["login", old.listen, "--token", await token("--user", "bob", "--mask", "all")]);
    await shows(/cannot mask logs/, [...search, "--mask", "all", "--data-dir", at("b")]);
    await shows(/roles.*exit [^0]/s, ["cluster", "token", "--user", "bob", "--mask", "all", "--data-dir", at("b")]);
    const format = withMasks("$remote_addr", { requested: "key:a" }) ?? "";
    await shows(
      /names no field/,
      ["search", "login", at("logs"), "--format", format],
      join(RELEASED ?? "", "dist/bin/logmr.js"),
    );

    current.process.kill();
    await current.ended;
    const rolledBack = await startOld(flagsOf("a"));
    await shows(/certificate.*exit [^0]/s, [...search, "--node", rolledBack.grpc]);
    await shows(/a masked rule was revoked/, ["alerts", "list", "--data-dir", at("a")]);
  },
  300_000,
);
