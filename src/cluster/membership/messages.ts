/** Membership messages, encoded as JSON. They are untrusted input, and invalid messages are ignored. */

import { type NodeId, nodeId } from "../../base/ids.js";
import { decodeValidJson, encodeJson, isObject } from "../../base/json-bytes.js";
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
const MAX_TEXT = 256;

const STATES: readonly MemberState[] = ["alive", "suspect", "dead", "left"];

export const encodeMembershipMessage = (message: MembershipMessage): Uint8Array => encodeJson(message);

/** Returns undefined for a malformed or oversized message. */
export function decodeMembershipMessage(bytes: Uint8Array): MembershipMessage | undefined {
  if (bytes.length > MAX_MESSAGE_BYTES) return undefined;
  return decodeValidJson(bytes, (message): message is MembershipMessage => isObject(message) && isMessage(message));
}

type Fields = { readonly [name: string]: unknown };

const isText = (value: unknown): boolean => typeof value === "string" && value.length <= MAX_TEXT;
const isCount = (value: unknown): boolean => typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
const isOptionalFlag = (value: unknown): boolean => value === undefined || typeof value === "boolean";

function isMessage(message: Fields): message is Fields & MembershipMessage {
  switch (message.kind) {
    case "compare":
      return isDigestList(message.digests);
    case "sync":
      return (
        isMemberList(message.members) &&
        (message.buckets === undefined || areBuckets(message.buckets)) &&
        isOptionalFlag(message.isNew)
      );
    case "news":
      return isMemberList(message.members);
    case "ping":
      return (
        isCount(message.number) &&
        (message.about === null || isMember(message.about)) &&
        (message.incarnation === undefined || isCount(message.incarnation))
      );
    case "ping-request":
      return isCount(message.number) && isText(message.target);
    case "ack":
      return isCount(message.number) && (message.from === undefined || isMember(message.from));
    case "health":
      return isCount(message.incarnation) && typeof message.demoted === "boolean";
    case "retire":
      return isRetirement(message);
    case "keep":
      return isCount(message.number) && isMember(message.member);
    case "kept":
      return isCount(message.number);
    default:
      return false;
  }
}

const isRetirement = (value: Fields): boolean => isText(value.by) && isCount(value.atMs);

const isMemberList = (value: unknown): boolean =>
  Array.isArray(value) && value.length <= MAX_SYNC_MEMBERS && value.every(isMember);

const DIGESTS = /^(?:[0-9a-f]{16})+$/;
const DIGEST_DIGITS = 16;

const isBucketCount = (value: unknown): boolean =>
  typeof value === "number" && value >= 1 && value <= MAX_BUCKETS && Number.isInteger(Math.log2(value));

const isDigestList = (value: unknown): boolean =>
  typeof value === "string" && isBucketCount(value.length / DIGEST_DIGITS) && DIGESTS.test(value);

function areBuckets(value: unknown): boolean {
  if (!isObject(value) || !isBucketCount(value.of) || !Array.isArray(value.numbers)) return false;
  return value.numbers.length <= MAX_SYNC_BUCKETS && value.numbers.every(isCount);
}

export function isMember(value: unknown): value is Member {
  if (!isObject(value)) return false;
  return (
    isText(value.id) &&
    value.id !== nodeId("") &&
    [value.name, value.listen, value.grpc, value.http, value.zone].every(isText) &&
    [value.incarnation, value.threads, value.protocolVersion, value.semanticsVersion].every(isCount) &&
    STATES.some((state) => state === value.state) &&
    (value.away === undefined || (isObject(value.away) && isCount(value.away.returnMs))) &&
    (value.retired === undefined || (isObject(value.retired) && isRetirement(value.retired))) &&
    [value.gone, value.isUntried, value.demoted, value.ephemeral, value.replacesDead].every(isOptionalFlag) &&
    (value.kubernetes === undefined || isKubernetesNode(value.kubernetes)) &&
    (value.version === undefined || isText(value.version)) &&
    (value.createdMs === undefined || isCount(value.createdMs)) &&
    (value.cluster === undefined || isClusterName(value.cluster)) &&
    (value.blocked === undefined || areBlockedPorts(value.blocked)) &&
    [value.mayBeCopy, value.hasNamesake, value.allowsCode].every(isOptionalFlag) &&
    (value.restricted === undefined || isRestriction(value.restricted)) &&
    (value.twins === undefined || areTexts(value.twins, MAX_TWINS)) &&
    Array.isArray(value.sources) &&
    value.sources.length <= MAX_SOURCES &&
    value.sources.every(isOffer)
  );
}

const areTexts = (value: unknown, maxCount: number): boolean =>
  Array.isArray(value) && value.length <= maxCount && value.every(isText);

const isRestriction = (value: unknown): boolean =>
  isObject(value) &&
  areTexts(value.sources, MAX_RESTRICTED_SOURCES) &&
  areTexts(value.gateways, MAX_GATEWAYS) &&
  [value.provenIn, value.process].every((text) => text === undefined || isText(text)) &&
  (value.clockSkewMs === undefined || Number.isSafeInteger(value.clockSkewMs));

const isKubernetesNode = (value: unknown): boolean => isObject(value) && isText(value.cluster) && isText(value.node);

const isOffer = (value: unknown): boolean =>
  isObject(value) &&
  isText(value.name) &&
  typeof value.shared === "boolean" &&
  isOptionalFlag(value.isUnlike) &&
  isOptionalFlag(value.isRemote) &&
  isOptionalFlag(value.isJournal) &&
  (value.keptIn === undefined || isText(value.keptIn));
