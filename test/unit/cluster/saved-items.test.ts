import fc from "fast-check";
import { expect, test } from "vitest";
import { AlertTable } from "../../../src/cluster/alerts/alert-table.js";
import { applyItems, deleteItem, visibleItems } from "../../../src/cluster/alerts/item-changes.js";
import type { Editor } from "../../../src/cluster/alerts/rule-changes.js";
import { savedOf } from "../../../src/cluster/alerts/saved-entries.js";
import type { Sources } from "../../../src/job/submitter.js";

const ADMIN: Editor = { applier: undefined, isAdmin: true };
const user = (name: string, sources: Sources): Editor => ({
  applier: { name, sources, count: 0, issuer: "" },
  isAdmin: false,
});

interface Save {
  readonly name?: string;
  readonly sources?: Sources;
  readonly editor?: Editor;
  readonly node?: string;
  readonly wallMs?: number;
}

function plan(table: AlertTable, search: string, { name = "a", sources = ["web"], editor = ADMIN, ...at }: Save = {}) {
  const items = [{ kind: "view", definition: { name, search }, sources }] as const;
  return applyItems(table, { items, version: undefined, node: at.node ?? "one" }, editor, at.wallMs ?? 0);
}

function save(...given: Parameters<typeof plan>): string | undefined {
  const planned = plan(...given);
  if ("code" in planned) return planned.code;
  given[0].merge(planned.entries);
  return undefined;
}

const contentOf = (table: AlertTable, editor = ADMIN): readonly string[] =>
  visibleItems(table, editor)
    .map(({ definition }) => `${definition.name}=${"search" in definition ? definition.search : ""}`)
    .sort();

test("Replicas converge, and keep every edit that no later edit has seen", () => {
  const step = fc.record({ at: fc.nat(2), from: fc.nat(2), isEdit: fc.boolean(), wallMs: fc.nat(5) });
  const keepsEdits = fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
    const tables = [new AlertTable(), new AlertTable(), new AlertTable()];
    const unseen = new Set<string>();
    for (const [index, { at, from, isEdit, wallMs }] of steps.entries()) {
      const table = tables[at] ?? new AlertTable();
      if (!isEdit) table.merge(tables[from]?.all() ?? []);
      else {
        unseen.delete(
          contentOf(table)
            .find((item) => item.startsWith("a="))
            ?.slice(2) ?? "",
        );
        unseen.add(String(index));
        save(table, String(index), { node: String(at), wallMs });
      }
    }
    for (const table of [...tables, ...tables]) for (const other of tables) table.merge(other.all());
    const [first = [], ...others] = tables.map((table) => contentOf(table));
    expect(others).toEqual([first, first]);
    expect(first.map((item) => item.split("=")[1])).toEqual(expect.arrayContaining([...unseen]));
  });
  fc.assert(keepsEdits, { seed: 1 });
});

test("Only concurrent edits leave a copy", () => {
  const [one, two] = [new AlertTable(), new AlertTable()];
  save(one, "first");
  const stale = one.all();
  two.merge(stale);
  save(two, "second", { node: "two" });
  one.merge([...two.all(), ...stale]);
  expect(contentOf(one)).toEqual(["a=second"]);
  save(one, "third", { wallMs: 10 });
  save(two, "fourth", { node: "two", wallMs: 20 });
  one.merge(two.all());
  expect(contentOf(one)).toEqual([expect.stringMatching(/^a\.conflict-\w{6}=third$/), "a=fourth"]);
});

test("A user sees items by their sources, and changes only their own", () => {
  const table = new AlertTable();
  const [ada, bob] = [user("ada", ["web", "db"]), user("bob", ["web"])];
  save(table, "x", { name: "web", editor: ada });
  save(table, "x", { name: "both", sources: ["web", "db"], editor: ada });
  save(table, "x", { name: "any", sources: "all", editor: ada });
  expect([contentOf(table, bob), contentOf(table, ada)]).toEqual([["web=x"], ["any=x", "both=x", "web=x"]]);
  expect(save(table, "y", { name: "web", editor: bob })).toBe("forbidden");
  expect(deleteItem(table, { kind: "view", name: "both" }, bob, 0)).toMatchObject({ code: "not-found" });
  expect([save(table, "y", { name: "web" }), save(table, "z", { name: "web", editor: ada })]).toEqual([
    undefined,
    undefined,
  ]);
});

test("A dashboard keeps all keys of its panels, also as versions 0.4 and 0.5 stored them", () => {
  const [plain, panels] = [[{ title: "a", search: "a" }], [{ title: "a", search: "a", per: "1m" }]];
  const items = [{ kind: "dashboard", definition: { name: "a", panels }, sources: ["web"] }] as const;
  const [entry] = applyItems(new AlertTable(), { items, version: undefined, node: "one" }, ADMIN, 0).entries;
  const definition = { name: "a", panels: plain };
  for (const stored of [
    {},
    { definition, panels },
    { definition, ratePanels: panels },
    { definition, panels: plain, ratePanels: panels },
  ])
    expect(savedOf({ ...entry, value: { ...entry.value, ...stored } }).definition).toEqual({ name: "a", panels });
});
