/**
 * The HTTP server of `logmr ui`. It serves the page, checks each request and passes it to its route. It
 * reaches logs only as a client: with the rights of the person who signed in, or of the user who started it.
 */

import { once } from "node:events";
import type { IncomingMessage, OutgoingHttpHeaders, Server, ServerResponse } from "node:http";
import { useCountriesOf } from "../client/local/own-countries.js";
import { actAs } from "../client/remote/acting.js";
import { closeSignalOf, serveRequests } from "../runtime/http-requests.js";
import { failureOf, HttpError } from "../service/failure.js";
import { LightRequests } from "../service/light-requests.js";
import { type ErrorEvent, MEDIA_TYPES, type Reply, type Route } from "../service/route.js";
import { confinementOf, type Scope } from "../service/scope.js";
import type { Assignment } from "../service/worker-messages.js";
import { WorkerPool } from "../service/worker-pool.js";
import { confine } from "../sources/model/confinement.js";
import { type Access, bearerOf, checkSite, checkToken } from "./access.js";
import { type Asset, loadAssets } from "./assets.js";
import { checkMethod, readJson } from "./read-request.js";
import { ROUTES } from "./routes.js";
import { serveSignIn } from "./sign-in/serve-sign-in.js";
import type { SignIn } from "./sign-in/sign-in.js";

const API = "/api/v1/";
/**
 * A load balancer responds with 502 if it reuses a connection that the server is closing, so it must time out first.
 * The idle timeout is 60 s in nginx and in AWS's load balancer, and 600 s in Google's.
 */
const KEEP_ALIVE_MS = 620_000;
/** In seconds. It outlasts the wait in a standing queue. */
const RETRY_AFTER = "3";

const HEADERS = new Map([
  ["Cache-Control", "no-store"],
  ["Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'; sandbox"],
  ["Cross-Origin-Resource-Policy", "same-origin"],
  ["Referrer-Policy", "same-origin"],
  // Tells nginx to pass each event on as it arrives.
  ["X-Accel-Buffering", "no"],
  ["X-Content-Type-Options", "nosniff"],
]);

export interface ConsoleSettings extends Access {
  /** Returns the inputs and the current state of the cluster. */
  scope(): Scope;
  /** Absent without single sign-on. */
  readonly signIn?: SignIn | undefined;
}

interface Services {
  readonly settings: ConsoleSettings;
  readonly workers: WorkerPool;
  readonly light: LightRequests;
  assetAt(path: string): Asset | undefined;
}

/** Handles the requests of `server` until this process exits. Before it does, call the returned function, which cancels their jobs. */
export function serveConsole(server: Server, settings: ConsoleSettings): () => Promise<void> {
  const scope = actAs("self", settings.scope);
  confine(confinementOf(scope));
  useCountriesOf(scope.countries);
  const [workers, light] = [new WorkerPool(scope), new LightRequests()];
  process.once("exit", () => workers.close());
  const services = { settings, workers, light, assetAt: loadAssets() };
  server.keepAliveTimeout = KEEP_ALIVE_MS;
  serveRequests(server, {
    async respond(request, response) {
      response.setHeaders(HEADERS);
      await serve(request, response, services);
      response.end();
    },
    respondWithError,
  });
  return () => light.close();
}

async function serve(request: IncomingMessage, response: ServerResponse, services: Services): Promise<void> {
  const { settings } = services;
  const left = closeSignalOf(request, response);
  checkSite(request.headers, settings);
  const [path = ""] = (request.url ?? "").split("?");
  const asset = services.assetAt(path);
  if (asset !== undefined) {
    checkMethod(request, response, ["GET", "HEAD"]);
    if (asset.policy !== undefined) response.setHeader("Content-Security-Policy", asset.policy);
    response.setHeader("Content-Type", `${asset.type}; charset=utf-8`).write(asset.content);
    return;
  }
  const { signIn, token } = settings;
  if (path.startsWith("/sso/") && (await serveSignIn(request, response, signIn, token !== undefined))) return;
  const { ended, ...session } = (await signIn?.sessions.use(bearerOf(request.headers) ?? "")) ?? {};
  if (ended === undefined && path.startsWith("/api/")) checkToken(request.headers, settings);
  const closed = ended === undefined ? left : AbortSignal.any([left, ended]);
  const route = ROUTES.find(({ name }) => path === API + name);
  if (route === undefined) {
    const message = `there is no ${JSON.stringify(path)}; ${API}openapi.json lists the routes`;
    throw new HttpError({ status: 404, code: "not-found", message });
  }
  checkMethod(request, response, Object.keys(route.body).length === 0 ? ["GET", "POST"] : ["POST"]);
  const json = withAcceptedOutput(await readJson(request), request, route);
  const scope: Scope = { ...settings.scope(), ...session };
  const affinity = route.isRepeated === true ? JSON.stringify(json) : undefined;
  // Until its first event, a request can still get the status of a refusal from the nodes.
  const reply = replyTo(response, closed, route.hasEvents === true && route.isEndless !== true && !!scope.cluster);
  try {
    await dispatch(route, { name: route.name, json, scope, affinity }, { reply, closed }, services);
    // The writes of a request that was canceled are dropped, so its response must not end as if it were whole.
    closed.throwIfAborted();
    reply.flush();
  } catch (error) {
    const { code, message } = failureOf(error);
    if (code !== "busy") reply.flush();
    if (route.hasEvents !== true || !response.headersSent) throw error;
    await reply.write(`${JSON.stringify({ type: "error", code, message } satisfies ErrorEvent)}\n`);
  }
}

async function dispatch(
  route: Route,
  assignment: Assignment,
  { reply, closed }: { readonly reply: Reply; readonly closed: AbortSignal },
  { workers, light }: Services,
): Promise<void> {
  const { json, scope } = assignment;
  if (route.isQuick === true) await actAs(scope.person ?? "self", () => route.handle(json, scope, reply));
  else if (route.isEndless === true) await workers.follow(assignment, reply, closed);
  else if (!LightRequests.accepts(route, assignment)) await workers.run(assignment, reply, closed);
  else if ((await light.run(route, assignment, reply, closed)) === "too-large")
    await workers.run({ ...assignment, isAdmitted: true }, reply, closed);
}

/** The Accept header sets the default of the `output` parameter. */
function withAcceptedOutput(json: unknown, { headers }: IncomingMessage, { outputs }: Route): unknown {
  const output = outputs.find((name) => headers.accept?.includes(MEDIA_TYPES[name]));
  return output === undefined || outputs.length === 1 || json?.constructor !== Object ? json : { output, ...json };
}

/** With `defersHeaders`, they are sent by the first write or by `flush`. Only the first call of `start` counts. */
function replyTo(response: ServerResponse, closed: AbortSignal, defersHeaders: boolean): Reply & { flush(): void } {
  let drained: Promise<unknown> | undefined;
  let started: OutgoingHttpHeaders | undefined;
  const flush = (): void => {
    if (started !== undefined && !response.headersSent) response.writeHead(200, started).flushHeaders();
  };
  return {
    flush,
    start(output, headers) {
      started ??= { ...headers, "Content-Type": `${MEDIA_TYPES[output]}; charset=utf-8` };
      if (!defersHeaders) flush();
    },
    async write(text) {
      flush();
      if (closed.aborted || response.write(text)) return;
      drained ??= once(response, "drain", { signal: closed })
        .catch(() => undefined)
        .then(() => {
          drained = undefined;
        });
      await drained;
    },
  };
}

function respondWithError(response: ServerResponse, error: unknown): void {
  const { status, code, message } = failureOf(error);
  if (status === 401) response.setHeader("WWW-Authenticate", "Bearer");
  if (code === "busy") response.setHeader("Retry-After", RETRY_AFTER);
  response.writeHead(status, { "Content-Type": `${MEDIA_TYPES.json}; charset=utf-8` });
  response.end(`${JSON.stringify({ error: { code, message } })}\n`);
}
