import { expect, test } from "vitest";
import { SourceFile } from "../../../src/generated/logmr/v1/cluster.js";
import { MAX_MESSAGE_BYTES } from "../../../src/transport/grpc/channel.js";
import { fitInMessage } from "../../../src/transport/grpc/fit-in-message.js";

const bytesOf = (file: SourceFile): number => SourceFile.encode(file).finish().length;
const files = (count: number): readonly SourceFile[] =>
  Array.from({ length: count }, (_, index) => ({
    name: "web",
    path: `shop-${index}.example.org-access.log.gz`,
    bytes: 1_000_000n,
    holders: ["web-01"],
    format: "combined",
    shared: false,
    tailBytes: 0n,
  }));

test("A list that is too long for a message is cut to the leading entries that fit", () => {
  expect(fitInMessage(files(100), bytesOf)).toEqual(files(100));
  const many = files(100_000);
  const sent = fitInMessage(many, bytesOf);
  expect(sent).toEqual(many.slice(0, sent.length));
  expect(sent.length).toBeLessThan(many.length);
  const bytes = sent.reduce((sum, file) => sum + bytesOf(file) + 4, 0);
  expect(bytes).toBeGreaterThan(0.9 * MAX_MESSAGE_BYTES);
  expect(bytes).toBeLessThan(MAX_MESSAGE_BYTES);
});
