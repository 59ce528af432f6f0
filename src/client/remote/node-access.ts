/** Connects to nodes with the user's credentials for their cluster, or in plaintext if the cluster has none. */

import { EXPIRY_WARNING_MS, expiredText } from "../../credentials/expiry.js";
import { isSocketAddress } from "../../transport/grpc/node-address.js";
import { certificateRequiredText, nodeProblem } from "../../transport/grpc/node-problem.js";
import { probeTls } from "../../transport/grpc/probe-tls.js";
import type { ListedMember } from "../../wire/wire-cluster.js";
import { actingPerson } from "./acting.js";
import { hasOwnNode } from "./default-node.js";
import { findNode } from "./find-node.js";
import { NodeClient } from "./node-client.js";
import { isDue, renew } from "./renewal.js";
import type { NodeAccess } from "./roaming-client.js";
import { addressesOf, allSignedIn, markSuperseded, type SignedIn, saveNodes } from "./signed-in.js";

const ISSUER_REPLACED = "your certificate is no longer valid because the cluster replaced its issuer; sign in again";
const silentText = (address: string): string =>
  `${address} does not respond; the machine may be frozen or overloaded, or the network too slow`;
const MAX_ATTEMPTS = 3;
const QUICK_FAILURE_MS = 2_000;

/**
 * The first node that responds determines the cluster. All later nodes must belong to it, and if it is secured, no
 * request is sent in plaintext.
 */
export class SignedAccess implements NodeAccess {
  readonly #signedIn = allSignedIn();
  readonly #byAddress = new Map<string, SignedIn>();
  /** A client connects while its address is probed, which saves three round trips. It sends nothing unless the probe succeeds. */
  readonly #connecting = new Map<string, NodeClient>();
  readonly #warn: (line: string) => void;
  readonly #superseded = new Set(this.#signedIn.filter(({ isSuperseded }) => isSuperseded));
  /** A person is never served through the admin socket or in plaintext. */
  readonly #isForPerson = actingPerson() !== undefined;
  #chosen: SignedIn | undefined = this.#isForPerson ? this.#signedIn[0] : undefined;
  #renewal: Promise<void> | undefined;

  /** `warn` receives a message if the certificate expires soon. */
  constructor(warn: (line: string) => void = (line) => void process.stderr.write(line)) {
    this.#warn = warn;
  }

  readonly open = (address: string): NodeClient => {
    this.#chosen ??= this.#byAddress.get(address);
    const connecting = this.#connecting.get(address);
    this.#connecting.delete(address);
    return (
      connecting ?? new NodeClient(address, isSocketAddress(address) && !this.#isForPerson ? undefined : this.#chosen)
    );
  };

  readonly find = (addresses: readonly string[]): ReturnType<typeof findNode> =>
    findNode(addresses, async (address, signal) => {
      const problem = await this.#lastingProblemAt(address, signal);
      const isOwn = problem === certificateRequiredText(address) && hasOwnNode();
      return isOwn ? `${problem}. To use the local node without a certificate, omit --node` : problem;
    }).then((found) => {
      for (const address of this.#connecting.keys()) if (address !== found) this.#disconnect(address);
      return found;
    });

  #disconnect(address: string): void {
    this.#connecting.get(address)?.close();
    this.#connecting.delete(address);
  }

  /** Saves the current members' addresses for later commands. */
  readonly learn = (members: readonly ListedMember[]): void => {
    if (this.#chosen === undefined) return;
    const addresses = members
      .filter(({ state, restricted }) => state !== "left" && !restricted)
      .map(({ grpc }) => grpc);
    saveNodes(this.#chosen, addresses);
  };

  /**
   * A diagnosis opens several connections. Behind a load balancer, one of them can reach a node that is shutting down,
   * which looks like a certificate problem. A quick failure is therefore retried.
   */
  async #lastingProblemAt(address: string, signal: AbortSignal): Promise<string | undefined> {
    const startedMs = Date.now();
    for (let attempt = 1; ; attempt += 1) {
      const problem = await this.#problemAt(address, signal);
      const mayRetry = this.#signedIn.length > 0 && attempt < MAX_ATTEMPTS && Date.now() - startedMs < QUICK_FAILURE_MS;
      if (problem === undefined || !mayRetry) return problem;
    }
  }

  async #problemAt(address: string, signal: AbortSignal): Promise<string | undefined> {
    if (isSocketAddress(address))
      return this.#isForPerson ? `${address} takes no certificate` : await nodeProblem(address, signal);
    const known = this.#chosen ?? this.#signedIn.find((signedIn) => addressesOf(signedIn).includes(address));
    if (known !== undefined) return await this.#secureProblem(address, known, signal);
    const problem = await nodeProblem(address, signal);
    if (problem !== certificateRequiredText(address) || this.#signedIn.length === 0) return problem;
    const probe = await probeTls(address, undefined, signal);
    // The previous probe has recognized a node, so this one was dropped or has timed out.
    if (probe.kind === "unrecognized") return silentText(address);
    const matching = this.#signedIn.find(({ cluster }) => probe.cluster === cluster);
    return matching === undefined ? problem : await this.#secureProblem(address, matching, signal);
  }

  async #secureProblem(address: string, signedIn: SignedIn, signal: AbortSignal): Promise<string | undefined> {
    const { cluster, expiresAt } = signedIn;
    if (expiresAt.getTime() < Date.now()) return expiredText(expiresAt);
    if (this.#superseded.has(signedIn)) return ISSUER_REPLACED;
    this.#disconnect(address);
    if (!signal.aborted) this.#connecting.set(address, new NodeClient(address, signedIn));
    this.#connecting.get(address)?.connect();
    const probe = await probeTls(address, signedIn, signal);
    if (probe.kind === "refused" && probe.cluster === cluster && probe.issuerNumber > signedIn.issuerNumber) {
      this.#superseded.add(signedIn);
      markSuperseded(signedIn);
    }
    // Checked again because several addresses are probed concurrently.
    if (this.#superseded.has(signedIn)) return ISSUER_REPLACED;
    if (signal.aborted) return undefined;
    if (probe.kind === "unrecognized") {
      // Either nothing is listening, the server does not use TLS, or an overloaded node has dropped the probe.
      const problem = await nodeProblem(address, signal);
      if (problem === certificateRequiredText(address)) return silentText(address);
      return problem ?? `${address} does not use TLS, but cluster ${cluster} is secured; no request was sent`;
    }
    if (probe.cluster !== cluster) return `${address} belongs to cluster ${probe.cluster}, not to ${cluster}`;
    if (probe.kind === "silent") return silentText(address);
    if (probe.kind === "refused") {
      return `${address} does not accept your certificate; the node may be out of date or removed from the cluster`;
    }
    this.#byAddress.set(address, signedIn);
    this.#renewal ??= this.#renewOrWarn(address, signedIn);
    await this.#renewal;
    return undefined;
  }

  /** Everyone knows that a single sign-on lasts only hours, so its end gets no warning. */
  async #renewOrWarn(address: string, signedIn: SignedIn): Promise<void> {
    const { cluster, expiresAt, renewal } = signedIn;
    if (renewal === "sso") return;
    const hasFailed = isDue(signedIn) && !(await renew(address, signedIn));
    const endMs = renewal === undefined || hasFailed ? expiresAt.getTime() : renewal.untilMs;
    if (endMs - Date.now() >= EXPIRY_WARNING_MS) return;
    this.#warn(
      `logmr: your certificate for ${cluster} expires on ${day(new Date(endMs))}; sign in again before then\n`,
    );
  }
}

const day = (date: Date): string => date.toISOString().slice(0, 10);
