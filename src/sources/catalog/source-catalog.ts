/** The log files that this node offers: the port of `ports/source-catalog.ts` over declared directories. */

import { closeSync, fstatSync } from "node:fs";
import { join } from "node:path";
import type { SourceOffer } from "../../cluster/member.js";
import { isEncoding, type ManifestFile } from "../../job/manifest.js";
import { includesSource, type Sources } from "../../job/submitter.js";
import type { Clock } from "../../ports/clock.js";
import type { FileDescription, FileQuestion, OpenOutcome, SourceCatalog } from "../../ports/source-catalog.js";
import { identityOf } from "../file-identity.js";
import { unreadableFile } from "../unreadable-file.js";
import { FileInspector } from "./file-inspector.js";
import { HeldFiles, isContentOf } from "./held-files.js";
import type { MemberQuestion } from "./inspector.js";
import { ListedFiles } from "./listed-files.js";
import { SourceDirectory, type SourceScope } from "./source-directory.js";

export interface DeclaredSource extends SourceOffer {
  readonly directory: string;
}

/** Nobody may ask for another file for weeks. */
const CLOSE_IDLE_EVERY_MS = 60_000;

/** Files whose version this node has told others; older ones are forgotten. */
const MAX_REMEMBERED = 10_000;

/** A version of a file, as a manifest names it. */
const versionOf = (source: string, { path, size, mtimeMs }: Pick<ManifestFile, "path" | "size" | "mtimeMs">): string =>
  `${source}\0${path}\0${size}\0${mtimeMs}`;

export class DirectoryCatalog implements SourceCatalog {
  #sources: readonly DeclaredSource[] = [];
  readonly #clock: Pick<Clock, "nowMs" | "wallMs">;
  readonly #inspector: FileInspector;
  #linkTargets: readonly string[] = [];
  readonly #held: HeldFiles;
  readonly #listed = new ListedFiles();
  /** The file that each version was of. */
  readonly #described = new Map<string, string>();
  readonly #idleTimer: NodeJS.Timeout;

  /**
   * `unpackDirectory`: where packed archives are unpacked to. `linkTargets`: directories that links in a source may lead to,
   * beside those of all sources. Throws an Error of the operating system when a directory does
   * not exist.
   */
  constructor(
    sources: readonly DeclaredSource[],
    clock: Pick<Clock, "nowMs" | "wallMs">,
    dataDir: string,
    linkTargets: readonly string[] = [],
  ) {
    this.#inspector = new FileInspector(dataDir);
    this.#held = new HeldFiles(this.#inspector);
    this.offer(sources, linkTargets);
    this.#clock = clock;
    this.#idleTimer = setInterval(() => {
      this.#held.closeIdle(clock.nowMs());
      this.#listed.closeIdle(clock.nowMs());
    }, CLOSE_IDLE_EVERY_MS).unref();
  }

  /** Offers these sources from now on, and no others. Throws as the constructor does. */
  offer(sources: readonly DeclaredSource[], linkTargets: readonly string[]): void {
    this.#sources = sources;
    this.#linkTargets = linkTargets;
  }

  /** Returns what a job may reach through a source if it may read the `permitted` sources. */
  #scopeOf(source: string, permitted: Sources): SourceScope | undefined {
    const own = this.#sources.find(({ name }) => name === source);
    const linkTargets = [
      // Sources come first: they win over a `--follow-links` of the same directory.
      ...this.#sources.map(({ name, directory }) => ({
        directory,
        source: name,
        isPermitted: includesSource(permitted, name),
      })),
      ...this.#linkTargets.map((directory) => ({ directory, isPermitted: true })),
    ];
    return own && { directory: own.directory, linkTargets };
  }

  describe({ source, glob, detail, submitter }: FileQuestion, done: (files: readonly FileDescription[]) => void): void {
    const scope = this.#scopeOf(source, submitter?.sources ?? "all");
    if (scope === undefined) {
      done([]);
      return;
    }
    const question = { ...scope, glob, detail, wallMs: this.#clock.wallMs() };
    this.#inspector.describe(question, (inspected) => {
      for (const [identity, descriptor] of inspected?.pinned ?? [])
        this.#listed.take(identity, descriptor, this.#clock.nowMs());
      for (const { description, identity } of inspected?.files ?? []) {
        if (identity !== undefined) this.#remember(versionOf(source, description), identity);
      }
      // A file that ends the thread that looks at it must not be left out as if it were not there.
      done(
        inspected?.files.map(({ description }) => description) ?? [
          unreadableFile(glob, "the thread that looks at files ended over one of them"),
        ],
      );
    });
  }

  open(file: ManifestFile, done: (outcome: OpenOutcome) => void): void {
    const scope = this.#scopeOf(file.source, file.linkedSource === undefined ? [] : [file.linkedSource]);
    if (scope === undefined || (file.encoding !== undefined && !isEncoding(file.encoding))) {
      done("not-holder");
      return;
    }
    const nowMs = this.#clock.nowMs();
    if (this.#held.reopen(file, nowMs, done)) return;
    const directory = new SourceDirectory(scope);
    const place = directory.archiveOf(file.path);
    if (place !== undefined) {
      this.#openMember(file, { ...scope, ...place, fileBytes: file.scanSize }, done);
      return;
    }
    const listed = this.#listed.open(this.#described.get(versionOf(file.source, file)) ?? "");
    const opened = listed === undefined ? directory.open(file.path) : { descriptor: listed };
    const descriptor = opened !== undefined && "descriptor" in opened ? opened.descriptor : undefined;
    if (descriptor === undefined) {
      done("not-holder");
    } else if (this.#wasReplaced(file, descriptor)) {
      closeSync(descriptor);
      done("input-changed");
    } else {
      this.#held.hold(file, descriptor, join(scope.directory, file.path), nowMs, done);
    }
  }

  #openMember(file: ManifestFile, question: MemberQuestion, done: (outcome: OpenOutcome) => void): void {
    this.#inspector.findMember({ ...question, wallMs: this.#clock.wallMs() }, (found) => {
      if (found === undefined) done("not-holder");
      else if (!isContentOf(file, found.digests)) done("input-changed");
      else done({ ...found.opened, ...(file.encoding === undefined ? {} : { encoding: file.encoding }) });
    });
  }

  /** Closes the files that are held open. */
  async close(): Promise<void> {
    clearInterval(this.#idleTimer);
    await this.#inspector.close();
    this.#held.closeAll();
    this.#listed.closeAll();
  }

  #remember(version: string, identity: string): void {
    this.#described.delete(version);
    this.#described.set(version, identity);
    const oldest = this.#described.keys().next();
    if (this.#described.size > MAX_REMEMBERED && oldest.done !== true) this.#described.delete(oldest.value);
  }

  /** Whether this node itself told the manifest's version of the file, and now finds another than a grown one. */
  #wasReplaced(file: ManifestFile, descriptor: number): boolean {
    const told = this.#described.get(versionOf(file.source, file));
    if (told === undefined) return false;
    const now = fstatSync(descriptor);
    return identityOf(now) !== told || now.size < file.size || (now.size === file.size && now.mtimeMs !== file.mtimeMs);
  }
}
