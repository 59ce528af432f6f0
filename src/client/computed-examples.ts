/** Adds a file's computed fields to what `logmr detect` shows. */

import { sqlName } from "../base/sql-text.js";
import { actorOrigins, canonicalOrigins, columnExamples, formatByName } from "../engine/front/formats.js";
import type { ResultTable } from "../job/result.js";
import { allComputedNames } from "../planner/columns/computed-fields.js";
import type { DetectedFile } from "./query-client.js";

const EXAMPLE_ROWS = 100;

type Columns = Pick<DetectedFile, "columns" | "canonical">;

/** Describes the columns of some lines of a file. `requested` is the value of `--format`, and `run` queries the file. */
export async function withComputedExamples(
  lines: Parameters<typeof columnExamples>[1],
  file: { readonly name: string; readonly format: string; readonly requested: string | undefined },
  run: (sql: string) => Promise<{ readonly table: Pick<ResultTable, "columns" | "rows"> }>,
): Promise<Columns> {
  const format = formatByName(file.format);
  const detected = {
    columns: columnExamples(file.format, lines),
    canonical: { ...canonicalOrigins(format), ...actorOrigins(format) },
  };
  const names = allComputedNames({
    request: file.requested === undefined ? {} : { format: file.requested },
    formats: [file.format],
    filesByFrom: undefined,
    traitsOf: () => ({ name: file.name, isEmpty: false, hasUnlistedKeys: false }),
  }).filter((name) => name !== "_pattern");
  if (names.length === 0) return detected;
  const { table } = await run(`SELECT ${names.map(sqlName).join(", ")} LIMIT ${EXAMPLE_ROWS}`);
  const computed = table.columns.map(({ name, type }, index) => {
    const example = [...table.rows].find((row) => row[index] !== null)?.[index] ?? null;
    return { name, type, description: "a computed field", example };
  });
  const origins = (["_level", "_message", "_client", "_user"] as const).filter((name) => names.includes(name));
  return {
    columns: [...detected.columns.filter(({ name }) => !names.includes(name)), ...computed],
    canonical: { ...detected.canonical, ...Object.fromEntries(origins.map((name) => [name, ["a computed field"]])) },
  };
}
