/**
 * Finds the access logs whose requests are also in the log of a proxy. Only rare URLs are evidence: two busy servers have
 * a request for `/` in every second, whether or not one forwards to the other.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import { groupBy } from "../../base/group-by.js";
import { isLoopback } from "../../base/host-port.js";
import type { SampledLog, SampledRequest } from "./sampled-requests.js";

export interface Repetition {
  /** The logs that repeat requests of `proxies`. */
  readonly backends: readonly SampledLog[];
  readonly proxies: readonly SampledLog[];
  /** False if some logs have the same requests, but nothing shows which of them is the proxy's. */
  readonly isDirected: boolean;
}

/** Logs record the start or the end of a request, often in whole seconds. */
const MAX_DELAY_MS = 2000;
/** A URL is rare in a log that has it at most twice, or once per this time. */
const RARE_INTERVAL_MS = 25_000;
/** Health checks reach all servers at once, but have few URLs. */
const MIN_SHARED_URLS = 8;
/** Of the requests for rare URLs. A backend may also have clients of its own. */
const MIN_SHARED_FRACTION = 0.5;

const PRIVATE = /^(?:::ffff:)?(?:10\.|192\.168\.|172\.(?:1[6-9]|2\d|3[01])\.)|^f[cd][\da-f]{2}:/i;

interface IndexedLog {
  readonly log: SampledLog;
  readonly byUrl: ReadonlyMap<string, readonly SampledRequest[]>;
  readonly firstMs: number;
  readonly lastMs: number;
  /** Where most requests come from: 0 for the machine itself, 1 for a private network, 2 for the internet. */
  readonly reach: number;
  readonly peers: number;
  /** Whether most requests use HTTP/1.0, as those that nginx forwards do by default. */
  readonly isHttp10: boolean;
}

function reachOf(peer: string): number {
  if (peer === "" || peer === "-" || peer.startsWith("unix:") || isLoopback(peer)) return 0;
  return PRIVATE.test(peer) ? 1 : 2;
}

function indexed(log: SampledLog): IndexedLog {
  const { requests } = log;
  const reaches = requests.map(({ peer }) => reachOf(peer)).sort();
  return {
    log,
    byUrl: groupBy(requests, ({ url }) => url),
    firstMs: requests.reduce((first, { timeMs }) => Math.min(first, timeMs), Number.POSITIVE_INFINITY),
    lastMs: requests.reduce((last, { timeMs }) => Math.max(last, timeMs), Number.NEGATIVE_INFINITY),
    reach: reaches[reaches.length >> 1] ?? 0,
    peers: new Set(requests.map(({ peer }) => peer)).size,
    isHttp10: 2 * requests.filter(({ isHttp10 }) => isHttp10).length > requests.length,
  };
}

/** Of two logs with the same requests, whether the first is closer to the clients. */
function isInFront(front: IndexedLog, back: IndexedLog): boolean {
  if (front.reach !== back.reach) return front.reach > back.reach;
  if (front.isHttp10 !== back.isHttp10) return back.isHttp10;
  return front.peers > 2 * back.peers;
}

const isRare = ({ byUrl, firstMs, lastMs }: IndexedLog, url: string): boolean =>
  (byUrl.get(url)?.length ?? 0) <= Math.max(2, (lastMs - firstMs) / RARE_INTERVAL_MS);

/** Returns those of `others` that together have most of the log's rare requests. `isSame` compares two requests for a URL. */
function sharersOf(
  { log }: IndexedLog,
  others: readonly IndexedLog[],
  isSame: (own: SampledRequest, other: SampledRequest) => boolean,
): readonly SampledLog[] {
  const urlsByLog = new Map<SampledLog, Set<string>>();
  let [compared, shared] = [0, 0];
  for (const request of log.requests) {
    const { timeMs, url } = request;
    const covering = others.filter((other) => other.firstMs <= timeMs && timeMs <= other.lastMs);
    if (covering.length === 0 || !covering.every((other) => isRare(other, url))) continue;
    const sharers = covering.filter(({ byUrl }) =>
      byUrl.get(url)?.some((other) => Math.abs(other.timeMs - timeMs) <= MAX_DELAY_MS && isSame(request, other)),
    );
    for (const sharer of sharers) getOrCreate(urlsByLog, sharer.log, () => new Set()).add(url);
    compared += 1;
    if (sharers.length > 0) shared += 1;
  }
  if (shared < MIN_SHARED_FRACTION * compared) return [];
  return [...urlsByLog].flatMap(([sharer, urls]) => (urls.size >= MIN_SHARED_URLS ? sharer : []));
}

/** A copy of a file has the same sizes too. It is not a proxy's log. */
const isSameClient = (own: SampledRequest, other: SampledRequest): boolean =>
  own.peer === other.peer && own.bytes !== other.bytes;

/** Returns undefined if no log repeats the requests of another. */
export function findRepetition(logs: readonly SampledLog[]): Repetition | undefined {
  const all = logs.map(indexed);
  const frontsOf = (back: IndexedLog): readonly IndexedLog[] => all.filter((front) => isInFront(front, back));
  const peersOf = (one: IndexedLog): readonly IndexedLog[] =>
    all.filter((other) => other !== one && !isInFront(other, one) && !isInFront(one, other));
  const directed = all.map((one) => ({ log: one.log, sharers: sharersOf(one, frontsOf(one), () => true) }));
  const backends = directed.flatMap(({ log, sharers }) => (sharers.length > 0 ? log : []));
  const proxies = [...new Set(directed.flatMap(({ sharers }) => sharers))].filter((log) => !backends.includes(log));
  if (proxies.length > 0) return { backends, proxies, isDirected: true };
  for (const one of all) {
    const sharers = sharersOf(one, peersOf(one), isSameClient);
    if (sharers.length > 0) return { backends: [one.log], proxies: sharers, isDirected: false };
  }
  return undefined;
}
