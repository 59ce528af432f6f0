/** Parses the receivers of a rules file. */

import { type Receiver, WEBHOOK_SERVICES } from "../../job/alert-rule.js";
import { Mapping } from "../yaml-mapping.js";

const KINDS = ["webhook", ...WEBHOOK_SERVICES, "alertmanager", "nats"] as const;
export const RECEIVER_KEYS = ["name", ...KINDS, "headers"];

const PAGERDUTY_URL = "https://events.pagerduty.com/v2/enqueue";
/** RFC 9110, section 5. */
const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;
const HEADER_VALUE = /^[\t -~]*$/;
const FRAMING_HEADERS = ["connection", "content-length", "transfer-encoding"];

/** Throws a YamlError. */
export function parseReceiver(receiver: Mapping): Receiver {
  const name = receiver.required("name");
  const [kind, other] = KINDS.filter((key) => receiver.get(key) !== undefined);
  if (kind === undefined || other !== undefined)
    throw receiver.mistake(other ?? "name", `a receiver needs exactly one of ${KINDS.join(", ")}`);
  if (kind === "nats") return { name, kind, ...natsOf(receiver) };
  const common = { name, ...headersOf(receiver) };
  if (kind === "pagerduty") return { ...common, kind: "webhook", service: kind, ...pagerDutyOf(receiver) };
  const url = httpUrlOf(receiver, kind);
  return kind === "webhook" || kind === "alertmanager"
    ? { ...common, kind, url }
    : { ...common, kind: "webhook", service: kind, url };
}

function natsOf(receiver: Mapping): { readonly url: string; readonly subject: string } {
  if (receiver.get("headers") !== undefined) throw receiver.mistake("headers", "a NATS receiver takes no headers");
  const nats = new Mapping(receiver.yaml, receiver.get("nats") ?? receiver.node, "a NATS receiver", ["url", "subject"]);
  const subject = nats.required("subject");
  if (!/^[^\s.*>]+(?:\.[^\s.*>]+)*$/.test(subject)) {
    throw nats.mistake("subject", `invalid subject "${subject}"; write one such as alerts.logs, without wildcards`);
  }
  return { url: urlOf(nats, "url", /^(?:nats|tls):\/\//, "nats:// or tls://"), subject };
}

function pagerDutyOf(receiver: Mapping): { readonly url: string; readonly routingKey: string } {
  const node = receiver.get("pagerduty") ?? receiver.node;
  const keys = "items" in node && new Mapping(receiver.yaml, node, "a PagerDuty receiver", ["routing_key", "url"]);
  const routingKey = keys ? keys.required("routing_key") : receiver.required("pagerduty");
  if (!/^\w{32}$/.test(routingKey))
    throw receiver.mistake("pagerduty", "expected the 32 characters of an Events API v2 integration key");
  return { routingKey, url: keys && keys.get("url") !== undefined ? httpUrlOf(keys, "url") : PAGERDUTY_URL };
}

function headersOf(receiver: Mapping): Pick<Receiver, "headers"> {
  const { yaml } = receiver;
  const node = receiver.get("headers");
  if (node === undefined) return {};
  const seen = new Set<string>();
  const entries = yaml.entries(node, "headers, such as {Authorization: Bearer TOKEN}").map(([name, value]) => {
    const text = yaml.text(value).trim();
    if (!HEADER_NAME.test(name) || FRAMING_HEADERS.includes(name.toLowerCase()))
      throw yaml.mistake(value, `"${name}" cannot be set as a header`);
    if (!HEADER_VALUE.test(text)) throw yaml.mistake(value, `the header "${name}" must be one line of ASCII`);
    if (seen.has(name.toLowerCase())) yaml.warn(value, `the header "${name}" is set twice; the last value is used`);
    seen.add(name.toLowerCase());
    return [name.toLowerCase(), text];
  });
  return { headers: Object.fromEntries(entries) };
}

export const httpUrlOf = (mapping: Mapping, key: string): string =>
  urlOf(mapping, key, /^https?:\/\//, "http:// or https://");

function urlOf(mapping: Mapping, key: string, scheme: RegExp, expected: string): string {
  const url = mapping.required(key);
  if (scheme.test(url) && URL.canParse(url)) return url;
  throw mapping.mistake(key, `"${key}" is not a valid URL; it must begin with ${expected}`);
}
