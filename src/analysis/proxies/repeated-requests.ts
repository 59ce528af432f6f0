/**
 * Finds the access logs whose requests are also in the log of a proxy. Only rare URLs are evidence: two busy servers have
 * a request for `/` in every second, whether or not one forwards to the other.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import { groupBy } from "../../base/group-by.js";
import { isLoopback } from "../../base/host-port.js";
import type { LogSpan } from "../series/buckets.js";
import { rewriteFinder, withRewrite } from "./rewritten-urls.js";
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

interface IndexedLog extends LogSpan {
  readonly log: SampledLog;
  readonly byUrl: ReadonlyMap<string, readonly SampledRequest[]>;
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

/** A backend that logs `X-Forwarded-For` has public clients, while its proxy may have only a load balancer. */
const isContradictory = (one: IndexedLog, other: IndexedLog): boolean =>
  one.reach !== other.reach && one.isHttp10 !== other.isHttp10 && one.reach > other.reach === one.isHttp10;

/** Of two logs with the same requests, whether the first is closer to the clients. */
function isInFront(front: IndexedLog, back: IndexedLog): boolean {
  if (isContradictory(front, back)) return false;
  if (front.reach !== back.reach) return front.reach > back.reach;
  if (front.isHttp10 !== back.isHttp10) return back.isHttp10;
  return front.peers > 2 * back.peers;
}

const isRare = ({ byUrl, firstMs, lastMs }: IndexedLog, url: string): boolean =>
  (byUrl.get(url)?.length ?? 0) <= Math.max(2, (lastMs - firstMs) / RARE_INTERVAL_MS);

/** A client repeats a redirected request at another server, and a scanner tries the same missing URLs at every site. */
const isEvidence = ({ status }: SampledRequest): boolean => !status.startsWith("3") && !status.startsWith("4");

/** Compares two requests for a URL, of which the second is in `log`. */
type IsSame = (own: SampledRequest, other: SampledRequest, log: IndexedLog) => boolean;

/** Returns those of `others` that together have most of the log's rare requests. `logsByUrl` has all logs. */
function sharersOf(
  { log }: IndexedLog,
  others: readonly IndexedLog[],
  logsByUrl: ReadonlyMap<string, readonly IndexedLog[]>,
  isSame: IsSame,
): readonly SampledLog[] {
  if (others.length === 0) return [];
  const candidates = new Set(others);
  const urlsByLog = new Map<SampledLog, Set<string>>();
  let [compared, shared] = [0, 0];
  for (const request of log.requests.filter(isEvidence)) {
    const { timeMs, url, status } = request;
    const covers = (other: IndexedLog): boolean =>
      other.firstMs <= timeMs && timeMs <= other.lastMs && candidates.has(other);
    const holders = logsByUrl.get(url) ?? [];
    if (holders.some((other) => covers(other) && !isRare(other, url)) || !others.some(covers)) continue;
    const hasRequest = (holder: IndexedLog): boolean =>
      (holder.byUrl.get(url) ?? []).some(
        (other) =>
          Math.abs(other.timeMs - timeMs) <= MAX_DELAY_MS && other.status === status && isSame(request, other, holder),
      );
    const sharers = holders.filter((other) => covers(other) && hasRequest(other));
    for (const sharer of sharers) getOrCreate(urlsByLog, sharer.log, () => new Set()).add(url);
    compared += 1;
    if (sharers.length > 0) shared += 1;
  }
  if (shared < MIN_SHARED_FRACTION * compared) return [];
  return [...urlsByLog].flatMap(([sharer, urls]) => (urls.size >= MIN_SHARED_URLS ? sharer : []));
}

/** Without a trace of the proxy, one client may have sent the request to both servers. */
const isForwarded = (own: SampledRequest, other: SampledRequest): boolean =>
  own.peer !== other.peer || own.isHttp10 !== other.isHttp10;

/** A copy of a file has the same sizes too. It is not a proxy's log. */
const isSameClient = (own: SampledRequest, other: SampledRequest): boolean =>
  own.peer === other.peer && own.bytes !== other.bytes;

/** Returns undefined if no log repeats the requests of another. The samples must overlap in time. */
export function findRepetition(logs: readonly SampledLog[]): Repetition | undefined {
  const all = logs.map(indexed);
  const found = repetitionAmong(all);
  const rewriteOf = rewriteFinder();
  const restored = all.map((one) => {
    if (found?.backends.includes(one.log) || found?.proxies.includes(one.log)) return one;
    const fronts = all.flatMap((front) => (isInFront(front, one) ? front.log : []));
    const rewrite = rewriteOf(one.log, fronts);
    return rewrite === undefined ? one : indexed(withRewrite(one.log, rewrite));
  });
  return restored.every((one, index) => one === all[index]) ? found : (repetitionAmong(restored) ?? found);
}

function repetitionAmong(all: readonly IndexedLog[]): Repetition | undefined {
  const logsByUrl = new Map<string, IndexedLog[]>();
  for (const one of all) for (const url of one.byUrl.keys()) getOrCreate(logsByUrl, url, () => []).push(one);
  const directed = all.map((one) => {
    const fronts = all.filter((front) => isInFront(front, one));
    return { log: one.log, sharers: sharersOf(one, fronts, logsByUrl, isForwarded) };
  });
  const backends = directed.flatMap(({ log, sharers }) => (sharers.length > 0 ? log : []));
  const proxies = [...new Set(directed.flatMap(({ sharers }) => sharers))].filter((log) => !backends.includes(log));
  if (proxies.length > 0) return { backends, proxies, isDirected: true };
  for (const one of all) {
    const others = all.filter((other) => other !== one && !isInFront(one, other));
    const isSame: IsSame = (own, other, log) => isSameClient(own, other) || isContradictory(one, log);
    const sharers = sharersOf(one, others, logsByUrl, isSame);
    if (sharers.length > 0) return { backends: [one.log], proxies: sharers, isDirected: false };
  }
  return undefined;
}
