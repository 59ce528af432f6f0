/** The route for the live tail. */

import { msOf } from "../../base/time-units.js";
import { RateLimit } from "../../client/tail/rate-limit.js";
import { Tail } from "../../client/tail/tail-logs.js";
import { timesOf } from "../../client/time-range.js";
import { parseSearch } from "../../engine/front/search.js";
import { type Emit, eventRoute } from "../../service/route.js";
import { lineMaker } from "./lines.js";
import type { Interval, TailEvent } from "./model.js";
import { SEARCH } from "./search-route.js";

const EARLIER_LINES = 200;
const NOTICE_INTERVAL_MS = 1000;

export const tailRoute = eventRoute({
  name: "explore/tail",
  summary: "Stream the newest matches, and then up to 50 new ones per second.",
  body: { inputs: SEARCH.inputs, text: SEARCH.text, since: SEARCH.since },
  isEndless: true,
  async run({ text = "", since }, { options }, emit: Emit<TailEvent>) {
    const search = parseSearch(text);
    const [lineOf, limit] = [lineMaker(search), new RateLimit()];
    let skipped: Interval | undefined;
    const timer = setInterval(() => {
      const message = limit.takeNotice();
      if (message === undefined) return;
      void emit({ type: "notice", notice: { tone: "warn", message, ...(skipped && { skipped }) } });
      skipped = undefined;
    }, NOTICE_INTERVAL_MS);
    const request = { search, limit: EARLIER_LINES, ...timesOf({ since }, undefined, "") };
    const tail = new Tail(options, request, {
      onStart: () => emit({ type: "following" }),
      async onRecords(records, isLive) {
        const shown = isLive ? limit.admit(records) : records;
        for (const { time } of records.slice(shown.length)) {
          if (time === null) continue;
          const { sinceMs = Infinity, untilMs = -Infinity } = skipped ?? {};
          skipped = { sinceMs: Math.min(sinceMs, msOf(time)), untilMs: Math.max(untilMs, msOf(time) + 1) };
        }
        const lines = shown.map((record) => lineOf({ record, time: record.time }));
        if (lines.length > 0) await emit({ type: "lines", lines, isLive });
      },
      onGap: ({ kind, message }) =>
        emit({ type: "notice", notice: { tone: kind === "resumed" ? "good" : "bad", message } }),
    });
    await tail.run().finally(() => clearInterval(timer));
  },
});
