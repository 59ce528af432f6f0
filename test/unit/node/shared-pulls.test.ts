import { credentials } from "@grpc/grpc-js";
import { expect, test } from "vitest";
import { ExchangeClient, type PullManyResponse } from "../../../src/generated/logmr/v1/exchange.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { pullToWire } from "../../../src/node/adapters/grpc/peers/pull-client.js";
import { openGrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import { refuseAll, SLICE_REQUEST } from "../../support/exchange-pair.js";

/** The messages that a node sends for one small partial. */
async function messagesFor(takesEnd: boolean): Promise<readonly PullManyResponse[]> {
  const exchange = new GrpcExchange();
  exchange.start({
    ...refuseAll,
    onPull: (_request, responder) => {
      responder.partial(new Uint8Array(2000), { isFound: true });
      return () => undefined;
    },
  });
  const server = await openGrpcServer("127.0.0.1:0", exchange.server);
  const client = new ExchangeClient(server.address, credentials.createInsecure());
  const call = client.pullMany();
  call.write({ number: 1, pull: pullToWire(SLICE_REQUEST), takesEnd });
  call.end();
  const messages: PullManyResponse[] = [];
  for await (const message of call) messages.push(message as PullManyResponse);
  client.close();
  await server.stop(0);
  return messages;
}

test("the end of a partial comes with its last chunk", async () => {
  const [message, ...others] = await messagesFor(true);
  expect(others).toEqual([]);
  expect(message?.response?.event?.$case).toBe("chunk");
  expect(message?.end?.length).toBe(2000n);
});

test("an older caller gets the end as a separate message", async () => {
  const messages = await messagesFor(false);
  expect(messages.map(({ response }) => response?.event?.$case)).toEqual(["chunk", "end"]);
  expect(messages.map(({ end }) => end)).toEqual([undefined, undefined]);
});
