/**
 * Runs one query with embedded ClickHouse: `node chdb.mjs SQL THREADS`. Prints one row per line, separated by spaces.
 */

import { query } from "chdb";

const [sql, threads] = process.argv.slice(2);
const rows = query(`${sql} SETTINGS max_threads = ${Number(threads)}`, "TSV");
process.stdout.write(String(rows).replaceAll("\t", " "));
