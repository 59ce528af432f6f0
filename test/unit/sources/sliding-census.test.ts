import { isUtf8 } from "node:buffer";
import { expect, test } from "vitest";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { SampleCensus, ShortCensus, SlidingCensus } from "../../../src/engine/front/formats.js";
import { formatOf, laterSamplesOf, sampleOf } from "../../../src/sources/reading/sample.js";
import { logWriter, pick } from "./growing-logs.js";

const NOW_MS = Date.UTC(2026, 2, 3);
const STEPS = 80;

test.each([1, 2, 3, 4, 5, 6, 7, 8])("A sliding census equals that of the whole sample (seed %d)", (seed) => {
  const random = new SeededRandom(seed);
  const write = logWriter(random);
  let text = write(2500, true);
  const sampleAt = (size: number) => sampleOf((target, at) => text.copy(target, 0, at, size), size, NOW_MS);
  const { format } = formatOf(sampleAt(text.length), undefined);
  const sliding = new SlidingCensus(format);
  let compared = 0;
  for (let step = 0; step < STEPS; step += 1) {
    const added = write(pick(random, [1, 1, 2, 5, 30, 120, 500]));
    text = Buffer.concat([text, added]);
    // The last line may be incomplete.
    const size = text.length - (random.next() % 4 === 0 ? random.next() % added.length : 0);
    const [middle, end] = laterSamplesOf(size);
    if (middle === undefined || end === undefined) throw new Error("the text is too short");
    const edges = { bytes: text.subarray(0, 4096), end: text.subarray(end.start, size), referenceMs: NOW_MS };
    const census = sliding.take({ read: (from, to) => text.subarray(from, to), parts: [middle, end], edges, isUtf8 });
    if (census === undefined) continue;
    expect(census, `step ${step}`).toEqual(new SampleCensus(format).take(sampleAt(size)));
    compared += 1;
  }
  expect(compared).toBeGreaterThan(STEPS / 4);
});

test.each([1, 2, 3, 4, 5, 6, 7, 8])("The census of a short file equals that of its whole sample (seed %d)", (seed) => {
  const random = new SeededRandom(seed);
  const write = logWriter(random);
  let text = write(12, true);
  const sampleOfAll = () => sampleOf((target, at) => text.copy(target, 0, at), text.length, NOW_MS);
  const { format } = formatOf(sampleOfAll(), undefined);
  const census = new ShortCensus(format);
  let compared = 0;
  for (let added = text; census.add(added) && text.length < 120_000; text = Buffer.concat([text, added])) {
    const edges = { bytes: text.subarray(0, 4096), end: text.subarray(-16_384), referenceMs: NOW_MS };
    expect(census.take(edges), `${text.length} bytes`).toEqual(new SampleCensus(format).take(sampleOfAll()));
    compared += 1;
    // Comments and other encodings need the whole sample.
    do added = write(pick(random, [1, 2, 5, 30]));
    while (!isUtf8(added) || added.includes("#"));
  }
  expect(compared).toBeGreaterThan(20);
});
