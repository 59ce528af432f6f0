/**
 * Collects the listings that the planner asks for, and sends each holder one request for all of its own. With a guessed header, the
 * holders also scan what they list.
 */

import { isDeepStrictEqual } from "node:util";
import { groupBy } from "../../base/group-by.js";
import type { NodeId } from "../../base/ids.js";
import type { AbsenceCause } from "../../job/holder-failure.js";
import { compareFiles, type Manifest, type ScanHeader } from "../../job/manifest.js";
import { isListing } from "../../job/manifest-entry.js";
import { scanHeaderOf } from "../../job/manifest-parts.js";
import type { FileSlots, HolderReply, NotScanned, Question, Scanned } from "../../ports/holder-requests.js";
import type { Describe } from "../../ports/planner.js";
import { type Forecast, fileCountIn } from "./forecasts.js";
import type { Asked } from "./query-holders.js";

interface Pending {
  readonly holder: NodeId;
  readonly question: Question;
  readonly done: Parameters<Describe>[2];
}

export interface Guess {
  readonly header: ScanHeader;
  readonly forecast: Forecast;
}

type Ask = (request: Asked, done: (reply: HolderReply) => void) => void;

/** Leaves room for the files that have appeared since the forecast. */
const slotsFor = (files: number): number => files + Math.ceil(files / 4) + 16;

export class ListingRound {
  /** Whether the planner has asked for any listing. */
  hasListed = false;
  /** Why holders did not respond to their latest request. */
  readonly causes = new Map<NodeId, AbsenceCause>();
  readonly #ask: Ask;
  readonly #guess: Guess | undefined;
  #pending: Pending[] = [];
  /** What the holders scanned for the guess, with the keys of those lists. */
  #scanned: { readonly scan: Scanned | NotScanned; readonly lists: ReadonlySet<string> } | undefined;

  constructor(ask: Ask, guess: Guess | undefined) {
    this.#ask = ask;
    this.#guess = guess;
  }

  readonly describe: Describe = ({ id }, question, done) => {
    this.#pending.push({ holder: id, question, done });
  };

  /** Sends the requests so far, and then those that their replies lead to, such as that for a stand-in. */
  send(): void {
    const pending = this.#pending.splice(0);
    if (pending.length === 0) return;
    const guess = this.hasListed ? undefined : this.#guess;
    this.hasListed = true;
    const questions = [...new Set(pending.map(({ question }) => question))];
    const slots = guess && slotsOf(pending, guess.forecast);
    const byHolder = groupBy(pending, ({ holder }) => holder);
    const tasks = Array.from(byHolder, ([holder, own]) => ({
      holder,
      questions: own.map((one) => ({
        index: questions.indexOf(one.question),
        ...(slots && { slots: slots.get(one) }),
      })),
      lists: [],
    }));
    this.#ask({ action: "list", questions, header: guess?.header, tasks }, (reply) => {
      const { holders, scan } = reply;
      const listed = new Map(holders.map(({ holder, listings }) => [holder, listings]));
      for (const holder of byHolder.keys()) if (!listed.has(holder)) this.causes.set(holder, causeIn(reply, holder));
      const lists = holders.flatMap(({ listings }) => listings.flatMap((listing) => listing.lists ?? []));
      if (guess)
        this.#scanned = {
          scan,
          lists: new Set(lists.map(({ digest }) => digest)),
        };
      for (const [holder, own] of byHolder)
        for (const [index, { done }] of own.entries()) done(listed.get(holder)?.[index] ?? "unreachable");
      this.send();
    });
  }

  /** Returns what the holders scanned, if that is exactly what the manifest asks for. */
  scanOf(manifest: Manifest): Scanned | NotScanned {
    const [guessed, scanned] = [this.#guess?.header, this.#scanned];
    if (guessed === undefined || scanned === undefined) return "unscanned";
    const { kinds, nowMs, parts } = scanHeaderOf(manifest);
    const hasSamePlan = isDeepStrictEqual(kinds, guessed.kinds) && nowMs === guessed.nowMs && parts === undefined;
    const hasSameLists =
      manifest.files.length === scanned.lists.size &&
      manifest.files.every((entry) => isListing(entry) && scanned.lists.has(entry.digest));
    return hasSamePlan && hasSameLists && manifest.inputs === undefined ? scanned.scan : "unscanned";
  }
}

const causeIn = ({ late = [], failed = [] }: HolderReply, holder: NodeId): AbsenceCause =>
  late.includes(holder) ? "late" : (failed.find((one) => one.holder === holder)?.cause ?? "malformed");

/** Numbers the files in the order of a manifest. Returns undefined if a holder would have several lists of one source. */
function slotsOf(pending: readonly Pending[], forecast: Forecast): ReadonlyMap<Pending, FileSlots> | undefined {
  const order = (left: Pending, right: Pending): number => compareFiles(placeOf(left), placeOf(right));
  const sorted = pending.toSorted(order);
  if (sorted.some((one, index) => index > 0 && order(sorted[index - 1] ?? one, one) === 0)) return undefined;
  let first = 0;
  return new Map(
    sorted.map((one) => {
      const count = slotsFor(fileCountIn(forecast, one.question.source, one.holder));
      first += count;
      return [one, { first: first - count, count }];
    }),
  );
}

const placeOf = ({ holder, question }: Pending): Parameters<typeof compareFiles>[0] => ({
  source: question.source,
  node: holder,
  path: "",
});
