/** The month names of `%B`, in the languages in which `journalctl` and Java are commonly run. */

import { lazy } from "../../base/lazy.js";

/** For each month, how its names start. ASCII letters are lowercase. */
const STARTS = [
  "jan ene gen jän sty oca tammi янв січ",
  "feb fév fev lut şub Şub helmi фев лют",
  "mar mär mrz mrt maa már мар бер",
  "apr avr abr ápr kwi nis huhti апр кві",
  "may mai mag mei maj máj touko мая май тра",
  "jun juin giu jún cze haz kesä июн чер",
  "jul juil lug júl lip tem heinä июл лип",
  "aug aoû ago sie ağu elo авг сер",
  "sep set szep wrz eyl syys сен вер",
  "oct okt ott out paź eki loka окт жов",
  "nov lis kas marras ноя лис",
  "dec dez déc dic des gru ara joulu дек гру",
];

/** Returns the starts as UTF-8 bytes in Latin-1 strings, longest first, so that `marras` precedes `mar`. */
export const monthNames = lazy((): readonly (readonly [start: string, month: number])[] =>
  STARTS.flatMap((starts, index) =>
    [...starts.split(" "), `${index + 1}月`, `${index + 1}월`].map(
      (start) => [Buffer.from(start).toString("latin1"), index + 1] as const,
    ),
  ).sort(([left], [right]) => right.length - left.length),
);
