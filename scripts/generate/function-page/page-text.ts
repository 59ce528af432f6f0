/** docs/functions.md, made of the manuals of the function definitions. */

import { AGGREGATE_MANUALS } from "../../../src/engine/functions/aggregate-catalogue.js";
import { SCALAR_MANUALS } from "../../../src/engine/functions/catalogue.js";
import { TIME_LETTER_MANUALS } from "../../../src/engine/functions/scalar/time-format.js";
import type { FunctionManual } from "../../../src/engine/functions/scalar-function.js";

/** The log that the examples ask. */
export const REQUESTS = `time,client,url,status,bytes,took
2024-03-04T08:58:00Z,ada,/cart/17,200,300,0.25
2024-03-04T09:10:00Z,ada,/cart/23,404,100,0.5
2024-03-04T09:20:00Z,alan,/cart/17,200,500,0.75
2024-03-04T10:05:00Z,alan,/pay/23,200,100,2.5
`;

/** Each section of the page with its functions. */
export const SECTIONS: readonly (readonly [title: string, manuals: readonly FunctionManual[]])[] = [
  ["Aggregates", AGGREGATE_MANUALS],
  ...SCALAR_MANUALS,
];

const code = (text: string): string => `\`${text.replaceAll("|", "\\|")}\``;

function row({ form, about, example, value, synonyms = [] }: FunctionManual): string {
  const others = synonyms.length === 0 ? "" : ` Also ${synonyms.map(code).join(", ")}.`;
  return `| ${code(form)} | ${about.replaceAll("|", "\\|")}${others} | ${code(example)} | ${code(value)} |`;
}

const section = ([title, manuals]: (typeof SECTIONS)[number]): string =>
  [
    `## ${title}`,
    ...(title === "Aggregates" ? ["", AGGREGATES] : []),
    "",
    "| function | what it gives | example | result |",
    "|---|---|---|---|",
    ...manuals.map(row),
    ...(title === "Time" ? ["", ZONES, "", "### Letters of `strftime`", "", LETTERS] : []),
    ...(title === "Patterns" ? ["", PATTERNS] : []),
    ...(title === "Logs" ? ["", COUNTRIES] : []),
  ].join("\n");

const AGGREGATES = `An aggregate makes one value of many rows. \`FILTER (WHERE …)\` behind it takes some of the rows:
\`count(*) FILTER (WHERE status >= 500)\`.`;

const ZONES = `### Local time

Days and hours are those of UTC unless you pass \`--tz\`:

| flag | days, hours and dates |
|---|---|
| \`--tz Europe/Berlin\` | as in Berlin: the day on which summer time begins has 23 hours |
| \`--tz +02:00\` | two hours ahead of UTC |
| \`--tz local\` | as on this machine |
| \`--tz log\` | by the offset of the first row; a note names other offsets among the first 10,000 rows |

Times are then shown with their offset, and \`--since 2025-03-30\` and \`time >= '2025-03-30'\` mean midnight there. A zone's
rules are known from 1970 to 2050.`;

const COUNTRIES = `### Countries

\`country()\` tells where the operator of a network is registered, which is the country of most visitors. Databases of MaxMind
and DB-IP know more. Name their file with \`--countries GeoLite2-Country.mmdb\`, or in \`LOGMR_COUNTRIES\`. On a cluster it goes with
the query, so all nodes have the same countries.`;

const LETTERS = [
  "| letter | stands for |",
  "|---|---|",
  ...TIME_LETTER_MANUALS.map(
    ([letters, about]) => `| ${letters.map((letter) => code(`%${letter}`)).join(" ")} | ${about} |`,
  ),
].join("\n");

const PATTERNS = `Patterns have the syntax of RE2: \`. [a-z] [^"] [[:alpha:]] \\d \\w \\s \\b ^ $ | ( ) (?:…) (?<name>…) (?i) (?m) (?s)\` and
\`* + ? {2,5}\`, lazy with a \`?\` behind. A pattern is a constant. Looking ahead or behind and \`\\1\` within a pattern are
refused: they cannot be done in linear time. Case, \`\\w\` and \`\\b\` are those of ASCII.`;

export const functionPage =
  (): string => `<!-- npm run generate writes this page: each function's text stands beside its code in src/engine/functions -->

# Functions

Functions work in every clause of a query. Their names ignore case. If an argument is NULL, so is the result, unless the
table says otherwise. What DuckDB has and logmr does not is refused, with what to write instead.

The examples with columns ask this log:

\`\`\`csv
${REQUESTS}\`\`\`

${SECTIONS.map(section).join("\n\n")}
`;
