/** The journal as an input of a local query. */

import { tmpdir } from "node:os";
import type { Extent } from "../../job/extent.js";
import { confinement, forbiddenInput } from "../model/confinement.js";
import type { InputFile, Source } from "../model/source.js";
import { JournalCopies } from "./journal-copies.js";
import { noJournal } from "./journal-copy.js";
import { listJournalFiles, stateOf } from "./journal-files.js";
import {
  dayFileName,
  includesSelection,
  isJournalName,
  type JournalSelection,
  journalName,
  mergeSelections,
  parseJournalName,
} from "./journal-name.js";

/** Shared by the queries of a process, so that the console and `report --live` read only new entries. */
let copies: JournalCopies | undefined;

/**
 * Returns one selection for each journal that the inputs name. Throws an {@link InputError} if an input is invalid, or if the
 * process is confined to others.
 */
export function selectJournals(names: readonly string[]): readonly JournalSelection[] {
  const limits = confinement();
  const permitted = mergeSelections((limits?.files ?? []).filter(isJournalName).map(parseJournalName));
  return mergeSelections(
    names.map((name) => {
      const selection = parseJournalName(name);
      if (limits === undefined || permitted.some((outer) => includesSelection(outer, selection))) return selection;
      throw forbiddenInput(name, limits);
    }),
  );
}

/** Returns the total size of a journal's files. Throws an {@link InputError} if there are none, or if one is unreadable. */
export function journalBytes(selection: JournalSelection): number {
  const files = [...listJournalFiles(selection).values()];
  if (files.length === 0) throw noJournal(selection);
  return files.reduce((sum, { size }) => sum + size, 0);
}

/** Returns a string that changes when one of the journals does. Throws an {@link InputError}. */
export const stateOfJournals = (names: readonly string[]): string =>
  selectJournals(names).map(listJournalFiles).map(stateOf).join();

/** `names` are all journal inputs of the query. Each lists the merged selection that it is part of. Throws an InputError. */
export function journalSource(
  names: readonly string[],
  { format, extent }: { readonly format?: string | undefined; readonly extent?: Extent | undefined },
): Source<InputFile> {
  const paths = selectJournals(names).map((selection) => journalName(selection));
  // The console refers to a record by its file and offset, which must not depend on the time range of a request.
  const splitsDays = confinement() !== undefined;
  return {
    list: async () => ({ files: new Map(paths.map((path) => [path, undefined])), problems: [], isCurrent: () => true }),
    async describe(name) {
      const selection = parseJournalName(name);
      copies ??= new JournalCopies(tmpdir(), splitsDays);
      const { spools, note } = await copies.read(selection, extent);
      return spools.map(([dayMs, spool]) => {
        const path = splitsDays ? journalName(selection, dayFileName(selection.units, dayMs)) : name;
        return { ...spool.describe(path, format), ...(note !== undefined && { note }) };
      });
    },
    open: () => undefined,
  };
}
