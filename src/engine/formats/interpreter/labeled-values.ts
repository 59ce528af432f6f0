/** Finds the clauses in which `key: value` is a field. This is the reference for assembly/labeled-values.ts. Strings are Latin-1. */

/** Punctuation, two spaces, or the end of a timestamp or a number. */
const BETWEEN_CLAUSES = /(?:^|[([{|;,\t]|[\d.!?;,|)\]}>"' \t] | - )$/;
/** A program or a level, as in `sshd: ` and `WARN `. Inside a value, these start no clause. */
const AFTER_HEADER = /(?::|[A-Z]{3}) $/;
const LABEL = /[A-Za-z_@][\w@.-]*: /y;
/** A label such as `Max Memory Used: `. It ends a value after two spaces, a quantity or a lone number. */
const TITLE = /(?:[A-Z][\w@.-]* ){0,3}[A-Z][\w@.-]*: /y;
/** The position between `80 MB ` and a capital letter. */
const AFTER_QUANTITY = /(?<=\d ?(?:[mun]?s|[KMG]?B) )[A-Z]/y;
/** The position after `Rows: 5`. */
const AFTER_NUMBER = /(?<=: \d[\d.]{0,23})/y;
const PAIR = /[A-Za-z_@][\w@.-]*=/y;
/** As in `John Q. Public` and `St. Louis`. */
const INITIAL = /(?<![A-Za-z\d])[A-Z][a-z]?$/;
/** PostgreSQL's `8250.000 ms  execute <unnamed>: …`. */
const NUMBER_BEFORE_GAP = /\d[\d.]{0,23}(?: ?[A-Za-z]{1,3})?(?= {2})/y;
const STATEMENT_START = / {2}(?:statement|execute|parse|bind|plan|fastpath)(?![A-Za-z\d])/iy;
const SQL_LABEL = /^(?:statement|stmt|query|sql)$/i;
const SQL_VERB = /(?:select|insert|update|delete|with|create|alter|drop|merge|replace|call|explain|grant|copy) /iy;
/** These statements have lists of assignments, as in `SET a=1, b=2`. */
const ASSIGNING_VERB = /(?:insert|update|merge|with) /iy;
const AFTER_KEYWORD = /(?<=(?<![A-Za-z\d])(?:where|and|or|not|on|set|when|select|having|by))/iy;
/** How far a bracket or an apostrophe may close after the place where its value would otherwise end. */
const MAX_LOOKAHEAD = 512;

const before = (text: string, at: number): string => text.slice(Math.max(0, at - 4), at);

function matchesAt(pattern: RegExp, text: string, at: number): boolean {
  pattern.lastIndex = at;
  return pattern.test(text);
}

export const startsClause = (text: string, at: number): boolean =>
  BETWEEN_CLAUSES.test(before(text, at)) || AFTER_HEADER.test(before(text, at)) || matchesAt(AFTER_QUANTITY, text, at);

function endsClause(text: string, at: number): boolean {
  const isLast = text.charAt(at + 1) <= " ";
  switch (text[at]) {
    case "\t":
      return true;
    case ";":
    case "|":
    case ",":
      return isLast || matchesAt(LABEL, text, at + 1);
    case ".":
    case "!":
      return isLast && text[at - 1] !== "." && !INITIAL.test(before(text, at));
    case " ": {
      const isComplete = matchesAt(AFTER_QUANTITY, text, at + 1) || matchesAt(AFTER_NUMBER, text, at);
      if ((text[at - 1] === " " || isComplete) && matchesAt(TITLE, text, at + 1)) return true;
      const next = at + 1 + (/^(?:- |[([{])/.exec(text.slice(at + 1, at + 3))?.[0].length ?? 0);
      return matchesAt(PAIR, text, next) || (BETWEEN_CLAUSES.test(before(text, next)) && matchesAt(LABEL, text, next));
    }
    default:
      return false;
  }
}

/** Commas and comparisons are part of a SQL statement. */
function endsStatement(text: string, start: number, at: number): boolean {
  if (!endsClause(text, at)) return false;
  if (text[at] === " ") return text[at - 1] !== "," && !matchesAt(AFTER_KEYWORD, text, at);
  if (text[at] !== "," && text[at] !== "|") return true;
  const next = at + 1 + Number(text[at + 1] === " ");
  return matchesAt(LABEL, text, next) || (matchesAt(PAIR, text, next) && !matchesAt(ASSIGNING_VERB, text, start));
}

const depthChange = (character: string): number =>
  Number("([{".includes(character)) - Number(")]}".includes(character));

function endOfClause(text: string, start: number, isSql: boolean): number {
  const ends = (at: number): boolean => (isSql ? endsStatement(text, start, at) : endsClause(text, at));
  let [at, depth, isQuoted] = [start, 0, false];
  /** Where the value ends if the open bracket or apostrophe does not close. */
  let fallback: number | undefined;
  for (; at < text.length && text[at] !== "\n" && at - (fallback ?? at) <= MAX_LOOKAHEAD; at += 1) {
    if (text[at] === "'" && (isSql || at === start || (isQuoted && !/[A-Za-z\d]/.test(text.charAt(at + 1)))))
      isQuoted = !isQuoted;
    if (!isQuoted) depth += depthChange(text.charAt(at));
    if (depth < 0) break;
    if (depth === 0 && !isQuoted) {
      fallback = undefined;
      if (ends(at)) break;
    } else if ((isQuoted || text[at] === ",") && ends(at)) fallback ??= at;
  }
  return fallback ?? at;
}

/** PostgreSQL writes this label after any prefix, for the statement that caused an error. */
export const isFailedStatement = (text: string, start: number): boolean => text.startsWith("STATEMENT:  ", start);

/** A label, from `start` to the colon at `end`, and the offset of its value. */
export interface Label {
  readonly start: number;
  readonly end: number;
  readonly value: number;
}

/** PostgreSQL sets a statement and its parameters off with two spaces, and writes nothing after them. */
function takesRest(text: string, { start, end, value }: Label): boolean {
  const name = text.slice(start, end).toLowerCase();
  const followsGap = start === 0 || text.endsWith("  ", start);
  if (name === "parameters") return followsGap && text[value] === "$";
  return name === "statement" && (followsGap || value > end + 2);
}

function endOfDuration(text: string, value: number): number | undefined {
  const end = matchesAt(NUMBER_BEFORE_GAP, text, value) ? NUMBER_BEFORE_GAP.lastIndex : undefined;
  return end !== undefined && matchesAt(STATEMENT_START, text, end) ? end : undefined;
}

/** Whether this is the duration of one of PostgreSQL's statements, which takes precedence over a `duration=5` in that statement. */
export function precedesStatement(text: string, { value }: Label): boolean {
  return endOfDuration(text, value) !== undefined;
}

function endOfValue(text: string, label: Label): number {
  if (takesRest(text, label)) return text.length;
  const isSql = SQL_LABEL.test(text.slice(label.start, label.end)) && matchesAt(SQL_VERB, text, label.value);
  return endOfDuration(text, label.value) ?? endOfClause(text, label.value, isSql);
}

/** Returns the value of a label, without enclosing apostrophes. */
export function labeledValue(text: string, label: Label): string {
  let end = endOfValue(text, label);
  while (end > label.value && text.charAt(end - 1) <= " ") end -= 1;
  return text.slice(label.value, end).replace(/^'([^']*)'$/, "$1");
}
