import { shortDuration } from "../../base/duration.js";
import type { AlertRule, Bounds } from "../../job/alert-rule.js";

/** Formats a whole number of seconds, such as `5 s` or `2 min`. */
export const ruleDuration = (ms: number): string => shortDuration(ms).replace(".0 s", " s");

/** Converts `web:**` to `web`. */
const sourceLabel = (source: string): string => source.replace(/:\*\*$/, "");

/** Describes a rule in one line, such as `status:>=500 in web: more than 25 lines in 5 min, for 2 min`. */
export function describeRule({ condition, sources, windowMs, forMs, keepFiringMs }: AlertRule): string {
  const subject = condition.kind === "sql" ? "SQL" : condition.search || "all lines";
  const place = sources.length === 0 ? "" : ` in ${sources.map(sourceLabel).join(", ")}`;
  const window = condition.kind === "sql" && condition.ignoresWindow === true ? "" : ` in ${ruleDuration(windowMs)}`;
  const kept = keepFiringMs === undefined ? "" : `, and ${ruleDuration(keepFiringMs)} after that`;
  return `${subject}${place}: ${testOf(condition)}${window}${forMs === 0 ? "" : `, for ${ruleDuration(forMs)}`}${kept}`;
}

function testOf(condition: AlertRule["condition"]): string {
  if (condition.kind === "anomaly") return "an unusual number of lines";
  if (condition.kind === "new-pattern") return "a new pattern";
  const bounds = boundsText(condition);
  if (condition.kind === "sql") return bounds === "" ? "any row" : `a value of ${bounds}`;
  const count = `${bounds.replace("less", "fewer")} ${bounds.endsWith(" 1") ? "line" : "lines"}`;
  return { "less than 1": "no lines", "more than 0": "any line" }[bounds] ?? count;
}

const boundsText = ({ above, below }: Bounds): string =>
  [above === undefined ? [] : `more than ${above}`, below === undefined ? [] : `less than ${below}`]
    .flat()
    .join(" or ");
