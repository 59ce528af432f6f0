/** Builds a running node from its configuration. `stop` closes everything that was opened. */

import { digestOf } from "../base/digest.js";
import type { JobId } from "../base/ids.js";
import { nameList } from "../base/name-list.js";
import { packageVersion } from "../base/package-root.js";
import {
  isRetired,
  type Member,
  type NodeDescription,
  PROTOCOL_VERSION,
  type Retirement,
  type SourceOffer,
  type View,
} from "../cluster/member.js";
import { hasPredecessor } from "../cluster/membership/replacements.js";
import { decodeMembers, MEMBERS_STATE_KEY } from "../cluster/membership/stored-members.js";
import { restrictedNamesakes } from "../cluster/namesakes.js";
import { type Protocol, protocolWith } from "../cluster/protocol.js";
import { epochOf } from "../credentials/cluster-file.js";
import type { QueryPlan } from "../engine/plan.js";
import { openThreadPool } from "../executor/open-thread-pool.js";
import { type ScanHeader, SEMANTICS_VERSION } from "../job/manifest.js";
import { type Note, noteOf } from "../job/note.js";
import type { JobStatus } from "../job/status.js";
import { watchSharedSources } from "../planner/finding/shared-source-watch.js";
import { standInDuty } from "../planner/finding/stand-ins.js";
import { planningPorts } from "../planner/planning-ports.js";
import type { Log } from "../ports/log.js";
import { DIALED_SELF, type PeerNetwork } from "../ports/peer-network.js";
import type { Store } from "../ports/store.js";
import { processClock, processRandom } from "../runtime/clock.js";
import { cpuShortageTest } from "../runtime/cpu-wait.js";
import { defaultMemoryBytes } from "../runtime/memory-size.js";
import { shareThreadSettings } from "../runtime/thread-settings.js";
import { sourceTypeOf } from "../sources/catalog/source-types.js";
import { JOURNAL } from "../sources/journal/journal-name.js";
import { LACKS_CREDENTIALS } from "../transport/libp2p/dial-problem.js";
import { type Identity, identityCreatedMs, nextIncarnation } from "../transport/libp2p/identity.js";
import { meteredExchange, meteredExecutor, meteredSmallQueries } from "./adapters/metrics/metered-ports.js";
import { NodeMetrics } from "./adapters/metrics/node-metrics.js";
import { NodeAlerts, type NodeAlertsOptions } from "./alerts/node-alerts.js";
import { ClockSkew } from "./clock-skew.js";
import type { Connections, Running } from "./connections.js";
import { saveRetirement } from "./data-dir/retired-node.js";
import { NodeDriver } from "./driver/node-driver.js";
import { FirstCall } from "./first-call.js";
import { Journal, startJournal } from "./journal.js";
import { readMetricsFile } from "./log-metrics/metrics-file.js";
import { budgetBytesOf, MemoryBudget } from "./memory-budget.js";
import { type Catalogs, openCatalogs } from "./open-catalogs.js";
import { type DataDir, openDataDir } from "./open-data-dir.js";
import { openListeners } from "./open-listeners.js";
import { openUplinks } from "./open-uplinks.js";
import { OutOfMemoryGuard } from "./out-of-memory-guard.js";
import { startQueue } from "./queue/start-queue.js";
import { beginEpoch } from "./security/begin-epoch.js";
import { Revocations } from "./security/revocations.js";
import type { Trust } from "./security/trust.js";
import { Seeds } from "./seeds.js";
import { serveClients } from "./serve-clients.js";
import { checkSources } from "./settings/check-sources.js";
import { ConfigError, type NodeConfig, refusePrivateSources } from "./settings/config.js";
import { provisionedClusterFile } from "./settings/credentials.js";
import { disabledSkipsOf } from "./settings/disabled-skips.js";
import { advertised, type Listeners } from "./settings/listeners.js";
import { partLimits } from "./settings/part-size.js";
import { resultLimit, retentionLimits } from "./settings/result-cap.js";
import { withHandlers } from "./side-channel.js";
import type { SmallPorts } from "./small/small-ports.js";
import { SmallQueries } from "./small/small-queries.js";
import type { SmallService } from "./small/small-service.js";
import { Twins, twinNotes } from "./twins.js";
import { watchedExchange } from "./watched-exchange.js";

export interface RunningNode {
  readonly self: NodeDescription;
  /** The credentials of the new cluster, if this startup created one. */
  readonly founded: Trust | undefined;
  /** Resolves when the node is retired. The caller must then stop it. */
  readonly retired: Promise<Retirement>;
  /** Shuts down gracefully. Idempotent. */
  stop(): Promise<void>;
  /** Applies new source settings; other settings need a restart. Throws a {@link ConfigError}. */
  reload(config: Pick<NodeConfig, "sources" | "followLinks" | "keep" | "metricsFile">): void;
}

/**
 * Starts a node and resolves when its listeners are open. On failure, closes whatever was opened and throws a
 * ConfigError, a DataDirLockedError or the listener's error. `onUnusable` is called if the running node must exit
 * immediately, without a graceful shutdown.
 */
export async function startNode(
  config: NodeConfig,
  listeners: Listeners,
  log: Log,
  onUnusable: (error: ConfigError) => void,
): Promise<RunningNode> {
  const closers: (() => unknown)[] = [];
  const closeAll = async (): Promise<void> => {
    for (const close of closers.splice(0).reverse()) await close();
  };
  try {
    let onRetired: (retirement: Retirement) => void = () => undefined;
    const retired = new Promise<Retirement>((resolve) => {
      onRetired = resolve;
    });
    const { self, founded, reload } = await assemble(config, listeners, log, closers, { onRetired, onUnusable });
    let stopping: Promise<void> | undefined;
    return {
      self,
      founded,
      retired,
      reload,
      stop: () => {
        stopping ??= closeAll();
        return stopping;
      },
    };
  } catch (error) {
    await closeAll();
    throw error;
  }
}

/** Callbacks for the reasons, other than signals, why a node must exit. */
type ExitHandlers = Pick<Running, "onRetired" | "onUnusable">;

/** Opens the node's components in order, adding a cleanup function to `closers` for each. */
async function assemble(
  config: NodeConfig,
  wanted: Listeners,
  log: Log,
  closers: (() => unknown)[],
  { onRetired, onUnusable }: ExitHandlers,
): Promise<Pick<RunningNode, "self" | "founded" | "reload">> {
  checkSources(config.sources);
  const memoryBytes = config.memoryBytes ?? defaultMemoryBytes();
  shareThreadSettings(memoryBytes, disabledSkipsOf(process.env));
  const opened = await openDataDir(config, log, closers);
  const { store, identity, name, trust, isFounder, enrollment } = opened;
  const connections = await connect(config, wanted, opened, (): string => self.grpc, closers);
  const { network, memberCheck, bound } = connections;
  const executor = openThreadPool(config, log);
  closers.push(() => executor.close());
  const catalogs = await openCatalogs({ ...config, keep: connections.configure(config) }, opened, closers);
  const { files, kept, catalog: sources, kubernetes, logMetrics } = catalogs;
  const self = { ...(await describeSelf(config, opened, bound, executor.threads)), ...kubernetes?.description };
  const metrics = new NodeMetrics(packageVersion(), () => store.diskUse(), kept, logMetrics);
  metrics.watchCaches(() => files.cacheSizes());
  const discovery = new Seeds(enrollment ? { ...config, join: [], peersFile: undefined } : config, log);
  await discovery.register(self, formerMembers(store, identity));
  const seeds = discovery.current;
  // Queries must never skip a successor: its predecessor's logs were required.
  const mayBeSkipped = seeds.length > 0 && !config.replaceDead;
  const firstCall = new FirstCall(store, mayBeSkipped, () => driver.updateDescription({ isUntried: false }));
  const later = { node: (): NodeDriver => driver, small: (): SmallService => small };
  const planOf = (header: ScanHeader): QueryPlan => planning.planner.planOfHeader(header);
  const watch = watchOf(firstCall, later.node);
  const exchange = connections.exchangeWith({ ...opened, vet: (asked) => executor.vet(asked), planOf }, watch.onMissed);
  const watched = watchedExchange(exchange, watch);
  const planning = planningPorts(self, { sources, exchange: watched, store, clock: processClock });
  const shared = { clock: processClock, network, store, protocol: protocolOf(config), trust, log };
  const { revocations, clocks, alerts } = openSideChannels({ ...shared, ...later }, config);
  closers.push(clocks.start());
  const peerNetwork = watchDials(alerts.network, firstCall, log, onUnusable);
  const jobGuard = new OutOfMemoryGuard(config.dataDir, name, log);
  const memory = new MemoryBudget(budgetBytesOf(memoryBytes), { clock: processClock, log });
  closers.push(() => jobGuard.close(), memory.start());
  const ports = {
    ...{ clock: processClock, random: processRandom, peerNetwork, store, ...planning },
    exchange: meteredExchange(watched, metrics),
    ...{ ...(memberCheck && { memberCheck }), jobGuard, log, pseudonymKeyOf: opened.pseudonymKeyOf },
    executor: meteredExecutor(executor, metrics),
    newFileCount: (): number => files.thread.newFileCount,
    isShortOfMemory: (): boolean => memory.isExceeded,
    isShortOfCpu: cpuShortageTest(),
  };
  const settings = {
    self: firstCall.isUntried ? { ...self, isUntried: true } : self,
    ...clusterSettings(config, seeds, trust, clocks),
    ...{ protocol: shared.protocol, scanSlots: executor.threads, isDurable: true },
    onDuplicateIdentity: (record: NodeDescription): void => twins.check(record),
    onJobEnd: (id: JobId) => driver.status(id, (status) => status && journal.ended(status)),
    onRetired: (retirement: Retirement) => {
      saveRetirement(config.dataDir, retirement);
      // As soon as this node has left, a stand-in serves its logs from the destination.
      void kept.flush().then(() => onRetired(retirement));
    },
  };
  const [journal, driver] = [new Journal(log), new NodeDriver(ports, settings)];
  const small = addSmallQueries(driver, { ...ports, secret: () => trust?.file.issuerKey ?? "" }, journal, metrics);
  const twins = new Twins({ ...opened, self, dataDir: config.dataDir, node: driver, onUnusable });
  connections.serveTwins(twins);
  driver.start();
  trust?.onRenewed(beginEpoch(trust, driver, log));
  const stopDiscovery = discovery.follow(self, (changed) => driver.join(changed));
  closers.push(() => {
    connections.reportNotServing();
    return Promise.all([stopDiscovery(), new Promise<void>((resolve) => driver.stop(resolve))]);
  });
  alerts.start();
  closers.push(() => alerts.stop(), watchSharedSources(driver, files, watched, processClock));
  kept.expireAbsentNodes(() => (driver.isReady() ? standInDuty(driver.view()) : undefined));
  kept.hasPredecessor = () => enrollment?.hasPredecessor ?? hasPredecessor(self, driver.view().members);
  kubernetes?.retireDeletedNodes(driver);
  closers.push(startJournal(journal, driver, store.diskUse.bind(store)), twins.start());
  const running = { ...opened, ...catalogs, ...shared, ...planning, driver, small, alerts, clocks, revocations };
  await serveClients({ ...running, ...settings, config, metrics, connections, memory, onUnusable }, closers);
  if (config.queue !== undefined) closers.push(startQueue(config.queue, driver, small, opened, log));
  return { self, founded: isFounder ? trust : undefined, reload: reloader(config, connections, catalogs, driver) };
}

const connect = (
  config: NodeConfig,
  wanted: Listeners,
  opened: DataDir,
  advertisedGrpc: () => string,
  closers: (() => unknown)[],
): Promise<Connections> =>
  opened.enrollment
    ? openUplinks(config, opened.enrollment, opened, closers)
    : openListeners(
        wanted,
        { ...opened, kubernetes: config.kubernetes, insecure: config.insecure },
        advertisedGrpc,
        closers,
      );

const watchOf = (firstCall: FirstCall, driver: () => NodeDriver): Parameters<typeof watchedExchange>[1] => ({
  clock: processClock,
  view: () => driver().view(),
  onMissed: ({ id }) => driver().reach.take({ kind: "missed", member: id }),
  onCalled: () => firstCall.called(),
});

function addSmallQueries(
  node: NodeDriver,
  ports: Omit<SmallPorts, "driver">,
  journal: Journal,
  metrics: NodeMetrics,
): SmallService & Pick<SmallQueries, "load" | "admitJob"> {
  const onEnded = (status: JobStatus): void => journal.ended(status);
  const small = node.withSmallQueries((driver) => new SmallQueries({ ...ports, driver, onEnded }));
  metrics.watchQueries(small);
  return { ...meteredSmallQueries(small, metrics), load: () => small.load(), admitJob: small.admitJob.bind(small) };
}

/** Returns the other members of this node's previous run, or undefined on its first start. */
function formerMembers(store: Pick<Store, "getState">, self: Identity): readonly Member[] | undefined {
  const stored = store.getState(MEMBERS_STATE_KEY);
  return stored && decodeMembers(stored).filter((member) => member.id !== self.id && !isRetired(member));
}

/** Each protocol outside the driver wraps the network of the previous one, so the driver uses that of `alerts`. */
function openSideChannels(
  options: Omit<NodeAlertsOptions, "clocks" | "proxyReceivers">,
  { proxyReceivers }: NodeConfig,
) {
  const { trust, network, clock } = options;
  const revocations = trust && new Revocations(trust, network, clock);
  const clocks = new ClockSkew(revocations?.network ?? network, clock);
  return {
    revocations,
    clocks,
    alerts: new NodeAlerts({ ...options, proxyReceivers, network: clocks.network, clocks }),
  };
}

const reloader =
  (
    config: NodeConfig,
    connections: Connections,
    { files, kept, logMetrics }: Catalogs,
    driver: NodeDriver,
  ): RunningNode["reload"] =>
  ({ sources, followLinks, keep, metricsFile }) => {
    if (config.ephemeral) refusePrivateSources(sources);
    checkSources(sources);
    const metrics = readMetricsFile({ metricsFile, sources });
    const keeping = connections.configure({ sources, keep });
    files.offer(sources, followLinks);
    kept.configure(keeping);
    void logMetrics.define(metrics);
    driver.updateDescription({ sources: offersOf({ sources, keep }) });
  };

/** Logs failed dials. A new node that is refused for lack of credentials exits rather than serve only its own logs. */
const watchDials = (
  network: PeerNetwork,
  firstCall: FirstCall,
  log: Log,
  onUnusable: ExitHandlers["onUnusable"],
): PeerNetwork =>
  withHandlers(network, (handlers) => ({
    onDialFailed: (address, reason) => {
      if (reason === LACKS_CREDENTIALS && firstCall.isUntried) {
        onUnusable(new ConfigError("refused", `cannot join ${address}: ${reason}`));
      }
      if (reason !== DIALED_SELF) log.warn({ address, reason }, "Cannot connect; retrying");
      handlers.onDialFailed(address, reason);
    },
  }));

const clusterSettings = (
  config: NodeConfig,
  seeds: readonly string[],
  trust: Trust | undefined,
  clocks: ClockSkew,
) => ({
  seeds,
  ...(trust && { cluster: trust.cluster, epoch: epochOf(trust.file), mayHavePeers: mayHavePeers(config, trust) }),
  ...(config.backWithinMs === undefined ? {} : { backWithinMs: config.backWithinMs }),
  clusterNotes: (view: View) => [
    ...clocks.notes(view),
    ...twinNotes(view),
    ...namesakeNotes(view),
    ...(config.restricted ? [OWN_LOGS_NOTE] : []),
    ...(trust && seeds.length > 0 ? noteIfAlone(view) : []),
  ],
});

/** Other nodes may exist if the credentials were created elsewhere, or if a peer has connected with them before. */
const mayHavePeers = (config: NodeConfig, { firstSeen }: Trust): boolean =>
  provisionedClusterFile(config) !== undefined || Object.keys(firstSeen.times).length > 0;

const OWN_LOGS_NOTE = noteOf(
  "node-alone",
  "This is a restricted node, so the result covers only its own logs. To query the cluster, use logmr login.",
);

function namesakeNotes({ members }: View): readonly Note[] {
  const names = [...new Set(restrictedNamesakes(members).map(({ name }) => name))];
  const text = `A restricted node and another member share the name ${nameList(names)}, so _node cannot tell their rows apart; run logmr doctor.`;
  return names.length === 0 ? [] : [noteOf("duplicate-name", text)];
}

const noteIfAlone = ({ members }: View): readonly Note[] =>
  members.length > 1
    ? []
    : [
        noteOf(
          "node-alone",
          "This node has not connected to any other member yet, so the result covers only its own logs.",
        ),
      ];

const protocolOf = ({ goneAfterMs, partBytes, maxResultBytes, maxJobs, memoryBytes }: NodeConfig): Protocol =>
  protocolWith({
    ...(goneAfterMs === undefined ? {} : { goneAfterMs }),
    ...partLimits(partBytes),
    ...resultLimit(maxResultBytes),
    ...retentionLimits(memoryBytes),
    ...(maxJobs === undefined ? {} : { jobsPerUser: maxJobs }),
  });

const offersOf = ({
  sources,
  keep: { rules, destination },
}: Pick<NodeConfig, "sources" | "keep">): readonly SourceOffer[] =>
  sources.map((source) => ({
    name: source.name,
    shared: source.shared,
    ...("location" in source && sourceTypeOf(source.location)?.isRemote === true && { isRemote: true }),
    ...("location" in source && source.location.startsWith(JOURNAL) && { isJournal: true }),
    ...(destination !== undefined &&
      rules.some((rule) => rule.source === source.name) && { keptIn: digestOf(destination).slice(0, 16) }),
  }));

const describeSelf = async (
  config: NodeConfig,
  { identity, name, store, log }: DataDir,
  bound: Listeners,
  threads: number,
): Promise<NodeDescription> => ({
  id: identity.id,
  name,
  incarnation: nextIncarnation(config.dataDir),
  ...(config.restricted
    ? bound
    : await advertised(bound, config, {
        formerPeers: formerMembers(store, identity)?.map(({ listen }) => listen) ?? [],
        log,
      })),
  threads,
  zone: config.zone,
  sources: offersOf(config),
  protocolVersion: PROTOCOL_VERSION,
  semanticsVersion: SEMANTICS_VERSION,
  ...(config.allowCode && { allowsCode: true }),
  version: packageVersion(),
  createdMs: identityCreatedMs(config.dataDir),
  ...(config.ephemeral && { ephemeral: true }),
  ...(config.replaceDead && { replacesDead: true }),
});
