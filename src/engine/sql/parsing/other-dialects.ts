/** Recognizes the syntax of other query languages, and suggests the equivalent in logmr. */

import { nearestName } from "../../errors/nearest-name.js";
import type { TokenCursor } from "./token-cursor.js";

const QUANTILE = "quantile(column, 0.95)";
const CONDITIONAL = "sum(column) FILTER (WHERE condition)";
const IN_NETWORK = "ip_in_network(remote_addr, '10.0.0.0/8')";
const TOP_GROUPS = "GROUP BY column ORDER BY count(*) DESC LIMIT 3";

/** Sources: the function references of DuckDB, ClickHouse, PostgreSQL, MySQL, BigQuery and Splunk. */
const REPLACEMENTS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    "percentile_disc percentile perc quantileexact": QUANTILE,
    percentile_cont: "quantile_cont(column, 0.95)",
    "sumif avgif minif maxif sum_if": CONDITIONAL,
    "uniqexact distinct_count dc": "count(DISTINCT column)",
    "uniq uniqcombined uniqhll12 approx_distinct hll": "approx_count_distinct(column)",
    "grouparray groupuniqarray": "list(column), or list(DISTINCT column)",
    "top topk approx_top_k top_k": TOP_GROUPS,
    "list_filter list_transform list_aggregate list_min list_max list_sort json_each":
      "FROM logs, unnest(list) AS t(element)",
    "list_has_any list_has_all": "list_contains(list, value) for each value",
    "generate_series range": "FROM generate_series(start, stop, step) AS t(value)",
    substring_index: "split_part(text, '/', 1)",
    "match regexp_like regexp_match": "text ~ 'pattern'",
    "inet_aton inet cidrmatch cidr_match isipaddressinrange ip_in_range ipv4_is_in_range": IN_NETWORK,
    "date_add adddate subdate dateadd timestampadd": "time + INTERVAL '1 day'",
    "string_split_regex str_split_regex regexp_split_to_array": "regexp_extract_all(text, '[^,;]+')",
    "printf format": "a || b, or concat(a, b, …)",
    age: "date_diff('day', start, end)",
    "to_days to_hours to_minutes to_seconds to_weeks to_milliseconds": "x * INTERVAL '1 hour'",
    "grouping grouping_id": "it in a SELECT with GROUP BY ROLLUP, CUBE or GROUPING SETS",
    "fsum favg kahan_sum sumkahan sum_no_overflow": "sum(column) or avg(column): both are exact",
    "add subtract multiply divide mod": "the operator: + - * / %",
    "random uuid gen_random_uuid uuidv4 uuidv7": "hash(column): results must be deterministic",
    "bin to_binary": "to_base(x, 2)",
    "octet_length bit_length": "strlen(text)",
    "make_timestamp_ms make_timestamp_ns epoch_ns": "to_timestamp(seconds), or epoch_us(time)",
    "damerau_levenshtein hamming mismatches jaccard": "levenshtein(a, b)",
    "geoip geoip_country city": "country(address)",
    multiif: "CASE WHEN a THEN x WHEN b THEN y ELSE z END",
    "arrayjoin explode": "unnest(list)",
    columns: "the columns by name, or * EXCLUDE (name)",
    "mad entropy kurtosis skewness": "stddev(column), or quantile(column, 0.5)",
    isnull: "column IS NULL, or coalesce(column, 0)",
    "to_char date_format format_datetime formatdatetime": "strftime(time, '%Y-%m-%d')",
    "todate tostartofday": "date_trunc('day', time)",
    "tostartofhour tohour": "date_trunc('hour', time)",
    "tostartofminute tominute": "date_trunc('minute', time)",
    tostartofinterval: "time_bucket(INTERVAL '5 minutes', time)",
    "unix_timestamp tounixtimestamp": "epoch(time)",
    "domain netloc": "url_host(url)",
    "any some": "column IN (…), conditions with OR, or list_contains(list, value)",
    "json_value jsonextractstring": `the path as a column, "user.name", or json_extract_string(text, '$.user.name')`,
  }).flatMap(([names, form]) => names.split(" ").map((name): [string, string] => [name, form])),
);

/** Returns the replacement for a function of another dialect, by lowercase name, or undefined. */
export const replacementFor = (name: string): string | undefined => REPLACEMENTS.get(name);

/** Unsupported operators, with their replacements. */
const SYMBOLS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    "**": "write power(a, b)",
    "^": "write power(a, b)",
    "&&": "write AND",
    "&": "write AND for conditions; there are no bitwise operators",
    "|": "write OR for conditions, or GROUP BY and ORDER BY instead of pipeline stages",
    "#": "there are no bitwise operators",
    "@": "there are no variables",
    "?": "write the value into the query: there are no parameters",
  }),
);

/** Throws a QueryError if the next token is an operator of another dialect. */
export function refuseSymbol(cursor: TokenCursor): void {
  const { kind, text } = cursor.peek();
  if (cursor.isSymbol("<") && (cursor.isSymbol("<", 1) || cursor.isSymbol("<=", 1))) {
    throw cursor.failure("not-supported", `the operator << is not supported: for a network, write ${IN_NETWORK}`);
  }
  const symbol = text === "&" && cursor.isSymbol("&", 1) ? "&&" : text;
  const help = kind === "symbol" ? SYMBOLS.get(symbol) : undefined;
  if (help !== undefined) throw cursor.failure("not-supported", `the operator ${symbol} is not supported: ${help}`);
}

const WORDS: ReadonlyMap<string, string> = new Map([
  ["regexp", "~"],
  ["rlike", "~"],
  ["glob", "LIKE"],
  ["contains", "LIKE"],
]);

/** Throws a QueryError if the next word is a string operator of another dialect, as in `url REGEXP '^/a'`. */
export function refuseOperator(cursor: TokenCursor): void {
  const isNegated = cursor.isKeyword("not");
  const { kind, text } = cursor.peek(isNegated ? 1 : 0);
  const ours = kind === "word" ? WORDS.get(text.toLowerCase()) : undefined;
  const pattern = cursor.peek(isNegated ? 2 : 1);
  if (ours === undefined || pattern.kind !== "string") return;
  const form = isNegated ? (ours === "~" ? "!~" : `NOT ${ours}`) : ours;
  throw cursor.failure("not-supported", `${text.toUpperCase()} is not supported; write column ${form} 'pattern'`);
}

/** Throws a QueryError for `SELECT TOP 10 …`. */
export function refuseTop(cursor: TokenCursor): void {
  if (!cursor.isKeyword("top")) return;
  const count = cursor.peek(cursor.isSymbol("(", 1) ? 2 : 1);
  if (count.kind !== "number") return;
  throw cursor.failure("not-supported", `TOP is not supported; write LIMIT ${count.text} at the end of the query`);
}

const STATEMENTS: ReadonlySet<string> = new Set(
  "insert update delete create drop alter copy pragma set attach merge truncate use".split(" "),
);
const SHOWS_COLUMNS: ReadonlySet<string> = new Set(["describe", "desc", "show"]);
const EXAMPLE = "SELECT status, count(*) GROUP BY status";

/** Throws a QueryError for statements other than SELECT, and for Splunk, Kibana, Loki and Prometheus queries. */
export function refuseOtherLanguage(cursor: TokenCursor): void {
  const first = cursor.peek();
  const word = first.text.toLowerCase();
  const written = first.text.toUpperCase();
  if (word === "summarize") {
    const help =
      "write SELECT min(x), max(x), approx_count_distinct(x), count(x) for each column x, which logmr detect FILE lists";
    throw cursor.failure("not-supported", `SUMMARIZE is not supported; ${help}`);
  }
  if (first.kind === "word" && SHOWS_COLUMNS.has(word)) {
    const help = "write SELECT * … LIMIT 5, or run: logmr detect FILE";
    throw cursor.failure("not-supported", `${written} is not supported; to see the columns, ${help}`);
  }
  refusePivot(cursor);
  if (word === "explain") throw cursor.failure("not-supported", "EXPLAIN is not supported; pass --explain");
  if (first.kind === "word" && STATEMENTS.has(word)) {
    throw cursor.failure("not-supported", `${written} is not supported: logmr only reads, with SELECT`);
  }
  const words = cursor.sql.trim();
  if (/^[\w .-]{1,40}$/.test(words) && nearestName(first.text, ["SELECT"]) === undefined) {
    const search = `SELECT _raw WHERE _raw LIKE '%${words}%'`;
    throw cursor.failure(
      "not-supported",
      `logmr expects SQL; to find the lines that contain this text, write ${search}`,
    );
  }
  const language = otherLanguage(cursor.sql);
  if (language === undefined) return;
  throw cursor.failure("not-supported", `this looks like ${language}, but logmr expects SQL, such as ${EXAMPLE}`);
}

/** Throws a QueryError if the next word is PIVOT or UNPIVOT. */
export function refusePivot(cursor: TokenCursor): void {
  if (cursor.isKeyword("unpivot"))
    throw cursor.failure(
      "not-supported",
      "UNPIVOT is not supported; write one SELECT for each column, and combine them with UNION ALL",
    );
  const help = "write count(*) FILTER (WHERE status = 404) AS missing for each column";
  if (cursor.isKeyword("pivot")) throw cursor.failure("not-supported", `PIVOT is not supported; ${help}`);
}

function otherLanguage(query: string): string | undefined {
  if (/^\s*\{[^}]*\}|\|[=~]\s*["\x60]/.test(query)) return "LogQL";
  if (/^\s*[\w.@]+:\S/.test(query)) return "a Kibana search";
  if (/\[\d+[smhdw]\]|^\s*(?:sum|avg|min|max|count|topk|rate)\s+by\b/i.test(query)) return "PromQL";
  if (
    /^\s*(?:search|index|sourcetype|source|host)\s*=|\|\s*(?:stats|where|table|timechart|top|eval|summarize)\b/i.test(
      query,
    )
  ) {
    return "a piped search (SPL, KQL)";
  }
  return undefined;
}
