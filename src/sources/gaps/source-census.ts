/** Lists a source, and finds the texts that an earlier listing had and that no file has now. Unchanged files are not opened. */

import { dirname, join } from "node:path";
import { takeTurn } from "../../runtime/thread-turns.js";
import { classifyFiles } from "../files/classify-files.js";
import { ConfinedDirectory, type SourceScope } from "../files/confined-directory.js";
import { identityOf } from "../files/file-identity.js";
import type { FileStat } from "../model/file-state.js";
import { InputError } from "../model/input-error.js";
import type { Losses } from "./judge-losses.js";
import {
  formatOfEdges,
  type Head,
  readEdges,
  type SeenFile,
  startsWith,
  type TextEdges,
  withText,
} from "./seen-file.js";

/** Of a larger source, the most recently modified files are tracked. */
const MAX_FILES = 10_000;
/** After this long, the files that are still unread wait for the next listing. */
const READING_MS = 250;

export interface Census extends Pick<Losses, "lost" | "files" | "fresh"> {
  /** Whether a file that is new or has changed starts with this text. */
  hasReturned(head: Head): boolean;
}

const versionOf = ({ identity, size, mtimeMs }: SeenFile): string => `${identity} ${size} ${mtimeMs}`;

function listedFile(path: string, stat: FileStat): SeenFile {
  const { size, mtimeMs, birthtimeMs } = stat;
  const fromMs = Math.min(birthtimeMs || mtimeMs, mtimeMs);
  return { path, identity: `${identityOf(stat)} ${birthtimeMs}`, size, mtimeMs, fromMs, toMs: mtimeMs };
}

export class SourceCensus {
  readonly #scope: SourceScope;
  readonly #requested: string | undefined;
  /** The formats of the growing files that have timestamps, by identity. Detection costs far more than reading. */
  #formats = new Map<string, string>();

  /** `requested` is the format to detect with, which has the source's time zone. */
  constructor(scope: SourceScope, requested: string | undefined) {
    this.#scope = scope;
    this.#requested = requested;
  }

  async take(before: readonly SeenFile[]): Promise<Census> {
    const directory = new ConfinedDirectory(this.#scope);
    const listing = await directory.list("**");
    const listed = [...listing.files].flatMap(([path, stat]) => (stat?.isRegular ? listedFile(path, stat) : []));
    listed.sort((left, right) => right.mtimeMs - left.mtimeMs);
    const known = new Map(before.map((file) => [versionOf(file), file]));
    const texts = new Texts(directory);
    const files: SeenFile[] = [];
    const changed: SeenFile[] = [];
    const deadlineMs = performance.now() + READING_MS;
    for (const file of listed.slice(0, MAX_FILES)) {
      const same = known.get(versionOf(file));
      const isDue = same === undefined && file.size > 0;
      const read = isDue && performance.now() < deadlineMs ? await this.#read(file, texts) : undefined;
      const seen = same ? { ...same, path: file.path } : (read ?? (isDue ? { ...file, size: -1 } : file));
      files.push(seen);
      if (isDue) changed.push(seen);
    }
    const versions = new Set(listed.map(versionOf));
    const unlisted = listing.problems.filter(({ code }) => code !== "skipped").map(({ path }) => path);
    const isHidden = ({ path }: SeenFile): boolean =>
      unlisted.some((other) => other === "**" || other === "" || path === other || path.startsWith(`${other}/`));
    const [lost, fresh] = [[] as SeenFile[], new Set(changed)];
    const indexes = new Map(files.map((file, index) => [file, index]));
    const suspects = before.filter(
      (file) => file.head !== undefined && !versions.has(versionOf(file)) && !directory.excludes(file.path),
    );
    const byIdentity = new Map(changed.map((file) => [file.identity, file]));
    for (const { path } of suspects.flatMap(({ identity }) => byIdentity.get(identity) ?? [])) await texts.of(path);
    const hasText = (file: SeenFile, entry: SeenFile | undefined): boolean =>
      entry === undefined || texts.isUnreadable(entry) || texts.holds(entry, file);
    for (const change of classifyFiles(suspects, byIdentity, { sightingOf: (file) => file, hasText })) {
      if (change.kind === "added") continue;
      const { file } = change;
      // What is known of the text is kept until its file can be read again.
      if (isHidden(file) || ("entry" in change && texts.isUnreadable(change.entry))) {
        files.push(file);
        continue;
      }
      const holder = "entry" in change ? change.entry : await copyOf(file, { files, changed, texts });
      if (holder === undefined) lost.push(file);
      else {
        fresh.delete(holder);
        files[indexes.get(holder) ?? files.indexOf(holder)] = continued(file, holder);
      }
    }
    const identities = new Set(files.map(({ identity }) => identity));
    this.#formats = new Map([...this.#formats].filter(([identity]) => identities.has(identity)));
    for (const { identity } of lost) this.#formats.delete(identity);
    return { files, lost, fresh, hasReturned: (head) => texts.anyStartsWith(head) };
  }

  async #read(file: SeenFile, texts: Texts): Promise<SeenFile | undefined> {
    const edges = await texts.of(file.path);
    if (edges === "moved") return undefined;
    if (typeof edges === "string") return file;
    try {
      // The times of a listed file are still those of the file system.
      const origin = {
        location: join(this.#scope.directory, file.path),
        mtimeMs: file.mtimeMs,
        createdMs: file.fromMs,
      };
      const format = this.#formats.get(file.identity) ?? formatOfEdges(edges, origin, this.#requested);
      const seen = withText(file, edges, format);
      if (seen.isTimed && !seen.isEncoded) this.#formats.set(file.identity, format);
      return seen;
    } catch {
      // Queries report a file whose format cannot be detected.
      return file;
    }
  }
}

/** Reads the edges of each file at most once. */
class Texts {
  readonly #directory: ConfinedDirectory;
  readonly #read = new Map<string, TextEdges | "moved" | "forbidden" | "no-text">();

  constructor(directory: ConfinedDirectory) {
    this.#directory = directory;
  }

  async of(path: string): Promise<TextEdges | "moved" | "forbidden" | "no-text"> {
    const known = this.#read.get(path);
    if (known !== undefined) return known;
    await takeTurn();
    const file = this.#directory.open(path);
    const edges =
      file === undefined
        ? "moved"
        : file instanceof InputError
          ? "forbidden"
          : ((await readEdges(path, file.descriptor).catch(() => undefined)) ?? "no-text");
    this.#read.set(path, edges);
    return edges;
  }

  isUnreadable({ path }: SeenFile): boolean {
    return this.#read.get(path) === "moved" || this.#read.get(path) === "forbidden";
  }

  /** Whether a file that has been read has all the text of an earlier one. */
  holds(other: SeenFile, file: SeenFile): boolean {
    const edges = this.#read.get(other.path);
    if (typeof edges !== "object" || file.head === undefined || !startsWith(edges, file.head)) return false;
    return other.isEncoded || file.isEncoded || other.size < 0 || other.size >= file.size || spans(other, file);
  }

  anyStartsWith(head: Head): boolean {
    return [...this.#read.values()].some((edges) => typeof edges !== "string" && startsWith(edges, head));
  }
}

/** Returns the file that has the text of a truncated or removed one now. */
async function copyOf(
  file: SeenFile,
  { files, changed, texts }: { files: readonly SeenFile[]; changed: readonly SeenFile[]; texts: Texts },
): Promise<SeenFile | undefined> {
  for (const other of [...changed, ...files.filter((one) => mayBeCopy(one, file))]) {
    await texts.of(other.path);
    if (texts.holds(other, file)) return other;
  }
  // An editor or `sed -i` may have changed the first lines.
  return files.find((other) => other.path === file.path && spans(other, file));
}

const spans = (one: SeenFile, other: SeenFile): boolean =>
  one.isTimed === true && one.fromMs <= other.fromMs && one.toMs >= other.toMs;

/** A copy that an earlier listing found has the same checksum, unless one of the two texts is shorter than what that covers. */
const mayBeCopy = (other: SeenFile, { head, path }: SeenFile): boolean =>
  other.head !== undefined &&
  (other.head.bytes === head?.bytes ? other.head.crc32 === head.crc32 : dirname(other.path) === dirname(path));

/** Returns the record of the file that has taken over a text, with the times that only the earlier record has. */
function continued(file: SeenFile, holder: SeenFile): SeenFile {
  if (holder.head === undefined) return { ...file, ...holder, fromMs: file.fromMs, toMs: file.toMs };
  const isSameEnd = holder.isEncoded && file.isTimed && Math.abs(holder.mtimeMs - file.mtimeMs) < 1000;
  return { ...holder, ...(!holder.isTimed && { fromMs: file.fromMs }), ...(isSameEnd && { toMs: file.toMs }) };
}
