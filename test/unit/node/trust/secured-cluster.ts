/** Nodes of a secured cluster, without processes, for tests. */

import type { ClusterFile } from "../../../../src/credentials/cluster-file.js";
import { type Libp2pPeerNetwork, openPeerNetwork } from "../../../../src/node/adapters/libp2p/peer-network.js";
import type { Admission } from "../../../../src/node/security/admission.js";
import { SingleSignOn } from "../../../../src/node/security/sso/single-sign-on.js";
import { TokenRelay } from "../../../../src/node/security/token-relay.js";
import { openTrust, saveClusterFile, type Trust } from "../../../../src/node/security/trust.js";
import { processClock } from "../../../../src/runtime/clock.js";
import { type Identity, loadIdentity } from "../../../../src/transport/libp2p/identity.js";
import { removeDirectory, temporaryDirectory } from "../../../support/directories.js";

const closers: (() => unknown)[] = [];

/** Stops all nodes, and removes their directories. */
export async function closeAll(): Promise<void> {
  for (const close of closers.splice(0).reverse()) await close();
}

/** A peer on loopback. */
interface ListeningNode {
  readonly identity: Identity;
  readonly network: Libp2pPeerNetwork;
  /** Its connection events, in order. `until` resolves when one contains a given text. */
  readonly events: readonly string[];
  until(text: string): Promise<string>;
}

export interface SecuredNode extends ListeningNode {
  readonly dataDir: string;
  readonly trust: Trust;
}

export async function dataDirectory(): Promise<Pick<SecuredNode, "dataDir" | "identity">> {
  const dataDir = temporaryDirectory("secured");
  closers.push(() => removeDirectory(dataDir));
  return { dataDir, identity: await loadIdentity(dataDir) };
}

export async function securedNode(
  file: ClusterFile,
  { dataDir, identity }: Pick<SecuredNode, "dataDir" | "identity">,
): Promise<SecuredNode> {
  saveClusterFile(dataDir, file);
  const trust = await openTrust(dataDir, identity.id);
  if (trust === undefined) throw new Error("no trust");
  const relay = new TokenRelay(trust, processClock);
  const admission = {
    trust,
    grpc: () => "127.0.0.1:7401",
    redeem: relay.redeem.bind(relay),
    sso: new SingleSignOn(trust, () => undefined),
  };
  return { dataDir, trust, ...(await openNode(identity, admission, relay)) };
}

/** Without `admission`, the node is unsecured. */
export async function openNode(identity: Identity, admission?: Admission, relay?: TokenRelay): Promise<ListeningNode> {
  const network = await openPeerNetwork(identity, "127.0.0.1:0", admission);
  closers.push(() => network.stop());
  const events: string[] = [];
  const waiting = new Set<() => void>();
  const add = (event: string): void => {
    events.push(event);
    for (const look of [...waiting]) look();
  };
  (relay?.attach(network) ?? network).start({
    onConnected: (peer) => add(`connected ${peer}`),
    onDisconnected: (peer) => add(`disconnected ${peer}`),
    onDialFailed: (_address, reason) => add(`failed: ${reason}`),
    onMessage: () => undefined,
    onGossip: (_from, message) => add(`heard ${Buffer.from(message).toString()}`),
  });
  const until = (text: string): Promise<string> =>
    new Promise((resolve) => {
      const look = (): void => {
        const found = events.find((event) => event.includes(text));
        if (found === undefined) return;
        waiting.delete(look);
        resolve(found);
      };
      waiting.add(look);
      look();
    });
  return { identity, network, events, until };
}
