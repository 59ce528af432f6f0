/** Zooming and the comparison with an earlier period. The URL holds both, so Back undoes them. */

import type { JSX } from "preact";
import { durationMs } from "../../../base/duration.js";
import { DAY_MS } from "../../../base/time-units.js";
import type { Span } from "../../../charts/chart-model.js";
import { widthText } from "../../../charts/units.js";
import { LinkButton } from "../controls.js";
import { params, setParams } from "../location.js";
import { MenuItem, MenuLabel, Popover } from "../popover.js";
import { rangeParams } from "../time-range.js";

/** `out` keeps the range before the first zoom, as `SINCE/UNTIL`. Either part may be empty. */
export function zoom(span: Span): void {
  const url = params.value;
  const isStillZoomed = url.has("out") && url.has("until");
  const out = isStillZoomed ? url.get("out") : `${url.get("since") ?? ""}/${url.get("until") ?? ""}`;
  setParams({ ...rangeParams(span), out: out ?? undefined });
}

export function ZoomOut(): JSX.Element | null {
  const [since, until] = params.value.get("out")?.split("/") ?? [];
  if (since === undefined || !params.value.has("until")) return null;
  return <LinkButton onClick={() => setParams({ since, until, out: undefined })}>Zoom out</LinkButton>;
}

const SHIFTS = ["1h", "1d", "7d"];

/** Returns the shift in the URL, such as `1d`. */
export const comparedShift = (): string | undefined => SHIFTS.find((shift) => shift === params.value.get("compare"));

/** For example, `a day earlier`. */
export function shiftText(shiftMs: number = DAY_MS): string {
  const width = widthText({ ms: shiftMs });
  return `${width.includes(" ") ? "" : width === "hour" ? "an " : "a "}${width} earlier`;
}

export function CompareMenu(): JSX.Element {
  const chosen = comparedShift();
  const nameOf = (shift: string | undefined): string => (shift ? shiftText(durationMs(shift)) : "nothing");
  const label = <MenuLabel name="Compare with" value={nameOf(chosen)} />;
  return (
    <Popover class={`btn menu compare-menu${chosen ? " is-set" : ""}`} label={label}>
      {[undefined, ...SHIFTS].map((shift) => (
        <MenuItem key={shift} aria-pressed={shift === chosen} onClick={() => setParams({ compare: shift })}>
          {nameOf(shift).replace(/^./, (letter) => letter.toUpperCase())}
        </MenuItem>
      ))}
    </Popover>
  );
}
