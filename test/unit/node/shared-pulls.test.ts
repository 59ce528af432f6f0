import { credentials } from "@grpc/grpc-js";
import { expect, test } from "vitest";
import { ExchangeClient, type PullResponse } from "../../../src/generated/logmr/v1/exchange.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { SAME_VERSION } from "../../../src/node/adapters/grpc/peers/same-version.js";
import { openGrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import { taskToWire } from "../../../src/wire/wire-wants.js";
import { refuseAll, SLICE_REQUEST } from "../../support/exchange-pair.js";

/** The messages that a node sends for one small partial. */
async function messagesFor(): Promise<readonly PullResponse[]> {
  const exchange = new GrpcExchange();
  exchange.start({
    ...refuseAll,
    onPull: (_request, responder) => {
      responder.partial(new Uint8Array(2000), { isFound: true });
      return () => undefined;
    },
  });
  const server = await openGrpcServer("127.0.0.1:0", exchange.server);
  const client = new ExchangeClient(server.address, credentials.createInsecure(), SAME_VERSION);
  const call = client.pull();
  call.write({ number: 1, task: taskToWire(SLICE_REQUEST) });
  call.end();
  const messages: PullResponse[] = [];
  for await (const message of call) messages.push(message as PullResponse);
  client.close();
  await server.stop(0);
  return messages;
}

test("the progress of three pulls shares a message", async () => {
  const responders = [];
  const exchange = new GrpcExchange();
  exchange.start({
    ...refuseAll,
    onPull: (_request, responder) => {
      if (responders.push(responder) < 3) return () => undefined;
      for (const each of responders) {
        each.progress({ doneBytes: 0, queuedBytes: 9, isWaiting: true, activity: 1 });
        setImmediate(() => each.fail("declined", ""));
      }
      return () => undefined;
    },
  });
  const server = await openGrpcServer("127.0.0.1:0", exchange.server);
  const client = new ExchangeClient(server.address, credentials.createInsecure(), SAME_VERSION);
  const call = client.pull();
  for (const number of [1, 2, 3]) call.write({ number, task: taskToWire(SLICE_REQUEST) });
  call.end();
  const reports = (await call.toArray()).filter(({ failure }) => failure === undefined);
  client.close();
  await server.stop(0);
  expect(reports.map(({ progress }) => progress.map(({ number }) => number))).toEqual([[1, 2, 3]]);
});

test("the end of a partial comes with its last chunk", async () => {
  const [message, ...others] = await messagesFor();
  expect(others).toEqual([]);
  expect(message?.data).toHaveLength(2000);
  expect(message?.end?.length).toBe(2000);
});
