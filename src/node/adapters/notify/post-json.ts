/** Sends JSON to a webhook or to Alertmanager. */

import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";

/** A response with a status other than 2xx. */
export class RefusedError extends Error {
  /** Whether the receiver objects to this message, so that a retry is pointless. */
  readonly isPermanent: boolean;
  /** The value of the Retry-After header, or 0. */
  readonly retryAfterMs: number;

  constructor({ statusCode = 0, headers }: IncomingMessage) {
    super(`the receiver responded with status ${statusCode}`);
    this.isPermanent = [400, 413, 415, 422].includes(statusCode);
    const after = headers["retry-after"] ?? "";
    this.retryAfterMs = (/^\d+$/.test(after) ? Number(after) * 1000 : Date.parse(after) - Date.now()) || 0;
  }
}

/**
 * Resolves on a 2xx status. Credentials in the URL become basic authentication, and redirects are not followed. Unlike
 * `fetch`, this accepts every port. An error never contains the URL's path or credentials.
 */
export function postJson(url: string, value: unknown, signal: AbortSignal): Promise<void> {
  const body = JSON.stringify(value);
  const headers = {
    "content-type": "application/json",
    "content-length": Buffer.byteLength(body),
    "user-agent": "logmr",
  };
  const request = url.startsWith("https:") ? httpsRequest : httpRequest;
  return new Promise((resolve, reject) => {
    request(url, { method: "POST", headers, signal, agent: false }, (response) => {
      const status = response.statusCode ?? 0;
      if (status >= 200 && status < 300) resolve();
      else reject(new RefusedError(response));
      response.destroy();
    })
      .on("error", (error) => reject(signal.aborted ? signal.reason : error))
      .end(body);
  });
}
