import { expect, test } from "vitest";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { openGrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import { reflectService } from "../../support/reflection-client.js";
import { answerWith } from "./answering-node.js";

test("A node is healthy only while it serves clients, and still responds to health checks afterward", async () => {
  const server = await openGrpcServer("127.0.0.1:0", new GrpcExchange().server);
  const health = await reflectService(server.address, "grpc.health.v1.Health");
  const states = async (): Promise<readonly unknown[]> =>
    (await Promise.all(["", "logmr.v1.Jobs"].map((service) => health.call("Check", { service })))).flat();
  try {
    answerWith(server, {});
    expect(await states()).toEqual([{ status: "SERVING" }, { status: "SERVING" }]);
    server.reportNotServing();
    expect(await states()).toEqual([{ status: "NOT_SERVING" }, { status: "NOT_SERVING" }]);
  } finally {
    health.close();
    await server.stop(0);
  }
});
