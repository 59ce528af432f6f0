/** Parses Apache's `%{…}t`: an epoch number or a strftime pattern, possibly in pieces as in `%{%T}t.%{msec_frac}t`. */

import type { TimeLayout } from "../../model/format.js";

interface ApacheTime {
  readonly layout: TimeLayout;
  /** The literal text between this timestamp and the next. */
  readonly separator: string;
}

/** Groups consecutive time directives greedily into timestamps. Returns undefined if one is unsupported. */
export function timesOf(directives: string): readonly ApacheTime[] | undefined {
  const ends = Array.from(directives.matchAll(/\}t/g), ({ index }) => index + 2);
  for (const end of ends.reverse()) {
    const layout = layoutOf(directives.slice(0, end));
    if (layout === undefined) continue;
    if (end === directives.length) return [{ layout, separator: "" }];
    const next = directives.indexOf("%{", end);
    const others = timesOf(directives.slice(next));
    return others === undefined ? undefined : [{ layout, separator: directives.slice(end, next) }, ...others];
  }
  return undefined;
}

/** Epoch layouts. `sec` directly followed by `msec_frac` is milliseconds. */
const NUMBERS: readonly (readonly [RegExp, TimeLayout])[] = [
  [/^(?:sec|%s)(?:[.,][mu]sec_frac)?$/, { epoch: 1 }],
  [/^(?:msec|(?:sec|%s)msec_frac)$/, { epoch: 1000 }],
  [/^(?:usec|(?:sec|%s)usec_frac)$/, { epoch: 1_000_000 }],
];

const LONGER: Readonly<Record<string, string>> = {
  "%c": "%a %b %d %H:%M:%S %Y",
  "%D": "%m/%d/%y",
  "%e": "%d",
  "%F": "%Y-%m-%d",
  "%h": "%b",
  "%k": "%H",
  "%R": "%H:%M",
  "%r": "%I:%M:%S %p",
  "%T": "%H:%M:%S",
};
const CLF = "%d/%b/%Y:%H:%M:%i %z";

function layoutOf(directives: string): TimeLayout | undefined {
  const text = directives.replace(/%\{(?:begin:|end:)?([^}]*)\}t/g, "$1");
  const number = NUMBERS.find(([pattern]) => pattern.test(text));
  if (number !== undefined) return number[1];
  const strptime = text
    .replace(/%[A-Za-z]/g, (directive) => LONGER[directive] ?? directive)
    // `%S` accepts a fraction and `%i` does not, since a comma and another number may follow.
    .replace(/%S(?:([.,][mu]sec_frac)|)/g, (_, fraction?: string) => (fraction === undefined ? "%i" : "%S"))
    .replace(/%I(?=.*%p)/, "%H");
  if (strptime === CLF) return "clf";
  const parts: readonly string[] = strptime.match(/%./g) ?? [];
  const isKnown = parts.every((part, index) => /%[YymbdaHMSipzZ]/.test(part) && parts.indexOf(part) === index);
  const isWhole = [/%[Yy]/, /%[mb]/, /%d/, /%H/].every((part) => part.test(strptime));
  return isKnown && isWhole && !strptime.includes("sec_frac") ? { strptime } : undefined;
}
