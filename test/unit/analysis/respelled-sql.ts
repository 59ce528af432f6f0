/** Spells one query in many ways. In a template, `[…]` marks an expression that may get parentheses, and `a|b` are synonyms. */

import type { RandomStream } from "../../support/random-stream.js";

const GAPS = [" ", " ", " ", "\n", " /* from now(), limit 1 */ ", " -- it's not: group by $x\n"];

export const plainSql = (template: string): string => template.replace(/[[\]]|\|\w+/g, "");

/** Names with an underscore at the end are aliases, whose case shows in the result. */
export function respelledSql(template: string, random: RandomStream): string {
  const closers: string[] = [];
  const query = random.chance(0.2) ? `( ${template} )` : template;
  return ` ${query}${random.pick(["", " ;"])} `.replace(/'[^']*'|[\w|$]+|[[\] (]/g, (token) => {
    if (token === " ") return random.pick(GAPS);
    if (token === "(") return random.pick(["(", " ( ", "/**/("]);
    if (token === "]") return closers.pop() ?? "";
    if (token === "[") {
      const depth = random.integer(0, 2);
      closers.push(")".repeat(depth));
      return "(".repeat(depth);
    }
    if (token.startsWith("'") || token.endsWith("_")) return token;
    const word = random.pick(token.split("|"));
    return random.chance(0.5) ? word.toUpperCase() : word.toLowerCase();
  });
}
