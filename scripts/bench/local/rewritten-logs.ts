/** Converts a combined log to other formats that servers write. */

import { createReadStream, createWriteStream, existsSync, renameSync } from "node:fs";
import { createInterface } from "node:readline";
import { pipeline } from "node:stream/promises";

export type Form = "csv" | "logfmt" | "w3c" | "syslog";

interface Request {
  readonly time: string;
  readonly day: string;
  readonly client: string;
  readonly method: string;
  readonly url: string;
  readonly status: string;
  readonly bytes: string;
}

interface Writer {
  readonly head: string;
  readonly line: (request: Request) => string;
}

const WRITERS: Readonly<Record<Form, Writer>> = {
  csv: {
    head: "time,client,method,url,status,bytes\n",
    line: ({ time, client, method, url, status, bytes }) =>
      `${time}Z,${client},${method},"${url.replaceAll('"', '""')}",${status},${bytes}\n`,
  },
  logfmt: {
    head: "",
    line: ({ time, client, method, url, status, bytes }) =>
      `time=${time}Z client=${client} method=${method} url="${url.replaceAll('"', "%22")}" status=${status} bytes=${bytes}\n`,
  },
  w3c: {
    head: "#Version: 1.0\n#Fields: date time c-ip cs-method cs-uri-stem sc-status sc-bytes\n",
    line: ({ time, client, method, url, status, bytes }) =>
      `${time.replace("T", " ")} ${client} ${method} ${url} ${status} ${bytes}\n`,
  },
  syslog: {
    head: "",
    line: ({ time, day, method, url, status, bytes }) =>
      `${day} ${time.slice(11)} web-1 shop-${method.toLowerCase()}[4711]: ${method} ${url} ${status} ${bytes}\n`,
  },
};

const LINE = /^(\S+) \S+ \S+ \[(\d\d)\/(\w{3})\/(\d{4}):([\d:]{8}) [^\]]*\] "([A-Z]+) (\S+) [^"]*" (\d{3}) (\d+) /;
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

function requestOf(line: string): Request | undefined {
  const [
    found,
    client = "",
    date = "",
    month = "",
    year = "",
    clock = "",
    method = "",
    url = "",
    status = "",
    bytes = "",
  ] = LINE.exec(line) ?? [];
  if (found === undefined) return undefined;
  const number = String(MONTHS.indexOf(month) + 1).padStart(2, "0");
  const day = `${month} ${date.replace(/^0/, " ")}`;
  return { time: `${year}-${number}-${date}T${clock}`, day, client, method, url, status, bytes };
}

/** Creates a converted copy next to the log, atomically and only if it does not exist. Returns its path. */
export async function rewritten(path: string, form: Form): Promise<string> {
  const target = `${path}.${form}`;
  if (existsSync(target)) return target;
  const unfinished = `${target}.${process.pid}.unfinished`;
  const { head, line: write } = WRITERS[form];
  async function* lines(): AsyncGenerator<string> {
    yield head;
    let text = "";
    for await (const line of createInterface({ input: createReadStream(path, "latin1") })) {
      const request = requestOf(line);
      if (request !== undefined) text += write(request);
      if (text.length < 1e6) continue;
      yield text;
      text = "";
    }
    yield text;
  }
  await pipeline(lines, createWriteStream(unfinished, "latin1"));
  renameSync(unfinished, target);
  return target;
}
