/** The previous release names the labeled values of an inferred access log by position, as in `rt=$field7`. */

import { parseSpec } from "./spec-syntax.js";

/** The variables that the previous release infers from their values, with or without a label. */
const INFERRED =
  /^(?:time_local|time_iso8601|request(?:_method|_uri)?|server_protocol|status|remote_addr|http_referer|http_user_agent)$/;
const VARIABLE = /([A-Za-z_][\w.-]*(?:=|: ?)"?)?\$(\w+)/g;
/** The size is the number that follows the status. */
const AFTER_STATUS = /\$status\b[^$]*$/;

const countWords = (text: string): number => text.replaceAll('="', "=").match(/[^ \t|[\]"]+/g)?.length ?? 0;

function withPositions(template: string): string {
  let number = 0;
  return template.replace(VARIABLE, (all: string, label: string | undefined, name: string, at: number) => {
    const [, position] = /^field(\d+)$/.exec(name) ?? [];
    const isSize = name === "body_bytes_sent" && AFTER_STATUS.test(template.slice(0, at));
    if (position === undefined && (label === undefined || isSize || INFERRED.test(name))) return all;
    number = Math.max(number + 1, Number(position ?? countWords(template.slice(0, at + all.length))));
    // After a colon without a space, the label is part of the value.
    return `${label?.endsWith(":") === true ? "" : (label ?? "")}$field${number}`;
  });
}

/**
 * Returns a detected format as the previous release infers it, which is `format` itself unless it is a template with labels.
 * A template that `requested`, the value of `--format`, supplies also stays. Neither string may have masks.
 */
export function previousInferredFormat(format: string, requested: string): string {
  const { prefixes, base } = parseSpec(format);
  if (base.kind !== "template" || prefixes.some(({ kind }) => kind === "custom")) return format;
  if (parseSpec(requested).base.kind === "template") return format;
  return format.slice(0, -base.template.length) + withPositions(base.template);
}
