import { lstatSync, mkdirSync, readFileSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { FileStore } from "../../../src/client/dashboards/file-store.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("dashboards");
afterAll(() => removeDirectory(directory));

function storeWith(name: string, content: string | Buffer): FileStore {
  writeFileSync(join(directory, name), content);
  return new FileStore(join(directory, name));
}

const view = (name: string, search: string, version?: string) => ({
  file: "new.yaml",
  yaml: `views: [{name: ${name}, search: ${search}}]`,
  version,
});

test("A change keeps the comments, the other items and a symbolic link", async () => {
  const { file } = storeWith("kept.yaml", "# Ours\nviews:\n  - {name: a, search: x} # first\n  - name: b\n");
  const link = join(directory, "link.yaml");
  symlinkSync(file, link);
  await new FileStore(link).apply(view("b", "y"));
  expect(readFileSync(file, "utf8")).toBe(
    "# Ours\nviews:\n  - {name: a, search: x} # first\n  - name: b\n    search: y\n",
  );
  expect(lstatSync(link).isSymbolicLink()).toBe(true);
});

test("Deleting an item keeps the items that refer to its anchors", async () => {
  const store = storeWith("anchors.yaml", "views:\n  - {name: a, sources: &all [web]}\n  - {name: b, sources: *all}\n");
  await store.delete({ kind: "view", name: "a" });
  expect(await store.list()).toMatchObject([{ definition: { name: "b", sources: ["web"] } }]);
});

test("An edit by hand conflicts with a save of the same item, but not of another", async () => {
  const store = storeWith("edited.yaml", Buffer.from("\ufeffviews: [{name: a}, {name: b}]", "utf16le"));
  const [a, b] = await store.list();
  writeFileSync(store.file, "views: [{name: a, search: mine}, {name: b}]");
  await expect(store.apply(view("a", "x", a?.version))).rejects.toMatchObject({ cause: { code: "conflict" } });
  await expect(store.apply(view("a", "x", ""))).rejects.toThrow("already exists");
  await store.apply(view("b", "x", b?.version));
  expect((await store.list()).map(({ definition }) => definition)).toEqual([
    { name: "a", search: "mine" },
    { name: "b", search: "x" },
  ]);
});

test("A file with a mistake is not replaced", async () => {
  const store = storeWith("broken.yaml", "views:\n  - nme: a\n");
  await expect(store.apply(view("b", "x"))).rejects.toThrow('broken.yaml:2: unknown key "nme"');
  expect(readFileSync(store.file, "utf8")).toBe("views:\n  - nme: a\n");
});

test("The lock of a process that crashed is removed", async () => {
  const store = new FileStore(join(directory, "new", "saved.yaml"));
  mkdirSync(`${store.file}.lock`, { recursive: true });
  utimesSync(`${store.file}.lock`, 0, 0);
  expect((await store.apply(view("a", "x"))).changes).toMatchObject([{ action: "created" }]);
});
