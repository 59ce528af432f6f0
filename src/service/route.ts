/** A route of the HTTP API. The server, the workers and the OpenAPI description all use this one definition. */

import type { ClientOptions } from "../client/query-client.js";
import { type BodyOf, type Parameters, parseBody, SELECTION } from "./parameters.js";
import { optionsOf, type Scope } from "./scope.js";

export const MEDIA_TYPES = {
  json: "application/json",
  ndjson: "application/x-ndjson",
  csv: "text/csv",
  html: "text/html",
  text: "text/plain",
} as const;

export type Output = keyof typeof MEDIA_TYPES;

/** A response with status 200. Unless it has events, a later error closes the connection without completing the body. */
export interface Reply {
  start(output: Output, headers?: Readonly<Record<string, string>>): void;
  /** Resolves when the client can take more. A request that has written only progress can still start over. */
  write(text: string, isProgress?: boolean): Promise<void>;
}

interface Description<Given extends Parameters> {
  /** The path after `/api/v1/`. */
  readonly name: string;
  readonly summary: string;
  /** A route without parameters also accepts GET. */
  readonly body: Given;
  /** The formats of the response. The first is the default. */
  readonly outputs: readonly Output[];
  /** Runs in the server's process instead of a worker. Such a route must neither scan logs nor need canceling. */
  readonly isQuick?: boolean;
  /** On a cluster, whether a request with this body, which is not yet validated, runs in the server's process while its results are small. */
  readonly isLight?: (json: Readonly<Record<string, unknown>>) => boolean;
  /** Its results may lack a node that does not answer in time, and then name it. */
  readonly omitsLateNodes?: boolean;
  /** Lasts until the client leaves, so other requests never wait for it. */
  readonly isEndless?: boolean;
  /** The worker caches what it has read, so a repeated request goes to the same worker. */
  readonly isRepeated?: boolean;
  /** The response consists of events, so the server can end it with an {@link ErrorEvent}. */
  readonly hasEvents?: boolean;
}

export interface Route extends Description<Parameters> {
  /** `json` is the request's body, not yet validated. */
  handle(json: unknown, scope: Scope, reply: Reply): Promise<void>;
}

/** The traits of a route that reads a page of lines or a few counts. */
export const LIGHT_PAGE = { isLight: (): boolean => true, omitsLateNodes: true };

export function route<Given extends Parameters>({
  run,
  ...description
}: Description<Given> & { run(body: BodyOf<Given>, scope: Scope, reply: Reply): Promise<void> }): Route {
  return { ...description, handle: async (json, scope, reply) => run(parseBody(description.body, json), scope, reply) };
}

/** A route that responds with one JSON value. */
export const jsonRoute = <Given extends Parameters>({
  run,
  ...description
}: Omit<Description<Given>, "outputs"> & { run(body: BodyOf<Given>, scope: Scope): Promise<unknown> }): Route =>
  route({
    ...description,
    outputs: ["json"],
    async run(body, scope, reply) {
      const value = await run(body, scope);
      reply.start("json");
      await reply.write(`${JSON.stringify(value)}\n`);
    },
  });

/** Sends an event at once, even during a scan that occupies the thread. Resolves when the client can take more. */
export type Emit<Event> = (event: Event) => Promise<void>;

export interface EventContext {
  /** Reads the `inputs` of the request, or else all inputs of the console. */
  readonly options: ClientOptions;
  readonly scope: Scope;
}

/** The last event of a request that failed. */
export interface ErrorEvent {
  readonly type: "error";
  readonly code: string;
  readonly message: string;
}

/** A route that responds with one JSON event per line. A failure after validation is an {@link ErrorEvent}. */
export const eventRoute = <Given extends Parameters, Event extends { readonly type: string }>({
  run,
  ...description
}: Omit<Description<Given>, "outputs"> & {
  run(body: BodyOf<Given>, context: EventContext, emit: Emit<Event>): Promise<void>;
}): Route =>
  route({
    ...description,
    outputs: ["ndjson"],
    hasEvents: true,
    async run(body, scope, reply) {
      const { inputs }: Readonly<Record<string, unknown>> = body;
      reply.start("ndjson");
      const options = await optionsOf(scope, SELECTION.inputs.accepts(inputs) ? inputs : []);
      await run(body, { options, scope }, (event) =>
        reply.write(`${JSON.stringify(event)}\n`, event.type === "progress"),
      );
    },
  });
