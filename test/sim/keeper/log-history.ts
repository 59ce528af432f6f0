/** What programs and people do to one log, as single system calls. It runs on the simulated file system and on a real one. */

import type { RandomStream } from "../../support/random-stream.js";
import type { Entry, Ledger } from "./ledger.js";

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
}

const STYLES = ["timed", "timed", "timed", "untimed", "untimed", "rerun", "preallocated", "array"] as const;
const textOf = (entries: readonly Entry[]): Buffer => Buffer.from(entries.map(({ line }) => `${line}\n`).join(""));

export class LogHistory {
  readonly team: string;
  readonly style: (typeof STYLES)[number];
  readonly bannerLines: number;
  /** Whether a note may be justified. */
  hasDoubts = false;
  /** Without it, nothing destroys a line before a running keeper can see it. */
  allowsLoss = true;
  /** Whether a keeper sees each operation before the next one. */
  isWatched = true;
  readonly #disk: Disk;
  readonly #ledger: Ledger;
  readonly #random: RandomStream;
  #live: LogFile | undefined;
  /** Newest first. */
  readonly #rotated: LogFile[] = [];
  readonly #deleted: LogFile[] = [];
  #count = 0;

  constructor(team: string, disk: Disk, ledger: Ledger, random: RandomStream) {
    this.team = team;
    this.#disk = disk;
    this.#ledger = ledger;
    this.#random = random;
    this.style = random.pick(STYLES);
    // Around the size of a sample.
    this.bannerLines = this.style === "array" ? 0 : random.pick([0, 0, 0, 1, 7, 9]);
  }

  /** The records that a file has. */
  get onDisk(): ReadonlySet<Entry> {
    return new Set([this.#live, ...this.#rotated].flatMap((file) => file?.entries ?? []));
  }

  /** Returns a random operation and its name. */
  next(): readonly [string, Calls] {
    const random = this.#random;
    const live = this.#live;
    const kind = random.pick([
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
      "restore",
      "backup",
      "cut",
    ]);
    const plain = this.#rotated.find(({ path }) => /\d$/.test(path));
    const isTimed = this.style === "timed";
    if (kind === "compress" && plain !== undefined) return [kind, this.#compress(plain, false)];
    if (kind === "prune" && this.#rotated.length > 0) return [kind, this.#delete(this.#rotated.pop())];
    if (kind === "restore" && isTimed && this.#deleted.length > 0) return [kind, this.#restore()];
    if (kind === "cut" && isTimed && this.allowsLoss && this.isWatched) return [kind, this.#cutArchive()];
    if (live === undefined || live.bytes === 0) return ["write", this.#write()];
    if (kind === "delete") return [kind, this.#delete(live)];
    if (kind === "edit" && isTimed && this.isWatched && live.entries.every(({ fate }) => fate === "safe"))
      return [kind, this.#edit(live)];
    if (kind === "backup" && isTimed) return [kind, this.#backUp(live)];
    if (kind !== "rotate" && this.style !== "rerun") return ["write", this.#write()];
    const modes = ["create", "kubelet", "renamecopy", "copytruncate"];
    // Unless it is seen in between, a file that is truncated and gets the same text again has not changed.
    const mode = random.pick(modes.slice(0, this.style === "rerun" && !this.isWatched ? 1 : 4));
    const [directory, compresses] = [mode !== "kubelet" && random.chance(0.4) ? "old/" : "", random.chance(0.5)];
    return [`${mode} ${directory} ${compresses ? "compress" : ""}`, this.#rotate(live, mode, directory, compresses)];
  }

  *deleteAll(): Calls {
    for (const file of [this.#live, ...this.#rotated.splice(0)]) yield* this.#delete(file);
  }

  #record(line: string): Entry {
    const entry: Entry = {
      team: this.team,
      line,
      wallMs: this.#disk.wallMs(),
      fate: this.isWatched ? "safe" : "exposed",
    };
    this.#ledger.entries.push(entry);
    return entry;
  }

  #newRecords(hasBanner: boolean): Entry[] {
    const { style, team } = this;
    const banner = Array.from(
      { length: hasBanner ? this.bannerLines : 0 },
      (_, n) => `option ${n} = ${"the same ".repeat(56)}`,
    );
    const padding =
      style === "rerun" ? "" : "x".repeat(this.#random.chance(0.003) ? 150_000 : this.#random.pick([0, 0, 400, 1400]));
    const lines = Array.from({ length: style === "rerun" ? 3 : this.#random.pick([2, 3, 12]) }, (_, n) => {
      this.#count += 1;
      const [time, text] = [
        new Date(Date.UTC(2026, 2, 2, 0, 0, this.#count)).toISOString(),
        `${team} paid ${this.#count} ${n < 2 && padding.length > 1400 ? "" : padding}.`,
      ];
      if (style === "array") return JSON.stringify({ time, text });
      return style === "rerun" ? `${team} step ${n}` : style === "untimed" ? text : `${time} INFO ${text}`;
    });
    return [...banner, ...lines].map((line) => this.#record(line));
  }

  /** Writes in two calls, so that the keeper can see a part. */
  *#put(path: string, offset: number, bytes: Buffer): Calls {
    const cut = this.#random.chance(0.5) ? 0 : this.#random.integer(0, bytes.length);
    yield this.#disk.write(path, offset, bytes.subarray(0, cut));
    yield this.#disk.write(path, offset + cut, bytes.subarray(cut));
  }

  *#write(given?: LogFile): Calls {
    if (given === undefined) this.#live ??= { path: `${this.team}/app.log`, entries: [], bytes: 0 };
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
    if (offset === 0 || bytes.length > 100_000 || !this.#random.chance(0.15))
      return yield* this.#put(path, offset, bytes);
    // On NFS, a later write can arrive first.
    yield this.#disk.write(path, offset + 10, bytes.subarray(10));
    yield this.#disk.write(path, offset, bytes.subarray(0, 10));
  }

  *#rotate(file: LogFile, mode: string, directory: string, compresses: boolean): Calls {
    const [disk, from] = [this.#disk, file.path];
    if (this.style === "preallocated") yield disk.truncate(from, file.bytes);
    for (const old of this.#rotated.toReversed()) {
      const path = old.path.replace(/(?<=log\.)\d{1,3}(?=$|\.)/, (number) => String(Number(number) + 1));
      if (path !== old.path) yield disk.rename(old.path, path);
      old.path = path;
    }
    file.path = `${this.team}/${directory}app.log.${mode === "kubelet" ? `20260302-${100_000 + this.#count}` : 1}`;
    this.#live = undefined;
    this.#rotated.unshift(file);
    const hasLateLines = this.style !== "rerun" && this.style !== "preallocated" && this.#random.chance(0.3);
    if (mode === "copytruncate") {
      this.hasDoubts = true;
      yield* this.#put(file.path, 0, disk.read(from));
      const late = hasLateLines && this.allowsLoss && this.style !== "array" ? this.#newRecords(false) : [];
      for (const entry of late) entry.fate = "exposed";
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
    if (this.style !== "rerun" && this.#random.chance(0.5)) yield* this.#write();
    if (compresses) yield* this.#compress(file, mode === "kubelet");
  }

  *#compress(file: LogFile, isKubelet: boolean): Calls {
    const [disk, from] = [this.#disk, file.path];
    const suffix = isKubelet ? ".gz" : this.#random.pick([".gz", ".xz", ".zst"]);
    file.path = from + suffix;
    yield* this.#put(isKubelet ? `${from}.tmp` : file.path, 0, disk.compress(disk.read(from), suffix));
    yield isKubelet ? disk.rename(`${from}.tmp`, file.path) : disk.copyMtime(from, file.path);
    yield disk.remove(from);
  }

  *#delete(file: LogFile | undefined): Calls {
    if (file === undefined) return;
    const mayLookEdited = this.style === "rerun" || (this.style === "untimed" && this.bannerLines > 7);
    this.hasDoubts ||= mayLookEdited;
    if (mayLookEdited) for (const entry of file.entries) entry.mayLookEdited = file === this.#live || !this.isWatched;
    if (file === this.#live) this.#live = undefined;
    this.#deleted.push(file);
    yield this.#disk.remove(file.path);
  }

  /** Like `sed -i`, or a program that overwrites a secret in place. */
  *#edit(file: LogFile): Calls {
    // No sample covers the middle of a longer file.
    let offset = 0;
    const middle = file.entries.find(({ line }) => {
      offset += line.length + 1;
      return line.includes("paid") && offset - line.length > 4096 && offset < file.bytes - 4096;
    });
    const chosen = middle ?? (this.#random.chance(0.5) ? undefined : this.#random.pick(file.entries));
    file.entries = file.entries.map((entry) => {
      if (!entry.line.includes("paid") || entry !== (chosen ?? entry)) return entry;
      entry.fate = "erased";
      return this.#record(entry.line.replace("paid", "****"));
    });
    const path = this.#random.chance(0.5) ? file.path : `${this.team}/.sed`;
    this.hasDoubts ||= path === file.path;
    yield this.#disk.write(path, 0, textOf(file.entries));
    if (path !== file.path) yield this.#disk.rename(path, file.path);
  }

  /** Brings back a deleted file, or an earlier state of it, which its program may continue. */
  *#restore(): Calls {
    const all = this.#deleted.pop()?.entries ?? [];
    if (all.some(({ fate }) => fate !== "safe" && fate !== "exposed") || all.length === 0) return;
    const entries = all.slice(
      0,
      this.#random.chance(0.5) ? all.length : this.#random.integer(this.bannerLines + 2, all.length),
    );
    this.#count += 1;
    const isLive = this.#live === undefined && this.#random.chance(0.5);
    const file = {
      path: `${this.team}/${isLive ? "app" : `restored/copy${this.#count}`}.log`,
      entries,
      bytes: textOf(entries).length,
    };
    // A banner and one record are no witness: another instance of the program can have written them too.
    if (all[this.bannerLines + 1]?.fate === "exposed")
      for (const entry of entries.slice(0, this.bannerLines + 1)) entry.unwitnessedCopy = file.path;
    if (isLive) this.#live = file;
    else this.#rotated.push(file);
    yield* this.#put(file.path, 0, textOf(entries));
  }

  *#backUp({ path }: LogFile): Calls {
    yield* this.#put(`${path}.bak`, 0, this.#disk.read(path));
    yield this.#disk.remove(`${path}.bak`);
  }

  *#cutArchive(): Calls {
    const entries = this.#newRecords(false);
    const bytes = this.#disk.compress(textOf(entries), ".gz");
    for (const entry of entries.slice(-1)) entry.fate = "optional";
    const path = `${this.team}/cut${this.#count}.log.gz`;
    this.#rotated.push({ path, entries, bytes: 0 });
    this.hasDoubts = true;
    yield this.#disk.write(path, 0, bytes.subarray(0, -10));
  }
}
