import { expect, test } from "vitest";
import { deflateJson } from "../../../src/base/deflated-json.js";
import { holderReplyFromBytes, holderRequestFromBytes } from "../../../src/wire/holder-messages.js";

function replyOf(head: unknown, partials = ""): Uint8Array {
  const json = deflateJson(head);
  return Buffer.concat([new Uint8Array(Uint32Array.of(json.length).buffer), json, Buffer.from(partials)]);
}

const SCAN = { partials: [2], ruledOutBytes: 0, skippedBytes: 0 };
const listing = (fields: object) => ({ holders: [{ holder: "a", listings: [{ files: [], ...fields }] }], scan: SCAN });

test("A well-formed reply is decoded", () => {
  expect(holderReplyFromBytes(replyOf(listing({}), "ab"))).toMatchObject({
    scan: { partials: [Uint8Array.of(97, 98)] },
  });
});

test.each([
  ...[
    null,
    7,
    {},
    "later",
    { partials: 2 },
    { partials: [2] },
    { ...SCAN, partials: [4, -2] },
    { ...SCAN, partials: ["2"] },
  ].map((scan) => ({ holders: [], scan })),
  ...[[null], [{ holder: "a" }], [{ holder: "a", listings: [null] }]].map((holders) => ({ holders, scan: SCAN })),
  ...[{ files: 1 }, { files: [null] }, { files: [{}] }, { lists: [{ glob: "*" }] }, { gaps: [{}] }, { notes: "x" }].map(
    listing,
  ),
  null,
])("The reply %j counts as damaged", (head) => {
  expect(holderReplyFromBytes(replyOf(head, "ab"))).toBeUndefined();
});

test.each([{ tasks: [null] }, { tasks: [{ holder: "a" }] }, { questions: [null] }])(
  "The request %j counts as damaged",
  (fields) => {
    const request = { action: "list", isOfSnapshot: false, questions: [], tasks: [] };
    expect(holderRequestFromBytes(deflateJson(request))).toEqual(request);
    expect(holderRequestFromBytes(deflateJson({ ...request, ...fields }))).toBeUndefined();
  },
);
