/** The constants of the cluster's protocol: one schema with unit, default and reason; parsed once, then frozen. */

export interface ProtocolSetting {
  readonly unit: "ms" | "count" | "bytes";
  readonly default: number;
  readonly reason: string;
}

const ms = (value: number, reason: string): ProtocolSetting => ({ unit: "ms", default: value, reason });
const count = (value: number, reason: string): ProtocolSetting => ({ unit: "count", default: value, reason });
const bytes = (value: number, reason: string): ProtocolSetting => ({ unit: "bytes", default: value, reason });

export const PROTOCOL_SETTINGS = {
  tickMs: ms(100, "a fifth of the shortest timeout; an active node's bookkeeping stays under one percent of a core"),
  idleTickMs: ms(250, "half the probe timeout; enough for membership alone"),
  probeIntervalMs: ms(1000, "SWIM's period: detection within seconds, load independent of the cluster's size"),
  probeTimeoutMs: ms(500, "a thousand round trips of a local network, and half the interval"),
  indirectProbes: count(3, "SWIM's k: as many members are asked to probe one that did not answer"),
  suspicionStretch: count(6, "Lifeguard: a suspicion that nobody shares lasts this many times as long"),
  lagMs: ms(200, "an event loop that is this late is noticed: its node doubts itself first"),
  illMs: ms(
    400,
    "late by so much, half of each second forgiven, a node is ill and takes work last; one pause is no illness",
  ),
  demotionMs: ms(2000, "a node that lagged takes work last for so long after the last time"),
  suspicionFactor: count(4, "a suspect has this many probe intervals, times log10 of the members, to refute"),
  syncRetryMs: ms(1000, "a peer list that was asked for and did not come is asked for again"),
  antiEntropyMs: ms(10_000, "lists are compared with a random peer: lost announcements heal within 30 s"),
  announceMs: ms(
    10_000,
    "what a node says of itself to everyone, if there is a member without a connection to it; longer in large clusters",
  ),
  silenceMs: ms(40_000, "four announcements missed, and no connection: suspect"),
  behindAfterMs: ms(
    4000,
    "a node that was frozen or alone for so long compares lists with a peer before it plans: newcomers may have come",
  ),
  catchUpMs: ms(5000, "and plans without that after this time: those it knows may all be gone"),
  redialMinMs: ms(
    5000,
    "first pause before a dead peer or seed is dialled again, with full jitter; and every one before a seed by a node that has nobody, or never met it",
  ),
  redialMaxMs: ms(30_000, "longest such pause; redialling never ends, so partitions heal by themselves"),
  viewStableMs: ms(1000, "work is placed by members that have kept still for this long: one that flaps moves nothing"),
  viewLagMs: ms(5000, "and by the current ones after this at the latest"),
  rediscoverMs: ms(30_000, "a name that was told to be joined is looked up again: it may lead to other nodes by then"),
  rememberMs: ms(1000, "the members are written down at most this often: a flapping one must not wear the disk"),
  dialTimeoutMs: ms(10_000, "a dial without any outcome is given up"),
  dialsAtOnce: count(50, "each costs both ends 13 ms of a core: of 1000 dials at once most would time out"),
  hangUpMs: ms(
    15_000,
    "a connection to a dead member is closed: a new one gets through sooner than TCP's next attempt",
  ),
  higherIdDialDelayMs: ms(3000, "the lower id dials; the higher one only when no connection came within this time"),
  returnMs: ms(
    60_000,
    "queries over the files of a node that was stopped wait so long for it: most machines boot sooner",
  ),
  goneAfterMs: ms(Number.POSITIVE_INFINITY, "members come back, unless --gone-after says that they may not"),
  forgetGoneMs: ms(
    604_800_000,
    "who is gone is named in notes and dialled for a week: machines come and go in thousands",
  ),
  awaitPeersMs: ms(
    35_000,
    "a secured node with no history and no seed waits this long to be dialed; longer than redialMaxMs",
  ),
  readyMs: ms(
    30_000,
    "a node is ready when it has met its cluster, or after this: the first of many is started before the others",
  ),
  farewellMs: ms(200, "how long a node that leaves waits for its farewell to travel, before its listeners close"),
  drainMs: ms(
    7000,
    "how long it goes on for what others wait for: what it closes then takes 2 s, and 10 s are promised",
  ),
  helloRetryMs: ms(500, "a hello that was not answered is said again"),
  helloMs: ms(
    2000,
    "nodes of two clusters part so long after they met: until then either may learn of what makes them one",
  ),
  freshMs: ms(60_000, "first nodes that are started together find each other within this time, and are one cluster"),
  partedMs: ms(300_000, "an address at which another cluster answered is dialled again after this time"),
  reachIntervalMs: ms(
    10_000,
    "each node opens a connection to one member: a blocked port is known within 30 s, for 0.1 calls a second",
  ),
  reachRetryMs: ms(1000, "a port that could not be reached is tried again before anybody is told"),
  recordCopies: count(3, "K ring successors keep a job's record: two lost disks lose nothing"),
  acknowledgeCopies: count(2, "durable copies a submit waits for without --durability"),
  acknowledgeMs: ms(1000, "then it is acknowledged with the copies there are"),
  durabilityMs: ms(10_000, "the same with --durability N; below N it is refused, and the job stays"),
  replicateMs: ms(2000, "records go again to current successors that have not confirmed them"),
  resendsAtOnce: count(
    32,
    "copies that nobody waits for, on their way to a member at a time: one that comes back is not flooded with all it lacks",
  ),
  copiesBytes: bytes(
    16 * 1024 * 1024,
    "of copies on their way to a member at a time: large results by the hundred would hold up all else, and fill memories",
  ),
  recordsCheckedAtOnce: count(
    200,
    "records whose copies are looked at in a tick when members come and go: of ten thousand at once all else would wait",
  ),
  lookupMs: ms(1000, "how long the successors, then everyone, are given to answer about an unknown job"),
  beaconMs: ms(1000, "roots publish coverage once a second, in one message a node"),
  beaconLifeMs: ms(30_000, "without a younger beacon or an open pull nobody works for a job"),
  rankDelayMs: ms(2000, "rank r takes the root over after r times this without growth of coverage"),
  rankDelayMaxMs: ms(15_000, "and after this at the latest"),
  retentionMs: ms(
    86_400_000,
    "a job that has ended is kept for a day of its holder's running, then only as a tombstone",
  ),
  rememberAgesMs: ms(
    600_000,
    "how old ended jobs are is written down this often: a crash makes them that much younger",
  ),
  endedJobs: count(2_000, "ended jobs that a node keeps at most, each a record in memory; the oldest go first"),
  endedResultBytes: bytes(256 * 1024 * 1024, "bytes of their results, which lie in memory; the oldest go first"),
  maxResultBytes: bytes(
    256 * 1024 * 1024,
    "a submit that asks for a higher cap on its result is refused: the result lies in memory wherever it is kept",
  ),
  activeJobs: count(
    1_000,
    "jobs that run or are planned, beyond which a submit is refused: each has a tree in memory on every node",
  ),
  personJobs: count(
    16,
    "unfinished jobs that one person may have, unless her certificate says otherwise: a loop of heavy queries leaves room for others",
  ),
  plansAtOnce: count(
    16,
    "submits that are planned at a time; more wait for their turn, or all of a thousand would be acknowledged too late",
  ),
  planAgainMs: ms(
    500,
    "a submit that waits for a member is planned again so soon after that is back, and seems not to answer",
  ),
  silentHolderMs: ms(
    12_000,
    "a submit waits so long for a member that is silent: by then it is known to be dead, away or well",
  ),
  fetchedMs: ms(600_000, "a result that was only fetched for a client here is kept for whoever asks again soon"),
  refreshMs: ms(2000, "a running job whose root is silent is looked up at its successors this often"),
  pullProgressMs: ms(500, "a served pull says this often that it is alive"),
  pullSilenceMs: ms(1500, "three progress messages missed: ask elsewhere as well"),
  pullStallMs: ms(6000, "alive without any advance for this long: ask elsewhere as well"),
  pullLostMs: ms(
    8000,
    "who was heard to be at a vertex is asked for it again only when silent for so long, for that ends what it does: a connection that is gone has failed by then",
  ),
  paceMs: ms(1000, "two progress messages: how fast a scan is counts from then on"),
  openSpanMs: ms(
    500,
    "a span that takes longer and is among the last is scanned in sixteen pieces: no node is left alone with it",
  ),
  previewMs: ms(1000, "what peers have not said of their finished parts by then is not in a preview"),
  overdueMs: ms(
    15_000,
    "a job that begins anew with wider types after its deadline waits so long at most for coverage to grow",
  ),
  coverMs: ms(5000, "past the deadline, how long one level of the tree may take before its children stand in for it"),
  coverStillMs: ms(2000, "the same for one that nobody gets on with: four progress messages that say nothing new"),
  inlineBytes: bytes(
    256 * 1024,
    "a larger partial is in a file, and stays there: whoever asked is told where, and its groups are merged in parts",
  ),
  partBytes: bytes(
    16 * 1024 * 1024,
    "of the partials that a root is made of, about how much one part takes: some for each member, each a short merge",
  ),
  lentBytes: bytes(128 * 1024 * 1024, "partials of a job that a node keeps at hand, as slices are cut from them"),
  retryMinMs: ms(100, "first pause after every candidate for a vertex failed"),
  retryMaxMs: ms(2000, "longest such pause; asking never ends while the job runs"),
} as const satisfies Record<string, ProtocolSetting>;

export type Protocol = { readonly [name in keyof typeof PROTOCOL_SETTINGS]: number };

/** The defaults with some of them replaced. */
export function protocolWith(changes: Partial<Protocol> = {}): Protocol {
  const names = Object.keys(PROTOCOL_SETTINGS) as (keyof Protocol)[];
  const entries = names.map((name) => [name, changes[name] ?? PROTOCOL_SETTINGS[name].default]);
  return Object.freeze(Object.fromEntries(entries) as Protocol);
}
