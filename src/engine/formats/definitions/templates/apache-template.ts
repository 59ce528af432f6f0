/** Parses Apache's `LogFormat`, with directives such as `%h`, `%>s` and `%{Referer}i`. */

import { timesOf } from "./apache-times.js";
import {
  INTEGER,
  plainName,
  requireAscii,
  SECONDS,
  type TemplateParts,
  templateError,
  type Variable,
} from "./template-parts.js";

const MICROSECONDS = { type: "f64", divisor: 1_000_000 } as const;

const KNOWN: Readonly<Record<string, Variable>> = {
  h: { field: "remote_addr" },
  a: { field: "remote_addr" },
  l: { field: null },
  u: { field: "remote_user" },
  r: { field: "request" },
  s: { field: "status", conversion: INTEGER },
  b: { field: "bytes", conversion: INTEGER, isPreferred: true },
  B: { field: "bytes", conversion: INTEGER, isPreferred: true },
  O: { field: "bytes", conversion: INTEGER },
  I: { field: "received_bytes", conversion: INTEGER },
  v: { field: "host" },
  V: { field: "host" },
  p: { field: "port", conversion: INTEGER },
  m: { field: "method" },
  U: { field: "path", isDecoded: true },
  q: { field: "query", part: String.raw`\??(.*)` },
  H: { field: "protocol" },
  T: { field: "request_time", conversion: SECONDS },
  D: { field: "request_time", conversion: MICROSECONDS, isPreferred: true },
  A: { field: "local_addr" },
  f: { field: "file_name" },
  k: { field: "keepalives", conversion: INTEGER },
  L: { field: "error_log_id" },
  P: { field: "pid" },
  R: { field: "handler" },
  S: { field: "transferred_bytes", conversion: INTEGER },
  X: { field: "connection_status" },
  "^FB": { field: "first_byte_time", conversion: MICROSECONDS },
};

const HEADERS: Readonly<Record<string, string>> = {
  "referer i": "referer",
  "user-agent i": "user_agent",
  "host i": "host",
  "content-type o": "mime_type",
  "x-cache o": "cache_status",
  "ssl_protocol x": "tls_protocol",
  "varnish:hitmiss x": "cache_status",
};

const ESCAPES: Readonly<Record<string, string>> = { '\\"': '"', "\\t": "\t", "\\\\": "\\", "%%": "%" };

/** Decodes `\"` and `\t` as Apache does. Throws a {@link FormatError} for an unsupported directive. */
export function parseApacheTemplate(template: string): TemplateParts {
  requireAscii(template);
  const texts = [""];
  const variables: TemplateParts["variables"][number][] = [];
  const addText = (text: string): void => {
    texts[texts.length - 1] += text;
  };
  const pattern =
    /(%\{[^}]*\}t(?:[^%\\]*%\{[^}]*\}t)*)|(\\["t\\]|%%)|%[<>!,\d]*(?:\{([^}]*)\})?(\^(?:FB|t[io])|[A-Za-z])?|([\s\S])/gy;
  for (const match of template.matchAll(pattern)) {
    const [all, times, escaped, argument, letter, text] = match;
    if (times !== undefined) {
      const read = timesOf(times);
      if (read === undefined) throw templateError(template, match.index, `${all} is not a supported directive`);
      for (const { layout, separator: after } of read) {
        variables.push({ field: "time", time: layout, at: match.index });
        texts.push(after);
      }
      continue;
    }
    if (escaped !== undefined || text !== undefined) {
      addText(text ?? ESCAPES[escaped ?? ""] ?? "");
      continue;
    }
    if (letter === "t" && argument === undefined) {
      addText("[");
      variables.push({ field: "time", time: "clf", at: match.index });
      texts.push("]");
      continue;
    }
    const variable = variableOf(argument, letter);
    if (variable === undefined) throw templateError(template, match.index, `${all} is not a supported directive`);
    // In `%U%q`, the query includes its leading `?`.
    if (letter === "q" && texts.length > 1 && texts.at(-1) === "" && variables.at(-1)?.field === "path") {
      variables.splice(-1, 1, { field: "url", at: match.index });
      continue;
    }
    variables.push({ ...variable, at: match.index });
    texts.push("");
  }
  return { texts, variables };
}

function variableOf(argument: string | undefined, letter: string | undefined): Variable | undefined {
  if (letter === undefined) return undefined;
  if (argument === undefined) return KNOWN[letter];
  if (letter === "T") return timeTaken(argument);
  if (letter === "p" || letter === "P" || letter === "a" || letter === "h") return KNOWN[letter];
  if (letter === "x" && argument === "Varnish:time_firstbyte") return { field: "upstream_time", conversion: SECONDS };
  if (!/^(?:[ioCenx]|\^t[io])$/.test(letter)) return undefined;
  const field = HEADERS[`${argument.toLowerCase()} ${letter}`] ?? plainName(argument);
  return field === "x_forwarded_for" ? { field, isList: true } : { field };
}

function timeTaken(unit: string): Variable | undefined {
  const divisor = { s: 1, ms: 1000, us: 1_000_000 }[unit];
  return divisor === undefined ? undefined : { field: "request_time", conversion: { type: "f64", divisor } };
}
