/** Groups the errors of an incident by their cause. One kind of error can have several, and one callee can cause many kinds. */

import { type Group, groupBy, groupsOf } from "../../base/group-by.js";
import { maskMessage } from "../../engine/front/formats.js";
import type { Topology } from "../calls/topology.js";
import { kindKey } from "../failures/error-kinds.js";
import type { Services } from "../failures/services.js";
import { sum, totalCount } from "../series/statistics.js";
import type { Failure, FailureEvent } from "./chain-model.js";
import { eventOf, withCallee } from "./failure-events.js";
import type { Kind } from "./risen-kinds.js";

/** An instance or an address is the only one that fails if it has this share of at least this many errors. */
const SOLE_SHARE = 0.9;
export const MIN_SOLE_COUNT = 5;
/** Fewer errors than this may be unrelated to a failure that is this many times as frequent. */
const MIN_COUNT = 10;
const DOMINANCE = 10;
/** Within a service, a failure that is this many times as frequent as an earlier one shows better what is wrong. */
const MAJORITY = 4;

/** An event that stands for `count` errors. */
interface Weighted extends FailureEvent, Pick<Failure, "count" | "lastMs" | "isNew" | "hasBackground"> {}

type Counted = Pick<Failure, "count">;

export const isStray = ({ count }: Counted, other: Counted): boolean =>
  count < MIN_COUNT && DOMINANCE * count <= other.count;

const fileKey = (event: Pick<FailureEvent, "node" | "path" | "service" | "pattern">): string =>
  `${event.node} ${event.path} ${kindKey(event)}`;

/** `sample` has the first events of the incident. Those that show best why their service failed are first. */
export function groupFailures(
  kinds: readonly Kind[],
  sample: readonly FailureEvent[],
  { services, topology }: { readonly services: Services; readonly topology: Topology },
): readonly Failure[] {
  const sampled = groupBy(sample, fileKey);
  const events = kinds.flatMap(({ tallies, isNew, hasBackground }) =>
    [...groupBy(tallies, fileKey)].flatMap(([key, own]) => {
      const found = (sampled.get(key) ?? []).filter(({ timeMs }) => timeMs >= own[0].timeMs);
      const examples = found.length > 0 ? found : [eventOf([own[0]])];
      const [count, lastMs] = [totalCount(own) / examples.length, Math.max(...own.map((one) => one.lastMs))];
      return examples.map(
        (event): Weighted => ({ ...withCallee(event, topology), count, lastMs, isNew, hasBackground }),
      );
    }),
  );
  events.sort((left, right) => left.timeMs - right.timeMs || left.offset - right.offset);
  const found = groupsOf(events, causeKey).map((own) => failureOf(own, services));
  // A file that several services share is not an instance of any of them.
  const isShared = ({ service, path, node }: Failure): boolean =>
    found.some((other) => other.service !== service && other.path === path && other.node === node);
  const failures = found.map((one) => (isShared(one) ? { ...one, instance: undefined } : one));
  const rank = (one: Failure): number => {
    const isOutnumbered = failures.some(
      (other) =>
        other.service === one.service &&
        other.isRequest === one.isRequest &&
        other.count >= Math.max(MIN_COUNT, MAJORITY * one.count),
    );
    return 4 * Number(one.isRequest) + 2 * Number(isOutnumbered) + Number(one.hasBackground);
  };
  const ranks = new Map(failures.map((one) => [one, rank(one)]));
  return failures.sort((left, right) => (ranks.get(left) ?? 0) - (ranks.get(right) ?? 0) || left.timeMs - right.timeMs);
}

function causeKey({ service, pattern, call, isRequest, exception, headline, message }: FailureEvent): string {
  const callee = call?.isUpstream ? "upstream" : (call?.server?.name ?? call?.address);
  // A structured log may have one message for all errors, and their text in another key.
  const error = exception ?? (isRequest || message === headline ? "" : maskMessage(message).split("; ", 2)[1]);
  return [service, isRequest, callee ?? `${pattern}\n${error?.replace(/^[A-Z]+: .*/, "")}`].join("\n");
}

/** Returns the values with their counts, the most frequent first. */
function ranked(events: readonly Weighted[], keyOf: (event: Weighted) => string | undefined): [string, number][] {
  return [...groupBy(events, keyOf)]
    .flatMap(([value, own]): [string, number][] => (value === undefined ? [] : [[value, totalCount(own)]]))
    .sort((left, right) => right[1] - left[1]);
}

function failureOf(events: Group<Weighted>, services: Services): Failure {
  const count = Math.max(1, Math.round(totalCount(events)));
  const wordingOf = ({ call, pattern }: Weighted): string => call?.outcome ?? pattern;
  const [[usual] = []] = ranked(events, wordingOf);
  const [[instance, ofInstance = 0] = []] = ranked(events, (event) => services.instanceOf(event));
  const isSole = count >= MIN_SOLE_COUNT && ofInstance >= SOLE_SHARE * count;
  const typical = events.filter(
    (one) => wordingOf(one) === usual && (!isSole || services.instanceOf(one) === instance),
  );
  const first = typical.find(({ call }) => call?.address !== undefined) ?? typical[0] ?? events[0];
  const addresses = ranked(events, ({ call }) => call?.address);
  const addressed = sum(addresses.map(([, own]) => own));
  return {
    ...first,
    count,
    lastMs: Math.max(...events.map(({ lastMs }) => lastMs)),
    instance: isSole ? instance : undefined,
    addresses: addresses.flatMap(([address, own], at) =>
      at === 0 || own > (1 - SOLE_SHARE) * addressed ? address : [],
    ),
  };
}
