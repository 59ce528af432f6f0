import { expect, test } from "vitest";
import { deflateJson, inflateJson } from "../../../src/base/deflated-json.js";
import { limitsKeyOf } from "../../../src/job/source-rights.js";
import { ListingStore } from "../../../src/planner/holder/listing-store.js";

const END = { kind: "file", identity: "8 18446744073709551615", offset: 90, mtimeMs: 1.25, lastCrc32: 7 };
const STORED_END = "listed:8 18446744073709551615:90:1.25:7";

const listOf = (file: object) => ({ limits: limitsKeyOf(undefined), files: [{ source: "web", ...file }] });
const load = (file: object) => new ListingStore({ getVertex: () => deflateJson(listOf(file)) }).get("key", "web");

test.each([
  [{ generation: "g" }, { generation: "g" }],
  [
    { generation: "kept:[]", listedVersion: { kind: "generation" } },
    { generation: "kept:[]", isHeld: true },
  ],
  [
    { generation: "g", listedVersion: { ...END, headBytes: 90, headCrc32: 5 } },
    { generation: `${STORED_END}:false:90:5`, lineage: "g", isHeld: true },
  ],
  [
    { listedVersion: { ...END, kind: "member", headBytes: 90, headCrc32: 5 } },
    { generation: `${STORED_END}:true:90:5`, isHeld: true },
  ],
])("A list stores %j in a form that version 0.6 reads", (file, stored) => {
  const written: unknown[] = [];
  new ListingStore({ hasVertex: () => false, putVertex: (_, bytes) => written.push(inflateJson(bytes)) }).put(
    listOf(file),
  );
  expect(written).toEqual([listOf(stored)]);
  expect(load(stored)).toEqual(listOf(file));
});

test("A list that version 0.6 stored has empty samples of the heads", () => {
  const listedVersion = { ...END, headBytes: 0, headCrc32: 0 };
  expect(load({ generation: `${STORED_END}:false`, isHeld: true })).toEqual(listOf({ listedVersion }));
});
