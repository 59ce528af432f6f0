/** What programs and people do to one log, as single system calls. It runs on the simulated file system and on a real one. */

import type { RandomStream } from "../../support/random-stream.js";
import { NOTES } from "./alarms.js";
import { Draft } from "./draft.js";
import type { Entry, Ledger } from "./ledger.js";
import type { Script } from "./script.js";

/** Paths are relative to the source. */
export interface Disk {
  read(path: string): Buffer;
  /** Creates the file if necessary. */
  write(path: string, offset: number, bytes: Buffer): void;
  truncate(path: string, size: number): void;
  rename(from: string, to: string): void;
  remove(path: string): void;
  copyMtime(from: string, to: string): void;
  compress(bytes: Buffer, suffix: string): Buffer;
  wallMs(): number;
}

/** Each step is one system call. */
export type Calls = Generator<void, void>;

interface LogFile {
  path: string;
  entries: Entry[];
  /** The size of its text. */
  bytes: number;
  /** Whether it was sorted or merged, so that it need not start with a banner and its oldest records. */
  isRearranged?: boolean;
}

const STYLES = ["timed", "timed", "timed", "untimed", "untimed", "rerun", "preallocated", "array"];
const OPERATIONS = [
  "write",
  "write",
  "rotate",
  "rotate",
  "rotate",
  "compress",
  "prune",
  "prune",
  "delete",
  "edit",
  "draft",
  "draft",
  "restore",
  "backup",
  "cut",
  "replicate",
];
const textOf = (entries: readonly Entry[]): Buffer => Buffer.from(entries.map(({ line }) => `${line}\n`).join(""));
const isKnown = ({ entries }: LogFile): boolean =>
  entries.every(({ fate }) => fate === "safe" || fate === "off" || fate === "forgotten");
/** Longer than the keeper tracks a removed file. */
const ABSENCE_MS = 15_000;

export class LogHistory {
  readonly team: string;
  readonly style: string;
  readonly bannerLines: number;
  /** Without it, nothing destroys a line before a running keeper can see it. */
  allowsLoss = true;
  /** Whether it may write temporary files, also in the directories of other logs. */
  allowsDrafts = true;
  /** Whether a keeper sees each operation before the next one. */
  isWatched = true;
  /** Whether a log may be absent before an edit replaces it, or be rotated at once. The caller must then use {@link takePause}. */
  allowsUnseenEdits = false;
  #pauseMs = 0;
  /** The rotated file that the draft has the records of. */
  #merged: LogFile | undefined;
  readonly #id: string;
  readonly #name: string;
  readonly #script: Script;
  /** The log of another instance, which has written only the same first lines so far. */
  #replica: LogFile | undefined;
  readonly #disk: Disk;
  readonly #ledger: Ledger;
  readonly #random: RandomStream;
  #live: LogFile | undefined;
  /** Newest first. */
  readonly #rotated: LogFile[] = [];
  readonly #deleted: LogFile[] = [];
  #count = 0;
  /** The next version of the log, under a temporary name. */
  #draft: Draft | undefined;
  /** An edit is recognized only under the name of its log, so that file stays until the keeper has seen it. */
  #hasUnseenEdit = false;

  /** The log is `TEAM/NAME.log`, and its records contain `id`. */
  constructor(
    { id, team, name }: Readonly<Record<"id" | "team" | "name", string>>,
    { disk, ledger, random, script }: { disk: Disk; ledger: Ledger; random: RandomStream; script: Script },
  ) {
    this.team = team;
    this.#id = id;
    this.#name = name;
    this.#disk = disk;
    this.#ledger = ledger;
    this.#random = random;
    this.#script = script;
    this.style = script.text("style", "timed", () => random.pick(STYLES));
    // Around the size of a sample.
    this.bannerLines = this.style === "array" ? 0 : script.number("banner", 0, () => random.pick([0, 0, 0, 1, 7, 9]));
    if (this.style === "rerun") for (const note of ["copy", "rerun"] as const) ledger.alarms.allowNote(team, note);
  }

  /** Returns the name of a random operation that is possible now. */
  drawOperation(): string {
    if (this.#draft !== undefined) return "replace";
    if (this.#replica !== undefined && this.#random.chance(0.3)) return "diverge";
    return [this.#random.pick(OPERATIONS), "write"].find((name) => this.callsOf(name) !== undefined) ?? "rotate";
  }

  /** Returns how long the operation waits before its next call. */
  takePause(): number {
    const pauseMs = this.#pauseMs;
    this.#pauseMs = 0;
    return pauseMs;
  }

  /** Returns undefined if the operation is not possible now. Nothing happens until the result is iterated. */
  callsOf(operation: string): Calls | undefined {
    this.#hasUnseenEdit &&= !this.isWatched;
    const live = this.#live;
    if (this.#draft !== undefined && live !== undefined)
      return operation === "replace" ? this.#replace(live, this.#draft) : undefined;
    const plain = this.#rotated.find(({ path }) => /\d$/.test(path));
    const isTimed = this.style === "timed";
    if (operation === "compress" && plain !== undefined) return this.#compress(plain, false);
    if (operation === "prune" && this.#rotated.length > 0) return this.#prune();
    if (operation === "restore" && isTimed && this.#deleted.length > 0) return this.#restore();
    if (operation === "cut" && isTimed && this.allowsLoss && this.isWatched && this.team !== this.#ledger.offTeam)
      return this.#cutArchive();
    if (operation === "diverge" && this.#replica !== undefined) return this.#diverge(this.#replica);
    if (operation === "write" && (live === undefined || this.style !== "rerun")) return this.#write();
    if (live === undefined || this.#hasUnseenEdit) return undefined;
    const isSafe = live.entries.every(({ fate }) => fate === "safe");
    if (operation === "delete") return this.#delete(live);
    if (operation === "edit" && isSafe && this.#isEditable(live)) return this.#edit(live);
    const mayDraft = this.allowsDrafts && isKnown(live) && this.#isEditable(live);
    if (operation === "draft" && mayDraft) return this.#writeDraft(live);
    if (operation === "backup" && isTimed) return this.#backUp(live);
    if (operation === "replicate" && isTimed && isSafe && !live.isRearranged && this.#replica === undefined)
      return this.#replicate(live);
    return operation === "rotate" ? this.#rotate(live) : undefined;
  }

  /** Without timestamps, an edit is recognized by eight or more lines that it leaves intact. */
  #isEditable({ entries }: LogFile): boolean {
    const isShort = entries.every(({ line }) => line.length < 2_000);
    return this.style === "timed" || (this.style === "untimed" && entries.length >= 12 && isShort);
  }

  #happens(name: string, probability: number): boolean {
    return this.#script.happens(name, () => this.#random.chance(probability));
  }

  *deleteAll(): Calls {
    for (const file of [this.#live, this.#replica, ...this.#rotated.splice(0)]) yield* this.#delete(file);
  }

  #record(line: string): Entry {
    const entry: Entry = {
      team: this.team,
      line,
      wallMs: this.#disk.wallMs(),
      isRerun: this.style === "rerun",
      fate: this.team === this.#ledger.offTeam ? "off" : this.isWatched ? "safe" : "exposed",
    };
    this.#ledger.entries.push(entry);
    return entry;
  }

  #newRecords(hasBanner: boolean): Entry[] {
    const [{ style }, id, random] = [this, this.#id, this.#random];
    const banner = Array.from(
      { length: hasBanner ? this.bannerLines : 0 },
      (_, n) => `option ${n} = ${"the same ".repeat(56)}`,
    );
    const drawPadding = (): number => (random.chance(0.003) ? 150_000 : random.pick([0, 0, 400, 1400]));
    const padding = style === "rerun" ? "" : "x".repeat(this.#script.number("padding", 0, drawPadding));
    const length = style === "rerun" ? 3 : this.#script.number("records", 2, () => random.pick([2, 3, 12]));
    const lines = Array.from({ length }, (_, n) => {
      this.#count += 1;
      const [time, text] = [
        new Date(Date.UTC(2026, 2, 2, 0, 0, this.#count)).toISOString(),
        `${id} paid ${this.#count} ${n < 2 && padding.length > 1400 ? "" : padding}.`,
      ];
      if (style === "array") return JSON.stringify({ time, text });
      return style === "rerun" ? `${id} step ${n}` : style === "untimed" ? text : `${time} INFO ${text}`;
    });
    return [...banner, ...lines].map((line) => this.#record(line));
  }

  /** Writes in two calls, so that the keeper can see a part. */
  *#put(path: string, offset: number, bytes: Buffer): Calls {
    const draw = (): number => (this.#random.chance(0.5) ? 0 : this.#random.integer(0, bytes.length));
    const cut = Math.min(bytes.length, this.#script.number("split", 0, draw));
    yield this.#disk.write(path, offset, bytes.subarray(0, cut));
    yield this.#disk.write(path, offset + cut, bytes.subarray(cut));
  }

  *#write(given?: LogFile): Calls {
    if (given === undefined) this.#live ??= { path: `${this.team}/${this.#name}.log`, entries: [], bytes: 0 };
    const file = given ?? this.#live;
    if (file === undefined) return;
    const { path, bytes: offset } = file;
    const entries = this.#newRecords(offset === 0);
    file.entries.push(...entries);
    if (this.style === "array") {
      const bytes = Buffer.from(`${offset === 0 ? "[" : ","}\n${entries.map(({ line }) => line).join(",\n")}\n]\n`);
      file.bytes += bytes.length - "\n]\n".length;
      return yield this.#disk.write(path, offset, bytes);
    }
    const bytes = textOf(entries);
    file.bytes += bytes.length;
    if (this.style === "preallocated") yield this.#disk.truncate(path, Math.ceil(file.bytes / 16_384) * 16_384);
    if (offset === 0 || bytes.length > 100_000 || !this.#happens("reordered", 0.15))
      return yield* this.#put(path, offset, bytes);
    // On NFS, a later write can arrive first.
    yield this.#disk.write(path, offset + 10, bytes.subarray(10));
    yield this.#disk.write(path, offset, bytes.subarray(0, 10));
  }

  /** Unless the file `wasSeen`, no keeper can report the lines that a truncation destroys. */
  *#rotate(file: LogFile, wasSeen = true): Calls {
    // Unless it is seen in between, a file that is truncated and gets the same text again has not changed.
    // Without timestamps, neither does anything link a copy with a file that was never seen (docs/reference/kept-logs.md#limits).
    const isRenamed = (this.style === "rerun" && !this.isWatched) || (this.style === "untimed" && !wasSeen);
    const modes = isRenamed ? ["create"] : ["create", "kubelet", "renamecopy", "copytruncate"];
    const mode = this.#script.text("mode", "create", () => this.#random.pick(modes));
    const directory = mode !== "kubelet" && this.#happens("olddir", 0.4) ? "old/" : "";
    const compresses = this.#happens("compress", 0.5);
    const [disk, from] = [this.#disk, file.path];
    if (this.style === "preallocated") yield disk.truncate(from, file.bytes);
    for (const old of this.#rotated.toReversed()) {
      const path = old.path.replace(/(?<=log\.)\d{1,3}(?=$|\.)/, (number) => String(Number(number) + 1));
      if (path !== old.path) yield disk.rename(old.path, path);
      old.path = path;
    }
    file.path = `${this.team}/${directory}${this.#name}.log.${mode === "kubelet" ? `20260302-${100_000 + this.#count}` : 1}`;
    this.#live = undefined;
    this.#rotated.unshift(file);
    const hasLateLines = this.style !== "rerun" && this.style !== "preallocated" && this.#happens("late-lines", 0.3);
    if (mode === "copytruncate") {
      this.#ledger.alarms.allowGap(this.team, disk.wallMs());
      yield* this.#put(file.path, 0, disk.read(from));
      const late = hasLateLines && wasSeen && this.allowsLoss && this.style !== "array" ? this.#newRecords(false) : [];
      for (const entry of late)
        [entry.fate, entry.removedMs] = [entry.fate === "off" ? "off" : "exposed", disk.wallMs()];
      // The copy is shorter than the log, also if it is restored under another name.
      if (late.length > 0) this.#ledger.alarms.allowNote(this.team, "replica");
      if (late.length > 0) yield disk.write(from, file.bytes, textOf(late));
      yield disk.truncate(from, 0);
    } else if (mode === "renamecopy") {
      yield disk.rename(from, `${from}.tmp`);
      yield* this.#put(file.path, 0, disk.read(`${from}.tmp`));
      yield disk.remove(`${from}.tmp`);
    } else {
      yield disk.rename(from, file.path);
      if (hasLateLines) yield* this.#write(file);
    }
    if (this.style !== "rerun" && this.#happens("write", 0.5)) yield* this.#write();
    if (compresses) yield* this.#compress(file, mode === "kubelet");
  }

  *#compress(file: LogFile, isKubelet: boolean): Calls {
    const [disk, from] = [this.#disk, file.path];
    const suffix = isKubelet
      ? ".gz"
      : this.#script.text("suffix", ".gz", () => this.#random.pick([".gz", ".xz", ".zst"]));
    file.path = from + suffix;
    yield* this.#put(isKubelet ? `${from}.tmp` : file.path, 0, disk.compress(disk.read(from), suffix));
    yield isKubelet ? disk.rename(`${from}.tmp`, file.path) : disk.copyMtime(from, file.path);
    yield disk.remove(from);
  }

  *#prune(): Calls {
    yield* this.#delete(this.#rotated.pop());
  }

  *#delete(file: LogFile | undefined): Calls {
    if (file === undefined) return;
    const mayLookEdited = this.style === "rerun" || (this.style === "untimed" && this.bannerLines > 7);
    if (mayLookEdited) this.#ledger.alarms.allowNote(this.team, "rerun");
    for (const entry of file.entries) {
      entry.removedMs = this.#disk.wallMs();
      if (mayLookEdited && (file === this.#live || !this.isWatched)) entry.hiddenBy = NOTES.rerun;
    }
    if (file.entries.some(({ isInDamagedFile }) => isInDamagedFile))
      this.#ledger.alarms.allowGap(this.team, this.#disk.wallMs());
    if (file === this.#live) this.#live = undefined;
    if (!file.isRearranged) this.#deleted.push(file);
    yield this.#disk.remove(file.path);
  }

  /** Like `sed -i`, or a program that overwrites a secret in place. */
  *#edit(file: LogFile): Calls {
    this.#hasUnseenEdit = !this.isWatched;
    // No sample covers the middle of a longer file.
    let offset = 0;
    const middle = file.entries.find(({ line }) => {
      offset += line.length + 1;
      return line.includes("paid") && offset - line.length > 4096 && offset < file.bytes - 4096;
    });
    const isTimed = this.style === "timed";
    const draw = (): number => (isTimed && this.#random.chance(0.5) ? 0 : this.#random.integer(1, file.entries.length));
    const chosen = middle ?? file.entries[this.#script.number("record", isTimed ? 0 : 1, draw) - 1];
    if (!isTimed) this.#ledger.alarms.allowNote(this.team, "rerun");
    file.entries = file.entries.map((entry) => {
      if (!entry.line.includes("paid") || entry !== (chosen ?? entry)) return entry;
      entry.fate = "erased";
      return this.#record(entry.line.replace("paid", "****"));
    });
    const path = this.#happens("in-place", 0.5) ? file.path : `${this.team}/.sed`;
    if (path === file.path) this.#ledger.alarms.allowGap(this.team, this.#disk.wallMs());
    yield this.#disk.write(path, 0, textOf(file.entries));
    if (path !== file.path) yield* this.#moveOver(path, file);
  }

  *#writeDraft(file: LogFile): Calls {
    const parts = { script: this.#script, random: this.#random, ledger: this.#ledger };
    this.#count += 1;
    const [last, isTimed] = [this.#rotated[0], this.style === "timed"];
    // A banner that follows a record continues it, and is forgotten with it.
    const mayMove = isTimed && this.bannerLines === 0;
    const mayMerge = mayMove && last?.path.includes(`/${this.#name}.log.`) === true && isKnown(last);
    this.#merged = mayMerge && this.#happens("merge", 0.4) ? last : undefined;
    const log = { id: `${this.#id}${this.#count}`, path: file.path, isTimed, mayMove };
    const files = this.#merged === undefined ? [file.entries] : [this.#merged.entries, file.entries];
    this.#draft = new Draft(log, files, { ...parts, wallMs: this.#disk.wallMs() });
    yield* this.#put(this.#draft.path, 0, textOf(this.#draft.entries));
  }

  *#replace(file: LogFile, draft: Draft): Calls {
    const merged = this.#merged;
    [this.#draft, this.#merged, this.#hasUnseenEdit] = [undefined, undefined, !this.isWatched];
    const wasAbsent = yield* this.#awaitAbsence(file);
    file.entries = draft.replace((line) => this.#record(line));
    file.bytes = textOf(file.entries).length;
    file.isRearranged ||= draft.isRearranged;
    // An exact copy under another name is a log of its own, unless the keeper sees the rename.
    if (merged === undefined && (wasAbsent || !draft.isChanged)) return yield this.#disk.rename(draft.path, file.path);
    if (merged === undefined) return yield* this.#moveOver(draft.path, file);
    // Two files have these lines for a moment.
    const copies = merged.entries.map(({ line }) =>
      Object.assign(this.#record(line), { fate: "optional", isDraft: true }),
    );
    yield this.#disk.rename(draft.path, file.path);
    for (const copy of copies) copy.fate = "erased";
    this.#rotated.shift();
    yield this.#disk.remove(merged.path);
  }

  /** Without a stream of the log, a keeper gives a temporary file its rule only if it sees the rename (docs/reference/kept-logs.md#limits). */
  get #mayGoUnseen(): boolean {
    return this.allowsUnseenEdits && this.isWatched && this.team !== this.#ledger.offTeam;
  }

  /** May remove a log long before its new version gets its name. Returns whether it has. */
  *#awaitAbsence({ path, entries }: LogFile): Generator<void, boolean> {
    if (!this.#mayGoUnseen || !this.#happens("absent", 0.25)) return false;
    for (const entry of entries) entry.removedMs = this.#disk.wallMs();
    this.#pauseMs = ABSENCE_MS;
    yield this.#disk.remove(path);
    for (const entry of entries) entry.removedMs = undefined;
    return true;
  }

  /** Renames a new version over its log, which may be rotated before the keeper has seen that. */
  *#moveOver(path: string, file: LogFile): Calls {
    yield this.#disk.rename(path, file.path);
    if (!this.#mayGoUnseen || !this.#happens("rotate", 0.25)) return;
    // The keeper may find the temporary file truncated.
    this.#ledger.alarms.allowGap(path.slice(0, path.indexOf("/")), this.#disk.wallMs());
    yield* this.#rotate(file, false);
  }

  /** Brings back a deleted file, or an earlier state of it, which its program may continue. */
  *#restore(): Calls {
    const { entries: all = [], path: former = "" } = this.#deleted.pop() ?? {};
    if (all.some(({ fate }) => fate !== "safe" && fate !== "exposed") || all.length === 0) return;
    const draw = (): number =>
      this.#random.chance(0.5) ? all.length : this.#random.integer(this.bannerLines + 2, all.length);
    const entries = all.slice(0, this.#script.number("lines", all.length, draw));
    for (const entry of entries) entry.removedMs = undefined;
    if (entries.length < all.length || all.some(({ fate }) => fate === "exposed"))
      this.#ledger.alarms.allowNote(this.team, "replica");
    this.#count += 1;
    // A replica that takes the name of the log looks like an edit (docs/reference/kept-logs.md#limits).
    const isLive = this.#live === undefined && !former.includes("-replica") && this.#happens("live", 0.5);
    const file = {
      path: `${this.team}/${isLive ? this.#name : `restored/${this.#id}-copy${this.#count}`}.log`,
      entries,
      bytes: textOf(entries).length,
    };
    // A banner and one record are no witness: another instance of the program can have written them too.
    if (all[this.bannerLines + 1]?.fate === "exposed") {
      for (const entry of entries.slice(0, this.bannerLines + 1)) entry.unwitnessedCopy = file.path;
      this.#ledger.alarms.allowNote(this.team, "copy");
    }
    if (isLive) this.#live = file;
    else this.#rotated.push(file);
    yield* this.#put(file.path, 0, textOf(entries));
  }

  /** Another instance of the program writes the same banner and two records, at the same times. The log itself has more. */
  *#replicate(live: LogFile): Calls {
    const common = live.entries.slice(0, this.bannerLines + 2);
    if (common.length === live.entries.length) yield* this.#write();
    const entries = common.map(({ line }) => this.#record(line));
    for (const entry of entries) entry.hiddenBy = NOTES.replica;
    for (const note of ["copy", "replica"] as const) this.#ledger.alarms.allowNote(this.team, note);
    this.#replica = {
      path: `${this.team}/${this.#id}-replica${this.#count}.log`,
      entries,
      bytes: textOf(entries).length,
    };
    yield* this.#put(this.#replica.path, 0, textOf(entries));
  }

  *#diverge(replica: LogFile): Calls {
    this.#replica = undefined;
    this.#rotated.push(replica);
    yield* this.#write(replica);
  }

  *#backUp({ path }: LogFile): Calls {
    yield* this.#put(`${path}.bak`, 0, this.#disk.read(path));
    yield this.#disk.remove(`${path}.bak`);
  }

  *#cutArchive(): Calls {
    const entries = this.#newRecords(false);
    const bytes = this.#disk.compress(textOf(entries), ".gz");
    for (const entry of entries.slice(-1)) entry.fate = "optional";
    const path = `${this.team}/${this.#id}-cut${this.#count}.log.gz`;
    this.#rotated.push({ path, entries, bytes: 0 });
    for (const entry of entries) entry.isInDamagedFile = true;
    this.#ledger.alarms.allowNote(this.team, "damaged");
    this.#ledger.alarms.allowGap(this.team, this.#disk.wallMs());
    yield this.#disk.write(path, 0, bytes.subarray(0, -10));
  }
}
