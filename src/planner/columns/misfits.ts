/**
 * Reports the logs for which a query cannot give the values that it would give for them alone. A probe finds one such value and
 * its log, so nothing is reported for logs that the query excludes. A search names the logs whose samples do not fit,
 * unless all their values convert.
 */

import { logList } from "../../base/log-names.js";
import { COMMON_FIELDS, RECORD_TIME, RECORD_ZONE } from "../../engine/front/formats.js";
import {
  type ColumnVariant,
  call,
  compileQuery,
  connected,
  convertedValue,
  fieldsOfMap,
  flattened,
  type Misfit,
  negated,
  parseStatement,
  QueryError,
} from "../../engine/front/sql.js";
import { literalOf } from "../../engine/front/time.js";
import type { Expression, QueryPlan } from "../../engine/plan.js";
import { type Note, noteOf } from "../../job/note.js";
import { isPodField } from "../../job/pods.js";
import type { Value } from "../../job/result.js";
import { isSearch } from "./column-variants.js";
import { queriesOf } from "./computed-fields.js";
import { misfitLookup, probeId, probeRows } from "./probe-results.js";
import { filesOf, type QueryState } from "./query-state.js";
import type { ColumnSearch } from "./unknown-columns.js";

const MAX_VALUE_LENGTH = 60;

/** Whether a query may exclude some logs by where they come from. */
const mayExcludeLogs = ({ request }: QueryState): boolean =>
  queriesOf(request).some((sql) => /\b_(?:node|file|zone)\b/i.test(sql));

const isOrigin = (name: string): boolean =>
  ["_node", "_file", "_zone", RECORD_ZONE, RECORD_TIME].includes(name) || isPodField(name);

const fieldsOf = (filter: Expression): readonly string[] => [...fieldsOfMap({ filter, keys: [], aggregates: [] })];

/** Returns the conditions on the origin and time of records that follow from a filter. */
function impliedConditions(filter: Expression): readonly Expression[] {
  return flattened("and", filter).flatMap((part) => {
    if (fieldsOf(part).every(isOrigin)) return part;
    const alternatives = flattened("or", part);
    const implied = alternatives.length > 1 ? alternatives.map(impliedConditions) : [[]];
    if (implied.some(({ length }) => length === 0)) return [];
    return connected(
      "or",
      implied.map((conditions) => connected("and", conditions)),
    );
  });
}

/** Whether FILTER or CASE may exclude some logs from an aggregate. */
const selectsLogsInAggregates = ({ map }: QueryPlan): boolean =>
  map.aggregates.some(({ filter, argument }) =>
    [filter, argument?.kind === "call" && argument.function === "case" ? argument : null].some(
      (part) => part !== null && fieldsOf(part).some((name) => ["_node", "_file", "_zone"].includes(name)),
    ),
  );

/** Returns the conditions of a plan on the origin and time of records, or undefined if the query has other filters too. */
function originConditions({ request }: QueryState, { map }: QueryPlan): readonly Expression[] | undefined {
  if (map.also !== undefined || parseStatement(request.sql).logs.length > 1) return undefined;
  return map.filter === null ? [] : impliedConditions(map.filter);
}

/** The sample of every log of such a variant has shown that a comparison does not apply to its type. */
const isSampled = (state: QueryState, { variant, problem }: Misfit): boolean =>
  problem === "operation" && !variant.isShared && isSearch(state);

function evidenceOf({ variant: { value, asText, isAmbiguous }, problem, evidence, error }: Misfit): Expression {
  if (problem === "order" || problem === "widening") return literalOf("bool", true);
  const hasCommas = isAmbiguous && "holds" in value && value.holds === "commas";
  if (hasCommas) return call("contains", "bool", asText, literalOf("string", ","));
  if (evidence !== undefined) return evidence;
  const isText = error === undefined && value.type === "string";
  return isText
    ? call("is_null", "bool", call("quantity", "f64", asText))
    : negated(call("regexp_matches", "bool", asText, literalOf("string", "^-?$")));
}

function probeOf(misfit: Misfit, conditions: readonly Expression[]): QueryPlan {
  const { condition, asText } = misfit.variant;
  const hasValue = negated(call("is_null", "bool", asText));
  const definition = connected("and", [...conditions, condition, hasValue, evidenceOf(misfit)]);
  return compileQuery(`SELECT _node, _file, left(value, ${MAX_VALUE_LENGTH}) FROM records() WHERE misfits LIMIT 1`, {
    nowMs: 0,
    fields: [
      ...COMMON_FIELDS,
      { name: "value", type: "string", definition: asText },
      { name: "misfits", type: "bool", definition },
    ],
  });
}

const findingText = ({ column }: ColumnVariant, [node, file, value]: readonly Value[]): string =>
  `${column} is ${JSON.stringify(value)} in ${file}${node === null ? "" : ` on ${node}`}`;

const CONSEQUENCES: Readonly<Record<Misfit["problem"], string>> = {
  operation: "The query's expression does not apply to such values, so it is NULL for them.",
  order:
    "Other logs have values of another type, which min, max and ORDER BY then misplace or skip. Use CAST to choose a type.",
  fraction: "So // keeps the fraction, also in similar logs. To truncate, write floor(x / y).",
  widening:
    "The column is therefore no integer in aggregates, groups and joins, and // keeps the fraction for all logs. To truncate, write floor(x / y).",
};

/**
 * Returns the next probe, or undefined if all have run. `plan` is the query's last scan. Throws a QueryError if a probe has found
 * a value that makes the query invalid.
 */
export function nextMisfitProbe(
  state: QueryState,
  plan: QueryPlan,
  misfits: readonly Misfit[],
): ColumnSearch | undefined {
  if (misfits.length === 0) return undefined;
  const conditions = originConditions(state, plan);
  const knowsLogs = (conditions !== undefined && !selectsLogsInAggregates(plan)) || !mayExcludeLogs(state);
  const mayFail = !isSearch(state) && knowsLogs;
  for (const misfit of misfits.filter((one) => one.converts === true || !isSampled(state, one))) {
    const { variant, problem } = misfit;
    const error = mayFail ? misfit.error : undefined;
    const lookup = misfitLookup(state, variant.from, error === undefined ? problem : "error", variant.id);
    const rows = probeRows(lookup, "misfit");
    if (rows === undefined) {
      const probe = { ...probeOf(misfit, conditions ?? []), from: variant.from, part: probeId(lookup, "misfit") };
      const explain = (row: readonly Value[]): Note =>
        noteOf("mixed-types", `${findingText(variant, row)}. ${CONSEQUENCES[problem]}`, [String(row[1])], {
          name: variant.column,
        });
      const hasNote = error === undefined && misfit.converts !== true;
      return { plan: probe, name: variant.column, learn: undefined, ...(hasNote && { explain }) };
    }
    const [row] = rows;
    if (row !== undefined && error !== undefined) throw withFinding(error, findingText(variant, row));
  }
  return undefined;
}

const withFinding = ({ code, source, position, problem, queryError }: QueryError, finding: string): QueryError =>
  new QueryError(code, source, position, `${problem} (${finding})`, queryError);

/** Returns the notes that list all logs of a variant. `named` has the names of the files, which a job's own state may lack. */
export function misfitNotes(named: QueryState, misfits: readonly Misfit[] = []): readonly Note[] {
  return misfits.flatMap((misfit) => {
    if (!isSampled(named, misfit)) return [];
    const { id, column: name, formats, from, value, isAmbiguous } = misfit.variant;
    if (misfit.converts && probeRows(misfitLookup(named, from, misfit.problem, id), "misfit")?.length === 0) return [];
    const own = new Set(formats);
    const all = [...filesOf(named, from)].filter((file) => own.has(named.formats[file] ?? ""));
    const files = [...new Set(all.map((file) => named.traitsOf(file).name))];
    const kind = isAmbiguous ? "ambiguous values, such as 1,500 or 03/04/2026," : KINDS[value.type];
    const outcome = misfit.converts
      ? ". Some do not convert for the comparison, so they do not match."
      : ", to which the comparison does not apply, so they do not match.";
    const text = `${name} has ${kind} in ${logList(files)}${outcome}`;
    return noteOf("mixed-types", text, files, { name });
  });
}

const KINDS: Readonly<Record<Expression["type"], string>> = {
  string: "text values",
  i64: "numbers",
  f64: "numbers",
  bool: "booleans",
  timestamp: "timestamps",
  interval: "intervals",
};

/** Returns the variants that may keep `//` from truncating the whole numbers of others, in the type that a column has in a result. */
export function fractionMisfitsOf(variants: readonly ColumnVariant[]): readonly Misfit[] {
  const present = variants.filter(({ lacksColumn }) => !lacksColumn);
  const others = present.filter(({ value, wasWhole }) => value.type !== "i64" && !wasWhole);
  if (others.length === present.length) return [];
  const doubles = others.filter(({ value }) => value.type === "f64");
  const unexpected = variants
    .filter(({ wasWhole }) => wasWhole)
    .map((variant): Misfit => {
      const number = convertedValue(variant.value, "f64");
      return { variant, problem: "fraction", evidence: call("ne", "bool", number, call("floor", "f64", number)) };
    });
  const wider = (doubles.length > 0 ? doubles : others).map((variant): Misfit => ({ variant, problem: "widening" }));
  return [...wider, ...unexpected];
}
