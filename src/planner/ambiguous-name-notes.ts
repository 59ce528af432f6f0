/** The notes on a name that has two values in one line of text, of which a query reads only one. */

import { logList } from "../base/log-names.js";
import { EMBEDDED_PREFIX, hiddenPairDoubt, repeatedNameDoubt } from "../engine/front/formats.js";
import type { QueryFacts } from "../engine/front/sql.js";
import { type Note, noteOf } from "../job/note.js";

/** `filesWith` returns the names of the files that have a doubt. A search has a note of its own, if it finds nothing. */
export function ambiguousNameNotes(
  { columnNames, comparedColumns, readsRecords }: QueryFacts,
  filesWith: (doubt: string) => readonly string[],
): readonly Note[] {
  if (readsRecords) return [];
  const noteOn = (name: string, doubt: string, textOf: (logs: string) => string): readonly Note[] => {
    const files = filesWith(doubt);
    return files.length === 0 ? [] : [noteOf("shadowed-field", textOf(logList(files)), files, { name })];
  };
  return [
    ...columnNames.flatMap((name) =>
      noteOn(
        name,
        repeatedNameDoubt(name),
        (logs) =>
          `Some lines of ${logs} have ${name}=… twice, and the last value counts. For the first, write regexp_extract(_raw, '\\b${name}=(\\S+)', 1).`,
      ),
    ),
    ...comparedColumns.flatMap((name) =>
      noteOn(
        name,
        hiddenPairDoubt(name),
        (logs) =>
          `"${name}" is a column of ${logs}; for the ${name}=… inside the text, write "${EMBEDDED_PREFIX}${name}".`,
      ),
    ),
  ];
}
