/** A full node's side of the handshakes that certify a restricted node. They never yield a pass or the cluster file. */

import type { NodeId } from "../../base/ids.js";
import { issueRestrictedCertificate } from "../../credentials/certificates.js";
import type { HandshakeChannel } from "../../credentials/handshake.js";
import type { Message } from "../../credentials/messages.js";
import {
  isRestrictedName,
  parseStay,
  RESTRICTED_NAME_RULE,
  type RestrictedIdentity,
} from "../../credentials/restricted-identity.js";
import type { Grant, Redeemer, Redemption } from "../../credentials/tokens.js";
import type { Trust } from "./trust.js";

/** The member list, as far as enrollment needs it. Its methods throw while the list may be out of date. */
export interface Roster {
  /** Returns why this node cannot be a member, if there is a reason. */
  objectionTo(node: Pick<RestrictedIdentity, "id" | "name">): string | undefined;
  /** Returns why a full node cannot join under this name, if there is a reason. */
  objectionToFullNode(name: string): string | undefined;
  /** Lists a node before its first link, so that its name is taken, and an operator can see and retire it. */
  enroll(node: RestrictedIdentity, offered: readonly string[]): void;
}

/** What a pod claims. Only `id` is authenticated. */
export interface PodApplicant extends Pick<RestrictedIdentity, "id" | "name"> {
  readonly token: string;
  readonly offered: readonly string[];
}

export type PodVerdict =
  | Message<"refused" | "deferred">
  | { readonly kind: "proven"; readonly node: RestrictedIdentity; readonly hasPredecessor: boolean };

export interface PodReviewer {
  /** Retires a dead restricted member whose name the pod has proven. Never rejects. */
  review(pod: PodApplicant): Promise<PodVerdict>;
}

/** What a full node needs for these handshakes. */
export interface Certifier {
  readonly trust: Trust;
  /** Returns this node's gRPC address, which is given to applicants. */
  readonly grpc: () => string;
  /** Resolves with a token's grant, or with the reason for refusing it. Rejects if the applicant should retry. */
  readonly redeem: (redemption: Redemption, by: Redeemer) => Promise<Grant | string>;
  /** Without it, restricted tokens are refused. */
  readonly roster?: Roster | undefined;
  /** Without it, service account tokens are refused. */
  readonly pods?: PodReviewer | undefined;
}

type Answer = Promise<Message<"enrolled" | "refused" | "deferred"> | string>;

/** A string is the reason for a refusal. */
export async function enrollRestricted(
  request: Message<"join-restricted">,
  admission: Certifier,
  { peer: id, address }: Pick<HandshakeChannel, "peer" | "address">,
): Answer {
  const [{ name }, { roster, redeem }] = [request, admission];
  if (!isRestrictedName(name)) return RESTRICTED_NAME_RULE;
  const granted = await redeem(request, { peer: id, name, address });
  if (typeof granted === "string") return granted;
  if (granted.admits !== "restricted" || roster === undefined) return "this is not a restricted token";
  const node = { id, name, sources: granted.sources };
  const answer = await certify(admission, node, request.publicKey);
  const objection = roster.objectionTo(node);
  if (objection === undefined) roster.enroll(node, request.offered.split(","));
  return objection ?? answer;
}

/** Like {@link enrollRestricted}, for a pod with a service account token. */
export async function enrollPod(request: Message<"join-pod">, admission: Certifier, id: NodeId): Answer {
  const [{ name, token }, { roster, pods }] = [request, admission];
  if (roster === undefined || pods === undefined) return "this node enrolls no pods; start it with --kubernetes-enroll";
  if (!isRestrictedName(name)) return RESTRICTED_NAME_RULE;
  const offered = request.offered.split(",").filter((source) => source !== "");
  const verdict = await pods.review({ id, name, token, offered });
  if (verdict.kind !== "proven") return verdict;
  const { node, hasPredecessor } = verdict;
  const answer = await certify(admission, node, request.publicKey);
  const objection = roster.objectionTo(node);
  if (objection === undefined) roster.enroll(node, offered);
  return objection ?? { ...answer, hasPredecessor };
}

/** The connection has proven the peer's ID, and the recovery key has signed the rest of its identity. */
export async function recertify({ publicKey }: Message<"recertify">, admission: Certifier, peer: NodeId): Answer {
  const node = admission.trust.file.stays.map(parseStay).find((one) => one?.id === peer);
  if (node !== undefined) return await certify(admission, node, publicKey);
  return "the cluster has a new issuer, and this node was removed. To rejoin, start it with --new-identity, --join and --token";
}

async function certify(
  { trust: { file }, grpc }: Certifier,
  node: RestrictedIdentity,
  publicKey: string,
): Promise<Message<"enrolled">> {
  const certificate = await issueRestrictedCertificate(file, node, publicKey);
  return { kind: "enrolled", certificate, recoveryKey: file.recoveryKey, grpc: grpc() };
}
