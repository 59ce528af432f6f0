/**
 * A full node's side of the links. It decides which links stay open, and keeps the member records of restricted nodes in step with
 * them. This is a sans-IO state machine: the time and the view are arguments, and effects are returned. `Link` is the driver's handle.
 */

import { assert } from "../../base/assert.js";
import { canonicalJson } from "../../base/canonical-json.js";
import { getOrCreate } from "../../base/get-or-create.js";
import type { NodeId } from "../../base/ids.js";
import { fullView, type Member, memberIn, type View } from "../member.js";
import { replaces } from "../membership/member-table.js";
import type { LinkChanges } from "../membership/membership-events.js";
import { isPlaced } from "../placement/ring.js";
import { Allowance } from "./allowance.js";
import { directoryFor, directoryKeyOf } from "./directory.js";
import {
  type CertifiedNode,
  type GatewayMessage,
  LAST_CHANCE_MS,
  type LinkStatus,
  SILENCE_MS,
} from "./link-messages.js";
import { linkedRecord, memberObjection, processTagOf } from "./restricted-records.js";

const CHECK_MS = { linked: 250, unused: 2_000, afterChange: 20 };
/** Each new record is gossiped, and changes the view of every full node. */
const RECORDS = { burst: 20, refillMs: 5_000 };
/** Queries wait for each restart that is announced. */
const RESTARTS = { burst: 5, refillMs: 600_000 };

export type GatewayInput<Link> =
  | { readonly kind: "opened"; readonly link: Link; readonly node: CertifiedNode }
  /** `host` is where the link comes from. */
  | { readonly kind: "status"; readonly link: Link; readonly status: LinkStatus; readonly host: string }
  /** The link has closed, for any reason. */
  | { readonly kind: "closed"; readonly link: Link }
  | { readonly kind: "close-all"; readonly reason: string }
  /** Due at `dueMs`. */
  | { readonly kind: "tick" };

/** `refused`: the node cannot be a member now. `replaced`: the same process has a newer link. */
export type CloseCause = "refused" | "replaced" | "unavailable";

export type GatewayEffect<Link> =
  | { readonly kind: "send"; readonly link: Link; readonly message: GatewayMessage }
  | { readonly kind: "close"; readonly link: Link; readonly cause: CloseCause; readonly reason: string }
  /** Pass these to membership. */
  | ({ readonly kind: "update" } & LinkChanges);

interface Session<Link> {
  readonly link: Link;
  readonly node: CertifiedNode;
  /** Undefined until the node has sent one. */
  status: LinkStatus | undefined;
  /** The key of the last directory that was sent. */
  directory: string;
  isAccepted: boolean;
}

export class GatewayCore<Link> {
  /** When the next tick is due, on the monotonic clock. */
  dueMs = 0;
  readonly #sessions = new Map<Link, Session<Link>>();
  /** The session of each node, once it has sent a status. */
  readonly #linked = new Map<string, Session<Link>>();
  /** The sessions that owe a status. */
  readonly #challenged = new Map<Session<Link>, { readonly untilMs: number; readonly isLastChance: boolean }>();
  /** They outlive the links, because a node could otherwise reconnect for more. */
  readonly #limits = new Map<NodeId, Record<"records" | "restarts", Allowance>>();
  /** The view against which the links were last checked. Undefined if they have changed since. */
  #checked: View | undefined;
  #nowMs = 0;
  #effects: GatewayEffect<Link>[] = [];

  /** Returns the link over which calls reach a node. */
  linkOf(id: string): Link | undefined {
    return this.#linked.get(id)?.link;
  }

  /** Handles one input and returns effects to apply in order. `view` is undefined until the node has a member list, which says who is retired. */
  step(nowMs: number, view: View | undefined, input: GatewayInput<Link>): readonly GatewayEffect<Link>[] {
    this.#nowMs = nowMs;
    this.#effects = [];
    if (input.kind === "tick") this.#onTick(view);
    else if (input.kind === "closed") this.#forget(input.link);
    else if (input.kind === "close-all")
      for (const link of this.#sessions.keys()) this.#close(link, "unavailable", input.reason);
    else if (view === undefined) this.#close(input.link, "unavailable", "the node is starting or shutting down");
    else if (input.kind === "opened") this.#onOpened(view, input.link, input.node);
    else this.#onStatus(view, input);
    return this.#effects;
  }

  #onOpened(view: View, link: Link, node: CertifiedNode): void {
    const session: Session<Link> = { link, node, status: undefined, directory: "", isAccepted: false };
    this.#sessions.set(link, session);
    if (this.#refuse(view, session)) return;
    this.#sendDirectory(view, session, directoryKeyOf(view));
    this.#challenge(session, 0);
  }

  #onStatus(view: View, { link, status, host }: Extract<GatewayInput<Link>, { kind: "status" }>): void {
    const session = this.#sessions.get(link);
    if (session === undefined) return;
    const { node } = session;
    const other = this.#linked.get(node.id);
    const isTwin = other !== undefined && other.status?.process !== status.process;
    // After a reboot, the old link stays silent and is closed.
    if (isTwin) this.#challenge(other, 0, host);
    const isTaken = isTwin || (other === undefined && isLinkedElsewhere(view, node, status));
    if (isTaken) {
      this.#close(link, "refused", twinObjection(node));
      return;
    }
    const isNews = this.#challenged.delete(session) || status.incarnation !== session.status?.incarnation;
    session.status = status;
    if (other !== undefined && other !== session)
      this.#close(other.link, "replaced", "a newer link has replaced this one");
    this.#linked.set(node.id, session);
    // The link may close before the next check.
    if (status.returnMs !== undefined) this.#update(this.#newRecordsOf(view, session), []);
    if (isNews) this.#checkSoon();
  }

  #onTick(view: View | undefined): void {
    for (const [session, { untilMs, isLastChance }] of this.#challenged) {
      if (this.#nowMs < untilMs) continue;
      if (isLastChance) this.#close(session.link, "unavailable", "the node did not answer in time");
      else this.#challenged.set(session, { untilMs: this.#nowMs + LAST_CHANCE_MS, isLastChance: true });
    }
    const isUsed = this.#sessions.size > 0 || (view !== undefined && fullView(view) !== view);
    this.dueMs = this.#nowMs + (isUsed || view === undefined ? CHECK_MS.linked : CHECK_MS.unused);
    if (view === undefined || view === this.#checked) return;
    this.#checked = view;
    if (!isUsed) return;
    const directory = directoryKeyOf(view);
    const sessions = [...this.#linked.values()].filter((session) => !this.#refuse(view, session));
    for (const session of sessions) this.#sendDirectory(view, session, directory);
    const records = sessions.flatMap((session) => this.#newRecordsOf(view, session));
    const unlinked = view.members.filter((member) => this.#isUnlinked(view, member)).map(({ id }) => id);
    this.#update(records, unlinked);
  }

  /** Changes are batched, because each new view costs time in proportion to the members. */
  #checkSoon(): void {
    if (this.#checked !== undefined) this.dueMs = this.#nowMs + CHECK_MS.afterChange + this.#linked.size;
    this.#checked = undefined;
  }

  /** Closes the link and returns true if its node may not be a member. */
  #refuse(view: View, { link, node }: Session<Link>): boolean {
    const retirement = memberIn(view, node.id)?.retired;
    if (retirement !== undefined) this.#send(link, { kind: "retired", retirement });
    const objection = memberObjection(view, node);
    if (objection !== undefined) this.#close(link, "refused", objection);
    return objection !== undefined;
  }

  /** Returns the record to publish, if any. A node that the cluster holds for failed or elsewhere is challenged instead. */
  #newRecordsOf(view: View, session: Session<Link>): readonly Member[] {
    const { link, node, status } = session;
    assert(status !== undefined, "a linked node has sent a status");
    const record = linkedRecord(node, status, selfIn(view), view);
    const known = memberIn(view, node.id);
    if (known === undefined || replaces(record, known)) return this.#withinLimits(record);
    if (record.state !== "alive") return [];
    const isListed = known.state === "alive" && known.restricted?.gateways.includes(view.self);
    // A full node may have started to keep one of the sources.
    const isStale = canonicalJson(known.sources) !== canonicalJson(record.sources);
    // Two processes have linked to different gateways, as during a partition. The one with the older record gives way.
    if (isLinkedElsewhere(view, node, status)) this.#close(link, "refused", twinObjection(node));
    else if (!isListed || isStale || isOfOther(known, status)) this.#challenge(session, known.incarnation);
    else if (!session.isAccepted) {
      session.isAccepted = true;
      this.#send(link, { kind: "accepted" });
    }
    return [];
  }

  #withinLimits(record: Member): readonly Member[] {
    const limits = getOrCreate(this.#limits, record.id, () => ({
      records: new Allowance(RECORDS),
      restarts: new Allowance(RESTARTS),
    }));
    if (!limits.records.take(this.#nowMs)) {
      this.#checked = undefined;
      return [];
    }
    const { away, ...unannounced } = record;
    return [away === undefined || limits.restarts.take(this.#nowMs) ? record : unannounced];
  }

  /** Whether a restricted member has lost its link to this node, or all its gateways. It refutes that through any link. */
  #isUnlinked(view: View, member: Member): boolean {
    if (member.restricted === undefined || !isPlaced(member) || this.#linked.has(member.id)) return false;
    const { gateways } = member.restricted;
    return gateways.includes(view.self) || !isAnyPlaced(view, gateways);
  }

  #sendDirectory(view: View, session: Session<Link>, key: string): void {
    if (session.directory === key) return;
    session.directory = key;
    this.#send(session.link, { kind: "directory", directory: directoryFor(session.node, selfIn(view), view) });
  }

  /** Requests a status with a higher incarnation, unless one is awaited already. */
  #challenge(session: Session<Link>, incarnation: number, twin = ""): void {
    if (this.#challenged.has(session)) return;
    this.#challenged.set(session, { untilMs: this.#nowMs + SILENCE_MS - LAST_CHANCE_MS, isLastChance: false });
    this.#send(session.link, { kind: "challenge", incarnation, twin });
  }

  #send(link: Link, message: GatewayMessage): void {
    this.#effects.push({ kind: "send", link, message });
  }

  #update(records: readonly Member[], unlinked: readonly NodeId[]): void {
    if (records.length + unlinked.length > 0) this.#effects.push({ kind: "update", records, unlinked });
  }

  #close(link: Link, cause: CloseCause, reason: string): void {
    this.#effects.push({ kind: "close", link, cause, reason });
    this.#forget(link);
  }

  #forget(link: Link): void {
    const session = this.#sessions.get(link);
    if (session === undefined) return;
    this.#sessions.delete(link);
    this.#challenged.delete(session);
    if (this.#linked.get(session.node.id) !== session) return;
    this.#linked.delete(session.node.id);
    this.#checkSoon();
  }
}

export function selfIn(view: View): Member {
  const self = memberIn(view, view.self);
  assert(self !== undefined, "a view has its own node");
  return self;
}

const isAnyPlaced = (view: View, ids: readonly NodeId[]): boolean =>
  ids.flatMap((id) => memberIn(view, id) ?? []).some(isPlaced);

const twinObjection = ({ name }: CertifiedNode): string =>
  `another process is linked as ${name}; if this data directory is a copy, start it with --new-identity`;

/** Whether a record is known to describe another process than the status does. */
const isOfOther = ({ restricted }: Member, status: LinkStatus): boolean =>
  restricted?.process !== undefined && restricted.process !== processTagOf(status);

/** Whether another process with the node's identity is alive at other gateways. Queries would otherwise read the two machines in turns. */
function isLinkedElsewhere(view: View, { id }: CertifiedNode, status: LinkStatus): boolean {
  const known = memberIn(view, id);
  if (known?.state !== "alive" || !isOfOther(known, status)) return false;
  const gateways = known.restricted?.gateways ?? [];
  return !gateways.includes(view.self) && isAnyPlaced(view, gateways);
}
