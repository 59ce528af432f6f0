/**
 * `message_template`, which replaces the variable parts of a message, such as numbers, addresses and IDs, with `<*>`.
 * A batch computes only ASCII messages in `kernels/assembly/message-templates.ts`. This code passes the others to it one at a time.
 */

import { withText } from "../../batches/scratch.js";
import { MAX_TEMPLATED_LENGTH } from "../../kernels/kernel-constants.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, stringFunction } from "./define-function.js";

/** A template can be three times as long as its message, because `<*>` replaces a single digit. */
export const TEMPLATE_GROWTH = 3;

/** The length limit counts UTF-16 code units, and white space outside ASCII is trimmed too. */
function templateOf(message: string): string {
  const [line = ""] = message.slice(0, MAX_TEMPLATED_LENGTH).split("\n", 1);
  const bytes = Buffer.from(line.trimEnd());
  return withText(bytes, TEMPLATE_GROWTH * bytes.length, ({ call, memory }, start, end) =>
    memory.texts.toString("utf8", end + 1, call.writeTemplate(start, end, end + 1) >>> 0),
  );
}

export const MESSAGES: readonly ScalarFunction[] = [
  documented(
    [
      "message_template(text)",
      "The first line of a message, with numbers, addresses, IDs and quoted strings replaced by `<*>`. The column `_pattern` is similar.",
      "message_template('Failed password for root from 192.0.2.7 port 2222 ssh2')",
      "Failed password for root from <*> port <*> ssh2",
    ],
    stringFunction("message_template", "string", templateOf),
  ),
];
