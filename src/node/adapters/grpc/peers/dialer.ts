/** Opens every gRPC connection that carries this node's calls to a member: directly, or through a relay if the member is blocked. */

import {
  type ChannelCredentials,
  type ChannelOptions,
  type Client,
  type ClientOptions,
  connectivityState,
} from "@grpc/grpc-js";
import { assert } from "../../../../base/assert.js";
import type { NodeId } from "../../../../base/ids.js";
import { blockageOf, type Member, type Obstacle } from "../../../../cluster/member.js";
import { blockageRemedy, blockageText } from "../../../../cluster/reachability/blocked-port.js";
import type {
  ClearCacheRequest,
  ForgetRequest,
  ForgetResponse,
  GetHealthRequest,
  NodeHealth,
} from "../../../../generated/logmr/v1/cluster.js";
import { ExchangeClient } from "../../../../generated/logmr/v1/exchange.js";
import type { FeedBatch, FollowFeedRequest } from "../../../../generated/logmr/v1/tail.js";
import type { Cancel } from "../../../../ports/clock.js";
import { CHANNEL_OPTIONS } from "../../../../transport/grpc/channel.js";
import { channelSecurity } from "../../../../transport/grpc/secure-channel.js";
import type { LocalUsers } from "../../../security/local-users.js";
import type { Trust } from "../../../security/trust.js";
import { SAME_VERSION } from "./same-version.js";
import { Tunnel } from "./tunnel.js";

type ClientClass<Service> = new (address: string, credentials: ChannelCredentials, options: ClientOptions) => Service;

/** A shared connection might be waiting in the kernel's backoff. */
export const OWN_CONNECTION = { ...CHANNEL_OPTIONS, "grpc.use_local_subchannel_pool": 1 };

/** The calls to a restricted member that are not part of the exchange. The message of an error follows the member's name. */
export interface RestrictedCalls {
  /** Throws a `FeedError`. */
  follow(member: Member, request: FollowFeedRequest, signal: AbortSignal): AsyncGenerator<FeedBatch, void>;
  health(member: Member, request: GetHealthRequest, timeoutMs: number): Promise<NodeHealth>;
  forget(member: Member, request: ForgetRequest): Promise<Pick<ForgetResponse, "logs" | "failures">>;
  clearCache(member: Member, request: ClearCacheRequest): Promise<void>;
}

export class Dialer {
  #restricted: RestrictedCalls | undefined;
  readonly #trust: Trust | undefined;
  readonly #localUsers: LocalUsers | undefined;
  readonly #tunnels = new Map<NodeId, Tunnel>();
  #obstacles: ReadonlyMap<NodeId, Obstacle> = new Map();

  constructor(trust: Trust | undefined, localUsers?: LocalUsers) {
    this.#trust = trust;
    this.#localUsers = localUsers;
  }

  get restricted(): RestrictedCalls {
    assert(this.#restricted !== undefined, "a node with restricted members has their guard");
    return this.#restricted;
  }

  set restricted(calls: RestrictedCalls) {
    this.#restricted = calls;
  }

  reroute(obstacles: ReadonlyMap<NodeId, Obstacle>): void {
    this.#obstacles = obstacles;
    for (const [id, tunnel] of this.#tunnels)
      if (obstacles.get(id)?.relay === undefined && this.#tunnels.delete(id)) tunnel.close();
    for (const [id, { relay }] of obstacles)
      if (relay !== undefined && !this.#tunnels.has(id))
        this.#tunnels.set(id, new Tunnel(id, () => this.#openRelay(id), this.#localUsers));
  }

  #openRelay(target: NodeId): ExchangeClient | undefined {
    const relay = this.#obstacles.get(target)?.relay;
    return relay && this.open(ExchangeClient, relay);
  }

  addressOf({ id, grpc }: Member): string {
    return this.#tunnels.get(id)?.address ?? grpc;
  }

  /** Whether a firewall blocks only new connections to the member. */
  keepsEstablished({ id }: Member): boolean {
    return this.#obstacles.get(id)?.calls === "working";
  }

  /** If a call would be in vain, completes a sentence that starts with the member's name. */
  problemWith({ id }: Member): string | undefined {
    const problem = blockageOf({ obstacles: this.#obstacles }, id);
    return problem && `${blockageText(problem)}; ${blockageRemedy(problem)}`;
  }

  /** Returns a client that connects on its first call, and verifies the member's ID. The caller closes it. */
  open<Service>(Service: ClientClass<Service>, member: Member, extra?: ChannelOptions): Service {
    const { credentials, options } = channelSecurity(this.#trust?.credential, member.id);
    return new Service(this.addressOf(member), credentials, {
      ...OWN_CONNECTION,
      ...SAME_VERSION,
      ...extra,
      ...options,
    });
  }
}

export const isConnected = (client: Client): boolean =>
  client.getChannel().getConnectivityState(false) === connectivityState.READY;

/** Limits the wait for a connection, which otherwise lasts as long as the kernel retries. Call the result when the call ends. */
export function cancelUnlessConnected(client: Client, call: { cancel(): void }, timeoutMs: number): Cancel {
  const timer = setTimeout(() => {
    const state = client.getChannel().getConnectivityState(false);
    // A closed channel has already failed the calls that had no connection, and lets the others finish.
    if (state !== connectivityState.READY && state !== connectivityState.SHUTDOWN) call.cancel();
  }, timeoutMs);
  return () => clearTimeout(timer);
}
