/** A small S3 and HTTP server on loopback, with faults on request. It checks access keys, but not signatures. */

import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";

export interface SeenRequest {
  /** The object's `bucket/key`. Undefined for a listing. */
  readonly name: string | undefined;
  readonly method: string;
  readonly url: URL;
  readonly headers: IncomingMessage["headers"];
}

/** Keeps a developer's own AWS settings, and the instance metadata service, out of a test. */
export const awsEnvironment = (endpoint: string): NodeJS.ProcessEnv => ({
  ...Object.fromEntries(
    Object.keys(process.env).flatMap((name) => (name.startsWith("AWS_") ? [[name, undefined]] : [])),
  ),
  AWS_EC2_METADATA_DISABLED: "true",
  AWS_CONFIG_FILE: "/dev/null",
  AWS_SHARED_CREDENTIALS_FILE: "/dev/null",
  AWS_ENDPOINT_URL: endpoint,
});

const etagOf = (bytes: Buffer): string => `"${createHash("md5").update(bytes).digest("hex")}"`;
const escaped = (text: string): string => text.replace(/[&<"]/g, (mark) => `&#${mark.charCodeAt(0)};`);
const compareKeys = (left: string, right: string): number => Buffer.compare(Buffer.from(left), Buffer.from(right));

export function sendError(response: ServerResponse, status: number, code: string, message = ""): true {
  response.writeHead(status).end(`<Error><Code>${code}</Code><Message>${message}</Message></Error>`);
  return true;
}

export class ObjectServer {
  readonly requests: SeenRequest[] = [];
  pageSize = 1000;
  honorsConditions = true;
  isVersioned = false;
  /** Runs first. It may change the request's headers, and returns true if it has responded. */
  intercept: ((request: SeenRequest, response: ServerResponse) => boolean) | undefined;
  readonly #objects = new Map<string, { readonly bytes: Buffer; readonly etag: string; readonly listed: string }>();
  readonly #server = createServer((request, response) => this.#serve(request, response));

  async start(): Promise<void> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** The variables with which logmr reads from this server. */
  get environment(): NodeJS.ProcessEnv {
    return { ...awsEnvironment(this.url), AWS_ACCESS_KEY_ID: "test", AWS_SECRET_ACCESS_KEY: "secret" };
  }

  /** The names of the objects that were requested, in order. */
  get downloads(): readonly string[] {
    return this.requests.flatMap(({ name }) => name ?? []);
  }

  /** `name` is `bucket/key`. `listed` is more XML for its entry in a listing. */
  put(name: string, content: Uint8Array | string, listed = ""): void {
    const bytes = Buffer.from(content);
    this.#objects.set(name, { bytes, etag: etagOf(bytes), listed });
  }

  delete(name: string): void {
    this.#objects.delete(name);
  }

  /** Forgets the requests and faults, but not the objects. */
  reset(): void {
    this.requests.length = 0;
    this.intercept = undefined;
    this.pageSize = 1000;
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  /** The content of all objects, by `bucket/key`. */
  get contents(): ReadonlyMap<string, Buffer> {
    return new Map([...this.#objects].map(([name, { bytes }]) => [name, bytes]));
  }

  async #write(name: string, request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const body = await buffer(request);
    if (request.method === "DELETE") {
      this.delete(name);
      return response.writeHead(204, this.isVersioned ? { "x-amz-delete-marker": "true" } : {}).end();
    }
    if (this.honorsConditions && request.headers["if-none-match"] === "*" && this.#objects.has(name))
      return sendError(response, 412, "PreconditionFailed");
    this.put(name, body);
    return response.writeHead(200, { etag: etagOf(body) }).end();
  }

  #serve(incoming: IncomingMessage, response: ServerResponse): void {
    const { url: target = "", headers, method = "GET" } = incoming;
    const url = new URL(target, this.url);
    const name = url.searchParams.has("list-type")
      ? undefined
      : decodeURIComponent(target.slice(1).replace(/\?.*/, ""));
    const request = { name, method, url, headers };
    this.requests.push(request);
    if (this.intercept?.(request, response) === true) return;
    if (name === undefined) response.end(this.#list(url));
    else if (method === "PUT" || method === "DELETE")
      this.#write(name, incoming, response).catch(() => response.destroy());
    else this.#get(name, headers, response);
  }

  #get(name: string, headers: IncomingMessage["headers"], response: ServerResponse): unknown {
    const object = this.#objects.get(name);
    if (object === undefined) return sendError(response, 404, "NoSuchKey");
    const { bytes, etag } = object;
    if ((headers["if-match"] ?? etag) !== etag) return sendError(response, 412, "PreconditionFailed");
    response.setHeader("etag", etag);
    const [, first, last] = /^bytes=(\d+)-(\d+)$/.exec(headers.range ?? "") ?? [];
    if (first === undefined) return response.end(bytes);
    if (Number(first) >= bytes.length) return sendError(response, 416, "InvalidRange");
    const end = Math.min(bytes.length, Number(last) + 1);
    response.writeHead(206, { "content-range": `bytes ${first}-${end - 1}/${bytes.length}` });
    return response.end(bytes.subarray(Number(first), end));
  }

  #list({ pathname: bucket, searchParams: query }: URL): string {
    const prefix = query.get("prefix") ?? "";
    const after = query.get("continuation-token") ?? query.get("start-after") ?? "";
    const matching = [...this.#objects]
      .filter(([name]) => `/${name}`.startsWith(bucket + prefix))
      .map(([name, object]) => ({ key: name.slice(bucket.length - 1), ...object }))
      .filter(({ key }) => compareKeys(key, after) > 0 && !(query.has("delimiter") && key.includes("/", prefix.length)))
      .sort((left, right) => compareKeys(left.key, right.key));
    const page = matching.slice(0, this.pageSize);
    const contents = page.map(
      ({ key, bytes, etag, listed }) =>
        `<Contents><Key>${escaped(key)}</Key><LastModified>2026-03-03T00:00:00.000Z</LastModified>` +
        `<ETag>${escaped(etag)}</ETag><Size>${bytes.length}</Size>${listed}</Contents>`,
    );
    const token = `<NextContinuationToken>${escaped(page.at(-1)?.key ?? "")}</NextContinuationToken>`;
    const paging = page.length < matching.length ? `<IsTruncated>true</IsTruncated>${token}` : "";
    return `<ListBucketResult>${paging}${contents.join("")}</ListBucketResult>`;
  }
}
