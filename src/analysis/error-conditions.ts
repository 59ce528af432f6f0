/** What counts as an error or a warning, in every command, report and page. */

export const ERROR_WORDS = String.raw`(?i)(\b(err|errors|fatal|panic|critical|fail(ed|ure|ing)?|timeout|timed out|refused|denied|crashed|killed)|error|exception)\b`;
const WARNING_WORDS = String.raw`(?i)\b(warn|warning|retrying|deprecated)\b`;

/** Returns a SQL condition for a level of `error` or `fatal`. */
const errorCondition = (level = "_level"): string => `${level} IN ('error', 'fatal')`;

export const IS_ERROR = errorCondition();

/** The same test for a value of `_level`. */
export const isErrorLevel = (level: unknown): boolean => level === "error" || level === "fatal";

/** `status=500`, `"statusCode":500`, `HTTP/1.1" 500`, `responded 500 in`, `Completed 500 Internal` or `GET /cart 500 3 ms`. */
const FAILED_STATUS = String.raw`(^|[\s,{"(\[.])(http_?|response_?)?([Ss]tatus(_?[Cc]ode)?|response_code)\\?"?[=:] ?\\?"?5\d\d\b|HTTP\/[\d.]+\\?" 5\d\d\b|responded 5\d\d in |Completed 5\d\d [A-Z]|[A-Z] \/\S* 5\d\d [\d.]+ ?ms`;
/** Jobs and orders have a status too. */
const REQUEST_WORDS = String.raw`\b(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|Completed 5\d\d)\b|([Mm]ethod|[Pp]ath|route|ur[li])\\?"?[=:]`;

/** The end of such a status. A search for it skips from one 5 to the next, whereas the full expression visits every byte. */
const STATUS_END = String.raw`5\d\d(\W|$)`;

/** Many frameworks log every request as `info`. The text is tested, because no column has the status in every format. */
const IS_FAILED_REQUEST = `(CASE WHEN (CASE WHEN _raw ~ '${STATUS_END}' THEN _raw END) ~ '${FAILED_STATUS}' THEN _raw END) ~ '${REQUEST_WORDS}'`;

/** An error, or a request with a status of 500 or more at any level: as SQL, and as a search. */
export const IS_FAILURE = `(${IS_ERROR} OR ${IS_FAILED_REQUEST})`;
export const FAILURE_SEARCH = `(level:>=error OR (/${FAILED_STATUS}/ /${REQUEST_WORDS}/))`;

/**
 * SQL for a record's level, inferred from words such as "failed" if it has none. The words must be in the template, so
 * that a request for `/error.html` is not an error. Templates repeat, so each is tested only once.
 */
const WORDED_LEVEL =
  `coalesce(_level, CASE WHEN _pattern ~ '${ERROR_WORDS}' THEN 'error' ` +
  `WHEN _pattern ~ '${WARNING_WORDS}' THEN 'warn' END)`;

/** The same, but a failed request is an error. */
export const LEVEL_OR_WORDS = `CASE WHEN ${IS_FAILED_REQUEST} THEN 'error' ELSE ${WORDED_LEVEL} END`;

export const IS_ERROR_BY_WORDS = errorCondition(WORDED_LEVEL);
export const IS_FAILURE_BY_WORDS = errorCondition(LEVEL_OR_WORDS);

/**
 * The start of a message that is an exception, as in `KeyError: key not found` or `Errno::ENOENT: No such file`. Its frames
 * may be in another record, or missing. The expression is for both SQL and JavaScript.
 */
export const THROWN_MESSAGE = /^(?:[\w$.:]*[a-zA-Z](?:Error|Exception)|(?:\w+::)+(?:Error|\w*Timeout)|Errno::\w+): /;

/** The start of a message that has only frames, as in "app/jobs.rb:10:in `fetch'" or `at total (total.js:9:3)`. */
export const FRAME_MESSAGE = /^\s*(?:\S+:\d+:in |at \S+ ?\()/;
