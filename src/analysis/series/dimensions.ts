/** The expressions whose values are compared: columns, the machine, and what the text of the matches contains. */

import { sqlName, sqlString } from "../../base/sql-text.js";
import {
  EMBEDDED_PREFIX,
  embeddedSearchName,
  fieldTerm,
  literalRegex,
  visibleTerm,
} from "../../engine/front/search.js";
import { CONTAINER_NAME, type ContainerNames } from "../../job/containers.js";
import type { ResultColumn } from "../../job/result.js";
import { dimensionsOf, isDimension, isRequestId } from "./fields.js";

/** The names of the fields that identify a client. */
export const CLIENT = /^(?:_client|rhost|(?:client|remote|source|src)[._]?(?:addr(?:ess)?|ip|host))$/i;
/** These fields mostly show which program wrote a record. */
export const OF_WRITER = /^(?:protocol|logger)$/;

export interface LogFile {
  readonly node: string | null;
  readonly path: string;
  readonly container?: ContainerNames | undefined;
}

export interface Dimension {
  readonly field: string;
  /** Text, or NULL if the record lacks the field. */
  readonly sql: string;
  /** Returns the value from `_file`, if the SQL reads nothing else. */
  ofPath?(path: string): string;
  /** Returns the search text for a value. */
  search(value: string): string;
}

export interface FieldValue {
  readonly dimension: Dimension;
  readonly value: string;
}

/** Returns a condition for the records with a value. It is NULL for those that lack the field. */
export const valueSql = ({ dimension, value }: FieldValue): string => `${dimension.sql} = ${sqlString(value)}`;

/** The suffixes of a file's date, type, rotation and compression. */
const SUFFIXES =
  /(?:[-_.]\d{4}-?\d\d-?\d\d.*|(?:\.\d+)?\.(?:log|jsonl?|ndjson|txt|out)\b.*|(?:\.\d+)?(?:\.(?:gz|zst|xz|bz2))?)$/;
/** Up to this many files are listed in SQL, which is much faster than a regular expression for each record. */
const MAX_LISTED_FILES = 128;
/** Files with these names hold kinds of logs rather than machines. */
export const KINDS_OF_LOG = [
  "access",
  "app",
  "application",
  "auth",
  "debug",
  "error",
  "kern",
  "messages",
  "server",
  "syslog",
];

/** The part of a name that distinguishes the two logs of a web server, as in `shop-error` or `ssl_access_log`. */
export const LOG_KIND = /(?:^|[-_.])(?:access|err(?:ors?)?)(?:[-_.]log)?$/;

export const stemOf = (path: string): string => path.replace(/^.*[/:]/, "").replace(SUFFIXES, "");

function fileDimension(files: readonly LogFile[]): Dimension {
  const paths = [...new Set(files.map(({ path }) => path))];
  const stems = paths.length > MAX_LISTED_FILES ? [] : [...new Set(paths.map(stemOf))];
  const branches = stems.map((stem) => {
    const listed = paths.filter((path) => stemOf(path) === stem).map(sqlString);
    return `WHEN _file IN (${listed.join(", ")}) THEN ${sqlString(stem)}`;
  });
  const sql =
    paths.length > MAX_LISTED_FILES
      ? `regexp_replace(regexp_extract(_file, '[^/:]*$'), ${sqlString(SUFFIXES.source)}, '')`
      : `CASE ${branches.join(" ")} END`;
  return { field: "file", sql, ofPath: stemOf, search: (stem) => `_file:/${literalRegex(stem)}([-_.][^\\/]*)?$/` };
}

/** Like {@link fileDimension}, with the names of Docker's containers. Returns undefined if there are none. */
function byContainer(files: readonly LogFile[]): (Dimension & Required<Pick<Dimension, "ofPath">>) | undefined {
  const names = new Map(files.flatMap(({ path, container }) => (container ? [[path, container.name] as const] : [])));
  if (names.size === 0) return undefined;
  const byFile = fileDimension(files);
  return {
    field: names.size === files.length ? "container" : byFile.field,
    sql: names.size === files.length ? sqlName(CONTAINER_NAME) : `coalesce(${sqlName(CONTAINER_NAME)}, ${byFile.sql})`,
    ofPath: (path) => names.get(path) ?? stemOf(path),
    search: (name) => ([...names.values()].includes(name) ? fieldTerm("_container", name) : byFile.search(name)),
  };
}

export interface Machine extends Dimension {
  /** Whether each machine has one file. */
  readonly isFile: boolean;
  /** Returns the machine of a local path, if the path identifies one. */
  nameOf(path: string): string | undefined;
}

/** The machine of a record: its node, else the first directory in which the paths differ, else its file. */
export function machineOf(files: readonly LogFile[]): Machine | undefined {
  if (files.some(({ node }) => node !== null)) {
    return {
      field: "node",
      sql: "_node",
      search: (node) => fieldTerm("_node", node),
      isFile: false,
      nameOf: () => undefined,
    };
  }
  const directories = files.map(({ path }) => path.split("/").slice(0, -1));
  const deepest = directories.reduce((found, other) => (other.length > found.length ? other : found), []);
  const depth = deepest.findIndex((name, index) => directories.some((other) => other[index] !== name));
  // The directory of a container is named after its ID.
  const containers =
    files.some(({ container }, index) => container && directories[index]?.length === depth + 1) && byContainer(files);
  if (containers) return { ...containers, field: "node", isFile: true, nameOf: containers.ofPath };
  if (depth >= 0) {
    const search = (name: string): string =>
      /^[\w.-]+$/.test(name) ? `_file:${depth === 0 ? "" : "*/"}${name}/*` : `_file:/${literalRegex(`${name}/`)}/`;
    const nameOf = (path: string): string | undefined => path.split("/")[depth];
    return { field: "node", sql: `split_part(_file, '/', ${depth + 1})`, search, isFile: false, nameOf };
  }
  const names = new Set(files.map(({ path }) => stemOf(path)));
  return names.size < 2 || KINDS_OF_LOG.some((kind) => names.has(kind))
    ? undefined
    : { ...fileDimension(files), field: "node", isFile: true, nameOf: stemOf };
}

/** The server that was called. Of a URL, only the host and port are compared. */
export const ADDRESS_FIELD = /(?:^|[._])(?:upstream|backend|target|peer)(?:[._]?(?:ur[li]|addr(?:ess)?))?$/i;

export const textSql = (name: string, columns: readonly ResultColumn[]): string =>
  columns.find((one) => one.name === name)?.type === "string" ? sqlName(name) : `CAST(${sqlName(name)} AS VARCHAR)`;

/** Bounds the width of the sample. */
const MAX_COLUMNS = 200;

export function columnDimensions(columns: readonly ResultColumn[], files: readonly LogFile[]): readonly Dimension[] {
  const machine = machineOf(files);
  const names = dimensionsOf(columns)
    .filter((name) => !isRequestId(name))
    .slice(0, MAX_COLUMNS);
  const own = names.flatMap((name): readonly Dimension[] => {
    const sql = textSql(name, columns);
    const plain = { field: name, sql, search: (value: string) => fieldTerm(name, value) };
    if (name === "url" && names.includes("path")) return [];
    if (ADDRESS_FIELD.test(name)) {
      const search = (host: string): string =>
        `${fieldTerm(name, "x").slice(0, -1)}/(^|:\\/\\/)${literalRegex(host)}(:?\\/|$)/`;
      // nginx writes `http://unix:/run/app.sock:/path`.
      const socket = `WHEN contains(${sql}, '://unix:') THEN concat('unix:', split_part(${sql}, ':', 3))`;
      const host = `CASE ${socket} WHEN contains(${sql}, '://') THEN split_part(${sql}, '/', 3) ELSE ${sql} END`;
      return [{ field: name, sql: host, search }];
    }
    if (/(?:^|[._])(?:path|url|uri)$/i.test(name)) {
      const search = (route: string): string =>
        `${fieldTerm(name, "x").slice(0, -1)}/${literalRegex(route).replaceAll(":id", "[^\\/]+")}/`;
      return [plain, { field: name, sql: `url_route(${sql})`, search }];
    }
    return name === "remote_addr" ? [plain, { field: name, sql: `ip_prefix(${sql})`, search: networkSearch }] : [plain];
  });
  return [
    ...(machine === undefined ? [] : [machine]),
    ...own,
    ...(machine?.isFile === true ? [] : [byContainer(files) ?? fileDimension(files)]),
  ];
}

const networkSearch = (network: string): string =>
  `remote_addr:/^${literalRegex(network.replace(/(?:0|:)\/\d+$/, ""))}/`;

/** Matches `key=value` in text, and `"key":"value"` in JSON. */
const PAIRS = [
  {
    find: /(?:^|[\s,;([])([A-Za-z][\w.-]*)="?([^\s",;)\]]+)/g,
    before: String.raw`(?:^|[\s,;(\[])`,
    after: String.raw`="?([^\s",;)\]]+)`,
  },
  { find: /"([A-Za-z][\w.-]*)": ?"([^"\\]+)"/g, before: '"', after: String.raw`": ?"([^"\\]+)"` },
];
/** A name with a digit, such as `db-3`, or an IPv4 address. Patterns mask these. */
const VARIABLE_WORD = /\b(?:[A-Za-z][\w.-]*\d[\w-]*|\d+\.\d+\.\d+\.\d+)\b/g;
/** The ID of a request or an object. The hash of a commit is shorter or longer. */
const RANDOM_ID = /\b[\da-f]{12,32}\b/;

/**
 * Returns the keys and variable words of a record that are not columns, such as a key that only errors have. Patterns find the
 * keys that are not among the `embedded` fields.
 */
export function textValuesOf(
  raw: string,
  message: string,
  columns: ReadonlySet<string>,
  embedded: ReadonlyMap<string, string>,
): readonly FieldValue[] {
  const isCandidate = (key: string, value: string): boolean =>
    !columns.has(key) && !isRequestId(key) && isDimension(key, !Number.isNaN(Number(value)));
  const fields = [...embedded].flatMap(([key, value]): FieldValue[] => {
    if (!isCandidate(key, value) || !/^[\w.@-]+$/.test(key)) return [];
    const search = (text: string): string => fieldTerm(embeddedSearchName(key), text);
    return [{ dimension: { field: key, sql: sqlName(EMBEDDED_PREFIX + key), search }, value }];
  });
  const lastKeys = new Set([...embedded.keys()].flatMap((key) => [key, key.slice(key.lastIndexOf(".") + 1)]));
  const [line = ""] = raw.split("\n", 1);
  const pairs = PAIRS.flatMap(({ find, before, after }) =>
    [...line.matchAll(find)].flatMap(([, key = "", value = ""]): FieldValue[] => {
      if (lastKeys.has(key) || !isCandidate(key, value)) return [];
      const sql = `nullif(regexp_extract(_raw, ${sqlString(before + literalRegex(key) + after)}, 1), '')`;
      return [{ dimension: { field: key, sql, search: (text) => `${visibleTerm(key)} ${visibleTerm(text)}` }, value }];
    }),
  );
  const words = new Set(message === raw && columns.has("url") ? [] : message.split("\n", 1)[0]?.match(VARIABLE_WORD));
  const wordValues = [...words]
    .filter((word) => !RANDOM_ID.test(word))
    .map((word): FieldValue => {
      const sql = `CASE WHEN _message ~ ${sqlString(`\\b${literalRegex(word)}\\b`)} THEN ${sqlString(word)} ELSE '' END`;
      return { dimension: { field: "text", sql, search: visibleTerm }, value: word };
    });
  return [...fields, ...pairs, ...wordValues];
}
