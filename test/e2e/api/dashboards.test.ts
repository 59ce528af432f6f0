/** Dashboards through the console's API, over local files and on a secured cluster. */

import { appendFileSync, copyFileSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HOUR_MS, MINUTE_MS } from "../../../src/base/time-units.js";
import type { PanelEvent, PanelsEvent, PanelsRequest, SavedList } from "../../../src/console/dashboards/model.js";
import type { Panel } from "../../../src/job/dashboard.js";
import {
  type RunningConsole,
  type SecuredCluster,
  startConsole,
  startSecuredCluster,
} from "../../support/console-process.js";
import { SHOP_DASHBOARD, shopLine, shopLines, TENANTS } from "../../support/logs/shop-logs.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());
const at = (...path: readonly string[]): string => join(processes.directory, ...path);
const startMs = Date.now();

/** Writes 700 lines within the last six hours, with a new version after three, and 100 older ones. */
function writeLogs(directory: string): string {
  for (const source of ["api", "db"]) mkdirSync(join(directory, source), { recursive: true });
  const before = (hours: number): number => startMs - hours * HOUR_MS;
  const lines = [shopLines(before(30), before(7), 100), shopLines(before(5), before(3), 350)];
  const path = join(directory, "api", "api.json");
  writeFileSync(path, [...lines, shopLines(before(3), before(0.1), 350, { version: "2.0" })].join(""));
  const time = new Date(before(1)).toISOString();
  writeFileSync(join(directory, "db", "db.log"), `${time} ERROR lock wait\n${time} INFO checkpoint\n`);
  return path;
}

async function eventsOf(ui: RunningConsole, request: Partial<PanelsRequest>): Promise<readonly PanelsEvent[]> {
  const text = await (await ui.call("dashboards/panels", { dashboard: SHOP_DASHBOARD, ...request })).text();
  return JSON.parse(`[${text.trim().replaceAll("\n", ",")}]`);
}

const panelsIn = (events: readonly PanelsEvent[]): readonly PanelEvent[] =>
  events.filter((event) => event.type === "panel").sort((left, right) => left.index - right.index);
const withPanels = (...panels: readonly Panel[]) => ({ dashboard: { ...SHOP_DASHBOARD, panels } });
const total = (panel: Pick<PanelEvent, "table"> | undefined): number =>
  (panel?.table.rows ?? []).reduce((sum, row) => sum + Number(row.at(-1)), 0);
const post = async (ui: RunningConsole, route: string, body: object) => {
  const response = await ui.call(route, body);
  return { status: response.status, ...JSON.parse(await response.text()) };
};
const listOf = (ui: RunningConsole): Promise<SavedList> => post(ui, "dashboards", {});

/** Compares a panel with its SQL, run as a query of its own. */
async function expectSqlRows(ui: RunningConsole, { sql, inputs, range, table }: PanelEvent): Promise<void> {
  const [since, until] = [range.sinceMs, range.untilMs].map((ms) => new Date(ms).toISOString());
  const objects: readonly object[] = JSON.parse(await (await ui.call("query", { sql, inputs, since, until })).text());
  const rows = objects.map((row) =>
    Object.values(row).map((value, index) => (table.columns[index]?.type === "timestamp" ? Date.parse(value) : value)),
  );
  expect(table.rows, sql).toEqual(rows);
}

/** Appends, delays and rotates lines, and checks the count after each change. */
async function expectFreshCounts(ui: RunningConsole, path: string): Promise<void> {
  let expected = total(panelsIn(await eventsOf(ui, {}))[0]);
  const changes = {
    appended: () => appendFileSync(path, shopLine(Date.now() - 1000, 1)),
    late: () => appendFileSync(path, shopLine(startMs - 4 * HOUR_MS, 2)),
    renamed: () => {
      renameSync(path, `${path}.1`);
      writeFileSync(path, shopLine(Date.now() - 1000, 3));
    },
    truncated: () => {
      copyFileSync(path, `${path}.2`);
      writeFileSync(path, shopLine(Date.now() - 1000, 4, { msg: "a longer line than the one before it" }));
    },
  };
  for (const [name, change] of Object.entries(changes)) {
    change();
    expected += 1;
    expect(total(panelsIn(await eventsOf(ui, {}))[0]), name).toBe(expected);
  }
}

describe("Over local files", () => {
  let ui: RunningConsole;
  let log = "";
  beforeAll(async () => {
    log = writeLogs(at("local"));
    ui = await startConsole(processes, [at("local"), "--dashboards", at("saved.yaml"), "--threads", "1"]);
  });

  test("each panel has the rows of its SQL, and the variables and markers are found", async () => {
    const events = await eventsOf(ui, {});
    const panels = panelsIn(events);
    expect(events[0]).toMatchObject({ type: "range", stepMs: 5 * MINUTE_MS, logsEndMs: null });
    expect(panels.map(({ index }) => index)).toEqual([...SHOP_DASHBOARD.panels.keys()]);
    expect(total(panels[0])).toBe(700);
    expect(total(panels[0]?.earlier)).toBeGreaterThan(20);
    for (const panel of panels) await expectSqlRows(ui, panel);
    expect(events).toContainEqual({ type: "markers", markers: [{ timeMs: startMs - 3 * HOUR_MS, value: "2.0" }] });
    const values = expect.arrayContaining([...TENANTS]);
    expect(events).toContainEqual({ type: "values", variable: "tenant", values, hasMore: false });
  });

  test.each([TENANTS[0], "acme"])(
    "the variable %j selects exactly its lines, unless a panel lacks it",
    async (tenant) => {
      const request = withPanels({ title: "a", search: "", by: "tenant" }, { title: "b", search: "", sources: ["db"] });
      const [api, db] = panelsIn(await eventsOf(ui, { ...request, filter: "level:error", variables: { tenant } }));
      expect(new Set(api?.table.rows.map((row) => row[1]))).toEqual(new Set([tenant]));
      expect([total(db), db?.ignoredFields, db?.search]).toEqual([1, ["tenant"], "level:error"]);
    },
  );

  test("a time zone and a comparison keep the times as numbers", async () => {
    const [panel] = panelsIn(await eventsOf(ui, { panels: [5], tz: "Asia/Kolkata", compare: "4h" }));
    const [plain] = panelsIn(await eventsOf(ui, { panels: [5] }));
    expect(panel?.table).toEqual(plain?.table);
    expect(panel?.earlier?.shiftMs).toBe(4 * HOUR_MS);
    expect(Math.max(...(panel?.earlier?.table.rows ?? []).map(([time]) => Number(time)))).toBeLessThan(
      Date.now() - 4 * HOUR_MS,
    );
  });

  test("a panel that fails says why, and the others load", async () => {
    const failing: readonly (readonly [Omit<Panel, "title">, string])[] = [
      [{ sql: "SELECT $time, sum(durations) GROUP BY ALL" }, 'unknown column "durations"'],
      [{ sql: "SELECT $time, FROM" }, "$time"],
      [{ search: "status:>abc" }, "abc"],
      [{ search: "", sources: ["/etc"] }, "not among the inputs"],
    ];
    const working = ["SELECT $time, count(*) GROUP BY ALL", "SELECT route FROM logs ORDER BY _time DESC LIMIT 2"];
    const panels = [...failing.map(([panel]) => panel), ...working.map((sql) => ({ sql }))];
    const events = await eventsOf(ui, withPanels(...panels.map((panel) => ({ title: "a", ...panel }))));
    for (const [index, [, cause]] of failing.entries()) {
      expect(events).toContainEqual(expect.objectContaining({ index, message: expect.stringContaining(cause) }));
    }
    expect(panelsIn(events).map(({ index }) => index)).toEqual([4, 5]);
  });

  test("the automatic dashboard has only the panels whose fields exist", async () => {
    const [api, db] = await Promise.all(["api", "db"].map((source) => post(ui, "dashboards/automatic", { source })));
    expect(api.definition).toMatchObject({ variables: ["route"], markers: "version" });
    expect(db.definition.panels.map(({ title }: Panel) => title)).toEqual([
      "Lines",
      "Errors",
      "Lines by level",
      "Top patterns",
    ]);
    for (const { definition: dashboard } of [api, db]) {
      expect(panelsIn(await eventsOf(ui, { dashboard }))).toHaveLength(dashboard.panels.length);
    }
  });

  test("a refresh counts appended, late and rotated lines", () => expectFreshCounts(ui, log));

  test("of two saves of one version, the second is refused", async () => {
    const { version } = await post(ui, "dashboards/save", { definition: SHOP_DASHBOARD });
    const save = (title: string) => post(ui, "dashboards/save", { definition: { ...SHOP_DASHBOARD, title }, version });
    expect([await save("First"), await save("Second")]).toMatchObject([
      { status: 200 },
      { status: 409, error: { code: "conflict" } },
    ]);
    expect(await post(ui, "dashboards/save", { yaml: "dashboards:\n  - name: a\n    sinse: 1h\n" })).toMatchObject({
      status: 400,
      error: { message: expect.stringMatching(/^dashboard.yaml:3: unknown key "sinse".*since/) },
    });
    expect((await listOf(ui)).dashboards).toMatchObject([{ definition: { title: "First" } }]);
  });
});

describe("On a cluster", () => {
  let cluster: SecuredCluster;
  let consoles: readonly RunningConsole[] = [];
  let log = "";
  const users: Record<string, NodeJS.ProcessEnv> = {};
  const as = (user: string, ...command: readonly string[]) => runClient(["dashboards", ...command], users[user]);
  beforeAll(async () => {
    log = writeLogs(at("one"));
    writeLogs(at("two"));
    const flags = (name: string) => ["api", "db"].flatMap((source) => ["--logs", `${source}=${at(name, source)}`]);
    cluster = await startSecuredCluster(processes, { one: flags("one"), two: flags("two") });
    users.ada = await cluster.signIn("ada", "--roles", "submit", "--sources", "api,db");
    users.bob = await cluster.signIn("bob", "--roles", "submit", "--sources", "db");
    const nodes = Object.values(cluster.nodes);
    consoles = await Promise.all(nodes.map(({ grpc }) => startConsole(processes, ["--node", grpc], users.ada)));
  });

  test("users see and change only what their sources and their ownership permit, and changes are audited", async () => {
    const file = (name: string, source: string): string => {
      const panels = `[{title: a, search: '', sources: [${source}]}]`;
      writeFileSync(at("apply.yaml"), `dashboards: [{name: ${name}, sources: [db], panels: ${panels}}]\n`);
      return at("apply.yaml");
    };
    expect((await as("ada", "apply", file("mixed", "api"))).stdout).toBe("dashboard mixed created\n");
    await as("ada", "apply", file("locks", "db"));
    expect(JSON.parse((await as("bob", "list")).stdout)).toMatchObject([{ name: "locks", changedBy: "ada" }]);
    expect((await as("bob", "apply", file("own", "api"))).stderr).toContain("bob may not read api");
    expect((await as("bob", "delete", "locks")).stderr).toContain("belongs to another user");
    const audit = ["one", "two"].map((name) =>
      readFileSync(at(`data-${name}`, "audit.log"), { encoding: "utf8", flag: "a+" }),
    );
    expect(audit.join("")).toMatch(/"name":"ada".*"Dashboards.ApplyDashboards".*"changed":\["mixed"\]/);
  });

  test("of two simultaneous saves through different nodes, exactly one succeeds", async () => {
    const [first] = consoles;
    if (first === undefined) throw new Error("no console");
    let { version } = await post(first, "views/save", { definition: { name: "slow", sources: ["api"] } });
    for (let round = 0; round < 5; round += 1) {
      const saves = await Promise.all(
        consoles.map((ui, index) =>
          post(ui, "views/save", {
            definition: { name: "slow", sources: ["api"], search: `${round}-${index}` },
            version,
          }),
        ),
      );
      expect(saves.map(({ status }) => status).sort()).toEqual([200, 409]);
      const winner = saves.find(({ status }) => status === 200);
      version = winner.version;
      for (const ui of consoles) {
        await eventually(async () => {
          const { views } = await listOf(ui);
          return {
            found: (views.length === 1 && views[0]?.version === version) || undefined,
            seen: JSON.stringify(views),
          };
        });
      }
    }
  });

  test("panels have the rows of their SQL after any change to the logs, and are marked if a node is missing", async () => {
    const [ui] = consoles;
    if (ui === undefined) throw new Error("no console");
    const panels = panelsIn(await eventsOf(ui, {}));
    expect([panels.length, total(panels[0])]).toEqual([8, 1400]);
    for (const panel of panels) await expectSqlRows(ui, panel);
    await expectFreshCounts(ui, log);
    cluster.nodes.two?.process.kill("SIGKILL");
    const partial = panelsIn(await eventsOf(ui, {}));
    expect(partial.map(({ coverage }) => coverage.absentNodes)).toEqual(panels.map(() => ["two"]));
    expect(total(partial[0])).toBe(704);
  });
});
