/** Generates logs that a program or its users can produce, and whose descriptions are near or beyond the limits of the guard. */

import type { RandomStream } from "../random-stream.js";

export interface OddLog {
  readonly path: string;
  readonly text: string;
}

type Draw = (random: RandomStream) => Omit<OddLog, "path"> & { readonly path?: string };

const TIME = "2026-03-02T10:00:00Z";
/** Enough to push later lines out of the sample's start. */
const SAMPLE_BYTES = 128 * 1024;

const times = <Item>(count: number, make: (index: number) => Item): Item[] =>
  Array.from({ length: count }, (_, index) => make(index));

const jsonLine = (fields: object): string =>
  `${JSON.stringify({ time: TIME, level: "info", msg: "odd", ...fields })}\n`;

const keyOf = (random: RandomStream): string =>
  random.pick(["k", "é", "\u{1f600}", "a.b", '"', "\u0001", "\ud800"]).repeat(random.pick([1, 255, 507, 600, 5_000]));

const oddValueOf = (random: RandomStream): unknown => random.pick(["", "-", "250ms", "3 MB", [], [1], null, 7]);

const wide = (count: number, value: unknown, prefix = "c"): object =>
  Object.fromEntries(times(count, (index) => [`${prefix}${index}`, value]));

const DRAWS: Readonly<Record<string, Draw>> = {
  "long-blank-key": (random) => ({ text: jsonLine({ params: { ["k".repeat(random.pick([600, 5_000]))]: "" } }) }),
  "odd-keys": (random) => ({
    text: times(3, () => jsonLine(Object.fromEntries(times(3, () => [keyOf(random), oddValueOf(random)])))).join(""),
  }),
  "many-units": (random) => ({
    text: jsonLine(wide(random.integer(257, 300), random.pick(["250ms", "3MB"]))).repeat(2),
  }),
  "nested-under-long-key": (random) => ({
    text: jsonLine({ ["n".repeat(random.pick([8_000, 30_000]))]: wide(40, oddValueOf(random)) }),
  }),
  "late-types": (random) => {
    const prefix = "t".repeat(random.pick([3_000, 4_000]));
    const lineOf = (value: unknown): string => jsonLine({ [prefix]: wide(30, value) });
    const filler = lineOf(1).repeat(Math.ceil(SAMPLE_BYTES / prefix.length));
    return { text: filler + ["text", true, 1.5].map(lineOf).join("") + filler.repeat(3) };
  },
  "logfmt-keys": (random) => ({
    text: `time=${TIME} level=info msg=odd ${"k".repeat(random.pick([600, 50_000]))}=${random.pick(['""', "5ms"])}\n`,
  }),
  "changing-fields": (random) => ({
    text: times(
      random.pick([3, 40]),
      (index) => `#Fields: date time c-ip x-${index}\n2026-03-02 10:00:00 10.0.0.1 odd\n`,
    ).join(""),
  }),
  "extreme-times": (random) => ({
    text: times(4, () =>
      jsonLine({ time: random.pick(["0001-01-01T00:00:00Z", "9999-12-31T23:59:59-23:59", 9e18, -9e18, 1e300, 9e15]) }),
    ).join(""),
  }),
  "long-line": (random) => ({ text: jsonLine({}) + jsonLine({ body: "x".repeat(random.pick([70_000, 1_500_000])) }) }),
  "odd-name": (random) => ({
    path: `${times(random.pick([1, 12]), () => random.pick(["é", "%", " ", "\u001b", "x"]).repeat(120)).join("/")}.log`,
    text: jsonLine({}),
  }),
  "docker-labels": (random) => {
    const id = times(64, () => random.integer(0, 15).toString(16)).join("");
    return {
      path: `${id}/${id}-json.log`,
      text: `${JSON.stringify({ log: "odd\n", stream: "stdout", time: TIME })}\n`,
    };
  },
};

/** Returns one log of each kind, in a directory named after that kind. */
export const oddLogs = (random: RandomStream): readonly OddLog[] =>
  Object.entries(DRAWS).map(([kind, draw]) => {
    const { path = "app.log", ...log } = draw(random);
    return { ...log, path: `${kind}/${path}` };
  });

/** Returns the `config.v2.json` of a container. */
export function oddContainer(random: RandomStream): string {
  const Labels = { ...wide(random.pick([5, 1_100]), "", ""), [keyOf(random)]: random.pick(["v", "\ud800"]) };
  return JSON.stringify({
    Name: `/${"n".repeat(random.pick([5, 5_000]))}`,
    Config: { Image: "i".repeat(5_000), Labels },
  });
}
