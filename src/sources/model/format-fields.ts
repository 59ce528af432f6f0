/** The columns that a query can name, given the formats of its files. */

import {
  type CanonicalOrigins,
  CONTAINER_TEXT,
  canonicalOrigins,
  directiveOf,
  FILLED_MESSAGE,
  type FieldSpec,
  FORMATS,
  formatByName,
  IGNORED_LINE,
  isInferred,
  recordSpecOf,
  shadowsCanonical,
  withCanonicalFields,
} from "../../engine/front/formats.js";
import type { FieldsOfFiles } from "../../engine/front/sql.js";
import { literalOf } from "../../engine/front/time.js";
import { type QueryPods, withPodColumns } from "./pod-columns.js";

/** A file and the format that it is read in. */
export interface TextOfFormat {
  readonly path: string;
  format: string;
  /** An empty file has no lines to detect a format from. */
  readonly isEmpty: boolean;
}

/**
 * `formats` are the distinct formats of the files that are not empty. If there are none, as after a rotation, every column
 * name is valid and the result has no rows. Throws a FormatError for an unknown format.
 */
export function fieldsOfFiles(
  formats: readonly string[],
  pods?: QueryPods,
  computed: readonly string[] = [],
): FieldsOfFiles {
  const names = suppliedFields(formats, computed);
  const definition = literalOf("string", JSON.stringify(names));
  const listing = { name: SUPPLIED_FIELDS, type: "string", isHidden: true, definition } as const;
  return {
    fields: [...withPodColumns(fieldsOfFormats(orAllFormats(formats)), formats, pods), listing],
    areFieldsOpen: formats.length === 0,
    hasTime: names.includes("_time"),
    isLog: isLog(formats),
  };
}

/**
 * Tells logs from tables of reference data. A table can have a timestamp too, such as a list of deployments, so a log also
 * needs a level or a message, and is not CSV.
 */
export const isLog = (formats: readonly string[]): boolean =>
  formats.length === 0 ||
  formats.some((format) => {
    const { _time, _level, _message } = canonicalOrigins(formatByName(format));
    return recordSpecOf(format)?.kind !== "csv" && _time.length > 0 && _level.length + _message.length > 0;
  });

export const hasTime = (format: string): boolean => canonicalOrigins(formatByName(format))._time.length > 0;

function orAllFormats(formats: readonly string[]): readonly string[] {
  if (formats.length > 0) return formats;
  return FORMATS.map(({ name }) => name);
}

/** A constant column with the JSON array of {@link suppliedFields}. It lets a client ask a cluster for that list. */
export const SUPPLIED_FIELDS = "supplied fields";

/** In {@link suppliedFields}, marks that a log's own key has the name of a canonical column. */
const HAS_SHADOWING_KEY = "(a key shadows a canonical column)";
/** In {@link suppliedFields}, marks a JSON, logfmt or CSV log, in which any record parses regardless of its keys. */
const HAS_STRUCTURED_LOG = "(a log is structured)";
/** In {@link suppliedFields}, marks logs that have the fields of an access log between them, although none is one. */
const HAS_NO_ACCESS_LOG = "(no log is an access log)";

/** In {@link suppliedFields}, marks a log that may have headers or comments. */
const HAS_HEADERS = "(a log has headers)";

const hasHeaders = (format: string): boolean =>
  directiveOf(format) !== undefined ||
  formatByName(format).required.some(
    (step) => step.kind === "csv" || step.kind === "header" || (step.kind === "not" && step.text.startsWith("#")),
  );

const ACCESS_LOG_FIELDS = ["time", "remote_addr", "url", "status"];

const haveAccessFields = (fields: readonly FieldSpec[]): boolean =>
  ACCESS_LOG_FIELDS.every((name) => fields.some((field) => field.name === name));

export const isAccessFormat = (format: string): boolean => haveAccessFields(fieldsOfFormats([format]));

/**
 * Returns the names of the formats' fields, including hidden ones, but without canonical columns that have no source. The
 * names of the `computed` fields follow, and then the markers above that apply.
 */
export function suppliedFields(given: readonly string[], computed: readonly string[] = []): readonly string[] {
  const formats = orAllFormats(given);
  const hasSource = (name: keyof CanonicalOrigins): boolean =>
    formats.some((format) => canonicalOrigins(formatByName(format))[name].length > 0);
  const missing = [IGNORED_LINE, ...(["_time", "_level", "_message"] as const).filter((name) => !hasSource(name))];
  const fields = fieldsOfFormats(formats);
  return [
    ...new Set([...fields.flatMap(({ name }) => (missing.includes(name) ? [] : name)), ...computed]),
    ...(fields.some(shadowsCanonical) ? [HAS_SHADOWING_KEY] : []),
    ...(formats.some(isInferred) ? [HAS_STRUCTURED_LOG] : []),
    ...(given.some(hasHeaders) ? [HAS_HEADERS] : []),
    ...(haveAccessFields(fields) && !formats.some(isAccessFormat) ? [HAS_NO_ACCESS_LOG] : []),
  ];
}

/** What the formats of some logs have in common, apart from their fields. */
export interface FormatTraits {
  readonly hasAccessLog: boolean;
  /** Whether a log is JSON, logfmt or CSV, in which any record parses regardless of its keys. */
  readonly hasStructuredLog: boolean;
  /** Whether a log's own key has the name of a canonical column. */
  readonly hasShadowingKey: boolean;
  /** Whether a log is wrapped, as by a container runtime, so that it has the column {@link CONTAINER_TEXT}. */
  readonly hasContainerText: boolean;
  /** Whether a log has message templates, so that it has the column {@link FILLED_MESSAGE}. */
  readonly hasTemplates: boolean;
  /** Whether a log has the entries of a systemd journal. */
  readonly hasJournal: boolean;
  /** Whether a log may have headers or comments, as CSV and W3C logs do. */
  readonly hasHeaders: boolean;
}

/** Separates the names in a list of {@link suppliedFields} from its markers. */
export function parseSuppliedFields(supplied: readonly string[]): {
  readonly fields: ReadonlySet<string>;
  readonly traits: FormatTraits;
} {
  const fields = new Set(supplied);
  const traits = {
    hasAccessLog: !fields.delete(HAS_NO_ACCESS_LOG) && ACCESS_LOG_FIELDS.every((name) => fields.has(name)),
    hasStructuredLog: fields.delete(HAS_STRUCTURED_LOG),
    hasShadowingKey: fields.delete(HAS_SHADOWING_KEY),
    // The planner wraps the entries of a journal later.
    hasContainerText: fields.delete(CONTAINER_TEXT) || fields.has("__REALTIME_TIMESTAMP"),
    hasTemplates: fields.delete(FILLED_MESSAGE),
    hasJournal: fields.has("__CURSOR"),
    hasHeaders: fields.delete(HAS_HEADERS),
  };
  return { fields, traits };
}

/** Returns the union of the formats' fields. Throws a FormatError for an unknown format. */
export function fieldsOfFormats(names: readonly string[]): readonly FieldSpec[] {
  const fields = new Map<string, FieldSpec>();
  for (const name of new Set(names)) {
    for (const field of withCanonicalFields(formatByName(name)).fields) {
      const known = fields.get(field.name);
      // A field is hidden only if every format hides it.
      const chosen = known === undefined || (known.isHidden === true && field.isHidden !== true) ? field : known;
      const mayHavePort = known !== undefined && known.lacksPort !== field.lacksPort;
      fields.set(field.name, mayHavePort ? { ...chosen, lacksPort: false } : chosen);
    }
  }
  return [...fields.values()];
}
