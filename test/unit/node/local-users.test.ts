import { once } from "node:events";
import { connect, createServer } from "node:net";
import { describe, expect, test } from "vitest";
import { LocalUsers, openLocalUsers } from "../../../src/node/security/local-users.js";
import { parseTcpTable } from "../../../src/runtime/tcp-table.js";

const row = (local, remote, state, uid, inode = 52311) =>
  `   4: ${local} ${remote} ${state} 00000000:00000000 00:00000000 00000000 ${String(uid).padStart(5)}        0 ${inode} 1 0`;
const usersWith = (...rows) => new LocalUsers(1000, (port) => parseTcpTable(rows.join("\n"), port));

const [CLIENT, SERVER] = ["0100007F:A2C4", "0100007F:1CE9"];
const mapped = (endpoint) => `0000000000000000FFFF0000${endpoint}`;
const ENDS = { localAddress: "127.0.0.1", localPort: 7401, remoteAddress: "127.0.0.1", remotePort: 41668 };
const serverSide = row(SERVER, CLIENT, "01", 1000);

test.each([
  ["the node's user", true, [row(CLIENT, SERVER, "01", 1000)]],
  ["root", true, [row(CLIENT, SERVER, "01", 0)]],
  ["the node's user, with an IPv6 socket", true, [row(mapped(CLIENT), mapped(SERVER), "01", 1000)]],
  ["another user", false, [row(CLIENT, SERVER, "01", 1001)]],
  ["a closed socket, which is listed as root's", false, [row(CLIENT, SERVER, "05", 0, 0)]],
  ["a client that is not listed", false, []],
  [
    "another user, whose port root uses for another server",
    false,
    [row(CLIENT, "0100007F:0050", "01", 0), row(CLIENT, SERVER, "01", 1001)],
  ],
  [
    "another user, whose port root uses on another address",
    false,
    [row("0200007F:A2C4", SERVER, "01", 0), row(CLIENT, SERVER, "01", 1001)],
  ],
])("A connection from %s is permitted: %s", (_, isPermitted, rows) => {
  expect(usersWith(serverSide, ...rows).permitsClient(ENDS)).toBe(isPermitted);
});

test.each([
  ["127.0.0.1", true, [row(SERVER, "00000000:0000", "0A", 1000)]],
  ["127.0.0.1", true, [row("00000000:1CE9", "00000000:0000", "0A", 0)]],
  ["127.0.0.1", false, [row(SERVER, "00000000:0000", "0A", 1001)]],
  ["127.0.0.1", false, [row(`${"0".repeat(32)}:1CE9`, `${"0".repeat(32)}:0000`, "0A", 1001)]],
  ["127.0.0.1", false, [row("0200007F:1CE9", "00000000:0000", "0A", 1000)]],
  ["::1", true, [row("00000000000000000000000001000000:1CE9", `${"0".repeat(32)}:0000`, "0A", 1000)]],
  ["10.0.0.5", true, []],
])("The server on %s is permitted: %s, with the sockets %j", (host, isPermitted, rows) => {
  expect(usersWith(...rows).permitsServer({ host, port: 7401 })).toBe(isPermitted);
});

describe.skipIf(process.platform !== "linux")("With the kernel's table (Linux only)", () => {
  test("a client of this process is permitted until it closes its socket", async () => {
    const users = await openLocalUsers("127.0.0.1");
    const server = createServer({ allowHalfOpen: true }).listen(0, "127.0.0.1");
    await once(server, "listening");
    const client = connect(server.address().port, "127.0.0.1");
    const [accepted] = await once(server, "connection");
    expect(users.permitsClient(accepted)).toBe(true);
    await once(client.destroy(), "close");
    expect(users.permitsClient(accepted)).toBe(false);
    accepted.destroy();
    server.close();
  });
});
