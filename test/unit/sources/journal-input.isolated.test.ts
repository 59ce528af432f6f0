/** The parts of the `journal:` input that need no journalctl. See also test/e2e/sources/journal.test.ts. */

import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { parseNodeConfig } from "../../../src/node/settings/config.js";
import { randomKey, useDataKey } from "../../../src/runtime/encryption.js";
import { readRange } from "../../../src/sources/files/read-at.js";
import { ExportParser } from "../../../src/sources/journal/export-parser.js";
import { JournalCopies } from "../../../src/sources/journal/journal-copies.js";
import { listJournalFiles, wasOnlyAppended, wasVacuumed } from "../../../src/sources/journal/journal-files.js";
import {
  hasJournalPath,
  journalName,
  parseJournalName,
  selectUnits,
} from "../../../src/sources/journal/journal-name.js";
import { Spool } from "../../../src/sources/journal/spool.js";
import { withReader } from "../../../src/sources/reading/open-reader.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { exportField } from "../../support/logs/journal-writer.js";

describe("A journal input", () => {
  test.each([
    ["journal:", undefined, []],
    ["journal:*", undefined, []],
    ["journal:{ssh,php*}", undefined, ["php*", "ssh"]],
    ["journal:dev-disk-by\\x2dpath-pci-0000:00.mount", undefined, ["dev-disk-by\\x2dpath-pci-0000:00.mount"]],
    ["journal:/mnt/a:b/old", "/mnt/a:b/old", []],
    ["journal:./old:getty@tty1", "./old", ["getty@tty1"]],
    ["journal:system.journal~:ssh", "system.journal~", ["ssh"]],
  ])("%s has a path and units", (name, path, units) => {
    expect(parseJournalName(name)).toEqual({ path, units });
    expect(parseJournalName(journalName({ path, units }))).toEqual({ path, units });
  });

  test.each(["journal:a b", "journal:a,b", "journal:PRIORITY=3", "journal:$(id)", "journal:{a,}"])(
    "%s is refused",
    (name) => {
      expect(() => parseJournalName(name)).toThrow("does not name systemd units");
    },
  );

  test("with a path is distinguished from a glob of a directory source", () => {
    const paths = ["journal:/none", "journal:./none:ssh", "journal:none.journal", "journal:test/unit"];
    expect([...paths, "journal:", "journal:ssh", "journal:web/*.log"].filter(hasJournalPath)).toEqual(paths);
  });

  test("on a node cannot reach beyond the declared path and units", () => {
    const declared = parseJournalName("journal:{nginx,ssh}");
    expect(selectUnits(declared, ["**"], "web").units).toEqual(["nginx", "ssh"]);
    expect(selectUnits(declared, ["ssh"], "web").units).toEqual(["ssh"]);
    expect(() => selectUnits(declared, ["s*"], "web")).toThrow("has only the units nginx, ssh");
    expect(() => selectUnits(parseJournalName("journal:"), ["/etc"], "web")).toThrow("does not name systemd units");
  });

  test("needs no quotes in a node's YAML file", () => {
    const { sources } = parseNodeConfig([{ label: String, values: { logs: [{ "system=journal": null }] } }]);
    expect(sources).toEqual([{ name: "system", location: "journal:", shared: false }]);
  });
});

describe("The export format", () => {
  const entryOf = (...fields: readonly (readonly [string, string | Buffer])[]): Buffer =>
    Buffer.concat([...fields.map(([name, value]) => exportField(name, value)), Buffer.from("\n")]);

  function parse(text: Buffer, chunkBytes: number, maxEntryBytes = 1e6): readonly unknown[] {
    const parser = new ExportParser(maxEntryBytes);
    const lines: string[] = [];
    for (let at = 0; at < text.length; at += chunkBytes) {
      lines.push(...parser.push(text.subarray(at, at + chunkBytes)).map(({ line }) => line));
    }
    expect(parser.isComplete).toBe(true);
    return lines.map((line) => JSON.parse(Buffer.from(line, "latin1").toString()));
  }

  test("gives the same entries wherever it is split", () => {
    const text = Buffer.concat([
      entryOf(["MESSAGE", 'a="ü"\\'], ["EMPTY", ""], ["TAG", "x"], ["TAG", "y"], ["TAG", "z"]),
      entryOf(["MESSAGE", "two\n\nTAG=lines\u001b[0m\n"], ["DATA", Buffer.from([0x61, 0xff, 0])]),
    ]);
    for (let chunkBytes = 1; chunkBytes <= text.length; chunkBytes += 1) {
      expect(parse(text, chunkBytes)).toEqual([
        { MESSAGE: 'a="ü"\\', EMPTY: "", TAG: ["x", "y", "z"] },
        { MESSAGE: "two\n\nTAG=lines\u001b[0m\n", DATA: "a\ufffd\0" },
      ]);
    }
  });

  test.each(["x", "\n"])("truncates a huge value of %j with a marker, and keeps the other fields", (character) => {
    expect(parse(entryOf(["CORE", character.repeat(5000)], ["MESSAGE", "kept"]), 700, 2000)).toEqual([
      { CORE: `${character.repeat(2000)}… [3000 more bytes]`, MESSAGE: "kept" },
    ]);
  });

  test("is incomplete within an entry", () => {
    const parser = new ExportParser(1e6);
    expect([parser.push(Buffer.from("MESSAGE=a\n")), parser.isComplete]).toEqual([[], false]);
  });
});

describe("The files of a journal", () => {
  const filesOf = (files: Readonly<Record<string, readonly [string, number]>>) =>
    new Map(Object.entries(files).map(([id, [path, mtimeMs]]) => [id, { path, mtimeMs, size: 1 }]));
  const before = filesOf({ a: ["m/system@1.journal", 1e6], b: ["m/system.journal", 2e6] });

  test.each<[string, boolean, Parameters<typeof filesOf>[0]]>([
    ["a rotation", true, { b: ["m/system@2.journal", 3e6], c: ["m/system.journal", 3e6] }],
    ["an unknown archive", false, { b: ["m/system.journal", 2e6], c: ["m/system@0.journal", 1] }],
    ["a remote machine", false, { b: ["m/system.journal", 2e6], c: ["m/remote-web.journal", 3e6] }],
    ["two machines", false, { b: ["m/system.journal", 3e6], c: ["n/system.journal", 3e6] }],
  ])("after %s were only appended to: %s", (_, expected, after) => {
    expect(wasOnlyAppended(before, filesOf(after))).toBe(expected);
  });

  test("are vacuumed only for the times that a removed file may have had", () => {
    const after = filesOf({ b: ["m/system.journal", 2e6] });
    expect([wasVacuumed(before, after, 1e6), wasVacuumed(before, after, 1.5e6)]).toEqual([true, false]);
  });

  test("are refused if one is unreadable, because journalctl would skip it", () => {
    const path = temporaryDirectory("journal");
    const isRoot = process.geteuid?.() === 0;
    onTestFinished(() => {
      if (isRoot) process.seteuid?.(0);
      removeDirectory(path);
    });
    chmodSync(path, 0o755);
    writeFileSync(join(path, "system.journal"), "", { mode: 0o000 });
    if (isRoot) process.seteuid?.(65534);
    expect(() => listJournalFiles({ path, units: [] })).toThrow(
      /No permission to read ".*system\.journal".*systemd-journal/,
    );
  });
});

describe("The copy of a journal", () => {
  const HOUR_MS = 3_600_000;
  const entryAt = (timeMs: number, bootId = "a"): string =>
    `__CURSOR=${timeMs}\n__REALTIME_TIMESTAMP=${timeMs * 1000}\n_BOOT_ID=${bootId}\nMESSAGE=m\n\n`;

  /** Returns a reader of a journal whose journalctl is this shell script. The clock and the sweep's timer are fake. */
  function journalOf(script: string) {
    const path = temporaryDirectory("journal");
    writeFileSync(join(path, "system.journal"), "");
    writeFileSync(join(path, "journalctl"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    vi.stubEnv("PATH", `${path}:${process.env.PATH}`);
    vi.useFakeTimers({ toFake: ["Date", "performance", "setInterval", "clearInterval"], now: 10 * HOUR_MS });
    const copies = new JournalCopies(path, false);
    onTestFinished(() => {
      copies.close();
      vi.useRealTimers();
      vi.unstubAllEnvs();
      removeDirectory(path);
    });
    return { copies, read: (sinceMs: number) => copies.read({ path, units: [] }, { sinceMs }) };
  }

  test.runIf(process.platform === "linux")(
    "has journalctl's warnings if it stops at an entry that is too new",
    async () => {
      const bootId = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").replace(/[-\n]/g, "");
      const entries = entryAt(HOUR_MS) + entryAt(10 * HOUR_MS + 500, bootId);
      const { read } = journalOf(`echo cut.journal is truncated >&2; printf '${entries}'; exec sleep 600`);
      const copied = read(0);
      // The clock advances after the read has started, and before any output arrives.
      await new Promise((resolve) => process.nextTick(resolve));
      vi.advanceTimersByTime(1000);
      expect((await copied).note).toBe("journalctl: cut.journal is truncated");
    },
  );

  test("is replaced and discarded when a moving time range has left half of it behind", async () => {
    const { copies, read } = journalOf(`printf '${entryAt(10 * HOUR_MS)}'`);
    const generations: string[] = [];
    for (let step = 0; step < 4; step += 1) {
      generations.push((await read(Date.now() - HOUR_MS)).spools[0]?.[1].generation ?? "");
      vi.advanceTimersByTime(HOUR_MS / 3);
    }
    const [first = "", , , last = ""] = generations;
    expect(generations).toEqual([first, first, first, last]);
    expect([copies.find(first), copies.find(last)?.generation]).toEqual([undefined, last]);
  });
});

test("With a data key, the copy of a journal is encrypted, and can be read while it grows", () => {
  useDataKey(randomKey());
  onTestFinished(() => useDataKey(undefined));
  const spool = new Spool(tmpdir());
  onTestFinished(() => spool.discard());
  const line = '{"MESSAGE":"marker"}\n';
  spool.append(line, 1);
  const earlier = spool.describe("journal:", undefined);
  spool.append(line.repeat(5000), 2);
  expect(withReader(earlier, (read) => readRange(read, 0, earlier.size ?? 0)).toString()).toBe(line);
  expect(readFileSync(spool.locator.path).includes("marker")).toBe(false);
});
