import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../../test/support/ports.js";

test("reserved ports are distinct and below the ephemeral range, and skip one that is in use", async () => {
  const first = await freePort();
  const server = createServer().listen(first - 1, "127.0.0.1");
  onTestFinished(() => void server.close());
  // If this fails, the port is in use anyway.
  await once(server, "listening").catch(() => undefined);
  const ports = [first, first - 1];
  for (let round = 0; round < 20; round += 1) ports.push(...(await Promise.all([freePort(), freePort(), freePort()])));
  expect(new Set(ports).size).toBe(ports.length);
  expect(Math.max(...ports)).toBeLessThan(32_768);
});
