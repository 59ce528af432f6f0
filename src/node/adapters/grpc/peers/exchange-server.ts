/** The server side of the exchange: dispatches gRPC calls to the node's handlers. */

import type { EventEmitter } from "node:events";
import { type ServerWritableStream, status } from "@grpc/grpc-js";
import type { JobId } from "../../../../base/ids.js";
import { Lifetime } from "../../../../base/lifetime.js";
import type {
  AskRequest,
  AskResponse,
  DescribeRequest,
  DescribeResponse,
  ExchangeServer,
  FetchRecordRequest,
  FetchRecordResponse,
} from "../../../../generated/logmr/v1/exchange.js";
import type { ExchangeHandlers } from "../../../../ports/exchange.js";
import type { HolderReply } from "../../../../ports/holder-requests.js";
import type { Listing } from "../../../../ports/source-catalog.js";
import { Admission, type AdmissionLimits } from "../../../../runtime/admission/admission.js";
import { monotonicMs, processClock } from "../../../../runtime/clock.js";
import { guarded } from "../../../../transport/grpc/guarded-server.js";
import { FrameJoiner, framedMessages, MAX_RECORD_BYTES, respondWith } from "../../../../wire/frames.js";
import { holderReplyToBytes, holderRequestFromBytes } from "../../../../wire/holder-messages.js";
import { listingRequestFromBytes, listingToBytes } from "../../../../wire/listing-messages.js";
import { PROCESS_START } from "./process-start.js";
import { servePulls } from "./serve-pulls.js";
import { serveCarry } from "./tunnel.js";

/** Timeout for receiving a record. A slower upload would hold memory after its sender has given up. */
const RECORD_TIMEOUT_MS = 60_000;

const NOT_STARTED = { code: status.UNAVAILABLE, details: "the node is starting or shutting down" };
const MALFORMED = { code: status.INVALID_ARGUMENT, details: "the request is malformed" };

/** The listings for jobs. That of a bucket can take minutes, so there are many slots. */
const LISTING_LIMITS: AdmissionLimits = { slots: 32, maxWaiting: 512, maxWaitMs: Number.POSITIVE_INFINITY };
const MAX_LISTING_MS = 60_000;
const TOO_MANY_LISTINGS = { code: status.RESOURCE_EXHAUSTED, details: "the node has too many listings" };

const runningMs = (): bigint => BigInt(Math.round(monotonicMs() - PROCESS_START.atMs));

/** `handlers` returns undefined while the node is starting or shutting down. */
export function exchangeServer(handlers: () => ExchangeHandlers | undefined): ExchangeServer {
  const listings = new Admission(processClock, LISTING_LIMITS);
  const streaming =
    <Call extends EventEmitter>(serve: (serving: ExchangeHandlers, call: Call) => void) =>
    (call: Call): void => {
      const serving = handlers();
      if (serving === undefined) call.emit("error", NOT_STARTED);
      else serve(serving, call);
    };
  return {
    who: (_call, callback) => {
      const serving = handlers();
      if (serving === undefined) callback(NOT_STARTED);
      else callback(null, { ...serving.onWho(), start: PROCESS_START.id, runningMs: runningMs() });
    },
    carry: (call) => serveCarry(call, (member) => handlers()?.onCarry?.(member)),
    pull: streaming(servePulls),
    replicate: (call, callback) => {
      const serving = handlers();
      if (serving === undefined) {
        callback(NOT_STARTED);
        return;
      }
      const joiner = new FrameJoiner(MAX_RECORD_BYTES);
      const refuse = (code: status, details: string): void => {
        clearTimeout(timer);
        call.removeAllListeners("data").removeAllListeners("end").resume();
        callback({ code, details });
      };
      const timer = setTimeout(() => {
        refuse(status.DEADLINE_EXCEEDED, `the record did not arrive within ${RECORD_TIMEOUT_MS / 1000} s`);
      }, RECORD_TIMEOUT_MS);
      call.on("data", ({ data }: { data: Uint8Array }) => {
        if (!joiner.push(data)) refuse(status.RESOURCE_EXHAUSTED, `the record exceeds ${MAX_RECORD_BYTES} bytes`);
      });
      call.on("error", () => clearTimeout(timer));
      call.on("cancelled", () => clearTimeout(timer));
      call.on("end", () => {
        clearTimeout(timer);
        serving.onReplicate(joiner.join(), (durable) =>
          callback(null, { durable: durable === true, declined: durable === "declined" }),
        );
      });
    },
    fetchRecord: streaming(serveRecord),
    ask: streaming(serveHolderRequest),
    describe: streaming((serving, call) => serveListing(serving, listings, call)),
  };
}

function serveRecord(
  serving: ExchangeHandlers,
  call: ServerWritableStream<FetchRecordRequest, FetchRecordResponse>,
): void {
  const { jobId } = call.request;
  const send = (record: Uint8Array | undefined): void => {
    if (record === undefined) call.emit("error", { code: status.NOT_FOUND, details: `this node has no job ${jobId}` });
    else respondWith(call, framedMessages(record));
  };
  serving.onFetchRecord(jobId as JobId, guarded(call, send));
}

/** A listing cannot be canceled, so it waits here, where it is dropped if its caller gives up. */
function serveListing(
  serving: ExchangeHandlers,
  listings: Admission,
  call: ServerWritableStream<DescribeRequest, DescribeResponse>,
): void {
  const request = listingRequestFromBytes(call.request.request);
  if (request === undefined) {
    call.emit("error", MALFORMED);
    return;
  }
  const slot = new Lifetime();
  let hasStarted = false;
  const onAdmitted = (): void => {
    hasStarted = true;
    // One that hangs, as on a failed mount, must not keep other sources from being listed.
    slot.own(processClock.setTimer(MAX_LISTING_MS, slot.end));
    const send = guarded(call, (listing: Listing | "forbidden") => {
      const details = `the submitter may not read ${request.source}`;
      if (listing === "forbidden") call.emit("error", { code: status.PERMISSION_DENIED, details });
      else respondWith(call, framedMessages(listingToBytes(listing)));
    });
    serving.onDescribe(request, (listing) => {
      slot.end();
      send(listing);
    });
  };
  const onRefused = (): void => void call.emit("error", TOO_MANY_LISTINGS);
  call.on("cancelled", () => hasStarted || slot.end());
  const applicant = { priority: "follow-up", user: "", burstMs: Number.POSITIVE_INFINITY } as const;
  if (!call.cancelled) listings.enter({ ...applicant, onAdmitted: guarded(call, onAdmitted), onRefused }, slot.own);
}

function serveHolderRequest(serving: ExchangeHandlers, call: ServerWritableStream<AskRequest, AskResponse>): void {
  const request = holderRequestFromBytes(call.request.request);
  if (request === undefined) {
    call.emit("error", MALFORMED);
    return;
  }
  const reply = (outcome: HolderReply): void => respondWith(call, framedMessages(holderReplyToBytes(outcome)));
  const heartbeat = (): unknown => call.write({ data: Buffer.alloc(0) });
  if (!call.cancelled)
    call.on("cancelled", serving.onAsk(request, { heartbeat: guarded(call, heartbeat), reply: guarded(call, reply) }));
}
