import { expect, test } from "vitest";
import { MIN_WINDOW_BYTES, nextWindow } from "../../../src/sources/objects/read-ahead-window.js";

const MIB = 1024 * 1024;
const REQUEST_BYTES = 4 * MIB;

/** Returns the number of parallel requests in each round, on a link that they share. */
function requestsAt(bytesPerSecond: number): readonly number[] {
  let windowBytes = MIN_WINDOW_BYTES;
  return Array.from({ length: 6 }, () => {
    const requests = Math.ceil(windowBytes / REQUEST_BYTES);
    const elapsedMs = (1000 * requests * REQUEST_BYTES) / bytesPerSecond;
    for (let count = 0; count < requests; count += 1) windowBytes = nextWindow(windowBytes, REQUEST_BYTES, elapsedMs);
    return requests;
  });
}

test("The read-ahead starts with one request, and grows only on a fast link", () => {
  expect(requestsAt(100 * MIB)).toEqual([1, 2, 4, 8, 8, 8]);
  expect(requestsAt(0.1 * MIB)).toEqual([1, 1, 1, 1, 1, 1]);
});
