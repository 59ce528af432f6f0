/** Sends JSON to a webhook or to Alertmanager. */

import type { IncomingMessage } from "node:http";
import { sendRequest } from "../../../sources/objects/send-request.js";

/** The client errors that can pass: timeout, conflict, locked, too early, and too many requests. */
const TEMPORARY_STATUSES = [408, 409, 423, 425, 429];
const PERMANENT_REDIRECTS = [301, 308];
/** An error response is read up to these limits. */
const MAX_BODY_CHARACTERS = 4096;
const BODY_TIMEOUT_MS = 2_000;

/** A response with a status other than 2xx. */
export class RefusedError extends Error {
  /** Whether the receiver rejects the message or the URL, so that a retry is pointless. */
  readonly isPermanent: boolean;
  /** The value of the Retry-After header, or 0. */
  readonly retryAfterMs: number;

  constructor({ statusCode = 0, headers }: IncomingMessage, body: string) {
    super(`the receiver responded with status ${statusCode}${body.trim() === "" ? "" : `: ${body}`}`);
    const isClientError = statusCode >= 400 && statusCode < 500 && !TEMPORARY_STATUSES.includes(statusCode);
    this.isPermanent = (isClientError && !("retry-after" in headers)) || PERMANENT_REDIRECTS.includes(statusCode);
    const after = headers["retry-after"] ?? "";
    this.retryAfterMs = (/^\d+(?:\.\d+)?$/.test(after) ? Number(after) * 1000 : Date.parse(after) - Date.now()) || 0;
  }
}

/**
 * Resolves on a 2xx status. Credentials in the URL become basic authentication, and redirects are not followed. Unlike
 * `fetch`, this accepts every port. A {@link RefusedError} quotes the response, which may repeat the URL.
 */
export async function postJson(
  url: string,
  value: unknown,
  signal: AbortSignal,
  extraHeaders: object = {},
  usesProxy = false,
): Promise<void> {
  const body = JSON.stringify(value);
  const headers = {
    "content-type": "application/json",
    "content-length": String(Buffer.byteLength(body)),
    "user-agent": "logmr",
    ...extraHeaders,
  };
  const response = await sendRequest(url, { method: "POST", headers, body, signal, usesProxy });
  const status = response.statusCode ?? 0;
  if (status < 200 || status >= 300) throw new RefusedError(response, await startOf(response));
  response.destroy();
}

/** Returns the start of a response's body, and closes the connection. Never rejects. */
function startOf(response: IncomingMessage): Promise<string> {
  let text = "";
  const timer = setTimeout(() => response.destroy(), BODY_TIMEOUT_MS);
  return new Promise((resolve) => {
    response
      .setEncoding("utf8")
      .on("data", (chunk: string) => {
        text += chunk;
        if (text.length >= MAX_BODY_CHARACTERS) response.destroy();
      })
      .on("error", () => undefined)
      .on("close", () => {
        clearTimeout(timer);
        resolve(text);
      });
  });
}
