/** Connects a restricted node. It runs as a cluster of one member, whose only callers are its gateways and its admin socket. */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { assert } from "../base/assert.js";
import { formatHostPort, parseHostPort } from "../base/host-port.js";
import { Lifetime } from "../base/lifetime.js";
import { CLUSTER_DESTINATION } from "../keep/keep-settings.js";
import type { ExchangeHandlers } from "../ports/exchange.js";
import { Dialer } from "./adapters/grpc/peers/dialer.js";
import { answerCall } from "./adapters/links/restricted/answer-call.js";
import { SegmentProxy } from "./adapters/links/restricted/segment-proxy.js";
import { Uplinks } from "./adapters/links/restricted/uplinks.js";
import { NO_PEERS } from "./adapters/memory/exchange.js";
import type { Connections } from "./connections.js";
import { ownStatusOf } from "./driver/uplinks-driver.js";
import type { DataDir } from "./open-data-dir.js";
import { explainListenError } from "./open-listeners.js";
import { checkGranted, type Enrollment } from "./security/enrollment.js";
import { Seeds } from "./seeds.js";
import { ConfigError, type NodeConfig } from "./settings/config.js";
import { restrictedListeners } from "./settings/listeners.js";

/** How long the start waits for a link. A node that is cut off must still keep its logs. */
const FIRST_LINK_MS = 10_000;

const nothing = (): void => undefined;

/** Adds a cleanup function to `closers` for each thing that it opens. */
export async function openUplinks(
  config: NodeConfig,
  enrollment: Enrollment,
  { store, log }: Pick<DataDir, "store" | "log">,
  closers: (() => unknown)[],
): Promise<Connections> {
  let [links, handlers]: [Uplinks?, ExchangeHandlers?] = [];
  const proxy = new SegmentProxy(() => links?.open ?? []);
  closers.push(
    () => links?.stop(),
    () => proxy.close(),
  );
  const isInCluster = config.keep.destination === CLUSTER_DESTINATION;
  const clusterUrl = isInCluster ? await proxy.listen() : undefined;
  const isLinked = (): boolean => Boolean(links?.open.length);
  const wanted = await restrictedListeners(config);
  const http = wanted.http && (await explainListenError("http", wanted, openProbes(wanted.http, isLinked, closers)));
  const start = (given: ExchangeHandlers): void => {
    handlers = given;
  };
  return {
    dialer: new Dialer(undefined),
    // Membership publishes each change of the node's own record.
    network: {
      self: enrollment.node.id,
      start: nothing,
      dial: nothing,
      hangUp: nothing,
      send: nothing,
      publish: () => links?.report(),
    },
    bound: { ...wanted, http },
    isUnlinked: () => !isLinked(),
    exchangeWith: () => ({ ...NO_PEERS, start }),
    configure: ({ sources, keep }) => {
      checkGranted(sources, enrollment.node.sources);
      if ((keep.destination === CLUSTER_DESTINATION) === isInCluster) return { ...keep, clusterUrl };
      throw new ConfigError("bad-value", "a change to or from --keep-in cluster needs a restart");
    },
    serveTwins: nothing,
    serve: async ({ driver, served, onRetired, onUnusable }) => {
      assert(handlers !== undefined, "the driver has started");
      const [node, seeds] = [{ ...served, exchange: handlers }, new Seeds(config, log)];
      const retire = new Lifetime().endWith(onRetired);
      links = new Uplinks({
        ...{ enrollment, store, log, onRetired: retire, seeds: () => seeds.refresh() },
        describe: () => ownStatusOf(driver.view(), isInCluster),
        onCall: (call, reply) => {
          if (call.pseudonymKey !== "") enrollment.pseudonymKey = call.pseudonymKey;
          return answerCall(node, call, reply);
        },
        // A retired pod enrolls again when it restarts, if Kubernetes still accepts its token.
        onRemoved: (reason) =>
          config.restricted?.pod
            ? retire({ by: "a new issuer", atMs: Date.now() })
            : onUnusable(new ConfigError("refused", reason)),
      });
      await Promise.race([links.accepted, sleep(FIRST_LINK_MS, undefined, { ref: false })]);
    },
    reportNotServing: nothing,
  };
}

/** Serves only health checks, because the node cannot authenticate anyone. Resolves with the bound address. */
async function openProbes(address: string, isLinked: () => boolean, closers: (() => unknown)[]): Promise<string> {
  const server = createServer(({ url }, response) => {
    if (url !== "/livez" && url !== "/readyz")
      response.writeHead(404).end("not found; a restricted node serves only /livez and /readyz\n");
    else if (url === "/livez" || isLinked()) response.end("ok\n");
    else response.writeHead(503).end("no link to a full node\n");
  });
  const { host, port } = parseHostPort(address);
  await once(server.listen(port, host), "listening");
  closers.push(() => server.close().closeAllConnections());
  return formatHostPort({ host, port: (server.address() as AddressInfo).port });
}
