/** Resolves the inputs of a local query: its arguments, or the files that its FROM clauses name. */

import { TYPICAL_COMPRESSION_RATIO } from "../../base/compression-ratio.js";
import { sourcesOfQuery, tablesOfQuery, tokenize } from "../../engine/front/sql.js";
import { onlyMasks } from "../../job/masks.js";
import { isJournalName } from "../../sources/journal/journal-name.js";
import { type InputFile, type InspectionOptions, inspectInputs } from "../../sources/local/inputs.js";
import { hasTime, isLog } from "../../sources/model/format-fields.js";
import { InputError } from "../../sources/model/input-error.js";
import { displayName } from "../../sources/model/object-url.js";
import { type FilesByFrom, mergeSelections } from "../columns/query-state.js";

interface LocalQuery {
  readonly sql: string;
  /** Arguments of the command line. */
  readonly files: readonly string[];
  readonly also?: readonly string[] | undefined;
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
}

interface Selection {
  /** The text of a FROM clause, which is empty for `logs`. */
  readonly from: string;
  readonly files: readonly InputFile[];
}

/** A joined table of up to this much text is read whole, before the query. */
const MAX_TABLE_BYTES = 8 * 2 ** 20;

export interface QueryInputs {
  readonly inputs: readonly InputFile[];
  /** Undefined if every FROM clause selects all inputs. */
  readonly sources: FilesByFrom | undefined;
  /** The files of the small tables that the query joins, if they have been inspected. They are not among `inputs`. */
  readonly tables?: ReadonlyMap<string, readonly InputFile[]>;
}

/** Returns the paths and globs to read. Throws an {@link InputError} if there are none, or if both kinds are given. */
export function inputPatterns({ sql, files }: LocalQuery): readonly string[] {
  const named = sourcesOfQuery(sql).flatMap((from) => from ?? []);
  const [from] = named;
  if (from === undefined) {
    if (files.length > 0) return files;
    throw new InputError(
      "none",
      "",
      "No input: name files, directories, globs or \"-\" after the query, or in FROM '…'.",
    );
  }
  if (files.length === 0) return named;
  throw new InputError(
    "ambiguous",
    from,
    `The query reads FROM '${displayName(from)}', but files are given too; use FROM logs, or omit the files.`,
  );
}

/** Returns the options for the files of one FROM clause. Those in `read_csv('…')` are tables, whatever their names. */
function optionsFor(sql: string, from: string | undefined, options: InspectionOptions): InspectionOptions {
  if (!/read_csv/i.test(sql)) return options;
  const tokens = tokenize(sql);
  const isTable = tokens.some(
    ({ kind, text }, at) => kind === "word" && /^read_csv(?:_auto)?$/i.test(text) && tokens[at + 2]?.text === from,
  );
  return { ...options, isTable };
}

/** Lists and samples the files. Throws an {@link InputError}. */
export async function inspectQuery(query: LocalQuery, options: InspectionOptions): Promise<QueryInputs> {
  const patterns = inputPatterns(query);
  const { joined, tables } = await inspectJoined(query, options);
  if (joined.length === 0 && (query.files.length > 0 || patterns.length === 1)) {
    return {
      inputs: await inspectInputs(patterns, optionsFor(query.sql, patterns[0], options)),
      sources: undefined,
      tables,
    };
  }
  const selections: Selection[] = [];
  if (query.files.length > 0) selections.push({ from: "", files: await inspectInputs(patterns, options) });
  else
    for (const from of patterns)
      selections.push({ from, files: await inspectInputs([from], optionsFor(query.sql, from, options)) });
  const { files, filesByFrom } = mergeSelections([...selections, ...joined], ({ path }) => path);
  return { inputs: files, sources: filesByFrom, tables };
}

/** Divides the files on the right of a JOIN into inputs and small tables. Queries that share a scan can join only tables. */
async function inspectJoined(query: LocalQuery, options: InspectionOptions) {
  const { sql, also = [], sinceMs, untilMs } = query;
  const joined: Selection[] = [];
  const tables = new Map<string, readonly InputFile[]>();
  for (const from of also.length === 0 ? tablesOfQuery(sql) : []) {
    // Anything but a journal may be a table, to which the time range does not apply.
    const extent = isJournalName(from) ? options.extent : undefined;
    const files = await inspectInputs([from], {
      ...optionsFor(sql, from, options),
      format: onlyMasks(options.format),
      extent,
    });
    const bytes = files.reduce(
      (sum, { size = 0, encoding }) => sum + size * (encoding ? TYPICAL_COMPRESSION_RATIO : 1),
      0,
    );
    const formats = [...new Set(files.flatMap(({ format, isEmpty }) => (isEmpty ? [] : format)))];
    // Only an input gets notes, and keeps bytes that are not UTF-8.
    const needsNote =
      ((sinceMs ?? untilMs) !== undefined && formats.some(hasTime)) || files.some((file) => file.hasInvalidUtf8);
    if (bytes > MAX_TABLE_BYTES || isLog(formats) || extent !== undefined || needsNote) joined.push({ from, files });
    else tables.set(from, files);
  }
  return { joined, tables };
}
