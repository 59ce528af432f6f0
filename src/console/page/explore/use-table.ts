/** The first lines and the columns of the table, for the view's search, order and incident. */

import { useMemo, useRef } from "preact/hooks";
import type { SearchSelection } from "../../../charts/line-selection.js";
import { parsePodPath } from "../../../job/pods.js";
import type { Line, LinesEvent } from "../../explore/model.js";
import { type Request, useAnswer } from "../use-stream.js";
import { absentColumn, type Column, columnsOf, FILE, NEWEST_FIRST, suggestedColumns } from "./columns.js";
import type { Narrowing } from "./narrowing.js";
import { FIRST_PAGE_LINES, type SearchResult } from "./use-search.js";
import { view } from "./view.js";

export interface Table {
  readonly search: SearchSelection | undefined;
  /** Whether `search` is that of the view, and not the previous one. */
  readonly isCurrent: boolean;
  /** The SQL of `search` without its time range. Undefined until it has arrived. */
  readonly condition: string | undefined;
  readonly sort: string;
  /** Undefined until it has arrived. */
  readonly first: LinesEvent | undefined;
  /** The request for `first`. */
  readonly request: Request;
  readonly columns: readonly Column[];
  /** All fields of the first lines. */
  readonly available: readonly Column[];
}

export function useTable(
  result: SearchResult,
  narrowing: Narrowing | undefined,
  nameOfFile: (file: string) => string,
): Table {
  const { tab, isLive, columns: chosen } = view.value;
  const durations = result.columns?.durations ?? [];
  const isSlow = narrowing?.incident.kind === "slow";
  const slowest = isSlow ? durations.slice(0, 1) : [];
  const sort = view.value.sort ?? slowest.map((name) => `-${name}`)[0] ?? NEWEST_FIRST;
  const search = narrowing?.search ?? result.search;
  const isOwn = narrowing !== undefined || sort !== NEWEST_FIRST;
  const body = { ...search, sort, limit: FIRST_PAGE_LINES, withFields: true, withTotal: true };
  const own = useAnswer<LinesEvent>(
    "explore/lines",
    isOwn && result.isCurrent && (tab === "lines" || narrowing !== undefined) && !isLive ? body : undefined,
  );
  const first = isOwn ? own.answer : result.lines;

  // The columns must not change with the order, so they are chosen from the first lines that arrive for a search.
  const key = JSON.stringify(search);
  const sample = useRef<{ readonly key: string; readonly lines: readonly Line[] }>(undefined);
  const arrived = narrowing === undefined ? result.lines : first;
  if (arrived !== undefined && sample.current?.key !== key) sample.current = { key, lines: arrived.lines };
  const fileOf = ({ file, container }: Line): string => container?.name ?? parsePodPath(file)?.key ?? nameOfFile(file);
  const measure = (lines: readonly Line[] = []): readonly Column[] => columnsOf(lines, durations, fileOf);
  const sampled = useMemo(() => measure(sample.current?.lines), [sample.current, result.columns, nameOfFile]);
  const shown = useMemo(() => measure(first?.lines), [first, result.columns, nameOfFile]);
  const available = [...sampled, ...shown.filter(({ name }) => !sampled.some((one) => one.name === name))];

  const line = sample.current?.lines[0];
  const isPod = (line?.container ?? parsePodPath(line?.file ?? "")) !== undefined;
  const leading = [
    ...(isPod ? [FILE] : []),
    ...slowest,
    ...(narrowing?.incident.findings.map(({ field }) => field) ?? []),
  ];
  const facets = result.counts?.counts.facets.map(({ column }) => column) ?? [];
  const sorted = sort.replace(/^-/, "");
  const suggested = new Set([
    ...suggestedColumns(sampled, leading, facets, durations),
    ...(sorted.startsWith("_") ? [] : [sorted]),
  ]);
  const columns = (chosen ?? [...suggested]).map((name) => {
    const [usual = absentColumn(name), current = usual] = [available, shown].map((all) =>
      all.find((one) => one.name === name),
    );
    return { ...current, width: Math.max(usual.width, current.width) };
  });
  const counted = result.isCounted ? result.counts?.condition : undefined;
  const condition = narrowing === undefined ? counted : own.answer?.sql?.condition;
  return {
    search,
    isCurrent: result.isCurrent,
    condition,
    sort,
    first,
    request: isOwn ? own : result,
    columns,
    available,
  };
}
