/** A mock of a third-party payment API. Its logs are not available to the shop, so it writes none. */

import { once } from "node:events";
import { createServer } from "node:http";
import { freePort } from "../../../../test/support/ports.js";
import type { Workspace } from "../harness/workspace.js";

const LATENCY_MS = 120;
const DECLINE_EVERY = 15;

export interface PaymentApi {
  readonly url: string;
  state: "healthy" | "unavailable" | "hanging";
}

export async function startPaymentApi(workspace: Workspace): Promise<PaymentApi> {
  const port = await freePort();
  const api: PaymentApi = { url: `http://127.0.0.1:${port}/v1/charges`, state: "healthy" };
  let charges = 0;

  const nextResponse = (): [status: number, body: object] => {
    if (api.state === "unavailable") return [503, { error: "service_unavailable" }];
    charges += 1;
    return charges % DECLINE_EVERY === 0 ? [402, { error: "card_declined" }] : [201, { id: `ch_${charges}` }];
  };
  const server = createServer((request, response) => {
    request.resume();
    if (api.state === "hanging") return;
    const [status, body] = nextResponse();
    response.writeHead(status, { "content-type": "application/json" });
    setTimeout(() => response.end(JSON.stringify(body)), LATENCY_MS);
  });
  workspace.onClose(() => server.close().closeAllConnections());
  await once(server.listen(port, "127.0.0.1"), "listening");
  return api;
}
