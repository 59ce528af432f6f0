/**
 * The small queries that are running in the cluster, so that any node can list and cancel them. Most end before anyone could look,
 * so a node announces only those that have run for a while. It announces none that waits, since an overload would multiply those messages.
 */

import type { JobId, NodeId } from "../../base/ids.js";
import type { JobRequest } from "../../job/request.js";
import { isAlerting } from "../../job/submitter.js";
import type { RunningWork } from "../../runtime/admission/admission.js";
import type { SmallPorts } from "./small-ports.js";
import type { QueryEnd, RunningQuery } from "./small-status.js";

type Message =
  | { readonly kind: "running"; readonly queries: readonly RunningQuery[] }
  | { readonly kind: "cancel"; readonly id: JobId }
  /** Without `end`, the query continues as a job. */
  | { readonly kind: "ended"; readonly id: JobId; readonly end?: QueryEnd | undefined };

interface EndedQuery {
  readonly query: RunningQuery;
  readonly end: QueryEnd;
}

const ANNOUNCE_AFTER_MS = 250;
/** Announced queries are dropped after this many missed announcements. */
const MAX_MISSED = 3;
/** A gossip message has at most 64 KiB. */
const MAX_MESSAGE_BYTES = 48 * 1024;
const MAX_SQL_CHARACTERS = 2_000;
/** Long enough for whoever follows a query to fetch its last status. */
const ENDED_MS = 10_000;

interface OwnQuery extends RunningQuery {
  /** Infinite until it is admitted. */
  startedMs: number;
  readonly cancel: () => void;
  isAnnounced: boolean;
}

export class RunningQueries {
  readonly #ports: Pick<SmallPorts, "driver" | "clock">;
  /** A client may send a query twice, if it has lost its connection. */
  readonly #own = new Set<OwnQuery>();
  readonly #announced = new Map<NodeId, { readonly queries: readonly RunningQuery[]; readonly atMs: number }>();
  /** The own queries that a client has seen, and may ask about after their end. */
  readonly #shown = new WeakSet<RunningQuery>();
  readonly #ended = new Map<JobId, EndedQuery>();
  /** When this node first heard of each announced query. */
  #heardAtMs = new Map<JobId, number>();
  readonly #onEnded: (elapsedMs: number) => void;
  #isAnnouncementDue = false;

  /** `onEnded` receives how long each query of a user has run, if it was this node's or was announced. */
  constructor(ports: Pick<SmallPorts, "driver" | "clock">, onEnded: (elapsedMs: number) => void) {
    this.#ports = ports;
    this.#onEnded = onEnded;
  }

  /** Returns the functions that record the query's admission, and that remove it. */
  add(query: RunningQuery, cancel: () => void): { admit(): void; remove(end: QueryEnd | undefined): void } {
    const own = { ...query, cancel, startedMs: Number.POSITIVE_INFINITY, isAnnounced: false };
    this.#own.add(own);
    const admit = (): void => {
      own.startedMs = this.#ports.clock.nowMs();
      if (!isAlerting(query.request.submitter?.name)) this.#announceAfter(ANNOUNCE_AFTER_MS);
    };
    const remove = (end: QueryEnd | undefined): void => {
      if (!this.#own.delete(own)) return;
      if (isAdmittedForUser(own)) this.#onEnded(this.#ports.clock.nowMs() - own.startedMs);
      if (end !== undefined && (own.isAnnounced || this.#shown.has(own))) this.#keepEnded({ query, end });
      // Its user's next query may go to another node at once.
      if (own.isAnnounced) this.#ports.driver.announce({ kind: "ended", id: own.id, end } satisfies Message);
    };
    return { admit, remove };
  }

  markShown(queries: readonly RunningQuery[]): void {
    for (const query of queries) this.#shown.add(query);
  }

  ended(id: JobId): EndedQuery | undefined {
    return this.#ended.get(id);
  }

  #keepEnded(ended: EndedQuery): void {
    const { id } = ended.query;
    this.#ended.set(id, ended);
    this.#ports.clock.setTimer(ENDED_MS, () => this.#ended.get(id) === ended && this.#ended.delete(id));
  }

  get hasOwn(): boolean {
    return this.#own.size > 0;
  }

  /** Describes the queries of users that run on any node. */
  admitted(): RunningWork {
    const nowMs = this.#ports.clock.nowMs();
    const startsMs = [
      ...[...this.#own].filter(isAdmittedForUser).map(({ startedMs }) => startedMs),
      ...this.#others().map(({ id }) => this.#heardAtMs.get(id) ?? nowMs),
    ];
    return { count: startsMs.length, longestMs: nowMs - startsMs.reduce((first, ms) => Math.min(first, ms), nowMs) };
  }

  ofUser(name: string): readonly RunningQuery[] {
    return this.all().filter(({ request }) => request.submitter?.name === name);
  }

  all(): readonly RunningQuery[] {
    return [...this.#own, ...this.#others()];
  }

  #others(): readonly RunningQuery[] {
    const { clock, driver } = this.#ports;
    for (const [node, { atMs }] of this.#announced)
      if (clock.nowMs() - atMs > MAX_MISSED * driver.protocol.beaconMs) this.#announced.delete(node);
    return [...this.#announced.values()].flatMap(({ queries }) => queries);
  }

  /** Returns the query, or undefined if none with this ID is running. */
  cancel(id: JobId): RunningQuery | undefined {
    const query = this.all().find((one) => one.id === id);
    for (const own of this.#own) if (own.id === id) own.cancel();
    if (query !== undefined && query.node !== this.#ports.driver.self.id)
      this.#ports.driver.send(query.node, { kind: "cancel", id } satisfies Message);
    return query;
  }

  receive(from: NodeId, message: unknown): void {
    const { kind, id, queries, end }: Partial<Record<"kind" | "id" | "queries" | "end", unknown>> = Object(message);
    if (kind === "cancel") for (const own of this.#own) if (own.id === id) own.cancel();
    const known = kind === "ended" ? this.#announced.get(from) : undefined;
    const query = known?.queries.find((one) => one.id === id);
    if (query !== undefined && isQueryEnd(end)) this.#keepEnded({ query, end });
    const nowMs = this.#ports.clock.nowMs();
    if (query !== undefined) this.#onEnded(ANNOUNCE_AFTER_MS + nowMs - (this.#heardAtMs.get(query.id) ?? nowMs));
    if (known !== undefined)
      this.#announced.set(from, { ...known, queries: known.queries.filter((query) => query.id !== id) });
    if (kind !== "running" || !Array.isArray(queries)) return;
    this.#announced.set(from, { queries: queries.filter(isRunningQuery), atMs: nowMs });
    this.#heardAtMs = new Map(this.#others().map((other) => [other.id, this.#heardAtMs.get(other.id) ?? nowMs]));
  }

  #announceAfter(delayMs: number): void {
    if (this.#isAnnouncementDue) return;
    this.#isAnnouncementDue = true;
    const { clock, driver } = this.#ports;
    clock.setTimer(delayMs, () => {
      this.#isAnnouncementDue = false;
      const visible = [...this.#own].filter(({ request }) => !isAlerting(request.submitter?.name));
      const slow = visible.filter(({ startedMs }) => clock.nowMs() - startedMs >= ANNOUNCE_AFTER_MS);
      const queries = withinMessage(slow);
      for (const own of slow.slice(0, queries.length)) own.isAnnounced = true;
      if (queries.length > 0) driver.announce({ kind: "running", queries } satisfies Message);
      if (visible.length > 0) this.#announceAfter(queries.length > 0 ? driver.protocol.beaconMs : ANNOUNCE_AFTER_MS);
    });
  }
}

const isAdmittedForUser = ({ startedMs, request }: OwnQuery): boolean =>
  Number.isFinite(startedMs) && !isAlerting(request.submitter?.name);

/** Keeps what a status shows, of as many queries as fit. */
function withinMessage(queries: readonly OwnQuery[]): readonly RunningQuery[] {
  let bytes = 0;
  return queries.flatMap(
    ({ id, node, sources, submittedMs, request: { also: _, lookups: _lookups, sql, ...rest } }) => {
      if (bytes > MAX_MESSAGE_BYTES) return [];
      const request: JobRequest = {
        ...rest,
        sql: sql.length > MAX_SQL_CHARACTERS ? `${sql.slice(0, MAX_SQL_CHARACTERS)}…` : sql,
      };
      const query = { id, node, sources, submittedMs, request };
      bytes += Buffer.byteLength(JSON.stringify(query));
      return bytes > MAX_MESSAGE_BYTES ? [] : query;
    },
  );
}

function isQueryEnd(value: unknown): value is QueryEnd {
  const { state, coverage, endedMs }: Partial<QueryEnd> = Object(value);
  const isState = ["COMPLETED", "INCOMPLETE", "FAILED", "CANCELLED"].includes(state ?? "");
  return isState && typeof coverage === "number" && !Number.isNaN(new Date(endedMs ?? Number.NaN).getTime());
}

function isRunningQuery(value: unknown): value is RunningQuery {
  const { id, node, sources, submittedMs, request }: Partial<RunningQuery> = Object(value);
  const texts = [id, node, request?.sql, ...(Array.isArray(sources) ? sources : [undefined])];
  return (
    texts.every((text) => typeof text === "string") && !Number.isNaN(new Date(submittedMs ?? Number.NaN).getTime())
  );
}
