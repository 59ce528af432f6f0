/** Reads the metadata of objects from the Kubernetes API, and has it review tokens. See https://kubernetes.io/docs/reference/using-api/api-concepts/. */

import { readFile } from "node:fs/promises";
import { type IncomingMessage, request as requestHttp } from "node:http";
import { request as requestHttps } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { digestOf } from "../../base/digest.js";
import { orElse } from "../../base/or-else.js";

export interface KubernetesConfig {
  /** The name of the Kubernetes node that this process runs on. */
  readonly node: string;
  readonly url: string;
  /** The directory with the files `token` and `ca.crt` of a service account. */
  readonly account: string;
}

export interface ObjectMeta {
  readonly name?: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly { readonly kind: string; readonly name: string; readonly controller?: boolean }[];
}

export interface ApiObject {
  readonly metadata: ObjectMeta;
}

export interface WatchEvent {
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK";
  readonly object: ApiObject;
}

/** The `status` of a TokenReview. */
export interface TokenStatus {
  readonly authenticated?: boolean;
  readonly audiences?: readonly string[];
  readonly user?: { readonly username?: string; readonly extra?: Readonly<Record<string, readonly string[]>> };
}

interface WatchOptions {
  /** The server ends the watch after this time. */
  readonly seconds?: number;
  /** Called when the server has accepted the request. */
  readonly onOpen?: () => void;
}

/** The fields of a `Status` object, which is the body of an error. */
interface Status {
  readonly code?: number;
  readonly message?: string;
  readonly details?: { readonly name?: string };
}

export class KubernetesError extends Error {
  override readonly name = "KubernetesError";
  readonly status: Status;

  constructor(status: Status) {
    super(`the Kubernetes API responded with ${status.code}${status.message ? `: ${status.message}` : ""}`);
    this.status = status;
  }
}

const TIMEOUT_MS = 30_000;
/** The server ends a watch after this time, so a connection that stays silent for longer is broken. */
const WATCH_SECONDS = 300;

export class KubernetesApi {
  readonly #config: KubernetesConfig;
  readonly #signal: AbortSignal;

  /** `signal` aborts all requests. The methods throw a {@link KubernetesError}, or an error of the network or the files. */
  constructor(config: KubernetesConfig, signal: AbortSignal) {
    this.#config = config;
    this.#signal = signal;
  }

  /** Returns a value that all pods of one Kubernetes cluster share, or undefined if the account has no certificate. */
  async clusterId(): Promise<string | undefined> {
    const certificate = await this.#accountFile("ca.crt");
    return certificate === undefined ? undefined : digestOf(certificate).slice(0, 16);
  }

  /** Reads the server's cache, because etcd cannot select by node. The list may be stale until a watch has caught up. */
  async listPods(): Promise<ApiObject & { readonly items: readonly ApiObject[] | null }> {
    const path = this.#podsPath({ resourceVersion: "0" });
    return JSON.parse(await text(await this.#get(path, "PartialObjectMetadataList", TIMEOUT_MS)));
  }

  /** Yields the changes after `resourceVersion`, until the server ends the watch. */
  async *watchPods(
    resourceVersion: string,
    { seconds = WATCH_SECONDS, onOpen }: WatchOptions = {},
  ): AsyncGenerator<WatchEvent, void> {
    const query = { watch: "true", resourceVersion, allowWatchBookmarks: "true", timeoutSeconds: `${seconds}` };
    const response = await this.#get(this.#podsPath(query), "PartialObjectMetadata", seconds * 1000 + TIMEOUT_MS);
    onOpen?.();
    let rest = "";
    for await (const chunk of response.setEncoding("utf8")) {
      const lines = (rest + chunk).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines.filter((candidate) => candidate.trim() !== "")) {
        const event = JSON.parse(line) as WatchEvent | { readonly type: "ERROR"; readonly object: Status };
        if (event.type === "ERROR") throw new KubernetesError(event.object);
        yield event;
      }
    }
  }

  async hasNode(name: string): Promise<boolean> {
    try {
      await text(await this.#get(`/api/v1/nodes/${encodeURIComponent(name)}`, "PartialObjectMetadata", TIMEOUT_MS));
      return true;
    } catch (error) {
      // A 404 from a proxy does not name the object.
      if (error instanceof KubernetesError && error.status.code === 404 && error.status.details?.name === name)
        return false;
      throw error;
    }
  }

  async reviewToken(token: string, audience: string): Promise<TokenStatus> {
    const apiVersion = "authentication.k8s.io/v1";
    const review = { apiVersion, kind: "TokenReview", spec: { token, audiences: [audience] } };
    const response = await this.#request(`/apis/${apiVersion}/tokenreviews`, "application/json", TIMEOUT_MS, review);
    return (JSON.parse(await text(response)) as { readonly status?: TokenStatus }).status ?? {};
  }

  #podsPath(query: Readonly<Record<string, string>>): string {
    return `/api/v1/pods?${new URLSearchParams({ fieldSelector: `spec.nodeName=${this.#config.node}`, ...query })}`;
  }

  /** Asks for metadata only, so that this process never receives the environment variables of other pods. */
  #get(path: string, kind: string, idleMs: number): Promise<IncomingMessage> {
    return this.#request(path, `application/json;as=${kind};g=meta.k8s.io;v=v1, application/json`, idleMs);
  }

  /** With a `body`, the method is POST. */
  async #request(path: string, accept: string, idleMs: number, body?: object): Promise<IncomingMessage> {
    // The kubelet replaces the token before it expires.
    const [token, ca] = await Promise.all([this.#accountFile("token"), this.#accountFile("ca.crt")]);
    const headers = {
      accept,
      ...(body && { "content-type": "application/json" }),
      ...(token !== undefined && { authorization: `Bearer ${token.trim()}` }),
    };
    const url = new URL(this.#config.url.replace(/\/$/, "") + path);
    const options = { headers, agent: false, signal: this.#signal, timeout: idleMs, ...(ca !== undefined && { ca }) };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = (url.protocol === "https:" ? requestHttps : requestHttp)(
        url,
        { ...options, method: body ? "POST" : "GET" },
        resolve,
      );
      request.on("error", reject);
      request.on("timeout", () => request.destroy(new Error(`no response within ${idleMs / 1000} s`)));
      request.end(body && JSON.stringify(body));
    });
    if (response.statusCode === 200 || response.statusCode === 201) return response;
    throw new KubernetesError({ ...parseStatus(await text(response)), code: response.statusCode ?? 0 });
  }

  async #accountFile(name: string): Promise<string | undefined> {
    try {
      return await readFile(join(this.#config.account, name), "utf8");
    } catch (error) {
      // `kubectl proxy` needs no credentials.
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
      throw error;
    }
  }
}

function parseStatus(body: string): Status {
  return orElse(() => JSON.parse(body) as Status, {});
}
