/** The types of source that a node can serve, other than directories. A source's location starts with the scheme of its type. */

import type { CacheSizes } from "../../base/cache.js";
import type { SourceOffer } from "../../cluster/member.js";
import type { Clock } from "../../ports/clock.js";
import type { Log } from "../../ports/log.js";
import type { SourceCatalog } from "../../ports/source-catalog.js";
import { URL_SCHEME } from "../model/object-url.js";
import { JournalCatalog, problemWithJournal } from "./journal-catalog.js";
import { ObjectCatalog, problemWithObjects } from "./object-catalog.js";

/** A source that is declared as `NAME=LOCATION`, where the location is not a directory. */
export interface LocatedSource extends SourceOffer {
  readonly location: string;
  /** The zone of timestamps that have none, unless a query names one. */
  readonly logZone?: string;
}

/**
 * The catalog of one source. It receives only requests for that source, and their format includes its time zone. It must not
 * read anything outside its location, whatever glob or path a request has.
 */
export interface ServedSource extends SourceCatalog {
  /** The caches on threads of its own. */
  cacheSizes?(): Promise<CacheSizes>;
  close(): Promise<void>;
}

export interface NodeContext {
  readonly clock: Pick<Clock, "nowMs" | "wallMs">;
  readonly dataDir: string;
  readonly log?: Log;
}

interface SourceType {
  /** Matches the start of a location. */
  readonly scheme: RegExp;
  /** See `SourceOffer`. */
  readonly isRemote?: boolean;
  /** Returns why the source cannot be served, as the end of a sentence that starts with its name. */
  problemWith(source: LocatedSource): string | undefined;
  serve(source: LocatedSource, context: NodeContext): ServedSource;
}

const SOURCE_TYPES: readonly SourceType[] = [
  {
    scheme: URL_SCHEME,
    isRemote: true,
    problemWith: ({ location, shared }) => problemWithObjects(location, shared),
    serve: ({ location }, { clock, dataDir, log }) => new ObjectCatalog(location, () => clock.wallMs(), dataDir, log),
  },
  {
    scheme: /^journal:/,
    problemWith: problemWithJournal,
    serve: ({ location }, { dataDir }) => new JournalCatalog(location, dataDir),
  },
];

/** Returns undefined for a directory. */
export const sourceTypeOf = (location: string): SourceType | undefined =>
  SOURCE_TYPES.find(({ scheme }) => scheme.test(location));
