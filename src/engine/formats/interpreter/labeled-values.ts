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

/** Returns the text from `start` to the end of its clause, without enclosing apostrophes. */
export function labeledValue(text: string, start: number): string {
  let [end, depth] = [start, 0];
  for (; end < text.length && text[end] !== "\n" && !text.startsWith(", ", end); end += 1) {
    depth += Number("([{".includes(text.charAt(end))) - Number(")]}".includes(text.charAt(end)));
    if (depth < 0 || (depth === 0 && endsClause(text, end))) break;
  }
  while (end > start && text.charAt(end - 1) <= " ") end -= 1;
  return text.slice(start, end).replace(/^'([^']*)'$/, "$1");
}
