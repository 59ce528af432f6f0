/** Follows each failed call to its callee, and finds the line in which the callee shows why. A silent callee gets its address. */

import { groupBy, groupsOf } from "../../base/group-by.js";
import { nameList } from "../../base/name-list.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { type FailedCall, isUnanswered } from "../calls/failed-calls.js";
import type { LifeEvent } from "../calls/lifecycle.js";
import { isProxyName, SQL_SERVER } from "../calls/servers.js";
import type { Callee, Topology } from "../calls/topology.js";
import type { UndatedLine } from "../calls/undated-lines.js";
import type { Services, Writer } from "../failures/services.js";
import type { Failure, Step, Suspect } from "./chain-model.js";
import { isStray, MIN_SOLE_COUNT } from "./group-failures.js";
import { mentions, sharesPhrase } from "./quotations.js";

const MAX_SERVICES = 30;
/** A callee stops at most this long before the first call to it fails, and a crash is noticed sooner. */
export const STOP_LEAD_MS = MINUTE_MS;
const CRASH_LEAD_MS = 10_000;
/** A callee may log its failure this much later than its caller. */
export const LAG_MS = 5000;
/** A failure within this time of a start is due to that start. */
const STARTUP_MS = MINUTE_MS;
/** Fewer errors are not enough to explain a proxy's, unless they immediately precede those. */
const MIN_EXPLAINING = 3;

/** What the logs say about the beginning of an incident. */
export interface Scene {
  readonly services: Services;
  readonly topology: Topology;
  /** Those that show best why their service failed are first. */
  readonly failures: readonly Failure[];
  /** Records that are new or more frequent, but not a failure in themselves: rare errors and warnings, and other levels. */
  readonly remarks: readonly Remark[];
  readonly life: readonly LifeEvent[];
  readonly undated: readonly UndatedLine[];
  /** The last record of each kind in each file. */
  readonly activity: readonly (Writer & { readonly lastMs: number })[];
  /** A start before this time is that of the logs. */
  readonly settledMs: number;
}

export interface Remark extends Step {
  readonly isTrouble: boolean;
  readonly hasRisen: boolean;
  /** The records of its kind during the incident. */
  readonly count: number;
}

type Caller = Failure & { readonly call: FailedCall };

/** A callee, with the record that shows its failure. */
interface Link {
  readonly caller: Caller;
  readonly failure: Failure;
}

/** Returns one suspect for each service that failed or was called. */
export function suspectsOf(scene: Scene): readonly Suspect[] {
  const { failures, topology } = scene;
  const firsts = groupsOf(failures, ({ service }) => service).slice(0, MAX_SERVICES);
  const callers = firsts.flatMap(([first]) => (hasCall(first) ? first : []));
  const links = groupBy(
    callers.toSorted(byDirectness).flatMap((caller) => linkOf(caller, scene) ?? []),
    ({ failure }) => failure.service,
  );
  const own = new Map(firsts.map(([first]) => [first.service, first]));
  for (const [service, [{ failure }]] of links) {
    // A service that reports a failed call of its own has only passed the failure on.
    if (!callers.some((one) => one.service === service && isLinked(one, links))) own.set(service, failure);
  }
  return [...own.values()].map((failure) => ({
    ...failure,
    callers: links.get(failure.service)?.map(({ caller }) => caller) ?? [],
    isServer: topology.isServer(failure.service) || (failure.reported !== undefined && isToServer(failure, links)),
    isProxy: failure.call?.isUpstream ?? (isProxyName(failure.service) && !failure.exception && !failure.reported),
    start: failure.reported ? undefined : startBefore(failure, scene),
  }));
}

/** A proxy may repeat the errors of an application, whose own record is the better one to show. */
const byDirectness = (left: Failure, right: Failure): number =>
  Number(isProxyName(left.service)) - Number(isProxyName(right.service)) || right.count - left.count;
const hasCall = (failure: Failure): failure is Caller => failure.call !== undefined;
type Links = ReadonlyMap<string, readonly Link[]>;
const isLinked = (one: Caller, links: Links): boolean =>
  !one.call.isUpstream && [...links.values()].flat().some(({ caller }) => caller === one);
const isToServer = ({ service }: Failure, links: Links): boolean =>
  links.get(service)?.some(({ caller }) => caller.call.server !== undefined) === true;

function startBefore(failure: Failure, { life, services, settledMs }: Scene): Step | undefined {
  const earliestMs = Math.max(settledMs, failure.timeMs - STARTUP_MS);
  return life.findLast(
    (one) =>
      one.kind === "start" &&
      one.service === failure.service &&
      services.instanceOf(one) === services.instanceOf(failure) &&
      one.timeMs > earliestMs &&
      one.timeMs <= failure.timeMs,
  );
}

/** Returns the callee that all of a caller's addresses belong to, or else the service that its error names. */
export function calleeOf(caller: Failure, topology: Topology): Callee | undefined {
  const { service, call, addresses } = caller;
  if (call === undefined) return undefined;
  const [first, ...others] = (addresses.length > 0 ? addresses : [undefined]).map((address) =>
    topology.calleeOf(service, { ...call, address }),
  );
  if (first !== undefined && others.every((one) => one?.service === first.service))
    return others.every((one) => one?.instance === first.instance) ? first : { service: first.service };
  if (caller.isRequest || call.isUpstream || (call.server ?? call.address) !== undefined) return undefined;
  const [named, ...more] = topology.names.filter((name) => name !== service && mentions(caller, name));
  return named === undefined || more.length > 0 ? undefined : { service: named };
}

function linkOf(caller: Caller, scene: Scene): Link | undefined {
  const { topology, failures, life } = scene;
  const callee = calleeOf(caller, topology);
  // Any application may be behind a proxy.
  const mayBeCallee = (writer: Writer): boolean =>
    callee === undefined
      ? caller.call.isUpstream && writer.service !== caller.service && !topology.isServer(writer.service)
      : topology.includes(callee, writer);
  // An instance that goes on logging is not the one that stopped answering, whatever rare error it had just then.
  const isBystander = (step: Step): boolean =>
    callee === undefined && isUnanswered(caller.call) && outlives(step, scene);
  const own = failures
    .filter((one) => !one.isRequest && (mayBeCallee(one) || isOfAll(one, callee)))
    .filter((one) => one.count >= MIN_EXPLAINING || !isBystander(one));
  const error = own.find((one) => sharesPhrase(one, caller)) ?? own.find((one) => explains(one, caller));
  // Without an address, the rules decide which of several applications failed first.
  if (error !== undefined) return callee || isStray(error, caller) ? { caller, failure: error } : undefined;
  const hasRecovered = life.some(
    (one) => one.kind === "start" && mayBeCallee(one) && one.timeMs >= caller.lastMs - LAG_MS,
  );
  const isOutlasted = (one: Failure): boolean =>
    !one.isRequest && !one.call?.isUpstream && one.count >= MIN_EXPLAINING && one.lastMs > caller.lastMs;
  // The calls only failed during a restart, and something else has failed since.
  if (caller.call.isUpstream && hasRecovered && failures.some(isOutlasted)) return undefined;
  const remarks = scene.remarks.filter((one) => one.hasRisen || !isBystander(one));
  const failure = witnessOf(caller, mayBeCallee, { ...scene, remarks }) ?? silentCallee(caller, callee);
  return failure && { caller, failure };
}

/** Whether the file of a record has much later ones, although its program neither stopped nor started again. */
function outlives(step: Step, { activity, life, services }: Scene): boolean {
  const isOwn = (one: Writer): boolean =>
    one.service === step.service && services.instanceOf(one) === services.instanceOf(step);
  const goesOn = activity.some(
    ({ path, node, lastMs }) => path === step.path && node === step.node && lastMs > step.timeMs + CRASH_LEAD_MS,
  );
  return goesOn && !life.some((one) => isOwn(one) && one.timeMs >= step.timeMs);
}

/** The record of a failure that several instances have may be that of any. */
const isOfAll = ({ service, instance, count }: Failure, callee: Callee | undefined): boolean =>
  service === callee?.service && instance === undefined && count >= MIN_SOLE_COUNT;

export const isJustBefore = ({ timeMs }: Pick<Step, "timeMs">, caller: Failure, leadMs: number): boolean =>
  timeMs >= caller.timeMs - leadMs && timeMs <= caller.timeMs + LAG_MS;

const explains = (error: Failure, caller: Caller): boolean =>
  (error.count >= MIN_EXPLAINING && !isStray(error, caller)) ||
  (!error.hasBackground && isJustBefore(error, caller, CRASH_LEAD_MS));

/** Returns the line with which the callee stopped, or that the caller quotes, or a warning that began with the failed calls. */
function witnessOf(caller: Caller, isCallee: (writer: Writer) => boolean, scene: Scene): Failure | undefined {
  const { services } = scene;
  const life = scene.life.filter(isCallee);
  const isDown = (stop: LifeEvent): boolean =>
    stop.kind === "stop" &&
    isJustBefore(stop, caller, STOP_LEAD_MS) &&
    !life.some(
      (one) => one.kind === "start" && one.path === stop.path && one.offset > stop.offset && one.timeMs < caller.timeMs,
    );
  const stops = isUnanswered(caller.call) ? life.filter(isDown) : [];
  const remarks = scene.remarks.filter(isCallee);
  // A call to a blocked server fails only when its timeout has passed.
  const leadMs = caller.call.outcome === "timeout" && caller.call.server ? STOP_LEAD_MS : CRASH_LEAD_MS;
  const timely = remarks.filter((one) => one.isTrouble && isJustBefore(one, caller, leadMs));
  const witness =
    stops[0] ??
    remarks.find((one) => (one.isTrouble || one.hasRisen) && !caller.isRequest && sharesPhrase(one, caller)) ??
    timely.find(({ hasRisen, count }) =>
      caller.call.outcome === "rejected"
        ? count >= MIN_EXPLAINING && !caller.isRequest
        : !caller.isRequest || !hasRisen,
    );
  if (witness === undefined) return undefined;
  const instance = services.instanceOf(witness);
  const isSole = [...stops, ...timely].every((one) => services.instanceOf(one) === instance);
  return failureAt({ ...witness, instance: isSole ? instance : undefined }, caller);
}

/** The step keeps the record of the caller. A full pool or a bare status does not show that the callee failed. */
function silentCallee(caller: Caller, callee: Callee | undefined): Failure | undefined {
  const { outcome, server, isUpstream } = caller.call;
  const product = server === SQL_SERVER ? undefined : server?.name;
  const name =
    callee?.instance ?? (isUpstream || server || caller.addresses[0] ? callee?.service : undefined) ?? product;
  const unnamed = isUpstream && !caller.isRequest ? `the upstream of ${caller.service}` : undefined;
  const service = nameList(caller.addresses) || name || unnamed;
  if (service === undefined || outcome === "exhausted") return undefined;
  const reported = { from: caller.service, outcome };
  const { exception, isNew } = caller;
  const step = { ...caller, service, instance: name === service ? undefined : name, reported };
  return { ...failureAt(step, caller), exception, isNew };
}

const failureAt = (step: Step, { count, lastMs, addresses }: Failure): Failure => ({
  ...step,
  pattern: step.message,
  headline: step.message,
  call: undefined,
  isRequest: false,
  isNew: false,
  hasBackground: false,
  count,
  lastMs,
  addresses,
});
