/** Protocol timeouts and limits, each with its unit, default and rationale. */

export interface ProtocolSetting {
  readonly unit: "ms" | "count" | "bytes";
  readonly default: number;
  readonly reason: string;
}

const ms = (value: number, reason: string): ProtocolSetting => ({ unit: "ms", default: value, reason });
const count = (value: number, reason: string): ProtocolSetting => ({ unit: "count", default: value, reason });
const bytes = (value: number, reason: string): ProtocolSetting => ({ unit: "bytes", default: value, reason });

export const PROTOCOL_SETTINGS = {
  tickMs: ms(100, "one fifth of the shortest timeout; keeps bookkeeping on a busy node under 1% of a core"),
  idleTickMs: ms(250, "half the probe timeout, which is enough when no job is running"),
  quietTickMs: ms(502, "just over the probe timeout, so that probes stay on time while the view is unchanged"),
  probeIntervalMs: ms(1000, "SWIM's protocol period: detection within seconds, with load independent of cluster size"),
  probeTimeoutMs: ms(500, "half the probe interval, or about 1000 round trips on a LAN"),
  indirectProbes: count(3, "SWIM's k: members asked to probe a member that did not answer"),
  suspicionStretch: count(6, "Lifeguard: timeout multiplier for an unconfirmed suspicion"),
  lagMs: ms(200, "event loop lag that lowers the node's local health"),
  degradedLagMs: ms(400, "accumulated lag at which a node is degraded and gets work last"),
  demotionMs: ms(2000, "how long a node stays degraded after its last lag"),
  suspicionFactor: count(4, "probe intervals, times log10(members), that a suspect has to refute"),
  syncRetryMs: ms(1000, "retry interval for a member list that did not arrive"),
  antiEntropyMs: ms(10_000, "interval between syncs with a random peer; repairs lost updates within 30 s"),
  announceMs: ms(10_000, "announcement interval while not connected to every member; longer in large clusters"),
  silenceMs: ms(40_000, "a disconnected member becomes suspect after four missed announcements"),
  staleAfterMs: ms(4000, "a node frozen or isolated for this long syncs its member list before planning"),
  catchUpMs: ms(5000, "timeout for that sync, since all known peers may be gone"),
  redialMinMs: ms(5000, "initial redial backoff, and the constant backoff for an isolated node or an unreached seed"),
  redialMaxMs: ms(30_000, "maximum redial backoff; redialing never stops, so partitions heal automatically"),
  viewStableMs: ms(1000, "quiet period before placement adopts a view, so that flapping moves no work"),
  viewLagMs: ms(5000, "maximum delay before placement adopts the latest view"),
  rediscoverMs: ms(30_000, "interval at which a seed's DNS name is resolved again"),
  persistMembersMs: ms(1000, "minimum interval between writes of the member list"),
  dialTimeoutMs: ms(10_000, "timeout for a dial without an outcome"),
  concurrentDials: count(50, "each dial costs both ends 13 ms of CPU, so most of 1000 concurrent dials would time out"),
  hangUpMs: ms(15_000, "close the connection to a dead member; a new one succeeds sooner than a TCP retransmission"),
  higherIdDialDelayMs: ms(3000, "how long the higher ID waits for the lower ID to dial"),
  returnMs: ms(60_000, "how long queries wait for a node that shut down gracefully; most machines reboot sooner"),
  goneAfterMs: ms(Number.POSITIVE_INFINITY, "members are expected back forever unless --gone-after is set"),
  forgetGoneMs: ms(604_800_000, "gone members are reported and dialed for a week, then dropped to bound the table"),
  forgetEphemeralMs: ms(60_000, "a departed ephemeral member's record outlives older records still in circulation"),
  readyMs: ms(30_000, "timeout for reaching the cluster at startup; the first node starts before the others"),
  awaitPeersMs: ms(
    35_000,
    "a secured node with no history and no seed waits this long to be dialed; exceeds redialMaxMs",
  ),
  leaveNoticeMs: ms(200, "time for a shutdown announcement to propagate before the listeners close"),
  drainMs: ms(7000, "time to finish work for other nodes; closing takes 2 s more, and the contract allows 10 s"),
  helloRetryMs: ms(500, "retry interval for an unanswered hello"),
  helloMs: ms(2000, "delay before nodes of different clusters disconnect, in case later news shows that they match"),
  freshMs: ms(60_000, "nodes started together form one cluster if they meet within this time"),
  foreignRedialMs: ms(300_000, "delay before redialing an address that belongs to another cluster"),
  reachIntervalMs: ms(
    10_000,
    "interval between port checks: detects a blocked port within 30 s at 0.1 calls per second",
  ),
  reachRetryMs: ms(1000, "delay before retrying an unreachable port, prior to reporting it"),
  blockedAfterMs: ms(
    5000,
    "a port that fails this long is blocked, and is retried at this interval; a crashed member is suspect sooner",
  ),
  recordCopies: count(3, "ring successors that store a job's record, enough to survive two lost disks"),
  acknowledgeCopies: count(2, "durable replicas that a submission waits for without --durability"),
  acknowledgeMs: ms(1000, "after this time, a submission is acknowledged with fewer replicas"),
  zoneReplicaMs: ms(5000, "timeout for a replica in a second zone; by then an unreachable successor is suspect"),
  durabilityMs: ms(
    10_000,
    "timeout for --durability N, after which the submission fails but the job remains, and for a result's second replica",
  ),
  replicateMs: ms(2000, "interval for resending records to successors that have not confirmed them"),
  concurrentResends: count(32, "background replicas in flight per member, so that a returning member is not flooded"),
  copiesBytes: bytes(
    16 * 1024 * 1024,
    "replica bytes in flight per member, so that large results do not block other traffic or fill memory",
  ),
  recordsCheckedPerTick: count(
    200,
    "records whose replicas are checked per tick after a view change, to keep ticks short",
  ),
  lookupMs: ms(1000, "timeout for each phase of a job lookup: first the successors, then all members"),
  beaconMs: ms(1000, "interval at which a node publishes the coverage of its roots in one message"),
  beaconLifeMs: ms(30_000, "work on a job stops without a beacon this recent or an open pull"),
  rankDelayMs: ms(2000, "rank r takes over the root after r times this delay without progress"),
  rankDelayMaxMs: ms(15_000, "maximum takeover delay"),
  retentionMs: ms(86_400_000, "a finished job is kept for one day of node uptime, then only as a tombstone"),
  followUpMs: ms(120_000, "a later job of a series, such as a search, is kept this long if its record is large"),
  followUpBytes: bytes(32 * 1024, "the size from which such a record is large"),
  persistAgesMs: ms(600_000, "interval for persisting the ages of finished jobs; a crash loses at most this much"),
  endedJobs: count(2_000, "maximum finished jobs in memory; the oldest are evicted first"),
  endedResultBytes: bytes(256 * 1024 * 1024, "maximum size of their records in memory; the oldest are evicted first"),
  maxResultBytes: bytes(
    256 * 1024 * 1024,
    "highest result limit that a client may request, since every replica holds the result in memory",
  ),
  activeJobs: count(1_000, "maximum jobs running or being planned, since each has a tree in memory on every node"),
  jobsPerUser: count(16, "default limit on unfinished jobs per user, so that one client cannot starve the others"),
  concurrentPlans: count(
    16,
    "submissions planned concurrently; the rest queue, so that a burst does not delay them all",
  ),
  replanMs: ms(500, "delay before replanning a submission whose holder is back but did not answer"),
  silentHolderMs: ms(12_000, "how long a submission waits for a silent holder; by then it is dead, away or responding"),
  failedHolderMs: ms(
    5000,
    "a job that may drop holders drops one that is dead, or suspect this long, after this long without progress",
  ),
  stalledHolderMs: ms(30_000, "the same for a holder that is alive, since the slowest machine often has the evidence"),
  awaitedMs: ms(5000, "interval at which a node announces that the client of a search still waits for its job"),
  abandonedMs: ms(
    30_000,
    "such a job is canceled after this long without a client, which may be moving to another node",
  ),
  fetchedMs: ms(600_000, "how long a result fetched for a client stays cached"),
  refreshMs: ms(2000, "interval for looking up a running job at its successors while its root is silent"),
  pullProgressMs: ms(500, "heartbeat interval of a pull"),
  pullSilenceMs: ms(1500, "after three missed heartbeats, also pull from another node"),
  pullStallMs: ms(6000, "after heartbeats without progress for this long, also pull from another node"),
  pullLostMs: ms(8000, "silence before retrying a node that is working on the vertex, since a retry aborts that work"),
  rateWindowMs: ms(1000, "a scan's rate is trusted after two progress messages"),
  splitSpanMs: ms(
    500,
    "one of the last spans that takes longer than this is split into 16 pieces to avoid a straggler",
  ),
  maxRunMs: ms(
    10_000,
    "a run that has been scanned for this long stops after its current span, and becomes a checkpoint",
  ),
  cacheHintMs: ms(2000, "interval at which a busy node sends the keys of the spans that it has cached"),
  previewMs: ms(1000, "timeout for collecting finished partials for a preview"),
  overdueMs: ms(15_000, "how long a job that restarts with wider types after its deadline may go without progress"),
  coverMs: ms(5000, "after the deadline, time allowed per tree level before falling back to its children"),
  coverStallMs: ms(2000, "the same for a stalled vertex: four heartbeats without progress"),
  inlineBytes: bytes(
    256 * 1024,
    "a larger partial stays in its file; the reply gives its location, and it is merged by hash bucket",
  ),
  partBytes: bytes(
    16 * 1024 * 1024,
    "target input size per hash bucket: several buckets per member, each a short merge",
  ),
  mergingBytes: bytes(
    512 * 1024 * 1024,
    "total size of the hash buckets of one job that a node merges at a time; their slices are held in memory",
  ),
  pinnedBytes: bytes(128 * 1024 * 1024, "partials of a job cached in memory while slices are cut from them"),
  retryMinMs: ms(100, "initial backoff after every candidate for a vertex has failed"),
  retryMaxMs: ms(2000, "maximum backoff; retries continue as long as the job runs"),
  endedEvaluations: count(100, "finished jobs of alert rules that are kept, in addition to endedJobs"),
  endedEvaluationBytes: bytes(16 * 1024 * 1024, "maximum size of their records"),
  alertTickMs: ms(500, "interval at which a node looks for rules that are due; half the shortest rule interval"),
  alertDelayMs: ms(2000, "a tick is evaluated this long after its time, so that buffered lines reach the logs"),
  alertEvaluations: count(8, "groups of rules whose newest tick a node evaluates at a time"),
  alertBackfillWaitMs: ms(1000, "how long an alert of the newest tick waits for a backfill, which can find its start"),
  alertRestFactor: count(4, "in a strained cluster, a group of rules rests this many times as long as it has worked"),
  alertMaxRestMs: ms(60_000, "the longest such rest; the ticks in between are backfilled"),
  alertBackfillTicks: count(1440, "ticks that are evaluated after a gap; older ones are notified as unknown"),
  alertRetryMs: ms(3000, "delay before a tick that lacked logs is evaluated again; it doubles until a node returns"),
  alertFutureMs: ms(10_000, "an evaluation this far in the future came from a wrong clock, and is replaced"),
  alertSpreadMs: ms(30_000, "rules are unknown if half of the clocks differ from the other half by more than this"),
  alertCatchUpMs: ms(3000, "time for a node that was stopped or frozen to sync its rules before it evaluates them"),
  alertAwaitMs: ms(10_000, "the same while other members are expected back, as after a restart of the cluster"),
  alertSyncMs: ms(3000, "interval between comparisons of the rules and their state with one peer"),
  alertCommitMs: ms(2000, "timeout for replicas to store a change of the rules, or a new episode before it is sent"),
  alertStoreMs: ms(30_000, "maximum delay before an evaluation without notifications is written to disk"),
} as const satisfies Record<string, ProtocolSetting>;

export type Protocol = { readonly [name in keyof typeof PROTOCOL_SETTINGS]: number };

/** Returns the defaults with the given overrides. */
export function protocolWith(changes: Partial<Protocol> = {}): Protocol {
  const names = Object.keys(PROTOCOL_SETTINGS) as (keyof Protocol)[];
  const entries = names.map((name) => [name, changes[name] ?? PROTOCOL_SETTINGS[name].default]);
  return Object.freeze(Object.fromEntries(entries) as Protocol);
}
