/** An applicant's requests to a node: joining the cluster or signing in, with a token or with single sign-on. */

import "./with-resolvers.js";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { createLibp2p } from "libp2p";
import { type ClusterFile, decodeClusterFile } from "../../credentials/cluster-file.js";
import {
  AdmissionError,
  greetMember,
  type HandshakeChannel,
  presentToken,
  requestSso,
} from "../../credentials/handshake.js";
import type { Message } from "../../credentials/messages.js";
import type { Token } from "../../credentials/tokens.js";
import { resolveMultiaddrs } from "./addresses.js";
import { dialProblem } from "./dial-problem.js";
import { type Identity, temporaryIdentity } from "./identity.js";
import { memberEncrypter } from "./member-encrypter.js";

const TIMEOUT_MS = 10_000;

/** Returns the cluster file for a joining node. Throws like {@link request}. */
export async function join(address: string, token: Token, identity: Identity, name: string): Promise<ClusterFile> {
  const answer = await request(address, (channel) => presentToken(token, { kind: "join", name }, channel), identity);
  if (answer.kind !== "file") throw new Error(`${address} did not return a cluster file`);
  return decodeClusterFile(answer.text);
}

/** Returns a user certificate for a public key in PEM. Throws like {@link request}. */
export async function signIn(address: string, token: Token, publicKey: string): Promise<Message<"certificate">> {
  const answer = await request(address, (channel) => presentToken(token, { kind: "sign-in", publicKey }, channel));
  if (answer.kind !== "certificate") throw new Error(`${address} did not return a certificate`);
  return answer;
}

/** Returns the fingerprint that a node claims. Throws like {@link request}. */
export const askForFingerprint = (address: string): Promise<string> =>
  request(address, async (channel) => {
    const fingerprint = await greetMember(channel);
    if (fingerprint === undefined) throw new AdmissionError(`${address} is not a member of the cluster that it names`);
    return fingerprint;
  });

/** Throws like {@link request}. */
export const askForProvider = (address: string, fingerprint: string): Promise<Message<"provider">> =>
  request(address, (channel) => requestSso(fingerprint, { kind: "find-provider" }, "provider", channel));

/** Throws like {@link request}. */
export const presentIdToken = (
  address: string,
  fingerprint: string,
  tokens: Message<"id-token">,
): Promise<Message<"certificate">> =>
  request(address, (channel) => requestSso(fingerprint, tokens, "certificate", channel));

/**
 * Runs a handshake with the node at a peer-to-peer address. Throws an AdmissionError if the node refuses the request, and
 * another error if it does not respond.
 */
export async function request<Answer>(
  address: string,
  handshake: (channel: HandshakeChannel) => Promise<Answer>,
  identity?: Identity,
): Promise<Answer> {
  const { privateKey } = identity ?? (await temporaryIdentity());
  let answer: Answer | undefined;
  let problem: unknown;
  const encrypter = memberEncrypter(async (channel) => {
    try {
      answer = await handshake(channel);
    } catch (error) {
      problem = error;
    }
    throw new Error("the connection was opened only to redeem a token");
  });
  // Noise negotiates a multiplexer even though no stream is opened.
  const stack = { transports: [tcp()], connectionEncrypters: [encrypter], streamMuxers: [yamux()] };
  const node = await createLibp2p({ privateKey, ...stack });
  try {
    const addresses = [...(await resolveMultiaddrs(address))];
    await node.dial(addresses, { signal: AbortSignal.timeout(TIMEOUT_MS) }).catch((error: unknown) => {
      problem ??= new Error(dialProblem(error), { cause: error });
    });
    if (answer === undefined) throw problem;
    return answer;
  } finally {
    await node.stop();
  }
}
