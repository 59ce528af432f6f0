/**
 * Classifies user agents by browser, operating system and bot. The first token in a list that occurs wins. Browsers
 * include the names of their ancestors, so newer ones are listed first.
 */

import { isbot } from "isbot";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, stringFunction } from "./define-function.js";
import { programName } from "./program-name.js";

type Rule = readonly [token: string, name: string];

const BROWSERS: readonly Rule[] = [
  ["edg/", "Edge"],
  ["edga/", "Edge"],
  ["edgios/", "Edge"],
  ["edge/", "Edge"],
  ["opr/", "Opera"],
  ["opios/", "Opera"],
  ["opera", "Opera"],
  ["vivaldi", "Vivaldi"],
  ["yabrowser", "Yandex"],
  ["samsungbrowser", "Samsung Internet"],
  ["ucbrowser", "UC Browser"],
  ["duckduckgo", "DuckDuckGo"],
  ["seamonkey", "SeaMonkey"],
  ["fxios/", "Firefox"],
  ["firefox/", "Firefox"],
  ["crios/", "Chrome"],
  ["headlesschrome", "Chrome"],
  ["chromium", "Chromium"],
  ["chrome/", "Chrome"],
  ["trident/", "Internet Explorer"],
  ["msie ", "Internet Explorer"],
  ["android", "Android Browser"],
  ["safari/", "Safari"],
  ["konqueror", "Konqueror"],
  ["lynx", "Lynx"],
  ["links", "Links"],
  ["curl/", "curl"],
  ["wget", "Wget"],
  ["python-requests", "Python Requests"],
  ["go-http-client", "Go"],
  ["okhttp", "OkHttp"],
  ["java/", "Java"],
  ["gecko/", "Gecko"],
];

const SYSTEMS: readonly Rule[] = [
  ["windows phone", "Windows Phone"],
  ["windows", "Windows"],
  ["iphone", "iOS"],
  ["ipad", "iOS"],
  ["ipod", "iOS"],
  ["android", "Android"],
  ["cros ", "ChromeOS"],
  ["mac os x", "macOS"],
  ["macintosh", "macOS"],
  ["darwin", "macOS"],
  ["freebsd", "FreeBSD"],
  ["openbsd", "OpenBSD"],
  ["netbsd", "NetBSD"],
  ["sunos", "SunOS"],
  ["linux", "Linux"],
  ["x11", "Unix"],
];

const named = (rules: readonly Rule[], agent: string): string => {
  const text = agent.toLowerCase();
  return rules.find(([token]) => text.includes(token))?.[1] ?? "Other";
};

/** Scanners and HTTP libraries that isbot misses when they append their name to a browser's user agent. */
const OTHER_BOTS =
  /axios|clamav|facebookexternalhit|guzzle|lighthouse|mediapartners|nikto|nmap|php\/|postmanruntime|python-|ruby|scrapy|slurp|sqlmap|undici|uptime|wget/i;

/** The build bundles isbot's compiled pattern. Its version is pinned, because all nodes must give the same answer. */
const isBot = (agent: string): boolean => isbot(agent) || OTHER_BOTS.test(agent);

/** Bots are reported as `Bot`, whatever browser they claim to be. */
const browserOf = (agent: string): string => (isBot(agent) && !isTool(agent) ? "Bot" : named(BROWSERS, agent));

/** Command-line tools and libraries are reported under their own names. */
const isTool = (agent: string): boolean => /^(?:curl|wget|python-requests|go-http-client|okhttp|java)\b/i.test(agent);

export const USER_AGENTS: readonly ScalarFunction[] = [
  documented(
    [
      "is_bot(user_agent)",
      "Whether a user agent identifies a bot, script or other automated client.",
      "is_bot('Googlebot/2.1')",
      "true",
    ],
    stringFunction("is_bot", "bool", isBot),
  ),
  documented(
    [
      "ua_bot(user_agent)",
      "The name of a bot: `Other` if it has none, and NULL for a browser.",
      "ua_bot('Mozilla/5.0 (compatible; Googlebot/2.1)')",
      "Googlebot",
    ],
    stringFunction("ua_bot", "string", (agent) => (isBot(agent) ? programName(agent) : null)),
  ),
  documented(
    [
      "ua_browser(user_agent)",
      "The browser: `Bot` for bots, and `Other` if it is unknown.",
      "ua_browser('Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101 Firefox/128.0')",
      "Firefox",
    ],
    stringFunction("ua_browser", "string", browserOf),
  ),
  documented(
    [
      "ua_os(user_agent)",
      "The operating system, or `Other` if it is unknown.",
      "ua_os('Mozilla/5.0 (Windows NT 10.0; Win64; x64)')",
      "Windows",
    ],
    stringFunction("ua_os", "string", (agent) => named(SYSTEMS, agent)),
  ),
];
