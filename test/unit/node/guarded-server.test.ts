import {
  credentials,
  Metadata,
  ServerCredentials,
  ServerInterceptingCall,
  type ServerInterceptor,
  type StatusObject,
  status,
} from "@grpc/grpc-js";
import { expect, onTestFinished, test } from "vitest";
import { ExchangeClient, type ExchangeServer, ExchangeService } from "../../../src/generated/logmr/v1/exchange.js";
import { bind } from "../../../src/node/adapters/grpc/services/server.js";
import { GuardedServer, guarded } from "../../../src/transport/grpc/guarded-server.js";

type Handler = ExchangeServer["pull"];

const MESSAGE = {
  number: 1,
  task: undefined,
  end: undefined,
  places: undefined,
  failure: undefined,
  progress: [],
};
const nothing = (): void => undefined;
const defect = (): never => {
  throw new Error("defect");
};
const echo: Handler = (call) => call.on("data", () => call.write(MESSAGE)).on("end", () => call.end());

/** Makes one streaming call, and returns its status and the reasons that the server logged. */
async function callWith(handler: Handler, ...interceptors: ServerInterceptor[]) {
  const logged: unknown[] = [];
  const log = { info: nothing, warn: nothing, error: ({ reason }: Record<string, unknown>) => logged.push(reason) };
  const server = new GuardedServer(interceptors, log);
  server.addService({ pull: ExchangeService.pull }, { pull: handler });
  const port = await bind(server, "127.0.0.1:0", ServerCredentials.createInsecure());
  const client = new ExchangeClient(`127.0.0.1:${port}`, credentials.createInsecure(), { "grpc.enable_http_proxy": 0 });
  onTestFinished(() => {
    client.close();
    server.forceShutdown();
  });
  const call = client.pull().on("error", nothing).resume();
  call.write(MESSAGE);
  call.end();
  const { code, details } = await new Promise<StatusObject>((resolve) => call.on("status", resolve));
  return { code, details, logged };
}

const FAILED = { code: status.INTERNAL, details: "Exchange.Pull failed unexpectedly; see the node's log" };

test.each<[string, Handler]>([
  ["a handler", defect],
  ["an async handler", async () => defect()],
  ["a data listener", (call) => call.on("data", defect)],
  ["an end listener", (call) => call.on("end", defect).resume()],
  ["a write callback", (call) => call.write(MESSAGE, defect)],
  ["a guarded timer", (call) => setImmediate(guarded(call, defect))],
])("an exception in %s fails only its call", async (_where, handler) => {
  expect(await callWith(handler)).toEqual({ ...FAILED, logged: ["defect"] });
});

test.each<[string, ServerInterceptor]>([
  ["its setup", defect],
  ["start", (_, call) => new ServerInterceptingCall(call, { start: defect })],
  [
    "a listener",
    (_, call) => new ServerInterceptingCall(call, { start: (next) => next({ onReceiveMessage: defect }) }),
  ],
  ["sendMetadata", (_, call) => new ServerInterceptingCall(call, { sendMetadata: defect })],
  ["sendMessage", (_, call) => new ServerInterceptingCall(call, { sendMessage: defect })],
  ["sendStatus", (_, call) => new ServerInterceptingCall(call, { sendStatus: defect })],
])("an interceptor that throws in %s fails only its call", async (_where, interceptor) => {
  expect(await callWith(echo, interceptor)).toEqual({ ...FAILED, logged: ["defect"] });
});

test.each([
  ["half a surrogate pair", "a\ud83d", /^a\ufffd$/],
  ["more text than fits in a header", "x".repeat(100_000), /^x{800} … x{800}$/],
])("a status with %s reaches the client", async (_what, details, expected) => {
  const refuse: Handler = (call) => {
    call.sendMetadata(new Metadata());
    call.emit("error", { code: status.NOT_FOUND, details });
  };
  expect(await callWith(refuse)).toEqual({
    code: status.NOT_FOUND,
    details: expect.stringMatching(expected),
    logged: [],
  });
});
