/** Compiles a pick, which takes the first usable value from a list of sources, to kernel calls. */

import type { Batch, Column } from "../../batches/batch.js";
import type { ScratchBuffer } from "../../batches/scratch-buffer.js";
import type { Step } from "../../batches/step.js";
import { TOKEN_KIND } from "../../kernels/kernel-constants.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { VECTOR } from "../../kernels/layout.js";
import { timeOfText } from "../canonical/times.js";
import { textOfToken } from "../lines/tokens.js";
import { levelOfText } from "../model/levels.js";
import {
  type KeySource,
  keysOf,
  normalizedName,
  type PickDerivation,
  RECORD_TEXT,
  type Source,
} from "../model/pick.js";
import { conversionStep, type Tokens } from "./conversion-step.js";
import type { FieldContext, KeySlot } from "./field-context.js";
import { fillTemplate } from "./fill-template.js";
import { LevelCache, levelSpan } from "./level-cache.js";

/** The buffers that the sources of one pick share. */
interface Target {
  readonly out: Column;
  /** One byte per row: the kind of the picked token, or for times whether a token was rejected. */
  readonly marks: Address;
  /** The rows that the current source may fill. */
  readonly selection: Address;
  /** The rows of the current batch whose message is a template. */
  readonly templateRows: number[];
}

export function pickStep(context: FieldContext, { as, sources, field }: PickDerivation): Step {
  const { batch } = context;
  const { call, memory } = batch.kernels;
  const [only] = sources;
  if (as === "time" && !context.picked.isMixed && sources.length === 1 && only !== undefined && "field" in only) {
    const column = context.columnOf(only.field);
    if (column.type === "timestamp") {
      context.columns.set(field, column);
      return () => undefined;
    }
  }
  const out = { ...batch.newColumn(as === "time" ? "timestamp" : "string"), isInterned: as === "level" };
  context.columns.set(field, out);
  const target: Target = {
    templateRows: [],
    out,
    marks: context.allocateKinds(),
    selection: batch.shared("pending rows", () => batch.newList()),
  };
  const attempts = sources.flatMap((source) => {
    if ("key" in source && source.inAnySpelling) return spellingsAttemptOf(context, as, source, target);
    const slots = keysOf(source).map((key) => context.keySlots.get(key));
    if (!slots.every((slot) => slot !== undefined)) return [];
    // A source is compiled when its keys first appear. Most never do.
    let attempt: ((rows: number) => void) | undefined;
    return (rows: number): void => {
      if (attempt === undefined) {
        for (const { usedFlag } of slots) if (memory.bytes[usedFlag] === 0) return;
        attempt = attemptOf(context, as, source, slots, target, source === sources.at(-1));
      }
      attempt(rows);
    };
  });
  const finish = as === "time" ? countTimesStep(context, field, sources, target) : finishStep(context, as, target);
  return (rows, failures) => {
    call.clearPicks(out.vector, target.marks, rows);
    for (const attempt of attempts) attempt(rows);
    finish(rows, failures);
  };
}

/** Takes the last spelling in each record, so that the value does not depend on which spellings have slots of their own. */
function spellingsAttemptOf(
  context: FieldContext,
  as: PickDerivation["as"],
  source: KeySource,
  target: Target,
): (rows: number) => void {
  const { batch } = context;
  const { call, memory } = batch.kernels;
  const slots = context.spellingSlots.get(normalizedName(source.key)) ?? [];
  const own = context.keySlots.get(source.key);
  const isUsed = ({ usedFlag }: KeySlot): boolean => memory.bytes[usedFlag] !== 0;
  let last: KeySlot | undefined;
  let attempt: ((rows: number) => void) | undefined;
  return (rows) => {
    if (!slots.some((slot) => slot !== own && isUsed(slot))) return;
    if (call.listPending(target.out.vector, batch.live, 0, 0, target.selection, rows) === 0) return;
    last ??= batch.shared("last spelling", () => {
      return { tokens: batch.newColumn("string"), kinds: context.allocateKinds(), isCsv: false, usedFlag: 0 };
    });
    attempt ??= attemptOf(context, as, source, [last], target, false);
    memory.bytes.fill(TOKEN_KIND.absent, last.kinds, last.kinds + rows);
    for (const { tokens, kinds } of slots.filter(isUsed))
      call.keepLaterTokens(tokens.vector, kinds, last.tokens.vector, last.kinds, rows);
    attempt(rows);
  };
}

/** Returns the step that fills the remaining rows from one source. */
function attemptOf(
  context: FieldContext,
  as: PickDerivation["as"],
  source: Source,
  slots: readonly KeySlot[],
  target: Target,
  isLast: boolean,
): (rows: number) => void {
  const { batch } = context;
  const { call } = batch.kernels;
  const { out, marks, selection } = target;
  const kindLists = batch.storeWords(slots.map(({ kinds }) => kinds));
  const pending = (rows: number): number =>
    call.listPending(out.vector, batch.live, kindLists, slots.length, selection, rows);
  const copy =
    ({ vector }: Column) =>
    (rows: number) =>
      call.pickValues(vector, selection, pending(rows), out.vector, marks);
  if ("key" in source && source.implies !== undefined)
    return copy(batch.constant("i64", levelSpan(batch, source.implies)));
  const input = slots[0] ?? { tokens: context.columnOf("field" in source ? source.field : ""), kinds: 0, isCsv: false };
  const { tokens, kinds } = input;
  if (tokens.type === "timestamp" || (as === "message" && isLast && "field" in source)) return copy(tokens);
  const rowAt = (position: number): number => batch.kernels.memory.view.getUint32(selection + position * 4, true);
  if (as === "text" || as === "message") {
    const isTemplate = "key" in source && source.isTemplate === true;
    return (rows) => {
      const count = pending(rows);
      call.pickTexts(tokens.vector, kinds, selection, count, out.vector, marks);
      for (let at = 0; isTemplate && at < count; at += 1)
        if (batch.kernels.memory.bytes[marks + rowAt(at)] !== TOKEN_KIND.absent) target.templateRows.push(rowAt(at));
    };
  }
  if (as === "time") {
    const pickTimes = (rows: number): void => {
      const left = call.pickTimes(tokens.vector, kinds, selection, pending(rows), out.vector, marks);
      for (let at = 0; at < left; at += 1)
        setValue(batch, out, rowAt(at), timeOfText(tokenAt(batch, input, rowAt(at)).text));
    };
    const [digits, fractions] = ["key" in source ? source.fraction?.digits : undefined, slots[1]?.tokens];
    if (digits === undefined || fractions === undefined) return pickTimes;
    const listed = batch.shared("rows with a fraction", () => batch.newList());
    return (rows) => {
      const count = call.listPending(out.vector, batch.live, kindLists, slots.length, listed, rows);
      pickTimes(rows);
      call.addFractions(fractions.vector, digits, listed, count, out.vector);
    };
  }
  const { scale = "common" } = source;
  const cache = batch.shared(`levels ${scale} ${tokens.type}`, () => new LevelCache(batch));
  const isInteger = Number(tokens.type === "i64");
  return (rows) => {
    const count = pending(rows);
    const lookUp = (from: number): number =>
      call.pickLevels(tokens.vector, kinds, isInteger, cache.address, selection, from, count, out.vector);
    for (let at = lookUp(0); at < count; at = lookUp(at + 1)) {
      const { bytes, text } = tokenAt(batch, input, rowAt(at));
      setValue(batch, out, rowAt(at), cache.add(bytes, levelOfText(text, scale)) || null);
    }
  };
}

/** Returns the step that counts the rows whose candidates for the time are all invalid. */
function countTimesStep(
  context: FieldContext,
  field: string,
  sources: readonly Source[],
  { out, marks }: Target,
): Step {
  const { call, memory } = context.batch.kernels;
  const textOf = (source: Source): readonly Pick<Tokens, "tokens" | "kinds">[] => {
    if ("field" in source) return [{ tokens: context.columnOf(source.field), kinds: 0 }];
    const slots = source.inAnySpelling
      ? context.spellingSlots.get(normalizedName(source.key))
      : [context.keySlots.get(source.key)];
    return (slots ?? []).flatMap((slot) => (slot !== undefined && memory.bytes[slot.usedFlag] !== 0 ? slot : []));
  };
  const countMalformed = context.dropped.watch([field], () =>
    sources
      .flatMap(textOf)
      .filter(({ tokens }) => tokens.type === "string")
      .map(({ tokens, kinds }) => ({ tokens, kinds, cause: "type", mask: marks })),
  );
  return (rows, failures) => countMalformed(call.countUnpicked(out.vector, marks, rows), failures);
}

/** Returns the step that runs after all sources. */
function finishStep(context: FieldContext, as: PickDerivation["as"], { out, marks, templateRows }: Target): Step {
  const { call } = context.batch.kernels;
  if (as === "level") return () => undefined;
  const [slot] = context.keySlots.values();
  const tokens = { tokens: out, kinds: marks, isCsv: slot?.isCsv ?? false };
  const decode = conversionStep(context, tokens, { type: "string", hasByteArrays: as === "message" }, out);
  const [buffer, filled] = [context.newBuffer(), context.newBuffer()];
  return (rows) => {
    if (slot !== undefined) decode(rows, 0);
    if (as === "message") call.stripColors(out.vector, buffer.take(Number(call.stringBytes(out.vector, rows))), rows);
    if (templateRows.length > 0) fillTemplates(context, out, templateRows.splice(0), filled);
  };
}

/** Replaces the templates in some rows of `out` with their messages. */
function fillTemplates(context: FieldContext, out: Column, rows: readonly number[], buffer: ScratchBuffer): void {
  const { batch } = context;
  const textAt = (tokens: Column, row: number): string => tokenAt(batch, { tokens, kinds: 0, isCsv: false }, row).text;
  const records = context.columnOf(RECORD_TEXT);
  const messages = rows.flatMap((row) => {
    const text = fillTemplate(textAt(out, row), textAt(records, row));
    return text === null ? [] : { row, text };
  });
  let address = buffer.take(messages.reduce((sum, { text }) => sum + text.length, 0));
  const memory = Buffer.from(batch.kernels.memory.bytes.buffer);
  for (const { row, text } of messages) {
    setValue(batch, out, row, BigInt(address) | (BigInt(text.length) << 32n));
    address += memory.write(text, address, text.length, "latin1");
  }
}

/** Returns the bytes of a row's token, and its text as Latin-1. The token of an integer is its eight bytes. */
export function tokenAt(batch: Batch, { tokens, kinds, isCsv }: Tokens, row: number): { bytes: Buffer; text: string } {
  const { view, bytes: memory } = batch.kernels.memory;
  const cell =
    view.getUint32(tokens.vector + VECTOR.values, true) + row * view.getUint32(tokens.vector + VECTOR.stride, true);
  const isInteger = tokens.type === "i64";
  const [start, length] = isInteger ? [cell, 8] : [view.getUint32(cell, true), view.getUint32(cell + 4, true)];
  const bytes = Buffer.from(memory.buffer, start, length);
  if (isInteger) return { bytes, text: String(view.getBigInt64(cell, true)) };
  const kind = kinds !== 0 && memory[kinds + row] === TOKEN_KIND.escaped ? "escaped" : "text";
  return { bytes, text: textOfToken({ kind, text: bytes.toString("latin1") }, isCsv) };
}

/** Null leaves the row NULL. */
function setValue(batch: Batch, { vector }: Column, row: number, value: bigint | null): void {
  if (value === null) return;
  const { view, bytes } = batch.kernels.memory;
  view.setBigInt64(view.getUint32(vector + VECTOR.values, true) + row * 8, value, true);
  bytes[view.getUint32(vector + VECTOR.nulls, true) + row] = 0;
}
