/** Extracts a bot's name, such as `Googlebot`, from its user agent. Many bots put it among browser tokens. */

/** Names appear near the start, and some patterns here take quadratic time. */
const MAX_SEARCHED_LENGTH = 400;

/**
 * A contact URL or email address, capturing the host. It is removed first, because paths such as `/bot.html` look like
 * names.
 */
const CONTACT = /(?:\+?(?:https?:\/\/(?:www\.)?|www\.)|(?:mailto: ?)?[\w.+-]{1,64}@)([\w.-]*[a-z])?[^\s;)]*/i;
const CONTACTS = new RegExp(CONTACT, "gi");

/** Up to four words before a version, a bracket or the end, as in `Tiny Tiny RSS/1.11`. */
const LEADING_NAME = /^[\s"']*((?:[a-z][\w.!'-]* ){0,3}[a-z][\w.!-]*)(?=\s*(?:[/(;,:+)]|$)|\s+(?:v?\d|-\s))/i;
const WORD = /\d*[a-z][\w.-]*\w/gi;
const VERSION = /[-_ ]v?\d+\.\d.*$/i;

const PROGRAM_WORDS = "bot|crawl|spider|feed|fetch|preview|monitor|scan|probe|check|agent|pingdom|lighthouse|headless";
const PROGRAM_WORD = new RegExp(PROGRAM_WORDS, "i");
/** `Bot` or `crawler` alone is too generic to be a name. */
const MAX_GENERIC_LENGTH = "crawler".length;

/** Tokens of browsers, and of bots that imitate them. Two letters are a language code. */
const BROWSER_WORDS = [
  "mozilla|opera|applewebkit|khtml|like|gecko|chrome|chromium|crios|safari|firefox|version|mobile|trident|msie|edge?",
  "compatible|windows|win\\d\\d|wow64|sv1|x64|x11|x86.*|i\\d86|linux|ubuntu|android|build|nexus|pixel|macintosh|intel",
  "mac|iphone|ipad|cpu|unknown|\\d+[a-z]\\d*|u|[a-z]{2}(?:[-_][a-z]{2})?",
];
const BROWSER_WORD = new RegExp(`^(?:${BROWSER_WORDS.join("|")})$`, "i");

const isNonBrowserWord = (word: string): boolean => !BROWSER_WORD.test(word);

function leadingName(text: string | undefined): string | undefined {
  const name = text === undefined ? undefined : LEADING_NAME.exec(text)?.[1];
  return name?.split(" ", 1).every(isNonBrowserWord) === true ? name : undefined;
}

/** Returns `Other` for a user agent without a name or a contact. */
export function programName(agent: string): string {
  const whole = agent.slice(0, MAX_SEARCHED_LENGTH);
  const text = whole.replace(CONTACTS, ";");
  const words = (text.match(WORD) ?? []).filter(isNonBrowserWord);
  const name =
    leadingName(text.split(/compatible[;,]/i)[1]) ??
    leadingName(text) ??
    words.find((word) => word.length > MAX_GENERIC_LENGTH && PROGRAM_WORD.test(word)) ??
    words.findLast((word) => text.includes(`${word}/`)) ??
    CONTACT.exec(whole)?.[1] ??
    words.at(-1);
  return name?.replace(VERSION, "") ?? "Other";
}
