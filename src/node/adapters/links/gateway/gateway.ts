/** Holds a full node's links, and keeps the member records of restricted nodes in step with them. */

import { isDeepStrictEqual } from "node:util";
import { status } from "@grpc/grpc-js";
import { assert } from "../../../../base/assert.js";
import { digestOf } from "../../../../base/digest.js";
import { getOrCreate } from "../../../../base/get-or-create.js";
import type { NodeId } from "../../../../base/ids.js";
import { ringHash } from "../../../../base/ring-hash.js";
import { fullView, type Member, memberIn, type View } from "../../../../cluster/member.js";
import { replaces } from "../../../../cluster/membership/member-table.js";
import { isPlaced } from "../../../../cluster/placement/ring.js";
import type { RestrictedIdentity } from "../../../../credentials/restricted-identity.js";
import type { Log } from "../../../../ports/log.js";
import type { NodeDriver } from "../../../driver/node-driver.js";
import { type Roster, releaseObjection } from "../../../security/enroll-restricted.js";
import type { LinkStatus } from "../link-protocol.js";
import { Allowance } from "./allowance.js";
import type { Link } from "./link.js";
import {
  clusterDestination,
  enrolledRecord,
  identityObjection,
  linkedRecord,
  versionObjection,
} from "./restricted-records.js";

const CHECK_MS = { linked: 250, unused: 2_000, afterChange: 20 };
/** Each new record is gossiped, and changes the view of every full node. */
const RECORDS = { burst: 20, refillMs: 5_000 };
/** Queries wait for each restart that is announced. */
const RESTARTS = { burst: 5, refillMs: 600_000 };
const MAX_LISTED_NODES = 16;

export type GatewayNode = Pick<NodeDriver, "view" | "isJoining" | "updateLinks">;

export class Gateway implements Roster {
  readonly #log: Log;
  /** The link of each node, once it has sent a status. */
  readonly #links = new Map<string, Link>();
  /** They outlive the links, because a node could otherwise reconnect for more. */
  readonly #limits = new Map<NodeId, Record<"records" | "restarts", Allowance>>();
  /** Undefined unless the node is running. */
  #node: GatewayNode | undefined;
  /** The view against which the links were last checked. Undefined if they have changed since. */
  #checked: View | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(log: Log) {
    this.#log = log;
  }

  start(node: GatewayNode): void {
    this.#node = node;
    this.#check();
  }

  stop(): void {
    this.#node = undefined;
    clearTimeout(this.#timer);
    this.closeLinks("the node is shutting down");
  }

  closeLinks(reason: string): void {
    for (const link of this.#links.values()) link.close(status.UNAVAILABLE, reason);
  }

  linkOf(id: string): Link | undefined {
    return this.#links.get(id);
  }

  /** Throws until the node has a member list, which says who is retired. */
  get view(): View {
    if (this.#node === undefined || this.#node.isJoining()) throw new Error("the node is starting or shutting down");
    return this.#node.view();
  }

  get #self(): Member {
    const self = memberIn(this.view, this.view.self);
    assert(self !== undefined, "a view has its own node");
    return self;
  }

  objectionTo(node: Pick<RestrictedIdentity, "id" | "name">): string | undefined {
    return releaseObjection(this.view) ?? identityObjection(this.view, node);
  }

  enroll(node: RestrictedIdentity, offered: readonly string[]): void {
    this.#node?.updateLinks({ records: [enrolledRecord(node, offered, this.#self)], unlinked: [] });
    this.#log.info({ id: node.id, name: node.name, sources: node.sources }, "Enrolled a restricted node");
  }

  /** Begins a link. Throws like {@link view}. */
  greet(link: Link): void {
    if (this.#refuse(link)) return;
    this.#sendDirectory(link, directoryKeyOf(this.view));
    link.challenge(0);
  }

  /** `host` is where the link comes from. Throws like {@link view}. */
  receive(link: Link, latest: LinkStatus, host: string): void {
    const { id, name } = link.node;
    const [other, objection] = [this.#links.get(id), versionObjection(latest, this.#self)];
    if (objection !== undefined) link.close(status.FAILED_PRECONDITION, objection);
    else if (other !== undefined && other.status?.process !== latest.process) {
      // After a reboot, the old link stays silent and is closed.
      other.challenge(0, host);
      link.close(
        status.FAILED_PRECONDITION,
        `another process is linked as ${name}; if this data directory is a copy, start it with --new-identity`,
      );
    }
    if (link.lifetime.isOver) return;
    link.receive(latest);
    if (other !== link) {
      other?.close(status.ALREADY_EXISTS, "a newer link has replaced this one");
      this.#links.set(id, link);
      link.lifetime.own(() => this.#links.delete(id) && this.#checkSoon());
    }
    // The link may close before the next check.
    if (latest.returnMs !== undefined) this.#node?.updateLinks({ records: this.#newRecordsOf(link), unlinked: [] });
    this.#checkSoon();
  }

  /** Changes are batched, because each new view costs time in proportion to the members. */
  #checkSoon(): void {
    if (this.#checked !== undefined) this.#checkIn(CHECK_MS.afterChange + this.#links.size);
    this.#checked = undefined;
  }

  #checkIn(delayMs: number): void {
    clearTimeout(this.#timer);
    if (this.#node !== undefined) this.#timer = setTimeout(() => this.#check(), delayMs).unref();
  }

  #check(): void {
    const node = this.#node;
    if (node === undefined) return;
    const view = node.view();
    const isUsed = this.#links.size > 0 || fullView(view) !== view;
    this.#checkIn(isUsed ? CHECK_MS.linked : CHECK_MS.unused);
    if (view === this.#checked || node.isJoining()) return;
    this.#checked = view;
    if (!isUsed) return;
    const directory = directoryKeyOf(view);
    const links = [...this.#links.values()].filter((link) => !this.#refuse(link));
    for (const link of links) this.#sendDirectory(link, directory);
    const records = links.flatMap((link) => this.#newRecordsOf(link));
    const unlinked = view.members.filter((member) => this.#isUnlinked(member, view)).map(({ id }) => id);
    if (records.length + unlinked.length > 0) node.updateLinks({ records, unlinked });
  }

  /** Closes the link and returns true if its node may not be a member. */
  #refuse(link: Link): boolean {
    const { retired } = memberIn(this.view, link.node.id) ?? {};
    if (retired !== undefined) link.send({ $case: "retired", value: { by: retired.by, atMs: BigInt(retired.atMs) } });
    const objection = this.objectionTo(link.node);
    if (objection !== undefined) link.close(status.FAILED_PRECONDITION, objection);
    return objection !== undefined;
  }

  /** Returns the record to publish, if any. A node that the cluster holds for failed or elsewhere is challenged instead. */
  #newRecordsOf(link: Link): readonly Member[] {
    const { view } = this;
    if (link.status === undefined) return [];
    const [record, known] = [linkedRecord(link.node, link.status, this.#self, view), memberIn(view, link.node.id)];
    if (known === undefined || replaces(record, known)) {
      const limits = getOrCreate(this.#limits, record.id, () => ({
        records: new Allowance(RECORDS),
        restarts: new Allowance(RESTARTS),
      }));
      const { away, ...unannounced } = record;
      if (limits.records.take()) return [away === undefined || limits.restarts.take() ? record : unannounced];
      this.#checked = undefined;
    } else if (record.state === "alive") {
      const isListed = known.state === "alive" && known.restricted?.gateways.includes(view.self);
      // A full node may have started to keep one of the sources.
      if (!isListed || !isDeepStrictEqual(known.sources, record.sources)) link.challenge(known.incarnation);
      else if (!link.told.isAccepted) {
        link.told.isAccepted = true;
        link.send({ $case: "accepted", value: true });
      }
    }
    return [];
  }

  /** Whether a restricted member has lost its link to this node, or all its gateways. It refutes that through any link. */
  #isUnlinked(member: Member, view: View): boolean {
    if (member.restricted === undefined || !isPlaced(member) || this.#links.has(member.id)) return false;
    const { gateways } = member.restricted;
    return gateways.includes(view.self) || !gateways.flatMap((id) => memberIn(view, id) ?? []).some(isPlaced);
  }

  /** Rendezvous hashing spreads the links. Nodes that can store the segments of the link's sources come first. */
  #sendDirectory(link: Link, key: string): void {
    if (link.told.directory === key) return;
    link.told.directory = key;
    const [{ view }, { id: linked, sources }] = [this, link.node];
    const destinations = new Map(sources.map((source) => [source, clusterDestination(view, source)]));
    const keptBy = (member: Member): string[] =>
      member.sources.flatMap(({ name, keptIn }) =>
        keptIn !== undefined && keptIn === destinations.get(name) ? name : [],
      );
    const nodes = candidatesIn(view)
      .map((member) => ({ member, kept: keptBy(member).length, hash: ringHash(`${linked} ${member.id}`) }))
      .sort((left, right) => right.kept - left.kept || left.hash - right.hash)
      .slice(0, MAX_LISTED_NODES)
      .map(({ member: { id, listen, grpc } }) => ({ id, listen, grpc }));
    link.send({ $case: "directory", value: { gateway: view.self, nodes, keptSources: keptBy(this.#self) } });
  }
}

/** Dead ones are included, because they may be the first to return after an outage. */
const candidatesIn = (view: View): readonly Member[] =>
  fullView(view).members.filter(({ state, ephemeral }) => state !== "left" && !ephemeral);

const directoryKeyOf = (view: View): string =>
  digestOf(JSON.stringify(candidatesIn(view).map(({ id, listen, grpc, sources }) => [id, listen, grpc, sources])));
