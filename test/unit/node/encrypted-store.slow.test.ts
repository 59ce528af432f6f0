import {
  appendFileSync,
  chmodSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { JobId, VertexKey } from "../../../src/base/ids.js";
import { probeStore } from "../../../src/node/adapters/lmdb/probe.js";
import { type OpenedStore, openLmdbStore } from "../../../src/node/adapters/lmdb/store.js";
import { AuditLog, decryptAuditLine } from "../../../src/node/data-dir/audit-log.js";
import { readKeyFile } from "../../../src/node/data-dir/key-file.js";
import { type Key, randomKey, useDataKey } from "../../../src/runtime/encryption.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { MarkerSearch } from "../../support/find-marker.js";

const [FIRST, SECOND] = [randomKey(), randomKey()];
const JOB = "job" as JobId;
const VERTEX = "vertex" as VertexKey;
const ENTRY = { time: "", name: null, from: null, call: "", job: null, sql: "secret", sources: null, outcome: "OK" };

let dataDir = "";
const at = (name: string): string => join(dataDir, name);
beforeEach(() => {
  dataDir = temporaryDirectory("encrypted");
});
afterEach(() => {
  useDataKey(undefined);
  removeDirectory(dataDir);
});

async function withStore(key: Key | undefined, oldKey: Key | undefined, use: (opened: OpenedStore) => unknown) {
  useDataKey(key);
  const opened = await openLmdbStore(dataDir, { oldKey });
  try {
    await use(opened);
  } finally {
    await opened.store.close();
  }
}

async function fill({ store }: OpenedStore): Promise<void> {
  await new Promise((done) => store.putRecord("deleted" as JobId, Buffer.alloc(100_000, "secret"), done));
  store.deleteRecord("deleted" as JobId);
  await new Promise((done) => store.putRecord(JOB, Buffer.from("secret result"), done));
  await new Promise((done) => store.putState("alerts", Buffer.from("secret sample"), done));
  store.putVertex(VERTEX, Buffer.from("secret groups"));
  new AuditLog(dataDir).write(ENTRY);
}

function expectKept({ store, damaged }: OpenedStore, key: Key | undefined): void {
  expect(damaged).toEqual([]);
  expect([...store.loadRecords()].map(([id, record]) => [id, String(record)])).toEqual([[JOB, "secret result"]]);
  expect(String(store.getState("alerts"))).toBe("secret sample");
  const line = readFileSync(at("audit.log"), "utf8").trim();
  expect(key === undefined ? line : decryptAuditLine(line, key)).toBe(JSON.stringify(ENTRY));
}

const filesWithSecret = (): readonly string[] => [...new MarkerSearch("secret", dataDir).search().withMarker].sort();
/** The check with which releases that have only store format 1 open the file. */
const probeAsFormat1 = () => probeStore(at("store.lmdb"), ["records", "node"]);

test("A data directory keeps its jobs when it is encrypted, given another key and decrypted", async () => {
  await withStore(undefined, undefined, fill);
  writeFileSync(at("vertices/large"), "secret groups");
  copyFileSync(at("store.lmdb"), at("store.lmdb.damaged-1"));
  expect(filesWithSecret()).toEqual(["audit.log", "store.lmdb", "store.lmdb.damaged-1", "vertices.lmdb", "vertices/"]);
  for (const [key, oldKey] of [[FIRST], [SECOND, FIRST], [undefined, SECOND]]) {
    await withStore(key, oldKey, (opened) => {
      expectKept(opened, key);
      expect(opened.wasConverted).toBe(true);
    });
    expect(filesWithSecret()).toEqual(key === undefined ? ["audit.log", "store.lmdb"] : []);
  }
  expect(await probeAsFormat1()).toBeNull();
});

test("A wrong or missing key is refused and changes nothing, and an older release refuses the store", async () => {
  await withStore(FIRST, undefined, fill);
  const before = readdirSync(dataDir);
  await expect(withStore(undefined, undefined, fill)).rejects.toThrow("is encrypted; pass its key");
  await expect(withStore(SECOND, undefined, fill)).rejects.toThrow("is encrypted with a different key");
  expect(await probeAsFormat1()).toEqual({ kind: "foreign", reason: expect.stringContaining("upgrade logmr") });
  expect(readdirSync(dataDir)).toEqual(before);
  expect(filesWithSecret()).toEqual([]);
  // The old key may stay in the configuration.
  await withStore(FIRST, SECOND, (opened) => {
    expectKept(opened, FIRST);
    expect([opened.wasConverted, String(opened.store.getVertex(VERTEX))]).toEqual([false, "secret groups"]);
  });
});

test("An interrupted conversion is repeated", async () => {
  await withStore(undefined, undefined, fill);
  const original = readFileSync(at("store.lmdb"));
  mkdirSync(at("audit.log.1"));
  await expect(withStore(FIRST, undefined, fill)).rejects.toThrow("EISDIR");
  expect(filesWithSecret()).toEqual(["store.lmdb"]);
  rmSync(at("audit.log.1"), { recursive: true });
  writeFileSync(at("store.lmdb.converting"), original.subarray(0, 20_000));
  await withStore(FIRST, undefined, (opened) => expectKept(opened, FIRST));
  expect(readdirSync(dataDir).filter((name) => name.includes("converting"))).toEqual([]);
  expect(filesWithSecret()).toEqual([]);
});

test("A plaintext line in an encrypted audit log is not accepted, even after key rotation", async () => {
  await withStore(FIRST, undefined, fill);
  appendFileSync(at("audit.log"), JSON.stringify(ENTRY));
  await withStore(SECOND, FIRST, () => undefined);
  const lines = readFileSync(at("audit.log"), "utf8").split("\n");
  expect(lines.map((line) => decryptAuditLine(line, SECOND))).toEqual([JSON.stringify(ENTRY), undefined]);
});

test("A new encrypted store keeps only the damaged copy from its own start", async () => {
  writeFileSync(at("store.lmdb.damaged-1"), "secret");
  await withStore(FIRST, undefined, ({ unconverted }) => expect(unconverted).toBeUndefined());
  expect(filesWithSecret()).toEqual([]);
  writeFileSync(at("store.lmdb.damaged-1"), "secret");
  writeFileSync(at("store.lmdb"), Buffer.alloc(20_000, "secret"));
  await withStore(FIRST, undefined, ({ unconverted }) => expect(unconverted).toBe(at("store.lmdb.damaged-2")));
  expect(filesWithSecret()).toEqual(["store.lmdb.damaged-2"]);
});

describe("A key file", () => {
  const bytes = Buffer.from(`fbff${"0a20".repeat(15)}`, "hex");
  const hex = bytes.toString("hex");
  const read = (content: string | Uint8Array): Key => {
    writeFileSync(at("key"), content, { mode: 0o600 });
    return readKeyFile(at("key"));
  };

  test.each([
    ["hex", `${hex}\n`],
    ["uppercase hex with a byte order mark and CRLF", `\uFEFF${hex.toUpperCase()}\r\n\r\n`],
    ["base64", `${bytes.toString("base64")}\n`],
    ["base64url", bytes.toString("base64url")],
    ["raw bytes that end in white space", bytes],
    ["raw bytes with a newline", Buffer.concat([bytes, Buffer.from("\n")])],
  ])("can have %s", (_, content) => expect(read(content)).toBe(hex));

  test.each(["", hex.slice(32), hex.slice(1), "a password of thirty-two letters", bytes.subarray(1)])(
    "is refused with the content %j",
    (content) => expect(() => read(content)).toThrow(/key: expected 32 random bytes .* logmr encryption keygen FILE$/),
  );

  test("is refused if it is world-readable", () => {
    read(hex);
    chmodSync(at("key"), 0o644);
    expect(() => readKeyFile(at("key"))).toThrow("world-readable");
  });
});
