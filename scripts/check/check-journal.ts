/** Compares logmr with journalctl on a disposable host with a real journald. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageVersion } from "../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { readFlags, refuse, run, wholeNumber } from "../command-line.js";
import { writeSystemTree } from "../release/package/file-trees.js";
import { nativeFiles } from "../release/package/native-files.js";
import { execute } from "../release/package/tools.js";
import { eventually, expectEqual, expectMatch, step, Tool } from "./deployment/steps.js";

const HELP = `Usage: npm run tool -- check-journal --shell COMMAND [--entries N]

Install this build as a service on a disposable host, write to its journal, and compare logmr with journalctl.
The host must have this machine's architecture. Its journal settings are changed, and its old entries are deleted.

  --shell COMMAND    run the appended arguments as root on the host, such as "ssh root@test-1"
  --entries N        write this many entries for the counts, and a tenth as many for the tails (default: 200000)
`;

const flags = readFlags(HELP, { shell: { type: "string" }, entries: { type: "string" } });
const host = new Tool(flags.shell ?? refuse("--shell is required"));
const entries = wholeNumber("--entries", flags.entries ?? "200000", 1000);

const WORK = "/var/tmp/logmr-journal-check";
/** The same journal, read locally and through the node. */
const INPUTS = ["journal:", "host:"];
/** Of two units, one has an ordinary user, whose entries journald stores in separate files. */
const WRITERS = { "check-root": 0, "check-user": 1500 };
const ROTATIONS = 4;

const sh = (script: string): Promise<string> => host.run(["bash", "-e", "-o", "pipefail", "-s"], script);

async function install(): Promise<string> {
  const scratch = temporaryDirectory("journal");
  try {
    const arch = process.arch === "arm64" ? "arm64" : "x64";
    await writeSystemTree(join(scratch, "root"), {
      ...(await nativeFiles(arch, undefined)),
      arch,
      version: packageVersion(),
    });
    await execute("tar", ["--create", "--file", "tree.tar", "--directory", "root", "usr", "etc"], { cwd: scratch });
    await host.run(
      ["tar", "--extract", "--no-same-owner", "--no-overwrite-dir", "--directory=/"],
      readFileSync(join(scratch, "tree.tar")),
    );
  } finally {
    removeDirectory(scratch);
  }
  await sh(`mkdir -p ${WORK} /etc/systemd/journald.conf.d
    printf '[Journal]\\nStorage=persistent\\nRateLimitBurst=0\\n' > /etc/systemd/journald.conf.d/check.conf
    systemctl restart systemd-journald; journalctl --flush
    echo 'u check ${WRITERS["check-user"]}' | systemd-sysusers - ; systemd-sysusers logmr.conf
    sed -i 's|^logs:$|&\\n  - host=journal:|' /etc/logmr/node.yaml
    systemctl daemon-reload; systemctl start logmr-node`);
  return await sh("journalctl --version | sed -n 1p");
}

/** Each unit writes the lines `UNIT LABEL NUMBER`, of which every tenth is an error. Resolves when journald has stored them. */
async function write(label: string, from: number, to: number): Promise<void> {
  await Promise.all(
    Object.entries(WRITERS).map(async ([unit, uid]) => {
      const lines = `seq ${from} ${to} | sed 's/^/${unit} ${label} /; /0\\$/s/^/<3>/'`;
      const isStored = `journalctl -t ${unit} -n 1 -o cat | grep -qx '${unit} ${label} ${to}'`;
      // The unit must still exist when journald looks up the origin of a line.
      await sh(
        `systemd-run --quiet --unit ${unit} --uid ${uid} -p SyslogIdentifier=${unit} sh -c "${lines}; exec sleep 600"`,
      );
      await eventually(() => sh(isStored));
      await sh(`systemctl stop ${unit}`);
    }),
  );
}

async function writeWithRotations(
  label: string,
  count: number,
  between?: (part: number) => Promise<unknown>,
): Promise<number> {
  const share = Math.floor(count / ROTATIONS / Object.keys(WRITERS).length);
  for (let part = 0; part < ROTATIONS; part += 1) {
    await Promise.all([
      write(label, part * share + 1, (part + 1) * share),
      sh("sleep 0.1; journalctl --rotate"),
      between?.(part),
    ]);
  }
  return share * ROTATIONS;
}

/** Entries are compared up to a past second, because the journal keeps growing. */
async function compareCounts(): Promise<string> {
  const until = Number(await sh("sleep 1; date +%s; journalctl --sync"));
  const middle = await sh(
    `journalctl -u check-root -o short-unix | awk '{ t[NR] = $1 } END { print int(t[int(NR / 2)]) }'`,
  );
  const cases = [
    { flags: "", units: "", rest: "" },
    { flags: "-u check-user", units: "check-user", rest: "" },
    { flags: "-u 'check-*'", units: "check-*", rest: "" },
    { flags: `--since @${middle}`, units: "", rest: `--since ${middle}` },
    { flags: "-p 3..3", units: "", rest: "", where: "WHERE _level = 'error'" },
  ];
  const counts: string[] = [];
  for (const { flags, units, rest, where = "" } of cases) {
    const expected = await sh(
      `journalctl ${flags} --until @${until - 1}.999999 -o json --output-fields PRIORITY | wc -l`,
    );
    for (const input of INPUTS) {
      const found = await sh(`logmr query "SELECT count(*) AS n ${where}" '${input}${units}' ${rest} --until ${until}`);
      expectEqual(`${input}${units} ${rest} ${where}`, found, `{"n":${expected}}`);
    }
    counts.push(expected);
  }
  return counts.join(", ");
}

async function measure(): Promise<string> {
  const cpuSeconds = async (command: string): Promise<string> => {
    const times = await sh(`TIMEFORMAT='%U %S'; { time ${command} >/dev/null; } 2>&1 | tail -n 1`);
    return times
      .split(" ")
      .reduce((sum, time) => sum + Number(time), 0)
      .toFixed(1);
  };
  const own = await cpuSeconds(`logmr query "SELECT _SYSTEMD_UNIT, count(*) GROUP BY 1" journal:`);
  return `${own} CPU s for a query, including its journalctl; ${await cpuSeconds("journalctl -o json")} for journalctl -o json`;
}

async function checkCommands(): Promise<void> {
  for (const input of INPUTS) {
    const found = await sh(`logmr search '"counted 100"' ${input}check-root -C 1 --since 1h`);
    expectMatch("search", found, /counted 99".*\n.*counted 100".*\n.*counted 101"/);
    expectMatch("patterns", await sh(`logmr patterns ${input}check-user --output json`), /check-user counted </);
    expectMatch("report", await sh(`logmr report ${input}check-user --since 1h --output json`), /"verdict"/);
    expectMatch("why", await sh(`logmr why ${input}check-user --since 1h --output json`), /"onset"/);
  }
  const rule = "{name: errors, search: 'level:error', sources: ['host:check-user'], every: 5s, window: 1h, above: 9}";
  await sh(`echo "rules: [${rule}]" > ${WORK}/rules.yaml; logmr alerts apply ${WORK}/rules.yaml`);
  await eventually(async () => expectMatch("alert", await sh("logmr alerts list --output json"), /"firing"/));
  await sh("logmr alerts delete errors");
}

async function checkTails(): Promise<string> {
  const outputs = INPUTS.map((_, index) => `${WORK}/tail-${index}`);
  for (const [index, output] of outputs.entries()) {
    const redirections = `-p StandardOutput=file:${output} -p StandardError=file:${output}.log`;
    await sh(
      `systemd-run --quiet --unit tail-${index} ${redirections} logmr tail -e followed ${INPUTS[index]} -n 0 --output ndjson`,
    );
    await eventually(() => sh(`grep -q Following ${output}.log`));
  }
  const restartNode = (): Promise<string> =>
    sh("systemctl kill --signal KILL logmr-node; systemctl restart logmr-node");
  const count = await writeWithRotations("followed", entries / 10, async (part) => part === 1 && (await restartNode()));
  const numbers = Array.from({ length: count }, (_, index) => index + 1).join();
  for (const output of outputs) {
    for (const unit of Object.keys(WRITERS)) {
      await eventually(() => sh(`grep -q '"message":"${unit} followed ${count}"' ${output}`));
      const found = await sh(`sed -n 's/.*"message":"${unit} followed \\([0-9]*\\)".*/\\1/p' ${output} | paste -sd,`);
      expectEqual(`${output} has each entry of ${unit} once, in order`, found === numbers, true);
    }
    expectEqual("gaps with lost entries", await sh(`grep '"lost":true' ${output} || true`), "");
  }
  await sh("systemctl stop tail-0 tail-1");
  return `${count * Object.keys(WRITERS).length} entries, ${ROTATIONS} rotations`;
}

async function checkVacuum(): Promise<string> {
  await sh("journalctl --rotate; journalctl --quiet --vacuum-files 2");
  await write("counted", 1, 100);
  return await compareCounts();
}

async function checkPermissions(): Promise<void> {
  const user = `setpriv --reuid ${WRITERS["check-user"]} --regid 65534 --clear-groups`;
  const { code, stdout, stderr } = await host.attempt(["sh", "-s"], `${user} logmr query "SELECT count(*)" journal:`);
  expectEqual("exit code and output", [code, stdout], [3, ""]);
  expectMatch("message", stderr, /No permission .* systemd-journal/);
}

await run("check-journal", async () => {
  await step("the service starts with the journal as a source", install);
  await step("journald stores the entries", async () => void (await writeWithRotations("counted", entries)));
  await step("counts equal journalctl's, locally and on the node", compareCounts);
  await step("CPU time", measure);
  await step("search, patterns, report, why and an alert rule work", checkCommands);
  await step("tails lose nothing through rotations and a crash of the node", checkTails);
  await step("counts equal journalctl's after vacuuming", checkVacuum);
  await step("a user who can read only a part of the journal is refused", checkPermissions);
});
