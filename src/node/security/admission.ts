/**
 * What two sides say to each other on a new connection before anything else, once libp2p's noise has proved their peer ids.
 * Members show their passes; who has none has a token.
 *
 *     member     member →, ← member, then each says welcome or refused; or who has a newer issuer hands it over
 *     applicant  applicant →, ← member, and only if that is the token's cluster: secret →, ← file or certificate
 */

import type { NodeId } from "../../base/ids.js";
import { safeText } from "../../base/safe-text.js";
import { issueUserCertificate } from "./certificates.js";
import {
  type ClusterFile,
  decodeClusterFile,
  encodeClusterFile,
  isLater,
  isSignedBy,
  signedIssuer,
} from "./cluster-file.js";
import { type Message, messageOf } from "./messages.js";
import { isPassFor } from "./passes.js";
import { isTokenOf, type Token } from "./tokens.js";
import type { Trust } from "./trust.js";

/** An encrypted connection to a peer whose id is proved. */
export interface Dialogue {
  readonly peer: NodeId;
  /** Where the peer is seen. */
  readonly address: string;
  say(message: Message): Promise<void>;
  /** The next JSON value. Throws an Error if it is longer, or if the connection ends first. */
  hear(mostBytes: number): Promise<unknown>;
  /** Resolves when the peer has closed the connection. */
  ended(): Promise<void>;
}

/** What an applicant asks for. */
export type Wanted = Omit<Message<"join">, "secret"> | Omit<Message<"sign-in">, "secret">;

/** The other side said no, or is not who it has to be: to ask again does not help. */
export class AdmissionError extends Error {
  override readonly name = "AdmissionError";
}

/** All that a peer says before it has proved who it is. */
const STRANGERS_BYTES = 4 * 1024;
/** A file with 10,000 nodes that stay. */
const FILE_BYTES = 1024 * 1024;

/**
 * A member's side. Resolves when the peer is a member by the same issuer; throws an Error with the reason for any other
 * end, after which the connection is to be closed. `grpc`: what people who sign in are told.
 */
export async function admit(trust: Trust, dialogue: Dialogue, grpc: () => string): Promise<void> {
  const { file, pass } = trust;
  await dialogue.say({ kind: "member", cluster: file.cluster, pass, ...signedIssuer(file) });
  const theirs = await hearOne(dialogue, ["member", "applicant"], STRANGERS_BYTES);
  if (theirs.kind === "applicant") return await serve(trust, dialogue, grpc);
  const verdict = judge(file, dialogue.peer, theirs);
  await dialogue.say(verdict);
  const isBehind = verdict.kind === "welcome" && isLater(theirs, file);
  const answer = await hearOne(dialogue, ["welcome", "refused", "file"], isBehind ? FILE_BYTES : STRANGERS_BYTES);
  if (answer.kind === "refused") throw new Error(safeText(answer.reason));
  if (answer.kind === "file" && isBehind) {
    await trust.renew(decodeClusterFile(answer.text));
    throw new Error("the cluster has a new issuer, which this node has now; it connects anew");
  }
  if (verdict.kind === "refused") return await endWith(dialogue, verdict.reason);
  if (verdict.kind === "file") return await endWith(dialogue, "the peer had an older issuer, and got the new one");
  if (isBehind || trust.file !== file) throw new Error("the cluster's issuer changes just now");
  trust.firstSeen.record(dialogue.peer);
}

/** What a member with this file says to one that shows `theirs`. */
function judge(
  file: ClusterFile,
  peer: NodeId,
  theirs: Message<"member">,
): Message<"welcome"> | Message<"refused"> | Message<"file"> {
  const refused = (reason: string): Message<"refused"> => ({ kind: "refused", reason });
  if (!isSignedBy(file.recoveryKey, theirs)) {
    return refused(
      `this node is of cluster ${file.cluster}, not of ${safeText(theirs.cluster)}. If a disk was replaced: empty that ` +
        "node's data directory, and start it with --join and --token",
    );
  }
  if (!isPassFor(theirs.issuer, peer, theirs.pass)) return refused(`the pass is not for ${peer}`);
  if (theirs.issuer === file.issuer || isLater(theirs, file)) return { kind: "welcome" };
  if (file.stays.includes(peer)) return { kind: "file", text: encodeClusterFile(file) };
  return refused(
    "the cluster has a new issuer, and this node was not among those that stay. If it is to come back: start it with " +
      "--new-identity, --join and --token",
  );
}

/** Redeems a token of this node. */
async function serve(trust: Trust, dialogue: Dialogue, grpc: () => string): Promise<never> {
  const asked = await hearOne(dialogue, ["join", "sign-in"], STRANGERS_BYTES);
  const by = {
    peer: dialogue.peer,
    name: asked.kind === "join" ? safeText(asked.name) : "somebody",
    address: dialogue.address,
  };
  const granted = trust.tokens.redeem(asked, by);
  const { file } = trust;
  if (typeof granted === "string") {
    await dialogue.say({ kind: "refused", reason: granted });
  } else if (asked.kind === "join" || granted.user === undefined) {
    await dialogue.say({ kind: "file", text: encodeClusterFile(file) });
  } else {
    const { validMs, ...user } = granted.user;
    const count = trust.ended.countOf(user.name);
    const certificate = await issueUserCertificate(file, { ...user, count }, asked.publicKey, validMs);
    await dialogue.say({ kind: "certificate", certificate, issuer: file.issuer, grpc: grpc() });
  }
  return await endWith(dialogue, "the peer has asked with a token");
}

/** Who speaks last waits until the other has read it. */
async function endWith(dialogue: Dialogue, reason: string): Promise<never> {
  await dialogue.ended();
  throw new Error(reason);
}

/** An applicant's side: what the token gives. Throws an Error with the reason if that is nothing. */
export async function applyWith(
  token: Token,
  wanted: Wanted,
  dialogue: Dialogue,
): Promise<Message<"file"> | Message<"certificate">> {
  await dialogue.say({ kind: "applicant" });
  const member = await hearOne(dialogue, ["member"], STRANGERS_BYTES);
  if (!isTokenOf(token, member.issuer) || !isPassFor(member.issuer, dialogue.peer, member.pass)) {
    throw new AdmissionError(`whoever answers at ${dialogue.address} is not of the token's cluster; nothing was sent`);
  }
  await dialogue.say({ ...wanted, secret: token.secret });
  const answer = await hearOne(dialogue, ["refused", "file", "certificate"], FILE_BYTES);
  if (answer.kind === "refused") throw new AdmissionError(`${dialogue.address}: ${safeText(answer.reason)}`);
  return answer;
}

async function hearOne<Kind extends Message["kind"]>(
  dialogue: Dialogue,
  kinds: readonly Kind[],
  mostBytes: number,
): Promise<Message<Kind>> {
  const message = messageOf(await dialogue.hear(mostBytes), kinds);
  if (message === undefined) throw new Error(`${dialogue.address} says something else than ${kinds.join(" or ")}`);
  return message;
}
