/** The verdict of both reports on logs with a planted incident. */

import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { openClient } from "../../../src/client/open-client.js";
import type { Scenario } from "../../../src/demo/scenarios.js";
import { buildReport } from "../../../src/report/build-report.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { writeIncident } from "../../support/logs/write-incident.js";

const root = temporaryDirectory("verdict");
afterAll(() => removeDirectory(root));

function plant(scenario: Scenario) {
  const directory = join(root, scenario);
  return { directory, truth: writeIncident(directory, { scenario, seed: 1, hours: 3, formats: ["access", "json"] }) };
}

async function verdictOf(input: string, isAnonymous = false) {
  const options = { inputs: [input], threads: 1 };
  const client = await openClient({ ...options, accessLogsOnly: true });
  const request = { kind: "data", top: 10, times: {}, isLive: false, panels: undefined, isAnonymous } as const;
  const { report } = await client.snapshot("report", (snapshot) =>
    buildReport(snapshot, { ...request, allLogs: options, command: { arguments: "", inputs: "" }, onFirstResult() {} }),
  );
  return report.verdict;
}

describe("the verdict", () => {
  it("is ok for healthy logs with steady background errors", async () => {
    const { directory } = plant("healthy");
    for (const input of [directory, `${directory}/*/app.log`]) {
      expect(await verdictOf(input)).toMatchObject({ tone: "ok", findings: [] });
    }
  });

  it("names the machine and the value two minutes into an incident, unless it is anonymized", async () => {
    const { directory, truth } = plant("fresh");
    for (const input of [directory, `${directory}/*/app.log`]) {
      const [finding] = (await verdictOf(input)).findings;
      expect(finding.tone).toBe("bad");
      expect(finding.observed).toBeGreaterThan(finding.expected.high);
      expect(Math.abs(finding.time[0] * 1000 - Date.parse(truth.onset))).toBeLessThan(120_000);
      for (const value of Object.values(truth.values)) expect(finding.text).toContain(value);
    }
    const [anonymous] = (await verdictOf(directory, true)).findings;
    expect(anonymous.tone).toBe("bad");
    expect(anonymous.text).not.toContain(truth.values.node);
  });

  const findingsOf = async (name: string, seconds: number, recordsAt: (second: number) => readonly object[]) => {
    const lines = Array.from({ length: seconds }, (_, second) =>
      recordsAt(second).map(
        (record) =>
          `${JSON.stringify({ time: new Date(Date.UTC(2026, 2, 2, 10, 0, second)), level: "info", msg: "done", ...record })}\n`,
      ),
    );
    writeFileSync(join(root, name), lines.flat().join(""));
    return (await verdictOf(join(root, name))).findings;
  };

  it("names the origin and the affected service", async () => {
    const [finding] = await findingsOf("story.log", 3600, (second) => [
      { service: "store", ...(second >= 3300 && second % 10 === 0 && { level: "error", msg: "cannot append" }) },
      { service: "api", ...(second >= 3305 && { level: "error", msg: "order was lost" }) },
    ]);
    expect(finding.text).toMatch(/origin is likely store, which logged "cannot append". The incident spread to api/i);
  });

  it("says that there are too many hosts to check for silence", async () => {
    const findings = await findingsOf("hosts.log", 50_001, (second) => [{ hostname: `h${second}` }]);
    expect(findings).toContainEqual(
      expect.objectContaining({ text: expect.stringContaining("not checked for silence") }),
    );
  });

  it("names what the slow requests have in common", async () => {
    const { directory, truth } = plant("slow");
    const { findings } = await verdictOf(`${directory}/*/app.log`);
    expect(findings).toMatchObject([{ subject: "The p95 duration", text: expect.stringContaining(truth.values.node) }]);
  });

  it("names a machine that fell silent", async () => {
    const { directory, truth } = plant("silent");
    expect((await verdictOf(directory)).findings).toMatchObject([
      { tone: "bad", subject: join(directory, truth.values.node), observed: 0 },
    ]);
  });

  it.each(["1970-01-01T00:00:00Z", "2026-03-10T15:20:00Z", "2031-01-01T00:00:00Z"])(
    "is not misled by one record dated %s",
    async (time) => {
      const anomaliesIn = async (scenario: Scenario) => {
        const { directory } = plant(scenario);
        appendFileSync(join(directory, "web-1/app.log"), `${JSON.stringify({ time, level: "info", message: "x" })}\n`);
        const { findings } = await verdictOf(`${directory}/*/app.log`);
        return findings.filter(({ tone, expected }) => tone === "bad" || expected !== undefined);
      };
      expect(await anomaliesIn("healthy")).toEqual([]);
      expect((await anomaliesIn("fresh"))[0]).toMatchObject({ tone: "bad", subject: "Errors" });
    },
  );

  it.each([
    ["rotated", "app.log.1", "app.log"],
    ["replaced", "app.log", "other.log"],
  ])("does not call a log silent that was %s", async (_, first, second) => {
    const { directory } = plant("healthy");
    const lines = readFileSync(join(directory, "web-1/app.log"), "utf8").split(/(?<=\n)/);
    writeFileSync(join(directory, "web-1", first), lines.splice(0, lines.length * 0.8).join(""));
    writeFileSync(join(directory, "web-1", second), lines.join(""));
    expect((await verdictOf(`${directory}/*/{${first},${second}}`)).findings).toEqual([]);
    removeDirectory(directory);
  });
});
