/** The time picker of all pages. The URL holds the range as `since` and `until`, and the zone as `tz`. */

import { signal } from "@preact/signals";
import type { JSX, TargetedSubmitEvent } from "preact";
import { useEffect } from "preact/hooks";
import type { Interval } from "../explore/model.js";
import { params, setParams } from "./location.js";
import { closePopover, MenuItem, Popover } from "./popover.js";
import { zonelessBound } from "./switch-zone.js";
import { dayOf, isLocalTime, isLong, isoOf, spanOf, stampOf, zoneName, zoneOption } from "./times.js";

const RANGES: ReadonlyMap<string, string> = new Map([
  ["5m", "Last 5 minutes"],
  ["15m", "Last 15 minutes"],
  ["1h", "Last hour"],
  ["6h", "Last 6 hours"],
  ["24h", "Last 24 hours"],
  ["7d", "Last 7 days"],
  ["30d", "Last 30 days"],
  ["all", "All time"],
]);

const UNITS: Readonly<Record<string, string>> = { s: "second", m: "minute", h: "hour", d: "day", w: "week" };

/** Returns `Last 4 days` for the age `4d` or `now-4d`, and `Since …` for a time. */
export function rangeLabel(since: string): string {
  const [, count, letter = ""] = /^(?:now-)?(\d+)([smhdw])$/.exec(since) ?? [];
  if (count === undefined) return RANGES.get(since) ?? `Since ${since}`;
  return count === "1" ? `Last ${UNITS[letter]}` : `Last ${count} ${UNITS[letter]}s`;
}

/** `since` is an age such as `1h`, a time, or `all`. */
export interface ChosenRange {
  readonly since: string;
  readonly until: string | undefined;
}

/** Returns the range in the URL. `fallback` is the page's default for `since`. */
export const timeRange = (fallback: string): ChosenRange => ({
  since: params.value.get("since") ?? fallback,
  until: params.value.get("until") ?? undefined,
});

/** Returns the range and the zone as a request body takes them. */
export function timeOptions(fallback: string): Readonly<Record<"since" | "until" | "tz", string | undefined>> {
  const { since, until } = timeRange(fallback);
  return { since: since === "all" ? undefined : since, until, tz: zoneOption() };
}

export const rangeParams = ({ sinceMs, untilMs }: Interval): Readonly<Record<"since" | "until", string>> => ({
  since: isoOf(sinceMs),
  until: isoOf(untilMs),
});

/** The range that the user chose on the last page with a picker. The navigation takes it to the next page. */
export const lastRange = signal<ChosenRange | undefined>(undefined);

/** Returns the instant of a full date and time, in the current zone unless it has an offset. Otherwise, returns NaN. */
function instantOf(text: string | undefined = ""): number {
  const [, day, time, offset] = /^(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d(?::[\d.]+)?)(Z|[+-]\d\d:\d\d)?$/.exec(text) ?? [];
  // Date.parse would turn February 30 into a day in March.
  if (day === undefined || !new Date(day).toJSON()?.startsWith(day)) return Number.NaN;
  return Date.parse(`${day}T${time}${offset ?? (isLocalTime.value ? "" : "Z")}`);
}

/** Adds the offset to a typed time, so that it means the same in every zone. The server parses all other forms. */
const pinned = (text: string): string => (Number.isNaN(instantOf(text)) ? text : isoOf(instantOf(text)));

/** Switches between UTC and the browser's zone. A typed time such as `21:32` is replaced by its instant in `range`. */
export function switchZone(range?: Interval | null): void {
  const [since, until] = ["since", "until"].map((name) => params.value.get(name) ?? undefined);
  const bounds = {
    since: zonelessBound(since, instantOf(since) || (range?.sinceMs ?? Number.NaN)),
    until: zonelessBound(until, instantOf(until) || (range?.untilMs ?? Number.NaN)),
  };
  setParams({ tz: isLocalTime.value ? "UTC" : "local", zone: undefined, ...bounds }, { replace: true });
}

interface TimeRangeProps {
  /** The page's default for `since`. */
  readonly fallback: string;
  /** The range as the server resolved it. It fills the fields. */
  readonly range?: Interval | null | undefined;
  /** Whether the range has no effect, because the logs have no times. */
  readonly isIgnored?: boolean;
  /** The default changes the URL. */
  onChange?(since: string, until?: string): void;
}

function labelOf({ since, until }: ChosenRange, { sinceMs, untilMs }: Interval): string {
  if (until === undefined) {
    return rangeLabel(Number.isNaN(instantOf(since)) ? since : stampOf(instantOf(since)).slice(0, 16));
  }
  if (Number.isNaN(sinceMs + untilMs)) return `${since === "all" ? "Up" : since} to ${until}`;
  return `${isLong({ sinceMs, untilMs }) ? "" : `${dayOf(sinceMs)} `}${spanOf({ sinceMs, untilMs })}`;
}

export function TimeRange({ fallback, range, isIgnored, onChange }: TimeRangeProps): JSX.Element {
  const { since, until } = timeRange(fallback);
  const isChosen = params.value.has("since");
  useEffect(() => {
    lastRange.value = isChosen ? { since, until } : undefined;
  }, [isChosen, since, until]);
  const interval = range ?? { sinceMs: instantOf(since), untilMs: instantOf(until) };
  const choose = onChange ?? ((from: string, to?: string): void => setParams({ since: from, until: to }));
  const submit = (event: TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const [from = "", to] = [...new FormData(event.currentTarget).values()].map((text) => pinned(String(text).trim()));
    closePopover(event.currentTarget);
    choose(from, to || undefined);
  };
  const field = (name: string, ms: number): JSX.Element => {
    const text = Number.isNaN(ms) ? "" : stampOf(ms).slice(0, 19);
    return (
      <label>
        {name}
        <input
          class="field"
          name={name}
          key={text}
          required={name === "From"}
          defaultValue={text}
          placeholder={name === "From" ? "2026-03-02 14:00" : "now"}
        />
      </label>
    );
  };
  const label = isIgnored ? rangeLabel("all") : labelOf({ since, until }, interval);
  return (
    <Popover class="btn menu time-range" alignsEnd label={<span class="clip">{label}</span>}>
      {[...RANGES].map(([value, name]) => (
        <MenuItem key={value} aria-pressed={value === since && until === undefined} onClick={() => choose(value)}>
          {name}
        </MenuItem>
      ))}
      <form onSubmit={submit}>
        {field("From", interval.sinceMs)}
        {field("To", interval.untilMs)}
        <button type="submit" class="btn">
          Apply
        </button>
      </form>
      <button type="button" class="zone" onClick={() => switchZone(range)}>
        Times are in {zoneName()}. <span>Use {isLocalTime.value ? "UTC" : "local time"}</span>
      </button>
    </Popover>
  );
}
