/** Reads the labels of an access log's columns, as in `rt=0.010` and `status: 200`. A label outranks a position. */

import { plainName } from "../definitions/templates/template-parts.js";
import type { Column, LineLayout } from "./line-layout.js";

const SECONDS = /^\d+(?:\.\d+)?(?:(?:, | : )(?:[\d.]+|-))*$/;
const INTEGERS = /^\d+(?:(?:, | : )(?:\d+|-))*$/;
export const ADDRESS = /^(?:\d+\.\d+\.\d+\.\d+(?::\d+)?|(?!\d\d:\d\d:[\d.]+$)[\da-f]*:[\da-f]*:[\da-f:.]+)$/;

/** nginx's variables, with their other labels and the values that they can have. The first label is the variable. */
const VARIABLES: readonly (readonly [labels: string, values: RegExp])[] = [
  ["status code status_code response_code http_status", /^[1-5]\d\d$/],
  ["remote_addr client client_ip clientip remote_ip ip src src_ip", ADDRESS],
  ["remote_user user username", /^/],
  ["request_method method", /^[A-Z]+$/],
  ["request_uri url uri", /^(?:\/|\*$|https?:)/],
  ["path", /^\//],
  ["server_protocol protocol", /^HTTP\//],
  ["body_bytes_sent bytes size bytes_out", /^\d+$/],
  ["bytes_sent", /^\d+$/],
  ["http_referer referer referrer ref", /^/],
  // In the format of NGINX Amplify, `ua` is the upstream's address.
  ["upstream_addr ua", /^(?:unix:|\[|[\d.]+:\d+)/],
  ["http_user_agent user_agent useragent agent ua", /^/],
  ["http_x_forwarded_for x_forwarded_for xff", /^/],
  ["host http_host vhost", /^/],
  ["request_time rt reqtime req_time", /^\d+(?:\.\d+)?$/],
  ["upstream_response_time upstream_time urt", SECONDS],
  ["upstream_connect_time uct", SECONDS],
  ["upstream_header_time uht", SECONDS],
  ["upstream_response_length upstream_bytes_received upstream_bytes_sent", INTEGERS],
  ["upstream_status", /^/],
  ["upstream_cache_status cache_status", /^/],
  ["request_length", /^\d+$/],
];

/** Returns the variable that a label stands for, if the values fit it. `values` has no placeholders. */
export function variableOf(label: string, values: readonly string[]): string | undefined {
  const [labels] =
    VARIABLES.find(([names, fits]) => names.split(" ").includes(label) && values.every((value) => fits.test(value))) ??
    [];
  return labels?.startsWith("upstream_response_length") === true ? label : labels?.split(" ")[0];
}

const LABEL_BEFORE = /([A-Za-z_][\w.-]*)(?:=|: ?)"?$/;
const LABEL_WITH_COLON = /^[A-Za-z_][\w.-]*:(?!\/\/|:)/;
/** Fewer may be values such as `unix:/run/app.sock` and `shop.example:443`. */
const MIN_COLON_LABELS = 3;

/** Returns the label in the text before a column as a name, or undefined if there is none. */
export function labelIn(before: string): string | undefined {
  const [, label] = LABEL_BEFORE.exec(before) ?? [];
  return label === undefined ? undefined : plainName(label);
}

/** Moves labels such as `status:200` and `status: 200`, which a layout takes for values, into its literal text. */
export function withColonLabels({ text, columns }: LineLayout): LineLayout {
  const labels = columns.map(({ values }) => {
    const [label] = LABEL_WITH_COLON.exec(values[0] ?? "") ?? [];
    return label !== undefined && values.every((value) => value.startsWith(label)) ? label : "";
  });
  if (labels.filter(Boolean).length < MIN_COLON_LABELS) return { text, columns };
  const kept: Column[] = [];
  const parts = text.split("\n").map((before, at) => {
    const [column, label = ""] = [columns[at], labels[at]];
    const values = column?.values.map((value) => value.slice(label.length)) ?? [];
    if (column === undefined || (label !== "" && values.every((value) => value === ""))) return before + label;
    kept.push({ ...column, values });
    return `${before}${label}\n`;
  });
  return { text: parts.join(""), columns: kept };
}
