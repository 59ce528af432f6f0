import { afterEach, expect, test, vi } from "vitest";
import { watchedExchange } from "../../../src/node/watched-exchange.js";
import { processClock } from "../../../src/runtime/clock.js";
import { member } from "../cluster/membership-node.js";

afterEach(() => vi.useRealTimers());

test.each([
  ["dead", member("b", "dead"), "unreachable"],
  ["suspect", member("b", "suspect"), { files: [] }],
  ["away", { ...member("b", "dead"), away: { returnMs: 60_000 } }, { files: [] }],
])("a slow listing ends early only if its holder is dead: %s", (_state, record, expected) => {
  vi.useFakeTimers();
  const slow = { describe: (_from, _request, answer) => setTimeout(answer, 5000, { files: [] }) };
  const view = () => ({ self: member("a").id, members: [member("a"), record] });
  const done = vi.fn();
  watchedExchange(slow, { clock: processClock, view, onMissed: vi.fn(), onCalled: vi.fn() }).describe(
    member("b"),
    {},
    done,
  );
  vi.runAllTimers();
  expect(done.mock.calls).toEqual([[expected]]);
});
