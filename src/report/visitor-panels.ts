/** The visitor panels: visitors per day, browsers, operating systems, bots and countries. */

import { fraction } from "../analysis/series/statistics.js";
import { getOrCreate } from "../base/get-or-create.js";
import { groupBy } from "../base/group-by.js";
import { programName } from "../engine/front/sql.js";
import { type AnswerRow, totalOf } from "./answer-rows.js";
import { countryName } from "./country-names.js";
import { byHits, type Panel, type PanelRow } from "./report-model.js";
import { NO_AGENT_NAME } from "./report-queries.js";
import { byPeriod, daysOrMonths } from "./timeline.js";

export interface VisitorFigures {
  readonly visitors: number;
  readonly bots: number;
  readonly panels: readonly Panel[];
}

/**
 * Takes rows of `day, country, [agent,] hits, bytes, visitors`. See `AGENT_KIND` in report-queries.ts for `agent`. Each
 * visitor is in exactly one row, so the counts can be summed.
 */
export function visitorFigures(
  rows: readonly AnswerRow[],
  { top, requests, hasAgents }: { readonly top: number; readonly requests: number; readonly hasAgents: boolean },
): VisitorFigures {
  const isBot = (row: AnswerRow): boolean => hasAgents && (row.text("agent")?.startsWith("/") ?? true);
  const humans = hasAgents ? rows.filter((row) => !isBot(row)) : [];
  const bots = rows.filter(isBot);
  const ranked = (id: Panel["id"], title: string, subset: readonly AnswerRow[], labelOf: LabelOf): Panel => {
    const all = [...groupBy(subset, labelOf)].map(([label, own]) => rowOf(label, own, requests)).sort(byHits);
    return { id, title, kind: "ranking", rows: all.slice(0, top), distinct: all.length };
  };
  const countries = ranked("countries", "Countries", rows, countryOf);
  const named = countries.rows.map((row) => ({ ...row, note: countryName(row.label) }));
  return {
    visitors: totalOf(rows, "visitors"),
    bots: totalOf(bots, "visitors"),
    panels: [
      daysPanel(rows, isBot, requests, hasAgents),
      ...(hasAgents
        ? [
            ranked("browsers", "Browsers (excluding bots)", humans, agentPart(0)),
            ranked("systems", "Operating systems (excluding bots)", humans, agentPart(1)),
            ranked("bots", "Bots", bots, botNames()),
          ]
        : []),
      ...(rows.some((row) => countryOf(row) !== null) ? [{ ...countries, rows: named }] : []),
    ],
  };
}

type LabelOf = (row: AnswerRow) => string | null;

const countryOf: LabelOf = (row) => row.text("country");

const agentPart =
  (index: number): LabelOf =>
  (row) =>
    row.text("agent")?.split("/")[index] ?? null;

/** Resolves each user agent only once. */
function botNames(): LabelOf {
  const names = new Map<string | null, string>();
  return (row) => getOrCreate(names, row.text("agent")?.slice(1) ?? null, botNameOf);
}

/** Must match `BOT` in report-queries.ts. */
export const botNameOf = (agent: string | null): string => (agent === null ? NO_AGENT_NAME : programName(agent));

function daysPanel(
  rows: readonly AnswerRow[],
  isBot: (row: AnswerRow) => boolean,
  requests: number,
  hasAgents: boolean,
): Panel {
  const days = [...groupBy(rows, (row) => row.integer("day"))]
    .flatMap(([day, own]) => (day === null ? [] : { startMs: Number(day / 1000n), own }))
    .sort((one, other) => one.startMs - other.startMs);
  const unit = daysOrMonths(days);
  const shown = byPeriod(days, unit).map(([label, period]) => {
    const own = period.flatMap((day) => day.own);
    return { ...rowOf(label, own, requests), ...(hasAgents && { bots: totalOf(own.filter(isBot), "visitors") }) };
  });
  return { id: "visitors", title: `Visitors per ${unit.name}`, kind: "timeline", rows: shown, distinct: shown.length };
}

function rowOf(label: string | null, rows: readonly AnswerRow[], requests: number): PanelRow {
  const hits = totalOf(rows, "hits");
  const bytes = rows.reduce((total, row) => total + (row.integer("bytes") ?? 0n), 0n);
  return { label, share: fraction(hits, requests), hits, bytes, visitors: totalOf(rows, "visitors") };
}
