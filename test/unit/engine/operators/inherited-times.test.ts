import { expect, test } from "vitest";
import { detectFormat } from "../../../../src/engine/formats/detection/detect-format.js";
import { Kernels } from "../../../../src/engine/kernels/kernels.js";
import { VertexAccumulator } from "../../../../src/engine/vertex-accumulator.js";
import { memoryReader, plan, tableOf } from "../plans.js";

const BY_TIME = plan({ keys: [{ kind: "field", type: "timestamp", name: "_time" }] });

const requestAt = (minute: number, tag: string): readonly string[] =>
  [
    `Started GET "/cart" for 192.0.2.7 at 2026-03-02 10:0${minute}:00 +0000`,
    "Processing by CartsController#show as HTML",
    "Completed 200 OK in 5ms",
  ].map((line) => tag + line);

test.each(["", "[4f2a] "])(
  "the lines of a Rails request with the tag %j have its time, wherever ranges meet",
  (tag) => {
    const bytes = new Uint8Array(
      Buffer.from(`${["Booting", ...requestAt(1, tag), ...requestAt(2, tag)].join("\n")}\n`),
    );
    const { format } = detectFormat({ bytes, referenceMs: Date.UTC(2026, 5) });
    const micros = (minute: number): bigint => BigInt(Date.UTC(2026, 2, 2, 10, minute)) * 1000n;
    const expected = new Map([
      [null, 1n],
      [micros(1), 3n],
      [micros(2), 3n],
    ]);
    const accumulator = new VertexAccumulator(Kernels.instantiate(), BY_TIME);
    const file = { format, fileName: "a.log", nodeName: null, scanSize: bytes.length };
    for (let border = 0; border < bytes.length; border += 1) {
      accumulator.scan(memoryReader(bytes), { ...file, start: border, end: border + 1 });
    }
    expect(new Map(tableOf(accumulator, BY_TIME).map(([time, count]) => [time, count]))).toEqual(expected);
  },
);
