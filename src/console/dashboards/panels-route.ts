/** The route that computes the panels of a dashboard. Panels with the same inputs share a snapshot and a scan. */

import { checkPanelSql, sourcesOfPanel } from "../../analysis/dashboards/panel-sql.js";
import { durationMs } from "../../base/duration.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { openClient } from "../../client/open-client.js";
import type { QueryClient, Snapshot } from "../../client/query-client.js";
import { checkSearch, parseSearch } from "../../engine/front/search.js";
import type { Dashboard } from "../../job/dashboard.js";
import { covers, type Extent } from "../../job/extent.js";
import { failureOf } from "../../service/failure.js";
import { type BodyOf, indexes, object, required, SELECTION, text, textsByName } from "../../service/parameters.js";
import { type Emit, route } from "../../service/route.js";
import { optionsOf, type Scope } from "../../service/scope.js";
import { isJournalName } from "../../sources/journal/journal-name.js";
import { isUrl } from "../../sources/model/object-url.js";
import { definitionOf } from "./definitions.js";
import type { PanelsEvent } from "./model.js";
import { inputsNamed } from "./named-inputs.js";
import { panelErrorEvent } from "./panel-event.js";
import { withSnapshotRetries } from "./snapshot-retries.js";
import { emitSourcePanels, type NumberedPanel, type SourceRequest, scannedBy } from "./source-panels.js";
import { expectedFrame, type FrameRequest, frameOf, type TimeFrame } from "./time-frame.js";

const PANELS = {
  dashboard: required(object("The dashboard, with the keys of the YAML format. It need not be saved.")),
  panels: indexes("The panels to compute, counted from 0. The default is all of them."),
  since: text("A time, an age such as 1h, or all. The default is that of the dashboard."),
  until: SELECTION.until,
  tz: SELECTION.tz,
  filter: text("A search that applies to all panels."),
  variables: textsByName("The selected value of each variable."),
  compare: text("Also compute each panel for the range that is this much earlier, such as 1d."),
};

/** The local clients of this worker's latest request, by their inputs. Each keeps the groups of its queries. */
let latest = { request: "", clients: new Map<string, QueryClient>() };

export const panelsRoute = route({
  name: "dashboards/panels",
  summary:
    "Stream a range event, and then a panel or panel-error event per panel, the variables' values and the markers.",
  body: PANELS,
  outputs: ["ndjson"],
  hasEvents: true,
  isRepeated: true,
  omitsLateNodes: true,
  async run(body, scope, reply) {
    const dashboard = definitionOf("dashboard", body.dashboard, { checksQueries: false });
    const run = new PanelsRun(dashboard, body, scope, (event) => reply.write(`${JSON.stringify(event)}\n`));
    const request = JSON.stringify(body);
    if (latest.request !== request) latest = { request, clients: new Map() };
    reply.start("ndjson");
    await run.emitAll();
  },
});

class PanelsRun {
  readonly #dashboard: Dashboard;
  readonly #scope: Scope;
  readonly #emit: Emit<PanelsEvent>;
  readonly #times: FrameRequest;
  readonly #common: Pick<SourceRequest, "selection" | "compareMs">;
  /** The requested panels that have no event yet. */
  readonly #pending: Set<number>;
  /** Set once the range event is sent. */
  #frame: TimeFrame | undefined;

  /** Throws for a mistake in the request, including one in the filter. */
  constructor(dashboard: Dashboard, body: BodyOf<typeof PANELS>, scope: Scope, emit: Emit<PanelsEvent>) {
    const { since = dashboard.since ?? "1h", until, tz, panels = [...dashboard.panels.keys()], compare } = body;
    this.#dashboard = dashboard;
    this.#scope = scope;
    this.#pending = new Set(panels);
    this.#emit = (event) => {
      if ("index" in event) this.#pending.delete(event.index);
      return emit(event);
    };
    this.#times = { since, until, tz, nowMs: Math.floor(Date.now() / 1000) * 1000 };
    expectedFrame(this.#times);
    const filter = parseSearch(body.filter ?? "");
    checkSearch(filter);
    const variables = new Map(Object.entries(body.variables ?? {}));
    const compareMs = compare === undefined ? undefined : durationMs(compare);
    this.#common = { selection: { filter, variables }, compareMs };
    const unknown = [...variables.keys()].find((name) => dashboard.variables?.includes(name) !== true);
    const surplus = panels.find((index) => index >= dashboard.panels.length);
    const problem =
      (unknown !== undefined && `the dashboard has no variable ${JSON.stringify(unknown)}; add it to "variables"`) ||
      (surplus !== undefined && `the dashboard has no panel ${surplus}; panels are counted from 0`) ||
      (compare !== undefined && !compareMs && `compare ${JSON.stringify(compare)} is not a duration such as 1d or 7d`);
    if (problem !== false) throw new CommandError(EXIT.usage, problem);
  }

  /** The dashboard's own sources come first, because their end determines a relative range. */
  async emitAll(): Promise<void> {
    const { sources, variables, markers, panels } = this.#dashboard;
    const groups = new Map<string, { readonly sources: readonly string[]; readonly panels: NumberedPanel[] }>();
    const groupOf = (names: readonly string[]): NumberedPanel[] => {
      const key = JSON.stringify(names.map((name) => name.replace(/:(?:\*\*)?$/, "")).sort());
      return getOrCreate(groups, key, () => ({ sources: names, panels: [] })).panels;
    };
    const mistakes: PanelsEvent[] = [];
    if (sources !== undefined) groupOf(sources);
    for (const [index, panel] of panels.entries()) {
      if (panel.text !== undefined) continue;
      try {
        const search = parseSearch(panel.search ?? "");
        checkSearch(search);
        if (panel.sql !== undefined) checkPanelSql(panel.sql);
        groupOf(sourcesOfPanel(this.#dashboard, panel)).push({ index, panel, search });
      } catch (error) {
        if (this.#pending.has(index)) mistakes.push(panelErrorEvent(index, error));
      }
    }
    for (const [position, group] of [...groups.values()].entries()) {
      const extras = position === 0 ? { ...(variables && { variables }), ...(markers && { markers }) } : undefined;
      if (extras === undefined && !group.panels.some(({ index }) => this.#pending.has(index))) continue;
      await this.#emitSource(group.sources, { ...this.#common, ...extras, panels: group.panels });
    }
    await this.#fixFrame(expectedFrame(this.#times));
    for (const mistake of mistakes) await this.#emit(mistake);
  }

  async #emitSource(sources: readonly string[], request: SourceRequest): Promise<void> {
    const pending = (): readonly NumberedPanel[] => request.panels.filter(({ index }) => this.#pending.has(index));
    try {
      await withSnapshotRetries(async () =>
        this.#readSource(await this.#clientOf(sources), { ...request, panels: pending() }),
      );
    } catch (error) {
      if (this.#scope.caller?.signal?.aborted || failureOf(error).code === "busy") throw error;
      await this.#fixFrame(expectedFrame(this.#times));
      for (const { index } of pending()) await this.#emit(panelErrorEvent(index, error));
    }
  }

  /** A source may omit the records outside a snapshot's extent. If the logs have ended, the first guess is too late. */
  async #readSource({ client, omitsRecords }: SourceClient, request: SourceRequest): Promise<void> {
    const attempt = async (snapshot: Snapshot, extent: Extent | undefined): Promise<boolean> => {
      if (this.#frame === undefined && extent !== undefined && snapshot.bytes === 0) return false;
      const frame = await this.#fixFrame(this.#frame ?? (await frameOf(snapshot, this.#times)));
      if (!covers(extent, scannedBy(request, frame))) return false;
      await emitSourcePanels(snapshot, frame, request, this.#emit);
      return true;
    };
    const known = this.#frame ?? (this.#times.since === "all" ? undefined : expectedFrame(this.#times));
    const extent = omitsRecords && known !== undefined ? scannedBy(request, known) : undefined;
    if (await client.snapshot("dashboard", (snapshot) => attempt(snapshot, extent), extent)) return;
    const wider = this.#frame && scannedBy(request, this.#frame);
    await client.snapshot("dashboard", (snapshot) => attempt(snapshot, wider), wider);
  }

  /** Returns the first frame that it was given. */
  async #fixFrame(frame: TimeFrame): Promise<TimeFrame> {
    if (this.#frame !== undefined) return this.#frame;
    this.#frame = frame;
    const { range, stepMs, logsEndMs } = frame;
    await this.#emit({ type: "range", range, stepMs, logsEndMs });
    return frame;
  }

  async #clientOf(sources: readonly string[]): Promise<SourceClient> {
    const options = await optionsOf(this.#scope, await inputsNamed(this.#scope, sources));
    const key = JSON.stringify(options.inputs);
    const client = latest.clients.get(key) ?? (await openClient({ ...options, allowIncomplete: true, repeats: true }));
    if (options.node === undefined) latest.clients.set(key, client);
    const omitsRecords =
      options.node !== undefined || options.inputs.some((name) => isJournalName(name) || isUrl(name));
    return { client, omitsRecords };
  }
}

interface SourceClient {
  readonly client: QueryClient;
  /** False for plain local files, which a snapshot always has in full. */
  readonly omitsRecords: boolean;
}
