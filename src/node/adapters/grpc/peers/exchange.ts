/**
 * Transfers data between nodes over gRPC (proto/logmr/v1/exchange.proto). The client side keeps one channel per
 * address, and the server side is registered with the node's gRPC server. Everything received from a peer has a size
 * limit.
 */

import { type ClientReadableStream, type ServiceError, status } from "@grpc/grpc-js";
import type { JobId, NodeId } from "../../../../base/ids.js";
import { generationOf, type Member } from "../../../../cluster/member.js";
import { ExchangeClient, type ExchangeServer, ExchangeService } from "../../../../generated/logmr/v1/exchange.js";
import type { CallFailure } from "../../../../job/holder-failure.js";
import type { Cancel } from "../../../../ports/clock.js";
import type { Exchange, ExchangeHandlers, PullEvents, PullRequest } from "../../../../ports/exchange.js";
import type { HolderEvents, HolderReply, HolderRequest } from "../../../../ports/holder-requests.js";
import type { CatalogRequest, Listing } from "../../../../ports/source-catalog.js";
import { monotonicMs } from "../../../../runtime/clock.js";
import { callMethod } from "../../../../transport/grpc/call-method.js";
import { readStream } from "../../../../transport/grpc/read-stream.js";
import { FrameJoiner, framedMessages, MAX_RECORD_BYTES, writeAll } from "../../../../wire/frames.js";
import { holderReplyFromBytes, holderRequestToBytes } from "../../../../wire/holder-messages.js";
import { listingFromBytes, listingRequestToBytes } from "../../../../wire/listing-messages.js";
import type { LocalUsers } from "../../../security/local-users.js";
import type { Trust } from "../../../security/trust.js";
import { watchCall } from "./call-watch.js";
import { cancelUnlessConnected, Dialer, isConnected } from "./dialer.js";
import { exchangeServer } from "./exchange-server.js";
import { startPull, type TransferEvents } from "./pull-client.js";
import { SharedPulls } from "./shared-pulls.js";

/** A backstop. Callers try another node long before this timeout. */
const CALL_TIMEOUT_MS = 60_000;
/** A holder limits its own task, and allows a long first listing. */
const ASK_TIMEOUT_MS = 600_000;

/** A frozen machine accepts connections but never responds, and gRPC would wait 20 s for it. */
const CONNECT_TIMEOUT_MS = 4_000;
/** The kernel retries a connection ever more rarely, so one that has not succeeded by then is replaced. */
const REDIAL_MS = 10_000;
const VERIFY_TIMEOUT_MS = 2_000;

interface PeerChannel {
  /** That of the member, or of a tunnel. */
  readonly address: string;
  /** When a call first found the channel without a connection. */
  unconnectedSinceMs: number | undefined;
  /** The id and generation of the node that the channel was opened to. */
  readonly id: NodeId;
  readonly generation: number;
  readonly client: ExchangeClient;
  /** Pulls of values with an inline size limit. */
  readonly values: SharedPulls;
  readonly slices: SharedPulls;
}

export class GrpcExchange implements Exchange {
  /** Keyed by address. */
  readonly #channels = new Map<string, PeerChannel>();
  readonly dialer: Dialer;
  #handlers: ExchangeHandlers | undefined;

  constructor(trust?: Trust, localUsers?: LocalUsers) {
    this.dialer = new Dialer(trust, localUsers);
    trust?.onRenewed(() => this.#closeChannels());
  }

  /** The service to register with the gRPC server. Calls fail with UNAVAILABLE until {@link start}. */
  readonly server: ExchangeServer = exchangeServer(() => this.#handlers);

  start(handlers: ExchangeHandlers): void {
    this.#handlers = handlers;
  }

  /** A node with a full disk must keep answering, so a partial that does not fit in its draft is pulled again into memory. */
  pull(from: Member, request: PullRequest, events: PullEvents): Cancel {
    const start = (newDraft: PullEvents["newDraft"]): Cancel =>
      this.#transfer(from, request, {
        ...events,
        newDraft,
        onNoSpace: () => {
          cancel = start(undefined);
        },
      });
    let cancel = start(events.newDraft);
    return () => cancel();
  }

  #transfer(from: Member, request: PullRequest, events: TransferEvents): Cancel {
    const { client, values, slices } = this.#channel(from);
    const { want } = request;
    if (want?.kind === "slice" || want?.kind === "slices") return slices.start(request, events);
    const isSmall = want?.kind === "value" && want.inlineBytes !== undefined;
    return isSmall ? values.start(request, events) : startPull(client, request, events);
  }

  replicate(to: Member, record: Uint8Array, done: (durable: boolean | "declined" | "unreachable") => void): void {
    let open = true;
    const { client } = this.#channel(to);
    const call = client.replicate(withTimeout(), (error, response) => {
      stopTimer();
      open = false;
      if (error !== null) done("unreachable");
      else done(response.declined ? "declined" : response.durable);
    });
    const stopTimer = cancelUnlessConnected(client, call, CONNECT_TIMEOUT_MS);
    writeAll(
      call,
      framedMessages(record).values(),
      () => open,
      () => call.end(),
    );
  }

  fetchRecord(from: Member, jobId: JobId, done: (record: Uint8Array | "unreachable" | undefined) => void): void {
    const { client } = this.#channel(from);
    readReply(client, client.fetchRecord({ jobId }, withTimeout()), (record, error) => {
      if (typeof record !== "string") done(record);
      else done(error?.code === status.NOT_FOUND ? undefined : "unreachable");
    });
  }

  describe(from: Member, request: CatalogRequest, done: (listing: Listing | CallFailure) => void): void {
    const { client } = this.#channel(from);
    readReply(client, client.describe({ request: listingRequestToBytes(request) }, withTimeout()), (reply) =>
      done(typeof reply === "string" ? reply : (listingFromBytes(reply) ?? "malformed")),
    );
  }

  ask(holder: Member, request: HolderRequest, events: HolderEvents<HolderReply | CallFailure>): Cancel {
    const { client } = this.#channel(holder);
    const call = client.ask({ request: holderRequestToBytes(request) }, withTimeout(ASK_TIMEOUT_MS));
    let isOver = false;
    call.on("data", () => events.heartbeat());
    readReply(client, call, (reply) => {
      if (isOver) return;
      isOver = true;
      events.reply(typeof reply === "string" ? reply : (holderReplyFromBytes(reply) ?? "malformed"));
    });
    return () => {
      if (!isOver) call.cancel();
      isOver = true;
    };
  }

  /** Resolves with whether an established, direct connection to the member still works. One that does not is closed. */
  async verify({ id, grpc }: Member): Promise<boolean> {
    const channel = this.#channels.get(grpc);
    if (channel?.address !== grpc || channel.id !== id) return false;
    const { client } = channel;
    const who = isConnected(client)
      ? await callMethod(client, ExchangeService.who, { twin: undefined }, VERIFY_TIMEOUT_MS).catch(() => undefined)
      : undefined;
    const responds = who?.id === id;
    if (!responds && this.#channels.get(grpc) === channel && this.#channels.delete(grpc)) client.close();
    return responds;
  }

  /** Returns the connection to a full member, for the calls of another service. */
  channelTo(member: Member): ReturnType<ExchangeClient["getChannel"]> {
    return this.#channel(member).client.getChannel();
  }

  /** Closes the channels. In-flight calls fail as unreachable. */
  close(): void {
    this.#handlers = undefined;
    this.dialer.reroute(new Map());
    this.#closeChannels();
  }

  #closeChannels(): void {
    for (const { client } of this.#channels.values()) client.close();
    this.#channels.clear();
  }

  #channel(member: Member): PeerChannel {
    const generation = generationOf(member.incarnation);
    const known = this.#channels.get(member.grpc);
    const [address, nowMs] = [this.dialer.addressOf(member), monotonicMs()];
    const isOnRoute = (channel: PeerChannel): boolean =>
      channel.address === address || (this.dialer.keepsEstablished(member) && isConnected(channel.client));
    if (known?.id === member.id && known.generation >= generation && isOnRoute(known)) {
      known.unconnectedSinceMs = isConnected(known.client) ? undefined : (known.unconnectedSinceMs ?? nowMs);
      if (nowMs - (known.unconnectedSinceMs ?? nowMs) < REDIAL_MS) return known;
    }
    // Replace the channel to a restarted node, because the old one may be in a reconnect backoff of several seconds.
    known?.client.close();
    const client = this.dialer.open(ExchangeClient, member);
    const channel = {
      address,
      unconnectedSinceMs: nowMs,
      id: member.id,
      generation,
      client,
      values: new SharedPulls(client),
      slices: new SharedPulls(client),
    };
    this.#channels.set(member.grpc, channel);
    return channel;
  }
}

/** Joins the frames of a reply. Empty ones are heartbeats. */
function readReply(
  client: ExchangeClient,
  call: ClientReadableStream<{ readonly data: Buffer }>,
  done: (reply: Uint8Array | CallFailure, error: ServiceError | null) => void,
): void {
  const joiner = new FrameJoiner(MAX_RECORD_BYTES);
  const causeOf = watchCall(client, call, CONNECT_TIMEOUT_MS);
  readStream(
    call,
    ({ data }) => {
      if (data.length > 0 && !joiner.push(data)) call.cancel();
    },
    (error) => {
      const failure = causeOf(error);
      done(error === null ? joiner.join() : failure, error);
    },
  );
}

const withTimeout = (timeoutMs = CALL_TIMEOUT_MS) => ({ deadline: Date.now() + timeoutMs });
