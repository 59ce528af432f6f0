import { namesWithRole } from "../../analysis/series/fields.js";
import { SIGNATURE } from "../../analysis/series/identity.js";
import { unwrappedRecord } from "../../client/search/container-line.js";
import { fieldsOfRecord } from "../../client/search/record-fields.js";
import { plainText } from "../../engine/front/display.js";
import { embeddedValuesOf } from "../../engine/front/formats.js";
import { embeddedSearchName, fieldTerm, parseSearch, RECORD_COLUMNS, recordOf } from "../../engine/front/search.js";
import { EXCEPTION_COLUMNS } from "../../job/exception-columns.js";
import { parsePodPath } from "../../job/pods.js";
import { POSITION, readContext, withRecord } from "../../service/operations/read-context.js";
import { choice, integer } from "../../service/parameters.js";
import { type Emit, eventRoute, LIGHT_PAGE } from "../../service/route.js";
import { isSearchable } from "./facet-columns.js";
import { coverageOf, lineMaker } from "./lines.js";
import type { LinesEvent, RecordEvent } from "./model.js";

const RECORD_COLUMN_COUNT = RECORD_COLUMNS.split(",").length;
/** They precede the log's own columns. */
const IDENTITY_COLUMN_COUNT = 2;
const MORE_COLUMNS = `, _pattern, ${SIGNATURE.sql}, *`;
const MAX_TERM_CHARACTERS = 1000;
/** A W3C trace ID, an nginx request ID, or a UUID. */
const TRACE_ID = /\b[\da-f]{8}(-?)(?:[\da-f]{4}\1){3}[\da-f]{12}\b/;

export const recordRoute = eventRoute({
  ...LIGHT_PAGE,
  name: "explore/record",
  summary: "Return a record with its fields.",
  body: POSITION,
  run: (position, context, emit: Emit<RecordEvent>) =>
    withRecord(context, position, MORE_COLUMNS, async ({ row, columns, container }) => {
      const record = recordOf(row.slice(0, RECORD_COLUMN_COUNT));
      const termOf = (name: string, value: string): string | null =>
        value.length <= MAX_TERM_CHARACTERS ? fieldTerm(name, value) : null;
      const own = columns.flatMap(({ name, type }, index) => {
        const value = row[index] ?? null;
        if (
          index < RECORD_COLUMN_COUNT + IDENTITY_COLUMN_COUNT ||
          value === null ||
          type === "timestamp" ||
          /^(?:level|severity)$/.test(name)
        )
          return [];
        const shown = plainText(value, type);
        return { name, value: shown, term: isSearchable(name) ? termOf(name, shown) : null };
      });
      // Keys that the format's sample lacks are not among the columns.
      const keys = fieldsOfRecord(unwrappedRecord(record)) ?? [];
      const inText = [...embeddedValuesOf(record)]
        .filter(([name]) => ![...keys, ...columns].some((other) => other.name.toLowerCase() === name.toLowerCase()))
        .map(([name, value]) => ({ name: embeddedSearchName(name), value }));
      const unlisted = [...keys, ...inText]
        .filter(({ name }) => !columns.some((column) => column.name === name))
        .map((field) => ({ ...field, term: /^[\w.@-]+$/.test(field.name) ? termOf(field.name, field.value) : null }));
      const origin = Object.entries({ level: record.level, node: record.node, file: record.file }).flatMap(
        ([name, value]) => (value === null ? [] : { name, value, term: termOf(`_${name}`, value) }),
      );
      const { key: _, ...names } = parsePodPath(record.file) ?? { key: "" };
      const pod = Object.entries<string>(
        container ? { namespace: container.project, workload: container.service, container: container.name } : names,
      )
        .filter(([, value]) => value !== "")
        .map(([name, value]) => ({
          name: `_${name}`,
          value,
          term: termOf(`_${name}`, value),
        }));
      const fields = [...own, ...unlisted, ...pod, ...origin].filter(({ value }) => value !== record.message);
      const [traceField] = namesWithRole(
        fields.map(({ name }) => name),
        "trace",
        "request",
      );
      const traced = fields.find(({ name }) => name === traceField);
      const traceId = traced?.value || (TRACE_ID.exec(record.raw)?.[0] ?? null);
      const [pattern, signature = null] = row.slice(RECORD_COLUMN_COUNT);
      const patternTerm = termOf(
        signature === null ? "_pattern" : EXCEPTION_COLUMNS.signature,
        String(signature ?? pattern),
      );
      await emit({
        type: "record",
        raw: record.raw,
        fields,
        patternTerm,
        traceId,
        traceField: traced?.value ? traced.name : null,
      });
    }),
});

export const contextRoute = eventRoute({
  ...LIGHT_PAGE,
  name: "explore/context",
  summary: "Return the lines around a record, oldest first.",
  body: {
    ...POSITION,
    scope: choice("Where the lines come from. The default is the record's file.", ["file", "node", "all"]),
    count: integer("The number of lines on each side. The default is 50.", 1, 2000),
  },
  async run({ scope = "file", count = 50, ...position }, context, emit: Emit<LinesEvent>) {
    const { matches, coverage } = await readContext(context, position, scope, count);
    const lines = matches.map(lineMaker(parseSearch("")));
    await emit({ type: "lines", lines, cursor: null, coverage: coverageOf(coverage) });
  },
});
