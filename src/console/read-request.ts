/** Checks the method of a request, and reads its body. Both throw an {@link HttpError}. */

import type { IncomingMessage, ServerResponse } from "node:http";
import { formatByteSize } from "../base/byte-size.js";
import { failureOf, HttpError } from "../service/failure.js";

const MAX_BODY_BYTES = 2 ** 20;

export function checkMethod(
  { method = "" }: IncomingMessage,
  response: ServerResponse,
  allowed: readonly string[],
): void {
  if (allowed.includes(method)) return;
  response.setHeader("Allow", allowed.join(", "));
  throw new HttpError({ status: 405, code: "wrong-method", message: `use ${allowed[0]} instead of ${method}` });
}

export async function readJson(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    bytes += chunk.length;
    chunks.push(chunk);
    if (bytes <= MAX_BODY_BYTES) continue;
    request.resume();
    const message = `the request body is larger than ${formatByteSize(MAX_BODY_BYTES)}`;
    throw new HttpError({ status: 413, code: "too-large", message });
  }
  // The decoder drops a byte order mark.
  const text = new TextDecoder().decode(Buffer.concat(chunks));
  try {
    return text.trim() === "" ? {} : JSON.parse(text);
  } catch (error) {
    const message = `the request body is not JSON: ${failureOf(error).message}`;
    throw new HttpError({ status: 400, code: "usage", message });
  }
}
