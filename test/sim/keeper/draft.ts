/** An edited version of a log in a temporary file, as `grep -v x app.log > tmp` or `sort` writes it. A later step renames it to the log. */

import { basename, dirname } from "node:path";
import type { RandomStream } from "../../support/random-stream.js";
import type { Entry, Ledger } from "./ledger.js";
import type { Script } from "./script.js";

/** `LOG` stands for the name of the log, and `ID` makes a name unique. No source lists a name that starts with a dot. */
const NAMES = ["new-ID", "LOG.ID.new", "ID.part", "LOG.4711", "sedAbID", "ID.log", ".ID"];

const byText = (one: Entry, other: Entry): number => Number(one.line > other.line) - Number(one.line < other.line);

/** What `sort` makes of a log. Another key than the time is like a `shuffle`. */
const ORDERS: Readonly<Record<string, (records: readonly Entry[]) => readonly Entry[]>> = {
  sort: (records) => records.toSorted(byText),
  reverse: (records) => records.toReversed(),
  shuffle: (records) => [1, 2, 0].flatMap((rest) => records.filter((_, index) => index % 3 === rest)),
};

interface Parts {
  readonly script: Script;
  readonly random: RandomStream;
  readonly ledger: Ledger;
  readonly wallMs: number;
}

export class Draft {
  readonly path: string;
  /** Whether it has sorted or merged the records. */
  readonly isRearranged: boolean;
  /** Whether its text differs from that of the log. */
  readonly isChanged: boolean;
  /** The lines of the temporary file. Queries may return them in addition to those of the log. */
  readonly entries: readonly Entry[];
  /** Each record of the log, and its new text unless the edit deletes it. */
  readonly #versions: readonly (readonly [Entry, string | undefined])[];
  readonly #ledger: Ledger;

  /** `files` are the records of the log, after those of a rotated file that it merges. */
  constructor(
    log: { readonly id: string; readonly path: string; readonly isTimed: boolean; readonly mayMove: boolean },
    files: readonly (readonly Entry[])[],
    { script, random, ledger, wallMs }: Parts,
  ) {
    const own = dirname(log.path);
    const name = script.text("name", "new-ID", () => random.pick(NAMES));
    const drawn = script.text("in", own, () => random.pick([own, own, "a", "b", "tmp"]));
    // Without an ID, the logs of two directories would use the same path.
    const team = name.includes("ID") ? drawn : own;
    const id = name.startsWith("sed") ? log.id.padStart(4, "x") : `${log.id}x`;
    this.path = `${team}/${name.replace("LOG", basename(log.path)).replace("ID", id)}`;
    // A new version that lacks the first or the last records does not replace those.
    const inner = files.flatMap((file) => file.filter(({ line }) => line.includes("paid")).slice(2, -2));
    const records = files.flat();
    const order = script.text("order", "same", () =>
      log.mayMove && random.chance(0.4) ? random.pick(Object.keys(ORDERS)) : "same",
    );
    this.isRearranged = order !== "same" || files.length > 1;
    const changes = this.isRearranged ? ["none", "one", "all"] : ["one", ...(log.isTimed ? ["all"] : [])];
    const edit = script.text("edit", changes[0] ?? "", () =>
      random.pick([...changes, ...(inner.length > 0 ? ["delete"] : [])]),
    );
    const choices = edit === "delete" ? inner : records;
    const chosen = choices[script.number("record", 1, () => random.integer(1, choices.length)) - 1];
    this.#versions = (ORDERS[order]?.(records) ?? records).map((entry) => {
      if (edit === "none" || (edit !== "all" && entry !== chosen)) return [entry, entry.line];
      return [entry, edit === "delete" ? undefined : entry.line.replace("paid", "****")];
    });
    this.isChanged = files.length > 1 || this.#versions.some(([, line], index) => line !== records[index]?.line);
    this.entries = this.#versions.flatMap(([, line]): Entry | [] =>
      line === undefined ? [] : { team, line, wallMs, isRerun: false, fate: "optional", isDraft: true },
    );
    this.#ledger = ledger;
    ledger.entries.push(...this.entries);
    if (!log.isTimed) ledger.alarms.allowNote(own, "rerun");
    for (const note of ["copy", "replica"] as const) for (const one of [own, team]) ledger.alarms.allowNote(one, note);
  }

  /** Updates the ledger for the rename, and returns the log's new records. `record` adds a record to the ledger. */
  replace(record: (line: string) => Entry): Entry[] {
    for (const entry of this.entries) entry.fate = "erased";
    return this.#versions.flatMap(([old, line]) => {
      const { fate, team, wasForgotten, draftPaths = [] } = old;
      if (line !== old.line) old.fate = "erased";
      if (wasForgotten) this.#ledger.alarms.allowNote(team, "erased");
      if (line === undefined) return [];
      const entry = line === old.line ? old : record(line);
      if (fate !== "safe" && fate !== "exposed") entry.fate = fate;
      if (fate === "off") this.#ledger.alarms.allowNote(team, "temporary");
      entry.wasForgotten = wasForgotten;
      entry.draftPaths = [...draftPaths, this.path];
      return entry;
    });
  }
}
