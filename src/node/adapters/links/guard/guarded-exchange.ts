/** The exchange as a full node uses it: calls to restricted members pass through the guard, and all others go directly. */

import { deflateJson } from "../../../../base/deflated-json.js";
import { Lifetime } from "../../../../base/lifetime.js";
import { orElse } from "../../../../base/or-else.js";
import { isFull, type Member } from "../../../../cluster/member.js";
import type { CallFailure } from "../../../../job/holder-failure.js";
import type { Cancel } from "../../../../ports/clock.js";
import type { Exchange } from "../../../../ports/exchange.js";
import type { HolderReply, HolderRequest } from "../../../../ports/holder-requests.js";
import type { CatalogRequest, Listing } from "../../../../ports/source-catalog.js";
import { processClock } from "../../../../runtime/clock.js";
import { unreadableFile } from "../../../../sources/model/unreadable-file.js";
import { holderRequestToBytes } from "../../../../wire/holder-messages.js";
import { MAX_PARTIAL_BYTES } from "../../../small/limits.js";
import { InvalidReply, MAX_REPLY_JSON_BYTES } from "../link-protocol.js";
import { GuardedPulls } from "./guarded-pulls.js";
import type { Inspector } from "./inspector.js";
import { formatsIn, listingReplyOf } from "./listing-rules.js";
import { grantedTo, holderRequestFor, questionFor } from "./outgoing.js";

/** Heartbeats do not extend it. */
const LISTING_TIMEOUT_MS = 30_000;

export function guardedExchange(direct: Exchange, inspector: Inspector): Exchange {
  const pulls = new GuardedPulls(inspector);
  return {
    start: (handlers) => direct.start(handlers),
    replicate: (to, record, done) => (isFull(to) ? direct.replicate(to, record, done) : done("declined")),
    fetchRecord: (from, jobId, done) => (isFull(from) ? direct.fetchRecord(from, jobId, done) : done(undefined)),
    pull: (from, request, events) =>
      isFull(from) ? direct.pull(from, request, events) : pulls.start(from, request, events),
    describe: (from, question, done) =>
      isFull(from)
        ? direct.describe(from, question, done)
        : run(inspector, from, done, {
            call: (signal) => describe(inspector, from, question, signal),
            onFault: (problem) => missingListing(from, question, problem),
          }),
    ask: (holder, request, events) =>
      isFull(holder)
        ? direct.ask(holder, request, events)
        : run<HolderReply>(inspector, holder, events.reply, {
            call: (signal) => ask(inspector, holder, request, { heartbeat: () => events.heartbeat(), signal }),
            onFault: (problem) => {
              const questions =
                request.tasks[0]?.questions.flatMap(({ index }) => request.questions[index] ?? []) ?? [];
              const listings = questions.map((question) => missingListing(holder, question, problem));
              return { holders: [{ holder: holder.id, listings }], scan: "unscanned" };
            },
          }),
  };
}

/** A strict query is refused with the problem, and any other is incomplete. */
const missingListing = ({ name }: Member, { source, glob }: CatalogRequest, problem: string): Listing => ({
  files: [unreadableFile(glob, `the node ${problem}`)],
  notes: [{ text: `the "${source}" logs of ${name} were skipped, because it ${problem}` }],
});

interface Attempt<Result> {
  call(signal: AbortSignal): Promise<Result | CallFailure>;
  onFault(problem: string): Result;
}

/** Calls `done` once, unless the returned function is called first. */
function run<Result>(
  inspector: Inspector,
  member: Member,
  done: (result: Result | CallFailure) => void,
  { call, onFault }: Attempt<Result>,
): Cancel {
  const [lifetime, abort] = [new Lifetime(), new AbortController()];
  const end = lifetime.endWith(done);
  const fail = lifetime.guard((error: unknown) => {
    const problem = inspector.faultOf(member, error);
    // A restricted node that is merely slow can lose its link too.
    end(problem === undefined ? "interrupted" : onFault(problem));
  });
  const late = `did not list its files within ${LISTING_TIMEOUT_MS / 1000} s`;
  lifetime.own(processClock.setTimer(LISTING_TIMEOUT_MS, () => fail(inspector.penalize(member, late))));
  lifetime.own(() => abort.abort(null));
  call(abort.signal).then(end, fail);
  return lifetime.end;
}

async function describe(
  inspector: Inspector,
  member: Member,
  asked: CatalogRequest,
  signal: AbortSignal,
): Promise<Listing | CallFailure> {
  // A summary stays small however large the files are.
  const question = questionFor(member, {
    ...asked,
    ...(asked.summary && { summary: { ...asked.summary, maxFiles: 0 } }),
  });
  const reader = inspector.call(member, { $case: "describe", value: Buffer.from(deflateJson(question)) }, signal);
  const message = await reader.next(MAX_REPLY_JSON_BYTES).finally(() => reader.close());
  const [listing] = listingReplyOf(message, [question], grantedTo(member)).listings ?? [];
  if (listing !== undefined && question.detail !== "names") await inspector.vetFormats(member, formatsIn(listing));
  return listing ?? "malformed";
}

async function ask(
  inspector: Inspector,
  member: Member,
  asked: HolderRequest,
  { heartbeat, signal }: { readonly heartbeat: () => void; readonly signal: AbortSignal },
): Promise<HolderReply> {
  const { header, maxPartialBytes = MAX_PARTIAL_BYTES } = asked;
  // A guessed header may not even compile.
  const map = header && orElse(() => inspector.ports.planOf(header).map, undefined);
  const request = holderRequestFor(member, asked, map);
  const reader = inspector.call(member, { $case: "ask", value: holderRequestToBytes(request) }, signal, {
    maxPartialBytes,
    format: request.header?.request.format,
  });
  try {
    let message: Buffer;
    do {
      message = await reader.next(MAX_REPLY_JSON_BYTES);
      heartbeat();
    } while (message.length === 0);
    const { listings, scanned, isTooLarge } = listingReplyOf(message, request.questions, grantedTo(member));
    if (listings === undefined) return { holders: [], scan: "unscanned" };
    await inspector.vetFormats(member, listings.flatMap(formatsIn));
    const holders = [{ holder: member.id, listings }];
    if (scanned === undefined || header === undefined || map === undefined)
      return { holders, scan: isTooLarge ? "too-large" : "unscanned" };
    const [{ questions, lists }] = request.tasks;
    const slots = [...questions, ...lists].flatMap((one) => one.slots ?? []);
    if (scanned.partials > slots.length) throw new InvalidReply("it has too many partials");
    const partials: Uint8Array[] = [];
    for (let room = maxPartialBytes; partials.length < scanned.partials; room -= partials.at(-1)?.length ?? 0)
      partials.push(await inspector.vetPartial(member, header, await reader.next(room), slots));
    return { holders, scan: { ...scanned, partials } };
  } finally {
    reader.close();
  }
}
