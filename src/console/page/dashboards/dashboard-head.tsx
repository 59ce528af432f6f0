/** The title of the Dashboards page, which opens the list of dashboards, and the line that says how current the panels are. */

import type { JSX } from "preact";
import type { SavedList } from "../../dashboards/model.js";
import { ZoomOut } from "../charts/time-controls.js";
import { Mark } from "../explore/parts.js";
import { visible } from "../format.js";
import { closePopover, MenuItem, Popover } from "../popover.js";
import { status } from "../status.js";
import { clock, zoneName } from "../times.js";
import { isPartial } from "./panel-body.js";
import { titleOf } from "./saving.js";
import { dashboardLink } from "./use-dashboard.js";
import type { Panels } from "./use-panels.js";

interface ListProps {
  readonly title: string;
  readonly list: SavedList | undefined;
  onNew(): void;
}

export function DashboardList({ title, list, onNew }: ListProps): JSX.Element {
  const link = (target: string, text: string, aside?: string): JSX.Element => (
    <a key={target} href={target} onClick={({ currentTarget }) => closePopover(currentTarget)}>
      <span class="clip">{visible(text)}</span>
      <small>{visible(aside ?? "")}</small>
    </a>
  );
  const { dashboards = [], automatic = [] } = list ?? {};
  return (
    <Popover class="dashboard-title inline" label={<h1 class="clip">{visible(title)}</h1>}>
      {dashboards.length > 0 && <p>Saved</p>}
      {dashboards.map(({ definition, changedBy }) =>
        link(dashboardLink({ name: definition.name }), titleOf(definition), changedBy),
      )}
      <p>Automatic, one for each source</p>
      {automatic.map((auto) => link(dashboardLink({ auto }), auto.replace(/:$/, "")))}
      <hr />
      <MenuItem onClick={onNew}>New dashboard…</MenuItem>
    </Popover>
  );
}

/** For example, `3 of 3 nodes at 23:20 UTC. Refreshes every minute.` */
export function Freshness({
  loaded: { results, selection, frame, isSliding, error },
}: {
  readonly loaded: Panels;
}): JSX.Element | null {
  const events = [...results.values()].flatMap((result) => (result.selection === selection && result.event) || []);
  if (frame === undefined || events.length === 0) return null;
  const inputs = events.flatMap((event) => event.inputs);
  const absent = new Set(events.flatMap(({ coverage }) => coverage.absentNodes));
  const holders = (status.value.cluster?.members ?? []).filter(({ sources }) =>
    sources.some(({ name }) => inputs.some((input) => input.startsWith(`${name}:`))),
  );
  const total = new Set([...holders.map(({ name }) => name), ...absent]).size;
  const hasGap = events.some(isPartial);
  const time = `${clock(frame.logsEndMs ?? frame.range.untilMs)} ${zoneName()}`;
  const when = frame.logsEndMs !== null ? `The logs end at ${time}.` : `Up to ${time}.`;
  return (
    <p class="freshness muted">
      <Mark tone={hasGap || error !== undefined ? "error" : "good"} />
      {total > 0 && <b class={hasGap ? "bad" : ""}>{`${total - absent.size} of ${total} nodes.`}</b>} {when}{" "}
      {isSliding && "Refreshes every minute."} <ZoomOut />
    </p>
  );
}
