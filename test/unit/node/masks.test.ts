import { expect, test } from "vitest";
import { parseSsoFile } from "../../../src/cli/cluster/sso-file.js";
import { FilePosition } from "../../../src/generated/logmr/v1/tail.js";
import { masksOf, parseMask, scanMaskOf, withMasks } from "../../../src/job/masks.js";
import { hidePositions, restorePositions } from "../../../src/node/adapters/grpc/services/opaque-positions.js";
import { enforceMasks } from "../../../src/node/security/enforce-masks.js";
import { pseudonymKeyOf, pseudonymKeysOf } from "../../../src/node/security/pseudonym-key.js";
import { grantFor } from "../../../src/node/security/sso/map-claims.js";
import type { Trust } from "../../../src/node/security/trust.js";

const trustOf = (issuerKey: string) => ({ file: { issuerKey } }) as Trust;
const OWN_KEY = "0".repeat(32);

function gated(format: string | undefined, enforced?: string, trust?: Trust): string | undefined {
  const request = { format };
  return (
    enforceMasks("/logmr.v1.Jobs/Submit", { request }, { enforced, trust, members: () => [] })?.code ?? request.format
  );
}

test("A mask has one canonical form", () => {
  expect(parseMask("key:SSN, ips,all,key:a")).toBe("secrets,cards,emails,ips,key:a,key:ssn");
  for (const text of ["", "ips,", "key:", "key:a&b", "none"]) expect(() => parseMask(text)).toThrow(RangeError);
});

test("A client can add to its mask, but can neither replace it nor choose the key", () => {
  const format = gated(
    withMasks(undefined, { enforced: "cards", requested: "emails", key: OWN_KEY }),
    "emails",
    trustOf("a"),
  );
  expect(masksOf(format)).toEqual({ enforced: "emails", requested: "cards", keyId: expect.any(String) });
  expect(scanMaskOf(format, pseudonymKeysOf(trustOf("a")))).toEqual({
    layers: ["emails", "cards"],
    key: pseudonymKeyOf(trustOf("a")),
  });
  for (const other of [trustOf("b"), undefined]) expect(scanMaskOf(format, pseudonymKeysOf(other))).toBe("no-key");
});

test("A cluster without credentials uses the client's key", () => {
  expect(scanMaskOf(gated(withMasks("json", { requested: "ips", key: OWN_KEY })), undefined)).toEqual({
    layers: ["ips"],
    key: OWN_KEY,
  });
});

test.each(["plain", "re:(?<time>.)", 'detect:["re:(?<a>.)"]', "docker:detect:[]", "own:masks?,x"])(
  "A masked user may not pass %s",
  (format) => {
    expect(gated(format, "secrets")).toBe("forbidden");
  },
);

test("A sign-in group passes on its mask, and has no roles for a node that ignores the mask", () => {
  const settingsOf = (rights: string) =>
    parseSsoFile("sso.yaml", `issuer: https://id.example.com\nclient_id: a\ngroups: {support: {${rights}}}`);
  const settings = settingsOf("roles: [submit], mask: [emails, secrets]");
  expect(settings.groups[0].roles).toEqual([]);
  expect(grantFor("ada", { groups: ["support"] }, settings)).toMatchObject({
    roles: ["submit"],
    mask: "secrets,emails",
  });
  expect(() => settingsOf("roles: [admin], mask: all")).toThrow(/cannot have a mask/);
  expect(() => settingsOf('roles: [read], mask: ""')).toThrow(/must not be empty/);
});

test("A masked user's tail positions have no checksums, and cannot be changed", () => {
  const position = { ...FilePosition.decode(new Uint8Array()), offset: 9n, headCrc32: 5, lastCrc32: 6 };
  const value = { feed: "f", path: "", records: [], gaps: [], removed: [], positions: [position] };
  const { part } = hidePositions({ part: { $case: "batch", value } }, "s");
  const [hidden] = part?.$case === "batch" ? part.value.positions : [];
  expect(hidden).toMatchObject({ offset: 9n, headCrc32: 0, lastCrc32: 0 });
  expect(restorePositions({ feed: "f", positions: [{ ...hidden, offset: 3n }] }, "s")?.positions).toEqual([position]);
  expect(restorePositions({ feed: "f", positions: [position] }, "s")).toBeUndefined();
  expect(restorePositions({ feed: "g", positions: [hidden] }, "s")).toBeUndefined();
});
