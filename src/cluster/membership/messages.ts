/** Membership messages, encoded as JSON. They are untrusted input, and invalid messages are ignored. */

import type { NodeId } from "../../base/ids.js";
import { decodeValidJson } from "../../base/json-bytes.js";
import {
  type Check,
  isCount,
  isFlag,
  isShortText,
  listOf,
  objectWith,
  oneOf,
  optional,
  unionOf,
} from "../../base/json-shape.js";
import {
  MAX_GATEWAYS,
  MAX_RESTRICTED_SOURCES,
  MAX_TWINS,
  type Member,
  type MemberState,
  type Retirement,
} from "../member.js";
import { areBlockedPorts } from "../reachability/reach-messages.js";
import { isClusterName } from "./hello.js";

/** Concatenated bucket digests of the sender's table, 16 hex digits each. The number of buckets is a power of two. */
export interface CompareMessage {
  readonly kind: "compare";
  readonly digests: string;
}

/** A subset of the `of` buckets into which members are hashed by ID. */
export interface Buckets {
  readonly of: number;
  readonly numbers: readonly number[];
}

/** Member records: the full contents of `buckets`, or without `buckets`, the records that the receiver lacked. */
export interface SyncMessage {
  readonly kind: "sync";
  readonly members: readonly Member[];
  readonly buckets?: Buckets;
  /** The sender has no other peers yet and asks the receiver to introduce it. */
  readonly isNew?: boolean;
}

/** Gossip about members whose state changed, or the sender's periodic announcement. */
export interface UpdatesMessage {
  readonly kind: "news";
  readonly members: readonly Member[];
}

/** `about` is the sender's record of the receiver, so that a false suspicion is refuted immediately. */
export interface PingMessage {
  readonly kind: "ping";
  readonly number: number;
  readonly about: Member | null;
  /** The sender has this incarnation of the receiver as alive. If it is current, the ack omits the record. */
  readonly incarnation?: number;
}

/** Requests an indirect probe of a member that did not answer the sender. */
export interface PingRequestMessage {
  readonly kind: "ping-request";
  readonly number: number;
  readonly target: NodeId;
}

/** `from` is the probed member, unless the prober has its record. For an indirect probe, it differs from the sender. */
export interface AckMessage {
  readonly kind: "ack";
  readonly number: number;
  readonly from?: Member;
}

/** The sender's record at `incarnation` differs from the previous one only in `demoted`. */
export interface HealthMessage {
  readonly kind: "health";
  readonly incarnation: number;
  readonly demoted: boolean;
}

/** Asks the receiver to shut down permanently because an operator retired it. */
export interface RetireMessage extends Retirement {
  readonly kind: "retire";
}

/** Asks the receiver to persist a record and reply with a {@link KeptMessage}. */
export interface KeepMessage {
  readonly kind: "keep";
  readonly number: number;
  readonly member: Member;
}

export interface KeptMessage {
  readonly kind: "kept";
  readonly number: number;
}

export type MembershipMessage =
  | CompareMessage
  | SyncMessage
  | UpdatesMessage
  | PingMessage
  | PingRequestMessage
  | AckMessage
  | HealthMessage
  | RetireMessage
  | KeepMessage
  | KeptMessage;

export const MAX_MESSAGE_BYTES = 64 * 1024;
/** Maximum members per sync message. With the limits below, this keeps it under {@link MAX_MESSAGE_BYTES}. */
export const MAX_SYNC_MEMBERS = 48;
export const MAX_SYNC_BUCKETS = 256;
/** Maximum digests per message. */
export const MAX_BUCKETS = 1024;
const MAX_SOURCES = 64;

const STATES: readonly MemberState[] = ["alive", "suspect", "dead", "left"];

/** Returns undefined for a malformed or oversized message. */
export function decodeMembershipMessage(bytes: Uint8Array): MembershipMessage | undefined {
  if (bytes.length > MAX_MESSAGE_BYTES) return undefined;
  return decodeValidJson(bytes, isMessage);
}

const [flag, text] = [optional(isFlag), optional(isShortText)];
const RETIREMENT = { by: isShortText, atMs: isCount };

const isRestriction = objectWith({
  sources: listOf(isShortText, MAX_RESTRICTED_SOURCES),
  gateways: listOf(isShortText, MAX_GATEWAYS),
  provenIn: text,
  process: text,
  clockSkewMs: optional(Number.isSafeInteger),
});

const isOffer = objectWith({
  name: isShortText,
  shared: isFlag,
  isUnlike: flag,
  isRemote: flag,
  isJournal: flag,
  keptIn: text,
});

const hasMemberShape = objectWith({
  id: (id) => isShortText(id) && id !== "",
  name: isShortText,
  listen: isShortText,
  grpc: isShortText,
  http: isShortText,
  zone: isShortText,
  incarnation: isCount,
  threads: isCount,
  protocolVersion: isCount,
  semanticsVersion: isCount,
  state: oneOf(STATES),
  away: optional(objectWith({ returnMs: isCount })),
  retired: optional(objectWith(RETIREMENT)),
  gone: flag,
  isUntried: flag,
  demoted: flag,
  ephemeral: flag,
  replacesDead: flag,
  mayBeCopy: flag,
  hasNamesake: flag,
  allowsCode: flag,
  kubernetes: optional(objectWith({ cluster: isShortText, node: isShortText })),
  version: text,
  createdMs: optional(isCount),
  cluster: optional(isClusterName),
  blocked: optional(areBlockedPorts),
  restricted: optional(isRestriction),
  twins: optional(listOf(isShortText, MAX_TWINS)),
  sources: listOf(isOffer, MAX_SOURCES),
});

export const isMember = (value: unknown): value is Member => hasMemberShape(value);

const DIGESTS = /^(?:[0-9a-f]{16})+$/;
const DIGEST_DIGITS = 16;

const isBucketCount: Check = (value) =>
  typeof value === "number" && value >= 1 && value <= MAX_BUCKETS && Number.isInteger(Math.log2(value));

const isDigestList: Check = (value) =>
  typeof value === "string" && isBucketCount(value.length / DIGEST_DIGITS) && DIGESTS.test(value);

const members = listOf(isMember, MAX_SYNC_MEMBERS);
const buckets = optional(objectWith({ of: isBucketCount, numbers: listOf(isCount, MAX_SYNC_BUCKETS) }));

const isMessage = unionOf<MembershipMessage>({
  compare: { digests: isDigestList },
  sync: { members, buckets, isNew: flag },
  news: { members },
  ping: { number: isCount, about: (about) => about === null || isMember(about), incarnation: optional(isCount) },
  "ping-request": { number: isCount, target: isShortText },
  ack: { number: isCount, from: optional(isMember) },
  health: { incarnation: isCount, demoted: isFlag },
  retire: RETIREMENT,
  keep: { number: isCount, member: isMember },
  kept: { number: isCount },
});
