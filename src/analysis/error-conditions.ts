/** What counts as an error or a warning, in every command, report and page. */

export const ERROR_WORDS = String.raw`(?i)(\b(err|errors|fatal|panic|critical|fail(ed|ure|ing)?|timeout|timed out|refused|denied|crashed|killed)|error|exception)\b`;
const WARNING_WORDS = String.raw`(?i)\b(warn|warning|retrying|deprecated)\b`;

/** Returns a SQL condition for a level of `error` or `fatal`. */
const errorCondition = (level = "_level"): string => `${level} IN ('error', 'fatal')`;

export const IS_ERROR = errorCondition();

/** The same test for a value of `_level`. */
export const isErrorLevel = (level: unknown): boolean => level === "error" || level === "fatal";

/**
 * SQL for a record's level, inferred from words such as "failed" if it has none. The words must be in the template, so
 * that a request for `/error.html` is not an error. Templates repeat, so each is tested only once.
 */
export const LEVEL_OR_WORDS =
  `coalesce(_level, CASE WHEN _pattern ~ '${ERROR_WORDS}' THEN 'error' ` +
  `WHEN _pattern ~ '${WARNING_WORDS}' THEN 'warn' END)`;

export const IS_ERROR_BY_WORDS = errorCondition(LEVEL_OR_WORDS);

/**
 * The start of a message that is an exception, as in `KeyError: key not found` or `Errno::ENOENT: No such file`. Its frames
 * may be in another record, or missing. The expression is for both SQL and JavaScript.
 */
export const THROWN_MESSAGE = /^(?:[\w$.:]*[a-zA-Z](?:Error|Exception)|(?:\w+::)+(?:Error|\w*Timeout)|Errno::\w+): /;

/** The start of a message that has only frames, as in "app/jobs.rb:10:in `fetch'" or `at total (total.js:9:3)`. */
export const FRAME_MESSAGE = /^\s*(?:\S+:\d+:in |at \S+ ?\()/;
