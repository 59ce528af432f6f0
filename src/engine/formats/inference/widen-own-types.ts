/** Widens the types of one format after a scan, without regard to the other formats of the query. */

import type { Finding } from "../../../job/findings.js";
import type { GuessedType } from "../../plan.js";
import { embeddedKeysOf, hasFreeText, withEmbeddedKeys } from "../definitions/embedded-keys.js";
import { formatByName } from "../definitions/formats.js";
import { columnName, recordSpecOf, withRecordSpec } from "../definitions/record-formats.js";
import { TOKEN_CLASS, widened } from "../model/guessed-types.js";
import type { RecordColumn, RecordKind } from "../model/record-spec.js";
import { withFoundKeys } from "./found-keys.js";
import { typeForName } from "./identifiers.js";
import { ownColumnOf, ownerOf, scannedColumnOf, splitOwner } from "./own-columns.js";
import { keyedSpecOf, withColumns } from "./record-keys.js";

/**
 * Returns the format with types that fit the findings in logs like its own, which may add columns. With `marks`, as for a query of
 * several logs, a changed column records its sampled type, because the findings may come from another log.
 */
export function widenOwnTypes(format: string, findings: readonly Finding[], marks: boolean): string {
  const classes = new Map<string, number>();
  let widest = withFoundKeys(format, findings, marks);
  for (const finding of findings) {
    const found = splitOwner(finding);
    const own = scannedColumnOf(format, finding.field);
    if (found === undefined || (found.owner === 0 ? own === undefined : found.owner !== ownerOf(own))) continue;
    // This log spells the name differently, so the finding is not about it.
    if (own === undefined && ownColumnOf(format, finding.field) !== undefined) continue;
    classes.set(finding.field, (classes.get(finding.field) ?? 0) | found.classes);
    if (own === undefined) widest = withEmptyColumn(widest, finding.field);
  }
  if (classes.size === 0) return widest;
  const isMarked = findings.some((finding) => splitOwner(finding)?.owner);
  const wider = (column: RecordColumn, kind: RecordKind): RecordColumn => {
    const found = classes.get(columnName(column)) ?? 0;
    const type = widerOwnType(column, kind, found, isMarked);
    // Numeric strings fit the numbers that another format declares, until one is a word.
    const hasWords = isMarked && ["numbers", "decimals"].includes(type) && (found & TOKEN_CLASS.text) !== 0;
    if (type === column.type && !hasWords) return column;
    const sampled = column.sampled ?? (marks && column.type !== "nothing" ? column.type : undefined);
    return { ...column, type, ...(sampled && { sampled }) };
  };
  const spec = recordSpecOf(widest);
  if (spec !== undefined)
    widest = withRecordSpec(widest, { ...spec, columns: spec.columns.map((column) => wider(column, spec.kind)) });
  // The values of fields inside text are written like those of logfmt.
  const keys = embeddedKeysOf(widest).map(({ name, type }) => ({
    name,
    type: wider({ path: [name], type }, "logfmt").type,
  }));
  return keys.length === 0 ? widest : withEmbeddedKeys(widest, keys);
}

function widerOwnType(column: RecordColumn, kind: RecordKind, classes: number, isMarked: boolean): GuessedType {
  // The column was read as a double for the sake of another log.
  if (isMarked && column.type === "i64" && classes === TOKEN_CLASS.large) return "numbers";
  const type = widened(column.type, classes);
  return type === column.type ? type : typeForName(kind, { ...column, type });
}

/** Adds a key that the sample lacks, or a field inside text. */
function withEmptyColumn(format: string, name: string): string {
  if (keyedSpecOf(format) !== undefined)
    return withColumns(format, [{ path: [name], type: "nothing", sampled: "none" }]);
  const keys = embeddedKeysOf(format);
  const isNew = hasFreeText(formatByName(format)) && keys.every((key) => key.name !== name);
  return isNew ? withEmbeddedKeys(format, [...keys, { name, type: "nothing" }]) : format;
}
