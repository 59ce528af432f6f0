/**
 * The admission handshake. It runs on each new connection, after Noise has authenticated the peer ids and before any
 * other protocol. Members present a pass; applicants present a token.
 *
 *     member     member →, ← member, then each side sends welcome or refused, or the file if its issuer is newer
 *     applicant  applicant →, ← member, then, only if that is the token's cluster: secret →, ← file or certificate
 *                with single sign-on, instead of the secret: find-provider →, ← provider; or id-token →, ← certificate
 *                a restricted node: join-restricted, join-pod or recertify →, ← enrolled; or find-gateway →, ← gateway
 */

import type { NodeId } from "../../base/ids.js";
import { orElse } from "../../base/or-else.js";
import { safeText } from "../../base/safe-text.js";
import { issueUserCertificate } from "../../credentials/certificates.js";
import {
  type ClusterFile,
  decodeClusterFile,
  encodeClusterFile,
  isNewer,
  isSignedBy,
  signedIssuer,
} from "../../credentials/cluster-file.js";
import {
  type HandshakeChannel,
  MAX_FILE_BYTES,
  MAX_UNAUTHENTICATED_BYTES,
  receiveMessage,
} from "../../credentials/handshake.js";
import type { Message } from "../../credentials/messages.js";
import { isPassFor } from "../../credentials/passes.js";
import type { UserGrant } from "../../credentials/tokens.js";
import { type Certifier, enrollPod, enrollRestricted, recertify } from "./enroll-restricted.js";
import { type SingleSignOn, SSO_IS_OFF } from "./sso/single-sign-on.js";

/** What a secured node needs for the handshake. */
export interface Admission extends Certifier {
  readonly sso: Pick<SingleSignOn, "provider" | "signIn">;
}

const REQUESTS = [
  "join",
  "join-restricted",
  "join-pod",
  "recertify",
  "find-gateway",
  "sign-in",
  "find-provider",
  "id-token",
] as const;

type ApplicantRequest = Message<(typeof REQUESTS)[number]>;

/** An ID token can list hundreds of groups. */
const MAX_REQUEST_BYTES = 64 * 1024;

const ISSUER_CHANGED = "the cluster's issuer has just been replaced; start again with a new token or sign-in";

/**
 * Runs a member's side of the handshake. Resolves if the peer is a member with the same issuer. Otherwise throws, and
 * the caller must close the connection.
 */
export async function admit(admission: Admission, channel: HandshakeChannel): Promise<void> {
  const { trust } = admission;
  const { file, pass } = trust;
  await channel.send({ kind: "member", cluster: file.cluster, pass, ...signedIssuer(file) });
  const theirs = await receiveMessage(channel, ["member", "applicant"], MAX_UNAUTHENTICATED_BYTES);
  if (theirs.kind === "applicant") return await serveApplicant(admission, channel);
  const verdict = checkPeer(file, channel.peer, theirs);
  await channel.send(verdict);
  const isOutdated = verdict.kind === "welcome" && isNewer(theirs, file);
  const answer = await receiveMessage(
    channel,
    ["welcome", "refused", "file"],
    isOutdated ? MAX_FILE_BYTES : MAX_UNAUTHENTICATED_BYTES,
  );
  if (answer.kind === "refused") throw new Error(safeText(answer.reason));
  if (answer.kind === "file" && isOutdated) {
    await trust.renew(decodeClusterFile(answer.text));
    throw new Error("received the cluster's new issuer; reconnecting");
  }
  if (verdict.kind === "refused") return await closeWith(channel, verdict.reason);
  if (verdict.kind === "file") return await closeWith(channel, "sent the new issuer to a peer that had an older one");
  if (isOutdated || trust.file !== file) throw new Error("the cluster's issuer is being replaced");
  trust.firstSeen.record(channel.peer);
}

/** Decides how to respond to the credentials that a peer presented. */
function checkPeer(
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
  if (theirs.issuer === file.issuer || isNewer(theirs, file)) return { kind: "welcome" };
  if (file.stays.includes(peer)) return { kind: "file", text: encodeClusterFile(file) };
  return refused(
    "the cluster has a new issuer, and this node was removed. To rejoin, start it with " +
      "--new-identity, --join and --token",
  );
}

async function serveApplicant(admission: Admission, channel: HandshakeChannel): Promise<never> {
  const request = await receiveMessage(channel, REQUESTS, MAX_REQUEST_BYTES);
  const { file } = admission.trust;
  const granted = await answerOf(request, admission, channel);
  // The token or the identity provider was trusted under the old issuer, perhaps at the request of a node that is now removed.
  const answer = admission.trust.file.issuer === file.issuer ? granted : ISSUER_CHANGED;
  await channel.send(typeof answer === "string" ? { kind: "refused", reason: answer } : answer);
  return await closeWith(channel, "the peer connected only to redeem a token");
}

/** A string is the reason for a refusal. */
async function answerOf(
  request: ApplicantRequest,
  admission: Admission,
  { peer, address }: HandshakeChannel,
): Promise<Message | string> {
  const { trust, redeem, sso, roster } = admission;
  if (request.kind === "join-restricted") return await enrollRestricted(request, admission, { peer, address });
  if (request.kind === "join-pod") return await enrollPod(request, admission, peer);
  if (request.kind === "recertify") return await recertify(request, admission, peer);
  if (request.kind === "find-gateway") return { kind: "gateway", grpc: admission.grpc() };
  if (request.kind === "find-provider") {
    const provider = sso.provider();
    return provider === undefined ? SSO_IS_OFF : { kind: "provider", ...provider };
  }
  if (request.kind === "id-token") {
    const user = await sso.signIn(request, address);
    return typeof user === "string" ? user : await certify(admission, user, request.publicKey);
  }
  const granted = await redeem(request, {
    peer,
    name: request.kind === "join" ? safeText(request.name) : "a client",
    address,
  });
  if (typeof granted === "string") return granted;
  if (request.kind === "join" && granted.admits === "node") {
    // A node that is still joining has no member list. Results and `doctor` report the clash then.
    const objection = orElse(() => roster?.objectionToFullNode(request.name), undefined);
    return objection ?? { kind: "file", text: encodeClusterFile(trust.file) };
  }
  if (request.kind === "sign-in" && granted.admits === "user")
    return await certify(admission, granted.user, request.publicKey);
  return "this node does not accept that kind of token here; upgrade it, or use the node that created the token";
}

async function certify(
  { trust, grpc }: Admission,
  grant: UserGrant,
  publicKey: string,
): Promise<Message<"certificate">> {
  const { file, revocationList } = trust;
  const { validMs, renewForMs, isFromSso, ...rights } = grant;
  const renewal =
    renewForMs === undefined ? isFromSso && ("sso" as const) : { validMs, untilMs: Date.now() + renewForMs };
  const user = { ...rights, count: revocationList.countOf(rights.name), ...(renewal && { renewal }) };
  const certificate = await issueUserCertificate(file, user, publicKey, validMs);
  return { kind: "certificate", certificate, issuer: file.issuer, grpc: grpc() };
}

/** Waits for the peer to read the last message and close the connection, then throws. */
async function closeWith(channel: HandshakeChannel, reason: string): Promise<never> {
  await channel.closed();
  throw new Error(reason);
}
