/** Extracts a template from a directive or quoted string pasted from a server's configuration. */

/** nginx's `log_format main '…' '…';`, or just its strings, which may span several lines. */
const NGINX =
  /^\s*(?:log_format\s+\S+\s+(?:escape=\w+\s+)?)?((?:\s*(?:'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"))+)\s*;?\s*$/s;
/** Apache's `LogFormat "…"` with an optional nickname, or `CustomLog file "…"`. */
const APACHE = /^\s*(?:LogFormat|CustomLog\s+(?:"[^"]*"|\S+))\s+"((?:[^"\\]|\\.)*)"(?:\s+\S+)*\s*$/is;

const TEXT = /'((?:[^'\\]|\\.)*)'|"((?:[^"\\]|\\.)*)"/gs;

/** Returns the template inside a directive. Other input is returned unchanged. */
export function withoutDirective(text: string): string {
  const apache = APACHE.exec(text)?.[1];
  if (apache !== undefined) return apache;
  const nginx = NGINX.exec(text)?.[1];
  if (nginx === undefined) return text;
  const texts = [...nginx.matchAll(TEXT)].map(([, single, double]) => single ?? double ?? "");
  if (!/^\s*log_format\s/.test(text) && !isWholeTemplate(text, texts)) return text;
  // Apache's escapes are part of its template syntax, so only nginx's are decoded.
  return text.includes("$") ? texts.join("").replace(/\\(["'\\])/g, "$1") : texts.join("");
}

/** Tests whether the quotes enclose a whole template, as opposed to being part of it as in `"$host" "$status"`. */
function isWholeTemplate(text: string, [first = "", ...others]: readonly string[]): boolean {
  if (/^\s*'/.test(text) || text.trim().includes("\n")) return true;
  return others.length === 0 && (first.match(/[$%]/g) ?? []).length > 1;
}
