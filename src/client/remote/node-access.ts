/** Connects to nodes with the user's credentials for their cluster, or in plaintext if the cluster has none. */

import { isSocketAddress } from "../../node/adapters/grpc/node-address.js";
import { nodeProblem, wantsCertificate } from "../../node/adapters/grpc/node-problem.js";
import { greetSecurely } from "../../node/adapters/grpc/secure-greeting.js";
import type { ListedMember } from "../../node/adapters/grpc/wire-cluster.js";
import { ENDS_SOON_MS, expiredText } from "../../node/security/callers.js";
import { hasOwnNode } from "./default-node.js";
import { findNode } from "./find-node.js";
import { NodeClient } from "./node-client.js";
import type { NodeAccess } from "./roaming-client.js";
import { allSignedIn, keepNodes, markSuperseded, type SignedIn } from "./signed-in.js";

const ISSUER_REPLACED = "your certificate is no longer valid because the cluster replaced its issuer; sign in again";

/**
 * The first node that responds determines the cluster. All later nodes must belong to it, and if it is secured, no
 * request is sent in plaintext.
 */
export class SignedAccess implements NodeAccess {
  readonly #signedIn = allSignedIn();
  readonly #byAddress = new Map<string, SignedIn>();
  readonly #warn: (line: string) => void;
  readonly #superseded = new Set(this.#signedIn.filter(({ isSuperseded }) => isSuperseded));
  #chosen: SignedIn | undefined;

  /** `warn` receives a message if the certificate expires soon. */
  constructor(warn: (line: string) => void = (line) => void process.stderr.write(line)) {
    this.#warn = warn;
  }

  readonly open = (address: string): NodeClient => {
    this.#chosen ??= this.#byAddress.get(address);
    return new NodeClient(address, isSocketAddress(address) ? undefined : this.#chosen);
  };

  readonly find = (addresses: readonly string[]): ReturnType<typeof findNode> =>
    findNode(addresses, async (address, signal) => {
      const problem = await this.#problemAt(address, signal);
      const isOwn = problem === wantsCertificate(address) && hasOwnNode();
      return isOwn ? `${problem}. To use the local node without a certificate, omit --node` : problem;
    });

  /** Saves the current members' addresses for later commands. */
  readonly learn = (members: readonly ListedMember[]): void => {
    if (this.#chosen === undefined) return;
    const there = members.filter(({ state }) => state !== "left").map(({ grpc }) => grpc);
    keepNodes(this.#chosen, there);
  };

  async #problemAt(address: string, signal: AbortSignal): Promise<string | undefined> {
    if (isSocketAddress(address)) return await nodeProblem(address, signal);
    const known = this.#chosen ?? this.#signedIn.find(({ nodes }) => nodes.includes(address));
    if (known !== undefined) return await this.#secureProblem(address, known, signal);
    const problem = await nodeProblem(address, signal);
    if (problem !== wantsCertificate(address) || this.#signedIn.length === 0) return problem;
    const greeting = await greetSecurely(address, undefined, signal);
    const fitting = this.#signedIn.find(({ cluster }) => "cluster" in greeting && greeting.cluster === cluster);
    return fitting === undefined ? problem : await this.#secureProblem(address, fitting, signal);
  }

  async #secureProblem(address: string, signedIn: SignedIn, signal: AbortSignal): Promise<string | undefined> {
    const { cluster, ends } = signedIn;
    if (ends.getTime() < Date.now()) return expiredText(ends);
    if (this.#superseded.has(signedIn)) return ISSUER_REPLACED;
    const greeting = await greetSecurely(address, signedIn, signal);
    if (greeting.kind === "refused" && greeting.cluster === cluster && greeting.issuerNumber > signedIn.issuerNumber) {
      this.#superseded.add(signedIn);
      markSuperseded(signedIn);
    }
    // Checked again because several addresses are probed concurrently.
    if (this.#superseded.has(signedIn)) return ISSUER_REPLACED;
    if (signal.aborted) return undefined;
    if (greeting.kind === "unrecognized") {
      // Either nothing is listening, or the server does not use TLS.
      return (
        (await nodeProblem(address, signal)) ?? `${address} does not use TLS, but cluster ${cluster} is secured; no request was sent`
      );
    }
    if (greeting.cluster !== cluster) return `${address} belongs to cluster ${greeting.cluster}, not to ${cluster}`;
    if (greeting.kind === "refused") {
      return `${address} does not accept your certificate; the node may be out of date or removed from the cluster`;
    }
    this.#byAddress.set(address, signedIn);
    if (ends.getTime() - Date.now() < ENDS_SOON_MS) {
      this.#warn(`logmr: your certificate for ${cluster} expires on ${day(ends)}; sign in again before then\n`);
    }
    return undefined;
  }
}

const day = (date: Date): string => date.toISOString().slice(0, 10);
