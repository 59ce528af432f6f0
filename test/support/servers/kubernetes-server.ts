/** A Kubernetes API server for pods and nodes, after https://kubernetes.io/docs/reference/using-api/api-concepts/. */

import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import type { ObjectMeta, TokenStatus } from "../../../src/node/kubernetes/kubernetes-api.js";

interface Change {
  readonly type: "ADDED" | "MODIFIED" | "DELETED";
  readonly node: string;
  readonly metadata: ObjectMeta;
}

const partial = (metadata: ObjectMeta): object => ({
  kind: "PartialObjectMetadata",
  apiVersion: "meta.k8s.io/v1",
  metadata,
});
const failure = (code: number, message: string, details = {}): object => ({
  kind: "Status",
  status: "Failure",
  code,
  message,
  details,
});

export class KubernetesServer {
  token = "first-token";
  readonly nodes = new Set<string>();
  /** What a TokenReview knows about each valid token. */
  readonly podTokens = new Map<string, TokenStatus>();
  /** The verb and resource of each request that was authorized. */
  readonly requests: string[] = [];
  /** The resource version of a change is its index plus one. */
  readonly #changes: Change[] = [];
  readonly #watches = new Map<ServerResponse, string>();
  readonly #server = createServer((request, response) => this.#serve(request, response));
  #isDown = false;
  /** Watches from an earlier version get 410. */
  #oldestVersion = 0;

  /** Returns the URL. */
  async listen(): Promise<string> {
    await new Promise<void>((resolve) => this.#server.listen(0, "127.0.0.1", resolve));
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }

  change(type: Change["type"], node: string, pod: ObjectMeta): void {
    const metadata = { ...pod, resourceVersion: `${this.#changes.length + 1}` };
    this.#changes.push({ type, node, metadata });
    for (const [watch, watched] of this.#watches) {
      if (watched === node) watch.write(`${JSON.stringify({ type, object: partial(metadata) })}\n`);
    }
  }

  /** Ends all watches. Afterwards, requests fail while the server is down, and the changes so far are compacted. */
  setDown(isDown: boolean): void {
    this.#isDown = isDown;
    this.#oldestVersion = this.#changes.length;
    for (const watch of this.#watches.keys()) watch.end();
    this.#watches.clear();
  }

  #serve(request: IncomingMessage, response: ServerResponse): void {
    const send = (code: number, body: object): void =>
      void response.writeHead(code, { "content-type": "application/json" }).end(`${JSON.stringify(body)}\n`);
    const { pathname, searchParams: query } = new URL(request.url ?? "", "http://localhost");
    const [, name] = /^\/api\/v1\/nodes\/(.+)$/.exec(pathname) ?? [];
    const [, node] = /^spec\.nodeName=(.+)$/.exec(query.get("fieldSelector") ?? "") ?? [];
    const verb = name !== undefined ? "get" : query.get("watch") === "true" ? "watch" : "list";
    const accepted = `application/json;as=PartialObjectMetadata${verb === "list" ? "List" : ""};g=meta.k8s.io;v=v1`;
    if (this.#isDown) send(503, failure(503, "the server is shutting down"));
    else if (request.headers.authorization !== `Bearer ${this.token}`) send(401, failure(401, "Unauthorized"));
    else if (request.method === "POST" && pathname === "/apis/authentication.k8s.io/v1/tokenreviews")
      void this.#review(request).then((status) => send(201, { kind: "TokenReview", status }));
    else if (request.headers.accept?.split(",")[0] !== accepted)
      send(406, failure(406, "expected a request for metadata"));
    else if (name !== undefined) {
      this.requests.push("get nodes");
      if (this.nodes.has(name)) send(200, partial({ name }));
      else send(404, failure(404, `nodes "${name}" not found`, { name, kind: "nodes" }));
    } else if (pathname !== "/api/v1/pods" || node === undefined) send(403, failure(403, "forbidden"));
    else {
      this.requests.push(`${verb} pods`);
      if (verb === "list") send(200, this.#list(node));
      else this.#watch(response, node, Number(query.get("resourceVersion")), Number(query.get("timeoutSeconds")));
    }
  }

  async #review(request: IncomingMessage): Promise<TokenStatus> {
    this.requests.push("create tokenreviews");
    const { spec } = (await json(request)) as { spec: { token: string; audiences: string[] } };
    const known = this.podTokens.get(spec.token);
    const isValid = known && (known.audiences?.some((audience) => spec.audiences.includes(audience)) ?? true);
    return isValid ? { authenticated: true, ...known } : { user: {} };
  }

  #list(node: string): object {
    const latest = new Map(this.#changes.filter((one) => one.node === node).map((one) => [one.metadata.uid, one]));
    const items = [...latest.values()]
      .filter(({ type }) => type !== "DELETED")
      .map(({ metadata }) => partial(metadata));
    return { kind: "PartialObjectMetadataList", metadata: { resourceVersion: `${this.#changes.length}` }, items };
  }

  #watch(response: ServerResponse, node: string, version: number, seconds: number): void {
    const write = (type: string, object: object): unknown => response.write(`${JSON.stringify({ type, object })}\n`);
    if (version < this.#oldestVersion) {
      write("ERROR", failure(410, "too old resource version"));
      response.end();
      return;
    }
    for (const change of this.#changes.slice(version))
      if (change.node === node) write(change.type, partial(change.metadata));
    write("BOOKMARK", partial({ resourceVersion: `${this.#changes.length}` }));
    this.#watches.set(response, node);
    setTimeout(() => this.#watches.delete(response) && response.end(), seconds * 1000).unref();
    response.on("close", () => this.#watches.delete(response));
  }
}
