/**
 * Flags, in a node's member record, the shared sources whose files differ from those on the holders that queries use.
 */

import type { SourceOffer, View } from "../../cluster/member.js";
import { workViewOf } from "../../cluster/work-view.js";
import type { CallFailure } from "../../job/holder-failure.js";
import type { Cancel, Clock } from "../../ports/clock.js";
import type { Exchange } from "../../ports/exchange.js";
import type { Listing, SourceCatalog } from "../../ports/source-catalog.js";
import { filesOf } from "../../sources/model/listing.js";
import { firstHolders } from "./ask-holders.js";
import type { HolderAnswer } from "./merge-holders.js";
import { mergeHolders } from "./merge-holders.js";
import { offersOf } from "./source-files.js";

/** Minimum interval between checks. */
const CHECK_INTERVAL_MS = 10_000;

/**
 * All holders query the same three, so above 100 members the interval grows to keep those three at ten listings per
 * second.
 */
const CHECK_MS_PER_MEMBER = 100;

interface Node {
  view(): View;
  updateDescription(changes: { readonly sources: readonly SourceOffer[] }): void;
}

/** Checks periodically until canceled. */
export function watchSharedSources(
  node: Node,
  catalog: Pick<SourceCatalog, "describe">,
  exchange: Pick<Exchange, "describe">,
  clock: Pick<Clock, "setTimer">,
): Cancel {
  /**
   * Sources that differed in the previous check. Two checks must agree, because logs may be rotated between two
   * listings.
   */
  let suspected: ReadonlySet<string> = new Set();
  let isOver = false;
  let cancelTimer: Cancel;
  const ownOffers = (): readonly SourceOffer[] => {
    const { self, members } = node.view();
    return members.find(({ id }) => id === self)?.sources ?? [];
  };
  const check = async (): Promise<void> => {
    const shared = ownOffers().filter((offer) => offer.shared && offer.isRemote !== true);
    const found = await Promise.all(shared.map(({ name }) => differsFromQueried(node.view(), name, catalog, exchange)));
    if (isOver) return;
    const differing = new Set(shared.flatMap(({ name }, index) => (found[index] === true ? [name] : [])));
    const offers = ownOffers();
    const isFlagged = ({ name }: SourceOffer): boolean => differing.has(name) && suspected.has(name);
    if (offers.some((offer) => isFlagged(offer) !== (offer.isUnlike === true))) {
      node.updateDescription({
        sources: offers.map(({ isUnlike, ...offer }) => (isFlagged(offer) ? { ...offer, isUnlike: true } : offer)),
      });
    }
    suspected = differing;
    wait();
  };
  const wait = (): void => {
    const delayMs = Math.max(CHECK_INTERVAL_MS, node.view().members.length * CHECK_MS_PER_MEMBER);
    cancelTimer = clock.setTimer(delayMs, () => void check());
  };
  wait();
  return () => {
    isOver = true;
    cancelTimer();
  };
}

/** Whether this node is not among the queried holders, and its files differ from those of each one. */
async function differsFromQueried(
  view: View,
  source: string,
  catalog: Pick<SourceCatalog, "describe">,
  exchange: Pick<Exchange, "describe">,
): Promise<boolean> {
  const running = offersOf(workViewOf(view), source).shared.filter((holder) => holder.state !== "dead");
  const queried = firstHolders(view, running, source);
  if (queried.some(({ id }) => id === view.self)) return false;
  const request = { source, glob: "**", detail: "names" } as const;
  const [own, ...answers] = await Promise.all([
    new Promise<Listing>((resolve) => catalog.describe(request, resolve)),
    ...queried.map(
      (holder) => new Promise<Listing | CallFailure>((resolve) => exchange.describe(holder, request, resolve)),
    ),
  ]);
  const lists = answers.filter((listing) => typeof listing !== "string");
  const answerOf = (list: Listing): HolderAnswer => ({ id: view.self, name: "", files: filesOf(list) });
  const isSame = (other: Listing): boolean => !mergeHolders(source, [own, other].map(answerOf)).isDifferent;
  return lists.length > 0 && !lists.some(isSame);
}
