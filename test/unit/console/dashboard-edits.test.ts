import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeEach, expect, it } from "vitest";
import { identified } from "../../../src/analysis/dashboards/panel-ids.js";
import { Merge } from "../../../src/base/three-way-merge.js";
import type { EditRequest, EditResponse, SavedList } from "../../../src/console/dashboards/model.js";
import { respelled } from "../../../src/console/dashboards/named-inputs.js";
import { DASHBOARD_ROUTES } from "../../../src/console/dashboards/routes.js";
import { mergeDrafts, newDraft } from "../../../src/console/page/alerts/draft.js";
import { nameFor } from "../../../src/console/page/names.js";
import type { Dashboard, Panel } from "../../../src/job/dashboard.js";
import type { Route } from "../../../src/service/route.js";
import { callRoute } from "../../support/call-route.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("edits");
afterAll(() => removeDirectory(directory));
const file = join(directory, "dashboards.yaml");

const FILE = `dashboards:
  # The shop
  - name: shop
    title: Shop # short
    variables: [tenant]
    panels:
      # Pages the team
      - title: Errors
        search: level:error # not warnings
      # For comparison
      - title: Errors
        search: level:warn
        width: 4 # narrow
`;

async function call<Response>(name: string, body: object = {}): Promise<Response> {
  const route = DASHBOARD_ROUTES.find((candidate) => candidate.name === name) as Route;
  return JSON.parse(await callRoute(route, body, { inputs: ["app.log"], dashboards: file }));
}
const edit = (request: EditRequest): Promise<EditResponse> => call("dashboards/edit", request);
const stored = async (): Promise<readonly Dashboard[]> =>
  (await call<SavedList>("dashboards")).dashboards.map(({ definition }) => definition);

let base: Dashboard;
beforeEach(async () => {
  writeFileSync(file, FILE);
  [base] = (await stored()) as [Dashboard];
});

const withPanel = (index: number, change: Partial<Panel>): Dashboard => ({
  ...base,
  panels: identified(base.panels).map((panel, at) => (at === index ? { ...panel, ...change } : panel)),
});
const withPanels = (...indexes: number[]): Dashboard => ({
  ...base,
  panels: indexes.flatMap((index) => identified(base.panels)[index] ?? []),
});

it("merges changes to different settings", async () => {
  await edit({ base, definition: { ...base, variables: ["route"] } });
  await edit({ base, definition: { ...base, title: "Mine" } });
  expect(await stored()).toMatchObject([{ title: "Mine", variables: ["route"] }]);
});

it("changes the right one of two panels with one title, after someone has moved and rewritten it", async () => {
  const moved = withPanel(1, { title: "Warnings", search: "level:>=warn" });
  await edit({ base, definition: { ...moved, panels: moved.panels.toReversed() } });
  await edit({ base, definition: withPanel(1, { width: 12 }) });
  expect((await stored())[0]?.panels).toEqual([
    { title: "Warnings", search: "level:>=warn", width: 12, id: "Errors (2)" },
    { title: "Errors", search: "level:error" },
  ]);
});

it("recognizes the panels of a file that was edited by hand", async () => {
  writeFileSync(file, FILE.replace(/ {6}# Pages.*?warnings\n/s, ""));
  expect(await edit({ base, definition: withPanel(1, { top: 3 }) })).toMatchObject({ kind: "saved" });
  expect((await stored())[0]?.panels).toMatchObject([{ search: "level:warn", top: 3 }]);
});

it("returns both sides of a conflict, and applies a choice only to the version that was shown", async () => {
  await edit({ base, definition: { ...base, title: "Theirs", since: "6h" } });
  const mine = { base, definition: { ...base, title: "Mine", markers: "version" } };
  const { version, ...first } = (await edit(mine)) as EditResponse & { version: string };
  expect(first).toEqual({ kind: "conflict", conflicts: [{ subject: "Title", mine: "Mine", theirs: "Theirs" }] });
  await edit({ base, definition: { ...base, variables: ["route"] } });
  const second = (await edit({ ...mine, side: "theirs", version })) as EditResponse & { version: string };
  expect(second.kind).toBe("conflict");
  await edit({ ...mine, side: "theirs", version: second.version });
  expect(await stored()).toMatchObject([{ title: "Theirs", since: "6h", markers: "version", variables: ["route"] }]);
});

it("treats a change to a deleted panel or dashboard as a conflict", async () => {
  await edit({ base, definition: withPanels(0) });
  const mine = { base, definition: withPanel(1, { top: 3 }) };
  expect(await edit(mine)).toMatchObject({ conflicts: [{ subject: "Panel “Errors”", theirs: "deleted" }] });
  writeFileSync(file, "");
  expect(await edit(mine)).toMatchObject({ conflicts: [{ subject: "The dashboard", theirs: "deleted" }] });
  expect(await edit({ ...mine, side: "theirs", version: "" })).toMatchObject({ item: null });
  await edit({ ...mine, side: "mine", version: "" });
  expect((await stored())[0]?.panels).toMatchObject([{ search: "level:error" }, { top: 3 }]);
});

it("keeps the panels that both sides add under one title, and adds a repeated one once", async () => {
  const adding = (search: string): EditRequest => ({
    base,
    definition: { ...base, panels: [...identified(base.panels), { title: "New", search }] },
  });
  for (const search of ["a", "b", "b"]) await edit(adding(search));
  expect((await stored())[0]?.panels.map(({ search }) => search).sort()).toEqual([
    "a",
    "b",
    "level:error",
    "level:warn",
  ]);
});

it("keeps each comment with its part through a resize, a move and a rename", async () => {
  const resized = withPanel(1, { width: 8 });
  await edit({ base, definition: { ...resized, name: "store", panels: resized.panels.toReversed() } });
  expect(readFileSync(file, "utf8").replace(/^ +id: .*\n/gm, "")).toBe(`dashboards:
  # The shop
  - name: store
    title: Shop # short
    variables: [tenant]
    panels:
      # For comparison
      - title: Errors
        search: level:warn
        width: 8 # narrow
      # Pages the team
      - title: Errors
        search: level:error # not warnings
`);
});

it("renames a dashboard whose YAML has another name, and says so", async () => {
  const response = await edit({ base, yaml: FILE.replace("name: shop", "name: store") });
  expect(response).toMatchObject({
    notes: [expect.stringContaining("shop is now named store"), expect.stringContaining("Comments")],
  });
  expect((await stored()).map(({ name }) => name)).toEqual(["store"]);
});

it("merges the edits of a rule's form", () => {
  const draft = newDraft("level:error", false, ["web:"]);
  const merge = new Merge("theirs");
  const mine = { ...draft, limit: "9", for: "5m" };
  const merged = mergeDrafts(merge, { base: draft, mine }, { ...draft, notify: ["ops"], for: "15m" });
  expect(merged).toEqual({ ...draft, limit: "9", notify: ["ops"], for: "15m" });
  expect(merge.conflicts).toEqual([{ subject: "For", mine: "5m", theirs: "15m" }]);
});

it("finds a stored source after a restart with another pipe, link or working directory", () => {
  const piped = (digit: string): string => `/tmp/logmr-${digit.repeat(36)}/stdin.log`;
  expect(respelled(piped("1"), [piped("2")])).toBe(piped("2"));
  const [logs, link] = [join(directory, "logs"), join(directory, "link")];
  mkdirSync(logs);
  writeFileSync(join(logs, "app.log"), "");
  symlinkSync(logs, link);
  expect(respelled(join(link, "app.log"), [logs])).toBe(join(logs, "app.log"));
  expect(respelled("./logs/app.log", [join(logs, "app.log")])).toBe(join(logs, "app.log"));
  expect(respelled("other/app.log", [join(logs, "app.log")])).toBe("other/app.log");
});

it("gives titles in other scripts distinct and valid names", () => {
  const names = ["Ошибки", "Запросы", "Ошибки 5xx", "Запросы 5xx", "支払い"].map((title) =>
    nameFor(title, "dashboard"),
  );
  expect(new Set(names).size).toBe(names.length);
  for (const name of names) expect(name).toMatch(/^[a-z\d][a-z\d-]*$/);
  expect(nameFor("Café API", "dashboard")).toBe("cafe-api");
});
