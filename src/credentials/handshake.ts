/** The applicant's side of the admission handshake, and the steps that both sides share. */

import type { NodeId } from "../base/ids.js";
import { safeText } from "../base/safe-text.js";
import { type Message, messageOf } from "./messages.js";
import { isPassFor } from "./passes.js";
import { fingerprintOf, type Token } from "./tokens.js";

/** An encrypted connection to a peer whose id has been authenticated. */
export interface HandshakeChannel {
  readonly peer: NodeId;
  /** The peer's remote address. */
  readonly address: string;
  send(message: Message): Promise<void>;
  /** Reads the next JSON value. Throws if it exceeds `maxBytes` or the connection closes first. */
  receive(maxBytes: number): Promise<unknown>;
  /** Resolves when the peer has closed the connection. */
  closed(): Promise<void>;
}

/** The request of an applicant with a token. */
export type TokenRequest = Omit<Message<"join">, "secret"> | Omit<Message<"sign-in">, "secret">;

/** The peer refused the request or belongs to another cluster. Retrying will not help. */
export class AdmissionError extends Error {
  override readonly name = "AdmissionError";
}

/** Maximum size of a message from a peer that has not been admitted. */
export const MAX_UNAUTHENTICATED_BYTES = 4 * 1024;

/** Large enough for a cluster file that lists 10,000 nodes. */
export const MAX_FILE_BYTES = 1024 * 1024;

/** Starts an applicant's side of the handshake. Returns the member's fingerprint, or undefined if its pass is not valid. */
export async function greetMember(channel: HandshakeChannel): Promise<string | undefined> {
  await channel.send({ kind: "applicant" });
  const { issuer, pass } = await receiveMessage(channel, ["member"], MAX_UNAUTHENTICATED_BYTES);
  return isPassFor(issuer, channel.peer, pass) ? fingerprintOf(issuer) : undefined;
}

/** Runs an applicant's side of the handshake and returns the credentials. Throws if the token is refused. */
export async function presentToken(
  token: Token,
  request: TokenRequest,
  channel: HandshakeChannel,
): Promise<Message<"file"> | Message<"certificate">> {
  if ((await greetMember(channel)) !== token.issuer) {
    throw new AdmissionError(
      `the node at ${channel.address} does not belong to the token's cluster; the token was not sent`,
    );
  }
  await channel.send({ ...request, secret: token.secret });
  const answer = await receiveMessage(channel, ["refused", "file", "certificate"], MAX_FILE_BYTES);
  if (answer.kind === "refused") throw new AdmissionError(`${channel.address}: ${safeText(answer.reason)}`);
  return answer;
}

/** Like {@link presentToken}, for a step of single sign-on. `kind` is that of the expected answer. */
export async function requestSso<Kind extends "provider" | "certificate">(
  fingerprint: string,
  request: Message<"find-provider" | "id-token">,
  kind: Kind,
  channel: HandshakeChannel,
): Promise<Message<Kind>> {
  if ((await greetMember(channel)) !== fingerprint) {
    const advice = "get the current one from logmr cluster sso show";
    throw new AdmissionError(`the node at ${channel.address} does not have the fingerprint ${fingerprint}; ${advice}`);
  }
  await channel.send(request);
  const answer = await receiveMessage(channel, ["refused", kind], MAX_FILE_BYTES);
  const refused = messageOf(answer, ["refused"]);
  if (refused !== undefined) throw new AdmissionError(safeText(refused.reason));
  return answer as Message<Kind>;
}

export async function receiveMessage<Kind extends Message["kind"]>(
  channel: HandshakeChannel,
  kinds: readonly Kind[],
  maxBytes: number,
): Promise<Message<Kind>> {
  const message = messageOf(await channel.receive(maxBytes), kinds);
  if (message === undefined)
    throw new Error(`${channel.address} sent an unexpected message; expected ${kinds.join(" or ")}`);
  return message;
}
