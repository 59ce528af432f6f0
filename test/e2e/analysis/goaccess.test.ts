/** Compares the report with GoAccess on a real log. Every figure that both provide must be equal. */

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { builtFile } from "../../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { REAL_LOGS } from "../../support/real-logs.js";

interface GoAccessRow {
  readonly data: string;
  readonly hits: { readonly count: number };
  readonly bytes: { readonly count: number };
  readonly visitors: { readonly count: number };
  readonly items?: readonly GoAccessRow[];
}

interface GoAccessReport {
  readonly general: Readonly<Record<string, number>>;
  readonly [panel: string]: { readonly data: readonly GoAccessRow[] } | Readonly<Record<string, number>>;
}

interface Row {
  readonly label: string | null;
  readonly hits: number;
  readonly bytes: number;
  readonly visitors?: number;
}

/** By default, GoAccess does not count visitors whose requests were all rejected. */
const FLAGS = [
  "--log-format=COMBINED",
  "--no-global-config",
  "--no-progress",
  "--4xx-to-unique-count",
  "--max-items=100000",
];

const hasGoAccess = spawnSync("goaccess", ["--version"]).status === 0;
const log = join(REAL_LOGS, "apache_combined_10k.log");
const reasons = [
  hasGoAccess ? [] : ["goaccess is not installed"],
  existsSync(log) ? [] : [`there is no ${log}`],
].flat();
const title = reasons.length === 0 ? "agrees with GoAccess" : `agrees with GoAccess (skipped: ${reasons.join(", ")})`;

describe.skipIf(reasons.length > 0)(title, () => {
  let theirs: GoAccessReport;
  let ours: {
    readonly summary: Readonly<Record<string, unknown>>;
    readonly panels: readonly { readonly id: string; readonly rows: readonly Row[] }[];
  };

  beforeAll(() => {
    const directory = temporaryDirectory("goaccess");
    const output = join(directory, "report.json");
    spawnSync("goaccess", [log, ...FLAGS, "-o", output]);
    theirs = JSON.parse(readFileSync(output, "utf8"));
    removeDirectory(directory);
    const args = [builtFile("bin/logmr.js"), "report", log, "--output", "json", "--top", "10000"];
    ours = JSON.parse(spawnSync(process.execPath, args, { encoding: "utf8", maxBuffer: 2 ** 28 }).stdout);
  });

  const rowsOf = (id: string): readonly Row[] => ours.panels.find((panel) => panel.id === id)?.rows ?? [];
  const goAccessRows = (panel: string): readonly GoAccessRow[] =>
    (theirs[panel] as { readonly data: readonly GoAccessRow[] }).data;
  /** GoAccess splits URLs by method and protocol, and decodes them. */
  const byName = (rows: readonly (readonly [string, number, number])[]): Map<string, readonly [number, number]> => {
    const found = new Map<string, readonly [number, number]>();
    for (const [name, hits, bytes] of rows) {
      const [hitsBefore, bytesBefore] = found.get(name) ?? [0, 0];
      found.set(name, [hitsBefore + hits, bytesBefore + bytes]);
    }
    return found;
  };
  const oursByName = (id: string): Map<string, readonly [number, number]> =>
    byName(rowsOf(id).map(({ label, hits, bytes }) => [decoded(label), hits, bytes]));
  const theirsByName = (...panels: readonly string[]): Map<string, readonly [number, number]> =>
    byName(panels.flatMap(goAccessRows).map(({ data, hits, bytes }) => [data, hits.count, bytes.count]));

  it("in all", () => {
    const { general } = theirs;
    expect(ours.summary).toMatchObject({
      requests: general.valid_requests,
      unparsed: general.failed_requests,
      visitors: general.unique_visitors,
      transferred: general.bandwidth,
      logBytes: general.log_size,
    });
  });

  it("on visitors, requests and bytes of each day", () => {
    const days = goAccessRows("visitors").map(({ data, hits, visitors, bytes }) => ({
      label: data.replace(/^(\d{4})(\d\d)(\d\d)$/, "$1-$2-$3"),
      hits: hits.count,
      visitors: visitors.count,
      bytes: bytes.count,
    }));
    expect(rowsOf("visitors")).toMatchObject(days.reverse());
  });

  it("on hours of the day", () => {
    const hours = goAccessRows("visit_time").map(({ data, hits }) => ({ label: `${data}:00`, hits: hits.count }));
    expect(rowsOf("hours")).toMatchObject(hours);
  });

  it("on status codes", () => {
    const codes = goAccessRows("status_codes").flatMap(({ items = [] }) => items);
    const found = new Map(codes.map(({ data, hits }) => [data.slice(0, 3), hits.count]));
    expect(new Map(rowsOf("status").map(({ label, hits }) => [label, hits]))).toEqual(found);
  });

  it.each([
    { what: "hosts", ours: "hosts", theirs: ["hosts"] },
    { what: "URLs", ours: "urls", theirs: ["requests", "static_requests", "not_found"] },
    { what: "URLs that were not found", ours: "not-found", theirs: ["not_found"] },
    { what: "referring sites", ours: "referrers", theirs: ["referring_sites"] },
  ])("on $what", ({ ours: id, theirs: panels }) => {
    const [mine, others] = [oursByName(id), theirsByName(...panels)];
    if (id === "referrers")
      for (const site of ["www.semicomplete.com", "semicomplete.com"]) expect(others.delete(site)).toBe(true);
    expect(others.size).toBeGreaterThan(50);
    expect(mine).toEqual(others);
  });
});

/** Byte by byte, as GoAccess does: not all URLs are UTF-8. */
function decoded(url: string | null): string {
  const bytes = Buffer.from(url ?? "").toString("latin1");
  const plain = bytes.replace(/%([0-9a-f]{2})/gi, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
  return Buffer.from(plain, "latin1").toString().trim();
}
