import fc from "fast-check";
import { expect, test } from "vitest";
import { ExchangeService, type PullResponse } from "../../../src/generated/logmr/v1/exchange.js";
import { pullResponseFromBytes, pullResponseToBytes } from "../../../src/node/adapters/grpc/peers/pull-messages.js";

const generated = ExchangeService.pull;

const bytesOf = (length: number): Buffer => Buffer.from(Uint8Array.from({ length }, (_, index) => (index * 31) % 251));

const EMPTY: PullResponse = { number: 300, end: undefined, places: undefined, failure: undefined, progress: [] };

const chunkOf = (length: number): PullResponse => ({ ...EMPTY, data: bytesOf(length) });

/** Lengths around those where a varint grows by a byte, or where bytes are no longer copied. */
const LENGTHS = [0, 1, 127, 128, 1015, 1016, 1017, 1018, 1019, 1023, 1024, 1025, 16_376, 16_383, 16_384, 1_048_576];

test.each(LENGTHS)("A chunk of %i bytes is encoded as by the generated code, and round-trips", (length) => {
  const written = pullResponseToBytes(chunkOf(length));
  expect(written.equals(generated.responseSerialize(chunkOf(length)))).toBe(true);
  expect(pullResponseFromBytes(written).data?.equals(bytesOf(length))).toBe(true);
});

test.each([0, 500, 1024, 100_000])("The last chunk of %i bytes is encoded as by the generated code", (length) => {
  const message = { ...chunkOf(length), end: { length, crc32: 77, isFound: true, skipped: [] } };
  const written = pullResponseToBytes(message);
  expect(written.equals(generated.responseSerialize(message))).toBe(true);
  expect(pullResponseFromBytes(written)).toEqual(message);
});

test("Other responses are decoded and encoded as by the generated code", () => {
  const detail = "x".repeat(5000);
  const failure: PullResponse = { ...EMPTY, failure: { kind: "failed", detail } };
  const written = pullResponseToBytes(failure);
  expect(written.equals(generated.responseSerialize(failure))).toBe(true);
  expect(pullResponseFromBytes(written)).toEqual(failure);
});

/** Returns a message's content, or that it was rejected. */
function outcome(read: (message: Buffer) => PullResponse, message: Buffer): PullResponse | "refused" {
  try {
    return read(message);
  } catch {
    return "refused";
  }
}

test("A truncated, extended or modified chunk decodes as in the generated code", () => {
  const written = pullResponseToBytes(chunkOf(3000));
  const twice = Buffer.concat([written, pullResponseToBytes(chunkOf(2000))]);
  const change = fc.record({ at: fc.nat(12), byte: fc.nat(255), end: fc.integer({ min: 1, max: twice.length }) });
  fc.assert(
    fc.property(change, ({ at, byte, end }) => {
      const message = Buffer.from(twice.subarray(0, end));
      message[Math.min(at, end - 1)] = byte;
      expect(outcome(pullResponseFromBytes, message)).toEqual(outcome(generated.responseDeserialize, message));
    }),
    { numRuns: 300 },
  );
});
