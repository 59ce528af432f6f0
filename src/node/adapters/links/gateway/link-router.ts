/** Brings a call to a restricted node: over this node's own link, or through one of that node's gateways. */

import { setTimeout as sleep } from "node:timers/promises";
import { type ChannelInterface as Channel, credentials } from "@grpc/grpc-js";
import type { NodeId } from "../../../../base/ids.js";
import { missGateways, RELINK_MS, routesTo } from "../../../../cluster/links/directory.js";
import { isBlockedIn, type Member, memberIn } from "../../../../cluster/member.js";
import { LinkClient, type LinkFrame } from "../../../../generated/logmr/v1/link.js";
import { monotonicMs } from "../../../../runtime/clock.js";
import { framesOf } from "../../../../wire/frames.js";
import { cancelUnlessConnected, isConnected } from "../../grpc/peers/dialer.js";
import { SAME_VERSION } from "../../grpc/peers/same-version.js";
import type { Gateway } from "./gateway.js";
import { Link } from "./link.js";

const CONNECT_TIMEOUT_MS = 4_000;

export class LinkRouter {
  readonly #gateway: Gateway;
  readonly #channelTo: (member: Member) => Channel;
  readonly #onMissed: (member: Member) => void;

  /** `channelTo` returns the exchange's connection to a full member. `onMissed` has that member's ports checked. */
  constructor(gateway: Gateway, channelTo: (member: Member) => Channel, onMissed: (member: Member) => void) {
    this.#onMissed = onMissed;
    this.#gateway = gateway;
    this.#channelTo = channelTo;
  }

  /** Yields the frames of the reply. Another route is tried only until the first frame. Throws if none works. */
  async *send({ id }: Member, call: Buffer, signal: AbortSignal): AsyncGenerator<LinkFrame, void> {
    const startedMs = monotonicMs();
    for (const isLastRound of [false, true]) {
      for (const route of routesTo(this.#gateway.view, id, this.#gateway.linkOf(id))) {
        // A gateway may have been found blocked during the earlier attempts.
        if (!(route instanceof Link) && isBlockedIn(this.#gateway.view, route.id)) continue;
        const frames = route instanceof Link ? route.call(call, signal) : this.#relay(route, id, call, signal);
        const first = await frames.next().then(
          ({ value }) => value,
          () => undefined,
        );
        try {
          signal.throwIfAborted();
          if (first === undefined) continue;
          yield first;
          return yield* frames;
        } finally {
          void frames.return();
        }
      }
      if (isLastRound || memberIn(this.#gateway.view, id)?.state === "dead") break;
      await sleep(Math.max(0, startedMs + RELINK_MS - monotonicMs()), undefined, { signal });
    }
    throw new Error("no gateway has a working link to the node");
  }

  async *#relay(gateway: Member, member: NodeId, call: Buffer, signal: AbortSignal): AsyncGenerator<LinkFrame, void> {
    // The channel has its own address and credentials.
    const client = new LinkClient("", credentials.createInsecure(), {
      ...SAME_VERSION,
      channelOverride: this.#channelTo(gateway),
    });
    const stream = client.relay().on("error", () => undefined);
    const [cancel, stopTimer] = [
      (): void => stream.cancel(),
      cancelUnlessConnected(client, stream, CONNECT_TIMEOUT_MS),
    ];
    signal.addEventListener("abort", cancel);
    try {
      for (const data of framesOf(call)) stream.write({ member, data });
      stream.end();
      for await (const { frame } of stream) yield frame;
    } catch (error) {
      if (!signal.aborted && !isConnected(client)) missGateways(this.#gateway.view, member, this.#onMissed);
      throw error;
    } finally {
      signal.removeEventListener("abort", cancel);
      stopTimer();
      cancel();
    }
  }
}
