/**
 * DuckDB as the oracle. It is not a dependency of the product: the benchmark or `npm run tool -- differential` installs it. It
 * receives the generated values in a typed table, and never parses a log.
 */

import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";
import { npmEnvironment } from "../support/certificates.js";
import { removeDirectory, temporaryDirectory } from "../support/directories.js";
import type { Cell, GeneratedLog } from "./generated-log.js";

const PACKAGE = "@duckdb/node-api";
const VERSION = "1.5.6-r.1";
/** The benchmark's directory of peers first, then this test's own. */
const PLACES = ["peers", "oracle"].map((name) => join(packageRoot(), ".cache", name));

/** The parts of `@duckdb/node-api` that we use. Its types are unavailable at compile time. */
interface Reader {
  getRows(): readonly (readonly unknown[])[];
}
interface Connection {
  run(sql: string): Promise<unknown>;
  runAndReadAll(sql: string): Promise<Reader>;
  closeSync(): void;
}
interface DuckDbModule {
  readonly DuckDBInstance: {
    create(path: string, options: Readonly<Record<string, string>>): Promise<{ connect(): Promise<Connection> }>;
  };
}

/** The directory where DuckDB is installed. */
export const installedDuckDb = (): string | undefined =>
  PLACES.find((location) => existsSync(join(location, "node_modules", PACKAGE, "package.json")));

/** Installs DuckDB if necessary. Throws with npm's error message. */
export function installDuckDb(): void {
  const [, location = ""] = PLACES;
  if (installedDuckDb() !== undefined) return;
  mkdirSync(location, { recursive: true });
  const manifest = { private: true, dependencies: { [PACKAGE]: VERSION } };
  writeFileSync(join(location, "package.json"), JSON.stringify(manifest));
  const { status, stderr } = spawnSync("npm", ["install", "--no-audit", "--no-fund"], {
    env: npmEnvironment(),
    cwd: location,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`DuckDB could not be installed: ${stderr.trim().split("\n").at(-1)}`);
}

export class DuckDb {
  readonly #connection: Connection;

  private constructor(connection: Connection) {
    this.#connection = connection;
  }

  static async open(): Promise<DuckDb> {
    const location = installedDuckDb();
    if (location === undefined) throw new Error("DuckDB is not installed: npm run tool -- differential installs it");
    const require = createRequire(join(location, "package.json"));
    const { DuckDBInstance } = require(PACKAGE) as DuckDbModule;
    const instance = await DuckDBInstance.create(":memory:", { threads: "1" });
    return new DuckDb(await instance.connect());
  }

  close(): void {
    this.#connection.closeSync();
  }

  /** Creates the table `logs` from a log's values, with their positions in the column `rownum`. */
  async load(log: GeneratedLog): Promise<void> {
    const types = { i64: "BIGINT", f64: "DOUBLE", bool: "BOOLEAN", string: "VARCHAR", timestamp: "BIGINT" } as const;
    const columns = log.fields.map(({ type }, index) => `c${index}: '${types[type]}'`);
    const named = log.fields.map(({ name, type }, index) => {
      const value = type === "timestamp" ? `make_timestamp(c${index})` : `c${index}`;
      return `${value} AS "${name}"`;
    });
    const folder = temporaryDirectory("differential");
    try {
      const path = join(folder, "rows.ndjson");
      if (log.jsonColumns !== undefined) {
        writeFileSync(path, log.text);
        const declared = Object.entries(log.jsonColumns).map(([name, type]) => `"${name}": '${type}'`);
        await this.#connection.run(
          `CREATE OR REPLACE TABLE logs AS FROM read_json('${path}', columns = {${declared.join()}})`,
        );
        return;
      }
      writeFileSync(path, log.rows.map((row, index) => `${jsonRow(row, index)}\n`).join(""));
      await this.#connection.run(
        `CREATE OR REPLACE TABLE logs AS SELECT ${named.join(", ")}, rownum FROM read_json('${path}', ` +
          `format = 'newline_delimited', columns = {${columns.join(", ")}, rownum: 'BIGINT'})`,
      );
    } finally {
      removeDirectory(folder);
    }
  }

  async query(sql: string): Promise<readonly (readonly Cell[])[]> {
    const reader = await this.#connection.runAndReadAll(sql);
    return reader.getRows().map((row) => row.map(cellOf));
  }
}

/** Serialized by hand, since JSON.stringify rejects bigints and loses the sign of -0. */
function jsonRow(row: readonly Cell[], index: number): string {
  const cells = row.map((cell, at) => `"c${at}":${jsonCell(cell)}`);
  return `{${cells.join(",")},"rownum":${index}}`;
}

function jsonCell(cell: Cell): string {
  if (typeof cell === "bigint") return cell.toString();
  return Object.is(cell, -0) ? "-0.0" : JSON.stringify(cell);
}

function cellOf(value: unknown): Cell {
  if (value === null || typeof value !== "object") return value as Cell;
  // logmr represents intervals and times of day as text.
  if (/Interval|TimeValue/.test(value.constructor.name)) return String(value);
  if ("micros" in value) return value.micros as bigint;
  // A date, which logmr represents as text.
  if ("days" in value && Object.keys(value).length === 1) return String(value);
  if ("scale" in value && "value" in value) return Number(value.value) / 10 ** Number(value.scale);
  throw new Error(`DuckDB gave a value of a type that is not compared: ${String(value)}`);
}
