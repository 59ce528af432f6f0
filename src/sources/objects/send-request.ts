/** Sends one request to a service that uses a proxy only if its settings say so, because it may be an internal one. */

import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { type Headers, routeOf } from "./http-get.js";
import { proxyFor } from "./proxy.js";

interface ServiceRequest {
  readonly method: string;
  readonly headers: Headers;
  readonly body: string;
  readonly signal: AbortSignal;
  /** Whether to follow `https_proxy`, `no_proxy` and the like. */
  readonly usesProxy: boolean;
}

/**
 * Resolves when the headers arrive; the caller must read or destroy the body. Credentials in the URL become basic
 * authentication. Rejects with the signal's reason, or with an error of the network or the proxy's URL.
 */
export async function sendRequest(
  url: string,
  { method, headers, body, signal, usesProxy }: ServiceRequest,
): Promise<IncomingMessage> {
  const target = new URL(url);
  const proxy = usesProxy ? proxyFor(target, process.env) : undefined;
  const route = proxy && (await routeOf(target, target.pathname + target.search, headers, proxy));
  const request = (route ?? target).protocol === "https:" ? httpsRequest : httpRequest;
  signal.throwIfAborted();
  return await new Promise((resolve, reject) => {
    // A request emits no error while it waits for its tunnel.
    signal.addEventListener("abort", () => reject(signal.reason), { once: true });
    request(target, { method, headers, signal, agent: false, ...route }, resolve)
      .on("error", reject)
      .end(body);
  });
}
