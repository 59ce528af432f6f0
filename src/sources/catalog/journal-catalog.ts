/**
 * A journal that a node serves. A query's glob selects units, as in `system:nginx.service`, and each UTC day of those is one
 * file, which grows like a log.
 */

import { setImmediate, setTimeout } from "node:timers/promises";
import { messageOf } from "../../base/message-of.js";
import { FormatError } from "../../engine/front/formats.js";
import type { Extent } from "../../job/extent.js";
import type { ManifestFile } from "../../job/manifest.js";
import { permittedGlobs } from "../../job/source-rights.js";
import type {
  DescribeRequest,
  FileDescription,
  Listing,
  OpenOutcome,
  SourceCatalog,
} from "../../ports/source-catalog.js";
import { JournalCopies } from "../journal/journal-copies.js";
import {
  dayFileName,
  type JournalSelection,
  parseJournalName,
  permittedUnits,
  selectUnits,
} from "../journal/journal-name.js";
import { journalBytes } from "../journal/journal-source.js";
import { findEntry } from "../journal/journalctl.js";
import type { Spool } from "../journal/spool.js";
import { InputError } from "../model/input-error.js";
import { unreadableFile } from "../model/unreadable-file.js";
import { formatOf } from "../reading/sample.js";
import { descriptionOf } from "../sampling/job-description.js";
import { KEY_SAMPLE_BYTES } from "../sampling/sample-keys.js";
import { seekTime } from "../sampling/seek-time.js";

/** Less than the timeout of a call between nodes, so that the client gets the reason. */
const DESCRIBE_TIMEOUT_MS = 50_000;
const STILL_COPYING = "the journal is still being copied; try again shortly, or pass --since";
/** The glob of all units. */
const ALL_UNITS = "*";

/** Returns why a node cannot serve a journal. Permissions are checked by each query, because they can change. */
export function problemWithJournal({
  location,
  shared,
}: Readonly<{ location: string; shared: boolean }>): string | undefined {
  if (shared) return "is a journal, which cannot be shared; declare it with --logs on one node";
  try {
    parseJournalName(location);
    return undefined;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return `is invalid: ${error.message}`;
  }
}

interface DayFiles {
  /** A query reads the first `size` bytes of each. */
  readonly spools: readonly { readonly path: string; readonly spool: Spool; readonly size: number }[];
  readonly note: string | undefined;
}

export class JournalCatalog implements SourceCatalog {
  readonly #declared: JournalSelection;
  readonly #copies: JournalCopies;
  /** The latest description of each file, so that past days are sampled once. */
  readonly #described = new WeakMap<Spool, { readonly key: string; readonly description: FileDescription }>();

  /** The copies are stored in `dataDir`. */
  constructor(location: string, dataDir: string) {
    this.#declared = parseJournalName(location);
    this.#copies = new JournalCopies(dataDir, true);
  }

  describe(request: DescribeRequest, done: (listing: Listing) => void): void {
    const path = request.glob === "**" ? ALL_UNITS : request.glob;
    const described = (request.detail === "names" ? this.#summarize(request) : this.#describeDays(request)).catch(
      (error: unknown) => {
        const file = unreadableFile(path, messageOf(error));
        return [{ ...file, ...(error instanceof FormatError && { hasFormatError: true }) }];
      },
    );
    const late = setTimeout(DESCRIBE_TIMEOUT_MS, [unreadableFile(path, STILL_COPYING)], { ref: false });
    void Promise.race([described, late]).then((files) => done({ files }));
  }

  /** The generation identifies the text exactly. After a restart, the job must be submitted again. */
  open({ generation = "" }: ManifestFile, done: (outcome: OpenOutcome) => void): void {
    const spool = this.#copies.find(generation);
    done(spool === undefined ? "input-changed" : { locator: spool.locator });
  }

  async close(): Promise<void> {
    this.#copies.close();
  }

  /** A listing shows the journal as one file, because the size of each day is known only after it has been copied. */
  async #summarize(request: DescribeRequest): Promise<readonly FileDescription[]> {
    const { format } = request;
    const permitted = this.#permittedFor(request);
    // The journal's files have the entries of all units.
    const size = permitted === this.#declared ? journalBytes(permitted) : 0;
    const newest = await findEntry(permitted);
    const sample = { bytes: Buffer.from(newest?.line ?? "", "latin1"), referenceMs: Date.now() };
    const sizes = { size, scanSize: size, sealedSize: 0, mtimeMs: (newest?.timeMicros ?? 0) / 1000 };
    return [{ path: ALL_UNITS, ...sizes, format: formatOf(sample, format).format, leafDigests: [] }];
  }

  #permittedFor({ source, submitter }: DescribeRequest): JournalSelection {
    return permittedUnits(this.#declared, permittedGlobs(submitter?.sources, source), source);
  }

  /** Returns the files with the entries that the segments lack: the earlier ones, and those that have not been copied yet. */
  async #unkept(selection: JournalSelection, { extent = {}, keptEntries }: DescribeRequest): Promise<DayFiles> {
    const read = async (range: Extent, part: string, after?: string): Promise<DayFiles> => {
      const { spools, note } = await this.#copies.read(selection, range, after);
      return {
        note,
        spools: spools.map(([dayMs, spool]) => ({
          path: part + dayFileName(selection.units, dayMs),
          spool,
          size: spool.size,
        })),
      };
    };
    if (keptEntries === undefined) return await read(extent, "");
    const { afterMicros, lastCursor, areSelected } = keptEntries;
    const earlier = await read(
      { ...extent, untilMs: Math.min(extent.untilMs ?? Infinity, Math.floor(afterMicros / 1000) + 1) },
      "earlier/",
    );
    const parts = [
      { ...earlier, spools: earlier.spools.map((file) => ({ ...file, size: file.spool.sizeUntil(afterMicros) })) },
      ...(lastCursor === undefined ? [] : [await read(extent, "later/", lastCursor)]),
    ];
    const filled = parts.filter(({ spools }) => spools.some(({ size }) => size > 0));
    const shown = filled.length > 0 || areSelected ? filled : parts.slice(0, 1);
    return { spools: shown.flatMap(({ spools }) => spools), note: shown.find(({ note }) => note)?.note };
  }

  async #describeDays(request: DescribeRequest): Promise<readonly FileDescription[]> {
    const { source, glob, format, samplesKeys, seekMs, detail } = request;
    const selection = selectUnits(this.#permittedFor(request), [glob], source);
    const { spools, note } = await this.#unkept(selection, request);
    const keySampleBytes = samplesKeys === true ? KEY_SAMPLE_BYTES / spools.length : 0;
    const files: FileDescription[] = [];
    for (const { path, spool, size } of spools) {
      // This is the node's main thread.
      await setImmediate();
      const key = [path, size, keySampleBytes, format, detail].join("\0");
      const known = this.#described.get(spool);
      const description =
        known?.key === key
          ? known.description
          : descriptionOf(spool.describe(path, format, size), detail, keySampleBytes);
      this.#described.set(spool, { key, description });
      const { generation, locator } = spool;
      // The journal returns its entries in time order.
      const seek = seekMs === undefined ? {} : seekTime({ ...description, locator }, seekMs, true);
      files.push({ ...description, ...seek, generation, ...(note !== undefined && { note }) });
    }
    return files;
  }
}
