/** Redeems a token at the node that created it, to join the cluster or sign in. */

import "./with-resolvers.js";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { createLibp2p } from "libp2p";
import { presentToken, type TokenRequest } from "../../security/admission.js";
import { type ClusterFile, decodeClusterFile } from "../../security/cluster-file.js";
import type { Message } from "../../security/messages.js";
import type { Token } from "../../security/tokens.js";
import { resolveMultiaddrs } from "./addresses.js";
import { dialProblem } from "./dial-problem.js";
import { type Identity, temporaryIdentity } from "./identity.js";
import { memberEncrypter } from "./member-encrypter.js";

const TIMEOUT_MS = 10_000;

/** Returns the cluster file for a joining node. Throws like {@link redeem}. */
export async function join(address: string, token: Token, identity: Identity, name: string): Promise<ClusterFile> {
  const answer = await redeem(address, token, identity, { kind: "join", name });
  if (answer.kind !== "file") throw new Error(`${address} did not return a cluster file`);
  return decodeClusterFile(answer.text);
}

/** Returns a user certificate for a public key in PEM. Throws like {@link redeem}. */
export async function signIn(address: string, token: Token, publicKey: string): Promise<Message<"certificate">> {
  const answer = await redeem(address, token, await temporaryIdentity(), { kind: "sign-in", publicKey });
  if (answer.kind !== "certificate") throw new Error(`${address} did not return a certificate`);
  return answer;
}

/**
 * Redeems a token at a peer-to-peer address. Throws an AdmissionError if the node refuses it, and another error if the
 * node does not respond.
 */
async function redeem(
  address: string,
  token: Token,
  { privateKey }: Identity,
  request: TokenRequest,
): Promise<Message<"file"> | Message<"certificate">> {
  let answer: Message<"file"> | Message<"certificate"> | undefined;
  let problem: unknown;
  const encrypter = memberEncrypter(async (channel) => {
    try {
      answer = await presentToken(token, request, channel);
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
