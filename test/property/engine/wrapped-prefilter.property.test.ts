/** The prefilter of container logs, compared with the same scan without it, and with what was written. */

import { expect, test } from "vitest";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { formatByName } from "../../../src/engine/formats/definitions/formats.js";
import { CONTAINER_TEXT } from "../../../src/engine/formats/model/pick.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { prefilterOf } from "../../../src/engine/operators/line-prefilter.js";
import type { Expression } from "../../../src/engine/plan.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { aggregate, call, field, literal, memoryReader, plan, tableOf, wholeRange } from "../../unit/engine/plans.js";

const SEEDS = 12;
const NEEDLES = ["zebra", "zeb/ra", "zébra😀", 'zebra "x"', "zeb ra"];
const TIMES = ["2026-03-02T10:00:00Z", "2026-03-02T10:00:00.123456789Z", "2026-03-02T10:00:00.123456789+01:00"];
const DOCKER_PART = 16 * 1024;
const HEADER = "2026-03-02 10:00:00,000 [main] INFO  a.B - ";

class LogWriter {
  readonly lines: string[] = [];
  /** The number of records with the needle. */
  planted = 0;
  readonly #random: SeededRandom;
  readonly #format: string;

  constructor(seed: number, format: string) {
    this.#random = new SeededRandom(seed);
    this.#format = format;
  }

  below(limit: number): number {
    return this.#random.next() % limit;
  }

  /** Writes a record, with short ones of the other stream between its lines. */
  add(needle: string | undefined): void {
    const [stream, other] = this.below(9) === 0 ? ["stderr", "stdout"] : ["stdout", "stderr"];
    const hasFrames = this.#format.endsWith("logback") && this.below(needle === undefined ? 9 : 2) === 0;
    const frames = Array.from(
      { length: hasFrames ? 1 + this.below(this.below(9) === 0 ? 400 : 5) : 0 },
      () => "\tat a.B(_)",
    );
    const texts = [this.#first, ...frames];
    const chosen = needle === undefined ? -1 : this.below(texts.length);
    this.planted += Number(needle !== undefined);
    for (const [index, text] of texts.entries()) {
      const parts = index === chosen ? this.#withNeedle(text, needle ?? "") : [text];
      for (const [position, part] of parts.entries()) {
        this.#wrap(stream, part, position < parts.length - 1, index === chosen && part.length < 200);
        if (this.below(9) === 0) this.#wrap(other, this.#first, false, false);
      }
    }
    if (this.below(3000) === 0) this.lines.push(this.below(2) === 0 ? "" : "not wrapped");
  }

  get #first(): string {
    return this.#format.endsWith("logback") ? `${HEADER}_` : '{"msg":"_"}';
  }

  /** Returns one line, or its parts if it is split within the needle. */
  #withNeedle(text: string, needle: string): readonly string[] {
    const [before = "", after = ""] = text.split("_");
    const spelled = this.#escaped(this.below(5) === 0 ? needle.replace("b", "\x1b[1mb") : needle);
    if (this.#format.startsWith("compose") || this.below(2) === 0) return [before + spelled + after];
    const at = 1 + this.below(4);
    const padding = "x".repeat(this.#format.startsWith("docker") ? DOCKER_PART - before.length - at : 0);
    return [before + padding + spelled.slice(0, at), spelled.slice(at) + after];
  }

  /** Escapes as JSON, sometimes more than necessary. */
  #escaped(text: string): string {
    const isEager = this.below(2) === 0;
    return Array.from(text, (character) =>
      isEager && this.below(8) === 0
        ? character.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`)
        : JSON.stringify(character)
            .slice(1, -1)
            .replace("/", isEager ? "\\/" : "/"),
    ).join("");
  }

  #wrap(stream: string, text: string, isPart: boolean, mayBeEager: boolean): void {
    const time = TIMES[this.below(TIMES.length)];
    if (this.#format.startsWith("cri")) this.lines.push(`${time} ${stream} ${isPart ? "P" : "F"} ${text}`);
    else if (this.#format.startsWith("compose")) this.lines.push(`${stream}-1  | ${text}`);
    else {
      const log = mayBeEager ? this.#escaped(text) : JSON.stringify(text).slice(1, -1);
      this.lines.push(`{"log":"${log}${isPart ? "" : "\\n"}","stream":"${stream}","time":"${time}"}`);
    }
  }
}

const kernels = Kernels.instantiate();
const TEXT: Expression = { kind: "field", type: "string", name: CONTAINER_TEXT };

test.each(["cri:plain", "cri:logback", "docker:plain", "docker:logback", "compose:logback"])(
  "The prefilter of %s misses no record, and counts the same lines in each range",
  (format) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const writer = new LogWriter(seed, format);
      const needle = NEEDLES[seed % NEEDLES.length];
      const rarity = [100, 1000, 3000][seed % 3];
      while (writer.lines.length < 20_000) writer.add(writer.below(rarity) === 0 ? needle : undefined);
      writer.add(seed % 4 === 0 ? undefined : needle);
      const bytes = Buffer.from(writer.lines.join(seed % 7 === 0 ? "\r\n" : "\n") + "\n".repeat(writer.below(2)));
      const cuts = Array.from({ length: writer.below(4) }, () => writer.below(bytes.length)).sort((a, b) => a - b);
      const readBytes = [5000, 70_000, 2 ** 20][writer.below(3)];
      const scan = (filter: Expression, isPrefiltered: boolean) => {
        const map = {
          ...plan({ filter, keys: [field("_raw")], aggregates: [aggregate("count")] }),
          withUnparsed: true,
        };
        expect(prefilterOf(map, formatByName(format)) !== undefined).toBe(isPrefiltered);
        const accumulator = new VertexAccumulator(kernels, map);
        const counts = [0, ...cuts].map((start, index) => {
          const range = { ...wholeRange(bytes, format), start, end: cuts[index] ?? bytes.length };
          accumulator.scan(memoryReader(bytes, readBytes), range);
          return [accumulator.counters.lines, accumulator.counters.bytes];
        });
        return { counts, rows: tableOf(accumulator, map) };
      };
      const has = (text: Expression): Expression => call("bool", "contains", text, literal("string", needle));
      const filter = call("bool", "or", has(TEXT), has(call("string", "decode_escapes", TEXT)));
      const found = scan(filter, true);
      expect(found, `seed ${seed}`).toEqual(scan(call("bool", "not", call("bool", "not", filter)), false));
      expect(
        found.rows.reduce((sum, [, count]) => sum + Number(count), 0),
        `seed ${seed}`,
      ).toBe(writer.planted);
    }
  },
);

test("The prefilter finds an escape whose own characters are escaped", () => {
  const logs = [String.raw`\u005cu007aebra`, String.raw`\\\u0075007aebra`, String.raw`\\u00\u0037aebra`, "other"];
  const bytes = Buffer.from(logs.map((log) => `{"log":"${log}\\n","stream":"stdout","time":"${TIMES[0]}"}\n`).join(""));
  const filter = call("bool", "contains", call("string", "decode_escapes", TEXT), literal("string", "zebra"));
  const map = { ...plan({ filter, aggregates: [aggregate("count")] }), withUnparsed: true };
  const accumulator = new VertexAccumulator(kernels, map);
  accumulator.scan(memoryReader(bytes), wholeRange(bytes, "docker:plain"));
  expect(tableOf(accumulator, map)).toEqual([[3n]]);
});
