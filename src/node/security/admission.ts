/**
 * The admission handshake. It runs on each new connection, after Noise has authenticated the peer ids and before any
 * other protocol. Members present a pass; applicants present a token.
 *
 *     member     member →, ← member, then each side sends welcome or refused, or the file if its issuer is newer
 *     applicant  applicant →, ← member, then, only if that is the token's cluster: secret →, ← file or certificate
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

/** An encrypted connection to a peer whose id has been authenticated. */
export interface Dialogue {
  readonly peer: NodeId;
  /** The peer's remote address. */
  readonly address: string;
  say(message: Message): Promise<void>;
  /** Reads the next JSON value. Throws if it exceeds `maxBytes` or the connection closes first. */
  hear(mostBytes: number): Promise<unknown>;
  /** Resolves when the peer has closed the connection. */
  ended(): Promise<void>;
}

/** An applicant's request. */
export type Wanted = Omit<Message<"join">, "secret"> | Omit<Message<"sign-in">, "secret">;

/** The peer refused the request or belongs to another cluster. Retrying will not help. */
export class AdmissionError extends Error {
  override readonly name = "AdmissionError";
}

/** Maximum size of a message from a peer that has not been admitted. */
const STRANGERS_BYTES = 4 * 1024;
/** Large enough for a cluster file that lists 10,000 nodes. */
const FILE_BYTES = 1024 * 1024;

/**
 * Runs a member's side of the handshake. Resolves if the peer is a member with the same issuer. Otherwise throws, and
 * the caller must close the connection. `grpc` returns the address given to users who sign in.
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
    throw new Error("received the cluster's new issuer; reconnecting");
  }
  if (verdict.kind === "refused") return await endWith(dialogue, verdict.reason);
  if (verdict.kind === "file") return await endWith(dialogue, "sent the new issuer to a peer that had an older one");
  if (isBehind || trust.file !== file) throw new Error("the cluster's issuer is being replaced");
  trust.firstSeen.record(dialogue.peer);
}

/** Decides how to respond to the credentials that a peer presented. */
function judge(
  file: ClusterFile,
  peer: NodeId,
  theirs: Message<"member">,
): Message<"welcome"> | Message<"refused"> | Message<"file"> {
  const refused = (reason: string): Message<"refused"> => ({ kind: "refused", reason });
  if (!isSignedBy(file.recoveryKey, theirs)) {
    return refused(
      `this node belongs to cluster ${file.cluster}, not to ${safeText(theirs.cluster)}. If a disk was replaced, empty that ` +
        "node's data directory, and start it with --join and --token",
    );
  }
  if (!isPassFor(theirs.issuer, peer, theirs.pass)) return refused(`the pass was not issued for ${peer}`);
  if (theirs.issuer === file.issuer || isLater(theirs, file)) return { kind: "welcome" };
  if (file.stays.includes(peer)) return { kind: "file", text: encodeClusterFile(file) };
  return refused(
    "the cluster has a new issuer, and this node was removed. To rejoin, start it with " +
      "--new-identity, --join and --token",
  );
}

/** Redeems a token that this node created. */
async function serve(trust: Trust, dialogue: Dialogue, grpc: () => string): Promise<never> {
  const asked = await hearOne(dialogue, ["join", "sign-in"], STRANGERS_BYTES);
  const by = {
    peer: dialogue.peer,
    name: asked.kind === "join" ? safeText(asked.name) : "a client",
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
  return await endWith(dialogue, "the peer connected only to redeem a token");
}

/** Waits for the peer to read the last message and close the connection, then throws. */
async function endWith(dialogue: Dialogue, reason: string): Promise<never> {
  await dialogue.ended();
  throw new Error(reason);
}

/** Runs an applicant's side of the handshake and returns the credentials. Throws if the token is refused. */
export async function applyWith(
  token: Token,
  wanted: Wanted,
  dialogue: Dialogue,
): Promise<Message<"file"> | Message<"certificate">> {
  await dialogue.say({ kind: "applicant" });
  const member = await hearOne(dialogue, ["member"], STRANGERS_BYTES);
  if (!isTokenOf(token, member.issuer) || !isPassFor(member.issuer, dialogue.peer, member.pass)) {
    throw new AdmissionError(`the node at ${dialogue.address} does not belong to the token's cluster; the token was not sent`);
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
  if (message === undefined) throw new Error(`${dialogue.address} sent an unexpected message; expected ${kinds.join(" or ")}`);
  return message;
}
