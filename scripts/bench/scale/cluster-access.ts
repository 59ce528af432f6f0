/** How the benchmark reaches the nodes of a cluster: with a certificate, or without TLS. */

import { mkdirSync, writeFileSync } from "node:fs";
import { get as getPlain } from "node:http";
import { get as getSecure } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { findNode } from "../../../src/client/remote/find-node.js";
import { NodeClient } from "../../../src/client/remote/node-client.js";
import { RoamingClient } from "../../../src/client/remote/roaming-client.js";
import type { Credential } from "../../../src/credentials/certificates.js";
import { type ClusterFile, encodeClusterFile, makeCluster } from "../../../src/credentials/cluster-file.js";
import { secureContextOf, serverCheck } from "../../../src/credentials/secure-context.js";
import { credentialOf } from "../../../test/support/secured-node.js";

const VALID_MS = 86_400_000;
/** The surge has more unfinished jobs than a user may have by default. */
const MAX_JOBS = 1000;

export class ClusterAccess {
  readonly #file: ClusterFile | undefined;
  readonly credential: Credential | undefined;

  constructor(file?: ClusterFile, credential?: Credential) {
    this.#file = file;
    this.credential = credential;
  }

  /** Creates the credentials of a new cluster, and of a user who may query it. */
  static async secured(): Promise<ClusterAccess> {
    const { file } = await makeCluster();
    return new ClusterAccess(file, await credentialOf(file, { roles: ["admin"], maxJobs: MAX_JOBS }, VALID_MS));
  }

  /** Call this before a node starts in the data directory. */
  provision(dataDir: string): void {
    if (this.#file === undefined) return;
    mkdirSync(dataDir, { recursive: true, mode: 0o700 });
    writeFileSync(join(dataDir, "cluster.json"), encodeClusterFile(this.#file), { mode: 0o600 });
  }

  /** The same client that the CLI uses. It retries calls that fail on a busy machine. */
  clientOf(address: string): RoamingClient {
    const { credential } = this;
    const find: typeof findNode = (addresses) => findNode(addresses, credential && (() => Promise.resolve(undefined)));
    return new RoamingClient(address, [], { open: (one) => new NodeClient(one, credential), find });
  }

  /** Returns the metrics of the node whose HTTP listener is at `HOST:PORT`. */
  metricsOf(address: string): Promise<string> {
    const { credential } = this;
    const tls = credential && { ...secureContextOf(credential), ...serverCheck(credential) };
    const [get, scheme] = tls === undefined ? [getPlain, "http"] : [getSecure, "https"];
    return new Promise((resolve, reject) => {
      const request = get(`${scheme}://${address}/metrics`, { ...tls, agent: false }, (response) => {
        if (response.statusCode === 200) resolve(text(response));
        else reject(new Error(`${address} answered ${response.statusCode} to a request for its metrics`));
      });
      request.on("error", reject);
    });
  }
}
