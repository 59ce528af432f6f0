/** GET requests over pooled connections, with timeouts. `fetch` takes several times the CPU time, and decodes bodies. */

import * as http from "node:http";
import { unescape as unescapeUrl } from "node:querystring";
import { getOrCreate } from "../../base/get-or-create.js";
import { FetchError } from "./fetch-error.js";
import { bareHost, proxyFor } from "./proxy.js";

export type Response = http.IncomingMessage;
export type Headers = Readonly<Record<string, string>>;

/** Turns a request into one that changes an object. */
export interface Write {
  readonly method: "PUT" | "DELETE";
  readonly body?: Uint8Array;
}

/** A connection that is silent for this long is dropped. */
const IDLE_TIMEOUT_MS = 20_000;
/** Only the start of an error page is read. */
const MAX_ERROR_BYTES = 16 * 1024;

/** Errors of the network that a retry can fix, unlike an unknown host or a bad certificate. */
const TRANSIENT = /^(?:ECONN|EPIPE|ETIMEDOUT|EAI_AGAIN|E(?:HOST|NET)UNREACH|EADDRNOTAVAIL|HPE_|ERR_STREAM_PREMATURE)/;

const AGENT_OPTIONS = { keepAlive: true, timeout: IDLE_TIMEOUT_MS };
/** By protocol, and by proxy for tunnels. */
const agents = new Map<string, Promise<http.Agent>>();

const clientFor = async (protocol: string) => (protocol === "https:" ? await import("node:https") : http);

function agentFor(protocol: string, tunnel: URL | undefined): Promise<http.Agent> {
  const key = tunnel?.href ?? protocol;
  return getOrCreate(agents, key, () =>
    tunnel === undefined
      ? clientFor(protocol).then(({ Agent }) => new Agent(AGENT_OPTIONS))
      : import("./tunnel-agent.js").then(({ TunnelAgent }) => new TunnelAgent(tunnel, AGENT_OPTIONS)),
  );
}

/** Returns the value of an authorization header for the user and password of a URL, if it has any. */
export const basicAuthorization = ({ username, password }: URL): string | undefined =>
  username + password === ""
    ? undefined
    : `Basic ${Buffer.from(unescapeUrl(`${username}:${password}`)).toString("base64")}`;

/** A proxy tunnels HTTPS, and forwards plain HTTP requests that name the whole URL. */
export async function routeOf(
  origin: URL,
  path: string,
  headers: Headers,
  proxy: URL | undefined,
): Promise<http.RequestOptions> {
  const isForwarded = proxy !== undefined && origin.protocol === "http:";
  const { protocol, hostname, port } = isForwarded ? proxy : origin;
  const agent = await agentFor(protocol, isForwarded ? undefined : proxy);
  const route = { agent, protocol, hostname: bareHost(hostname), port, timeout: IDLE_TIMEOUT_MS };
  if (!isForwarded) return { ...route, path, headers };
  const authorization = basicAuthorization(proxy);
  const added = { host: origin.host, ...(authorization && { "proxy-authorization": authorization }) };
  return { ...route, path: origin.origin + path, headers: { ...headers, ...added } };
}

/** `path` is sent as it is. Resolves when the headers arrive; the caller must read or destroy the body. Throws a {@link FetchError}. */
export async function httpGet(
  origin: URL,
  path: string,
  headers: Headers,
  signal?: AbortSignal,
  write?: Write,
): Promise<Response> {
  const proxy = proxyFor(origin, process.env);
  const route = await routeOf(origin, path, headers, proxy);
  const client = await clientFor(route.protocol ?? "");
  const server = proxy === undefined ? origin.host : `${origin.host} through the proxy ${proxy.host}`;
  return await new Promise((resolve, reject) => {
    let response: Response | undefined;
    const request = client.request({ ...route, signal, method: write?.method ?? "GET" }, (received) => {
      response = received;
      if (proxy === undefined || origin.protocol === "http:" || "encrypted" in received.socket)
        return resolve(received);
      reject(tunnelError(proxy, origin, received.destroy()));
    });
    const timeOut = (): void => {
      const error = new FetchError("transient", `${server} sent nothing for ${IDLE_TIMEOUT_MS / 1000} s`);
      reject(error);
      (response ?? request).destroy(error);
    };
    const fail = (error: Error): void => reject(networkError(error, `the request to ${server} failed`));
    if (proxy !== undefined) {
      // Until the TLS handshake in its tunnel completes, a request has no socket, so it notices neither a timeout nor an abort.
      const timer = setTimeout(timeOut, IDLE_TIMEOUT_MS).unref();
      const abort = (): void => fail(new Error("it was canceled"));
      const stopWatching = (): void => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", abort);
      };
      signal?.addEventListener("abort", abort);
      request.once("socket", stopWatching).once("close", stopWatching);
    }
    request.on("timeout", timeOut).on("error", fail);
    request.end(write?.body);
  });
}

/** Status 202 means that the content is not ready, and its body is something else. */
export const isSuccess = ({ statusCode = 0 }: Response): boolean => statusCode < 300 && statusCode !== 202;

function networkError(error: NodeJS.ErrnoException, problem: string): FetchError {
  if (error instanceof FetchError) return error;
  const fault = TRANSIENT.test(error.code ?? "") ? "transient" : "refused";
  return new FetchError(fault, `${problem} (${error.message.trim() || error.code})`);
}

/** Passes each part of the body to `take`. Throws what `take` throws, and a {@link FetchError} if the body is incomplete. */
export const readBody = (response: Response, take: (part: Buffer) => void): Promise<void> =>
  new Promise((resolve, reject) => {
    response.on("data", (part: Buffer) => {
      try {
        take(part);
      } catch (error) {
        reject(error);
        response.destroy();
      }
    });
    response.on("end", resolve);
    response.on("error", (error) => reject(networkError(error, "the connection was lost during the download")));
  });

/** Throws a {@link FetchError} if the body is incomplete or longer than `maxBytes`. */
export async function readText(response: Response, maxBytes: number): Promise<string> {
  const parts: Buffer[] = [];
  let bytes = 0;
  await readBody(response, (part) => {
    bytes += part.length;
    if (bytes > maxBytes) throw new FetchError("refused", `the response is longer than ${maxBytes} bytes`);
    parts.push(part);
  });
  return Buffer.concat(parts).toString();
}

/** Consumes an error response. Returns its S3 error code, such as `NoSuchKey`, or "", and its region. The rest may quote secrets. */
export async function readFailure(response: Response): Promise<Failure> {
  const text = await readText(response, MAX_ERROR_BYTES).catch(() => "");
  const region = /<Region>([a-z0-9-]{1,64})<\/Region>/.exec(text)?.[1];
  const deniedAction = /not authorized to perform: ([\w-]{1,32}:\w{1,64})/.exec(text)?.[1];
  return {
    code: /<Code>([\w.]{1,64})<\/Code>/.exec(text)?.[1] ?? "",
    region,
    deniedAction,
    isExplicitDeny: text.includes("explicit deny"),
  };
}

/** The parts of an error document of S3. */
export interface Failure {
  /** For example, `AccessDenied`. Empty if the body has none. */
  readonly code: string;
  readonly region: string | undefined;
  /** `kms:Decrypt` for the message `User: … is not authorized to perform: kms:Decrypt on resource: …`. */
  readonly deniedAction: string | undefined;
  /** Whether a policy forbids the action, so that no further permission can help. */
  readonly isExplicitDeny: boolean;
}

export const changedError = (status?: number): FetchError =>
  new FetchError("changed", "it was replaced while it was being read. Run the query again", status);

const TRANSIENT_STATUSES: readonly number[] = [202, 408, 429, 500, 502, 503, 504];

const STATUS_ADVICE: Readonly<Record<number, string>> = {
  202: "The server is still preparing the content",
  407: "Put the proxy's user and password in its URL, as in https_proxy=http://USER:PASSWORD@proxy:3128",
};

/** Returns the error for an unsuccessful response. `advice` is a sentence without its period. */
export function statusError({ host }: URL, response: Response, code: string, advice?: string): FetchError {
  const { statusCode: status = 0, headers } = response;
  if (status === 412) return changedError(status);
  const isTransient = TRANSIENT_STATUSES.includes(status) || code === "RequestTimeout";
  const fault = isTransient ? "transient" : status === 404 || status === 410 ? "missing" : "refused";
  const problem = `${host} responded with ${status} ${code || (http.STATUS_CODES[status] ?? "")}`.trim();
  const help = STATUS_ADVICE[status] ?? advice;
  const retryAfterMs = retryAfterMsOf(headers) ?? (status === 429 || code === "SlowDown" ? 0 : undefined);
  return new FetchError(fault, help ? `${problem}. ${help}` : problem, status, isTransient ? retryAfterMs : undefined);
}

/** Returns the error for a tunnel that the proxy has refused. It has no status, because a proxy's 404 says nothing about the object. */
function tunnelError(proxy: URL, origin: URL, { statusCode: status = 0, headers }: Response): FetchError {
  const problem = `the proxy ${proxy.host} refused to connect to ${origin.host} (status ${status})`;
  if (TRANSIENT_STATUSES.includes(status))
    return new FetchError("transient", problem, undefined, retryAfterMsOf(headers));
  return new FetchError(
    "refused",
    `${problem}. ${STATUS_ADVICE[status] ?? "Allow the host there, or add it to no_proxy"}`,
  );
}

/** `Retry-After` is a number of seconds, or a date on the server's clock. */
function retryAfterMsOf({ "retry-after": text = "", date = "" }: Response["headers"]): number | undefined {
  const delayMs = /^\d+$/.test(text) ? Number(text) * 1000 : Date.parse(text) - (Date.parse(date) || Date.now());
  return Number.isNaN(delayMs) ? undefined : Math.max(0, delayMs);
}
