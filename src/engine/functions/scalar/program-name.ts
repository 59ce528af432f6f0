/** The name that a program gives itself in its user agent, such as `Googlebot`. Many hide it among the names of browsers. */

/** Names stand near the front; some patterns here take time in the square of the length. */
const LONGEST_SEARCHED = 400;

/** Where to complain about the program, with the host's name as a group. Paths have words of programs too: `/bot.html`. */
const CONTACT = /(?:\+?(?:https?:\/\/(?:www\.)?|www\.)|(?:mailto: ?)?[\w.+-]{1,64}@)([\w.-]*[a-z])?[^\s;)]*/i;
const CONTACTS = new RegExp(CONTACT, "gi");

/** Up to four words before a version, a bracket or the end: `Tiny Tiny RSS/1.11`. */
const LEADING_NAME = /^[\s"']*((?:[a-z][\w.!'-]* ){0,3}[a-z][\w.!-]*)(?=\s*(?:[/(;,:+)]|$)|\s+(?:v?\d|-\s))/i;
const WORD = /\d*[a-z][\w.-]*\w/gi;
const VERSION = /[-_ ]v?\d+\.\d.*$/i;

const PROGRAM_WORDS = "bot|crawl|spider|feed|fetch|preview|monitor|scan|probe|check|agent|pingdom|lighthouse|headless";
const PROGRAM_WORD = new RegExp(PROGRAM_WORDS, "i");
/** `Bot` or `crawler` alone tells nothing. */
const MAX_UNTELLING = "crawler".length;

/** What browsers say, and programs that pass for one. Two letters are a language. */
const BROWSER_WORDS = [
  "mozilla|opera|applewebkit|khtml|like|gecko|chrome|chromium|crios|safari|firefox|version|mobile|trident|msie|edge?",
  "compatible|windows|win\\d\\d|wow64|sv1|x64|x11|x86.*|i\\d86|linux|ubuntu|android|build|nexus|pixel|macintosh|intel",
  "mac|iphone|ipad|cpu|unknown|\\d+[a-z]\\d*|u|[a-z]{2}(?:[-_][a-z]{2})?",
];
const BROWSER_WORD = new RegExp(`^(?:${BROWSER_WORDS.join("|")})$`, "i");

const isOwn = (word: string): boolean => !BROWSER_WORD.test(word);

function leadingName(text: string | undefined): string | undefined {
  const name = text === undefined ? undefined : LEADING_NAME.exec(text)?.[1];
  return name?.split(" ", 1).every(isOwn) === true ? name : undefined;
}

/** `Other` for a user agent without a name or a contact. */
export function programName(agent: string): string {
  const whole = agent.slice(0, LONGEST_SEARCHED);
  const text = whole.replace(CONTACTS, ";");
  const words = (text.match(WORD) ?? []).filter(isOwn);
  const name =
    leadingName(text.split(/compatible[;,]/i)[1]) ??
    leadingName(text) ??
    words.find((word) => word.length > MAX_UNTELLING && PROGRAM_WORD.test(word)) ??
    words.findLast((word) => text.includes(`${word}/`)) ??
    CONTACT.exec(whole)?.[1] ??
    words.at(-1);
  return name?.replace(VERSION, "") ?? "Other";
}
