/** The rule for the lines with which syslog replaces equal ones: `message repeated 5 times: [ Failed password]`. */

import { canonicalValue } from "../formats/canonical/canonical-fields.js";
import type { Format } from "../formats/model/format.js";
import { withParts } from "../functions/rewrite-expression.js";
import type { Expression, MapPlan } from "../plan.js";
import { callOf, integerOf, textOf } from "./calls/call-compiler.js";
import { conjunctsOf } from "./conditions.js";
import type { NearMissRule } from "./near-miss-rules.js";

/** Every such line has this text. */
export const REPEATED_TEXT = "message repeated ";
const MESSAGE: Expression = { kind: "field", type: "string", name: "message" };

/** The first is rsyslog's, and the second that of sysklogd and the BSDs, which does not quote the message. */
const STARTS = [REPEATED_TEXT, `last ${REPEATED_TEXT}`];
/** `message repeated 1 times` stands for one line. */
const IS_SEVERAL = callOf(
  "regexp_matches",
  "bool",
  MESSAGE,
  textOf(`^(?:${STARTS.join("|")})(?:[2-9]|[0-9][0-9]+) times`),
);
const QUOTED = callOf("regexp_extract", "string", MESSAGE, textOf(String.raw`times: \[ ?(.*?) ?\]$`), integerOf(1n));

/** Applies if a plan counts rows. A line matters if the filters of the plan and of a count accept it, or the message that it quotes. */
export function repeatedMessageRules({ filter, aggregates }: MapPlan, format: Format): readonly NearMissRule[] {
  const counts = aggregates.filter((aggregate) => aggregate.function === "count");
  // The JSON that rsyslog writes has these messages too.
  if (format.isGeneral !== true || !format.fields.some(({ name }) => name === "facility") || counts.length === 0)
    return [];
  const isMessage = (part: Expression): boolean =>
    part.kind === "field" && part.type === "string" && ["message", canonicalValue("_message")].includes(part.name);
  const acceptsEither = (test: Expression): Expression =>
    callOf(
      "or",
      "bool",
      test,
      withParts(test, (part) => (isMessage(part) ? QUOTED : undefined)),
    );
  const countFilters = counts.flatMap((count) => count.filter ?? []).map(acceptsEither);
  const isCounted =
    countFilters.length < counts.length ? [] : [countFilters.reduce((any, test) => callOf("or", "bool", any, test))];
  const accepts = [...conjunctsOf(filter).map(acceptsEither), ...isCounted];
  return [{ cause: "repeated", column: "", subject: "message", near: STARTS, conditions: [IS_SEVERAL, ...accepts] }];
}
