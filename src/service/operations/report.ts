import { exactIsoOf } from "../../base/unix-time.js";
import { openClient } from "../../client/open-client.js";
import type { QueryResult } from "../../client/query-client.js";
import { timesOf } from "../../client/time-range.js";
import { withDefaultMask } from "../../job/default-mask.js";
import { extentOf } from "../../job/extent.js";
import { flag, SELECTION } from "../parameters.js";
import { type Emit, eventRoute } from "../route.js";
import { nodeFlagOf } from "../scope.js";
import { progressObserver, type QueryProgress } from "./query.js";
import type { Caveats } from "./tables.js";
import { caveatsOfResult } from "./tables.js";

/** The default of `logmr report --top`. */
const TOP = 10;

export type ReportEvent =
  | QueryProgress
  | ({ readonly type: "caveats" } & Caveats)
  | {
      readonly type: "report";
      readonly html: string;
      /** Whether `showSecrets` has omitted the default mask, so that the page must not be shared. */
      readonly showsSecrets: boolean;
      readonly since: string | undefined;
      readonly until: string | undefined;
    };

export const reportRoute = eventRoute({
  name: "report",
  summary: "Stream progress and caveats events, then a report event with the page that logmr report writes.",
  body: {
    ...SELECTION,
    allowIncomplete: flag("Report on the available files if some are missing."),
    showSecrets: flag("Omit the default mask of HTML reports. The masks of the console and the user still apply."),
  },
  async run({ allowIncomplete, showSecrets, ...body }, { options, scope }, emit: Emit<ReportEvent>) {
    const { buildReport } = await import("../../report/build-report.js");
    const { queryArguments } = await import("../../report/query-arguments.js");
    const { renderPage } = await import("../../report/render-page.js");
    const observer = progressObserver(emit);
    const times = timesOf(body, undefined, "");
    const extent = extentOf(times);
    const masked = withDefaultMask(options.format, scope.mask);
    const format = showSecrets ? options.format : masked;
    const client = await openClient({ ...options, format, allowIncomplete, accessLogsOnly: true, observer, extent });
    const flags = { node: scope.cluster && nodeFlagOf(scope.cluster), countries: scope.countries, allowIncomplete };
    const emitCaveats = (result: QueryResult): void => void emit({ type: "caveats", ...caveatsOfResult(result) });
    const { report, ...data } = await client.snapshot("report", (snapshot) =>
      buildReport(snapshot, {
        kind: "page",
        times,
        top: TOP,
        isLive: false,
        panels: undefined,
        command: queryArguments({ ...snapshot.equivalent, ...flags }, times),
        onFirstResult: emitCaveats,
        onNodeLost: emitCaveats,
      }),
    );
    const [since, until] = [times.sinceMs, times.untilMs].map((ms) => (ms === undefined ? undefined : exactIsoOf(ms)));
    await emit({ type: "report", html: renderPage(report, data), showsSecrets: format !== masked, since, until });
  },
});
