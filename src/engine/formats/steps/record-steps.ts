/** Compiles JSON, logfmt and CSV parsing. One kernel splits a line into tokens, and others convert them to values. */

import { groupBy } from "../../../base/group-by.js";
import type { Column } from "../../batches/batch.js";
import type { OperationSteps, Step } from "../../batches/step.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { KEY_GRAPH, RECORD_NONE } from "../../kernels/layout.js";
import { delimiterCode, hasBlanks, pathKey } from "../lines/tokens.js";
import { recordFieldsOf } from "../model/field-dependencies.js";
import type { RecordField, RecordOperation } from "../model/format.js";
import { normalizedName, pathsOf } from "../model/pick.js";
import { conversionStep } from "./conversion-step.js";
import type { FieldContext, KeySlot, KeyWatcher, Take } from "./field-context.js";
import { spellingTrie } from "./key-spellings.js";
import { typeCheckStep } from "./type-checks.js";

/** The buffers that receive the tokens of a needed field or key. */
interface Slot {
  /** Undefined for a key that only picks read. The kernel ignores such a slot until a record has the key. */
  readonly field?: RecordField;
  readonly tokens: Column;
  readonly kinds: Address;
}

export function recordSteps(context: FieldContext, operation: RecordOperation): OperationSteps {
  const { batch, needed } = context;
  const slots = recordFieldsOf(operation)
    .filter(({ field, isRequired }) => isRequired === true || needed.has(field))
    .map((field) => ({ field, tokens: batch.newColumn("string"), kinds: context.allocateKinds() }));
  const takeRecord = recordKernel(context, operation, slots);
  const early: ((rows: number) => number)[] = [];
  const late: Step[] = [];
  for (const { field, tokens, kinds } of slots) {
    const out = context.newColumn(field.field, field.conversion.type);
    const source = { tokens, kinds, isCsv: operation.kind === "csv" };
    const convert = conversionStep(context, source, field.conversion, out);
    if (field.isRequired !== true) {
      const checkType = typeCheckStep(batch, field.field, field.guessed, source);
      const countMalformed = context.dropped.watch([field.field], () => [{ tokens, kinds, cause: "type" }]);
      late.push((rows, failures) => {
        countMalformed(convert(rows, batch.live), failures);
        checkType(rows, failures);
      });
      continue;
    }
    early.push((rows) => {
      convert(rows, 0);
      return batch.kernels.call.requireValues(batch.lines, rows, out.vector);
    });
  }
  const unlisted = unlistedKeysOf(context, operation);
  if (unlisted !== undefined) late.push((rows) => unlisted.markRows(rows));
  return {
    take: (rows) => {
      unlisted?.saveRecords(rows);
      return early.reduce((failed, step) => failed + step(rows), takeRecord(rows));
    },
    late,
  };
}

/** A wrapper such as Docker's is JSON too, but its keys are not those of the record. */
const unlistedKeysOf = ({ picked }: FieldContext, operation: RecordOperation): KeyWatcher | undefined =>
  picked.operation === operation ? picked.unlisted : undefined;

function recordKernel(context: FieldContext, operation: RecordOperation, fieldSlots: readonly Slot[]): Take {
  const { batch } = context;
  const { call } = batch.kernels;
  const { keys, spellings, ...needed } = withPickedKeys(context, operation, fieldSlots);
  const unlisted = unlistedKeysOf(context, operation);
  const { slots, paths, otherSlot, watched } = withOtherKeys(context, needed, unlisted);
  const graph = operation.kind === "csv" ? NO_GRAPH : storeKeyGraph(context);
  const trie = spellings.size === 0 ? 0 : batch.storeWords(spellingTrie(spellings));
  const program = storeProgram(context, { slots, paths, otherSlot }, graph, trie);
  const firstSlot = batch.kernels.memory.view.getUint32(program + PROGRAM_SLOTS_OFFSET, true);
  const keySlots = slots.map((slot, index): KeySlot => {
    return { ...slot, isCsv: operation.kind === "csv", usedFlag: firstSlot + index * SLOT_BYTES + SLOT_USED_OFFSET };
  });
  unlisted?.watch(watched.flatMap((index) => keySlots[index] ?? []));
  for (const [key, index] of keys) if (keySlots[index] !== undefined) context.keySlots.set(key, keySlots[index]);
  // A spelling that has a slot of its own does not reach that of its name.
  const exact = groupBy(spellings.size === 0 ? [] : needed.paths, ({ path }) => normalizedName(path.join("")));
  for (const [name, index] of spellings) {
    const indexes = new Set([...(exact.get(name) ?? []).map(({ slot }) => slot), index]);
    context.spellingSlots.set(
      name,
      [...indexes].flatMap((one) => keySlots[one] ?? []),
    );
  }
  if (operation.kind === "csv") {
    const order = operation.columns.map((column) => slots.findIndex(({ field }) => field === column));
    const slotOfColumn = batch.storeWords(order.map((slot) => (slot < 0 ? RECORD_NONE : slot)));
    const texts = [operation.header, ...(operation.others ?? [])];
    const others = texts.map((text) => batch.storeSpans([new TextEncoder().encode(text)]));
    const delimiter = delimiterCode(operation.delimiter, hasBlanks(operation));
    const { length } = operation.columns;
    return (rows) => {
      for (const text of others) call.ignoreMatchingLines(batch.lines, rows, text, context.ignored);
      return call.takeCsv(batch.lines, rows, delimiter, operation.fewest ?? length, length, slotOfColumn, program);
    };
  }
  const take = operation.kind === "json" ? call.takeJson : call.takeLogfmt;
  return (rows) => take(batch.lines, rows, program);
}

const NO_GRAPH = 0;
/** Keep in sync with `RecordProgram` and `Slot` in assembly/records.ts. */
const PROGRAM_SLOTS_OFFSET = 8;
const SLOT_BYTES = 12;
const SLOT_USED_OFFSET = 8;

/** Allocates an empty `KeyGraph` (assembly/key-graph.ts). */
function storeKeyGraph({ batch }: FieldContext): Address {
  const { call, memory } = batch.kernels;
  const { address } = memory.allocate(KEY_GRAPH.sizeBytes);
  call.clearMemory(address, KEY_GRAPH.headerBytes);
  return address;
}

type SlotIndexes = ReadonlyMap<string, number>;

interface NeededPath {
  readonly path: readonly string[];
  readonly slot: number;
}

/**
 * Returns the slots and paths of the needed fields and of the keys that picks read, with the slot index of each such key,
 * and of each normalized name for its other spellings.
 * A path has only one slot, so a key shares the slot of a field that reads it.
 */
function withPickedKeys(
  context: FieldContext,
  operation: RecordOperation,
  fieldSlots: readonly Slot[],
): { slots: readonly Slot[]; paths: readonly NeededPath[]; keys: SlotIndexes; spellings: SlotIndexes } {
  const { batch, picked } = context;
  const slots = [...fieldSlots];
  const paths = (operation.kind === "csv" ? [] : operation.fields).flatMap((keyed) => {
    const slot = slots.findIndex(({ field }) => field === keyed);
    return slot < 0 ? [] : [keyed.path, ...(keyed.others ?? [])].map((path): NeededPath => ({ path, slot }));
  });
  const slotOfPath = new Map(paths.map(({ path, slot }) => [pathKey(path), slot]));
  const buffersOf = (key: string): Slot =>
    batch.shared(`tokens of ${key}`, () => ({ tokens: batch.newColumn("string"), kinds: context.allocateKinds() }));
  const keys = new Map<string, number>();
  for (const key of picked.operation === operation ? picked.keys : []) {
    if (operation.kind === "csv") {
      const field = operation.columns.find((column) => column?.field === key);
      const slot = slots.findIndex((known) => known.field === field);
      if (field) keys.set(key, slot >= 0 ? slot : slots.push({ ...buffersOf(key), field }) - 1);
      continue;
    }
    const own = operation.kind === "json" ? pathsOf(key) : [[key]];
    const shared = own.map((path) => slotOfPath.get(pathKey(path))).find((slot) => slot !== undefined);
    const slot = shared ?? slots.push(buffersOf(key)) - 1;
    for (const path of own) if (!slotOfPath.has(pathKey(path))) paths.push({ path, slot });
    keys.set(key, slot);
  }
  const spelled = picked.operation === operation ? [...picked.spelled] : [];
  const spellings = new Map(spelled.map((name) => [name, slots.push(buffersOf(`${name} in any spelling`)) - 1]));
  return { slots, paths, keys, spellings };
}

/** Where the parser puts the value of each key. */
interface SlotLayout {
  readonly slots: readonly Slot[];
  readonly paths: readonly NeededPath[];
  /** The slot of all other keys, or `RECORD_NONE`. */
  readonly otherSlot: number;
}

/**
 * If the scan looks for unlisted keys, adds one slot for them, and one that discards the listed keys which are not needed.
 * `watched` are the slots that only unlisted keys reach, which include some of the slots of picks.
 */
function withOtherKeys(
  context: FieldContext,
  { slots, paths }: Omit<SlotLayout, "otherSlot">,
  unlisted: KeyWatcher | undefined,
): SlotLayout & { readonly watched: readonly number[] } {
  if (unlisted === undefined) return { slots, paths, otherSlot: RECORD_NONE, watched: [] };
  const newSlot = (): Slot => ({ tokens: context.batch.newColumn("string"), kinds: context.allocateKinds() });
  const all = [...slots, newSlot(), newSlot()];
  const [discarding, otherSlot] = [slots.length, slots.length + 1];
  const slotOfPath = new Map(paths.map(({ path, slot }) => [pathKey(path), slot]));
  const listed = unlisted.listed.map((path) => ({ path, slot: slotOfPath.get(pathKey(path)) ?? discarding }));
  const taken = new Set([discarding, ...listed.map(({ slot }) => slot)]);
  const watched = all.flatMap(({ field }, index) => (field === undefined && !taken.has(index) ? index : []));
  return { slots: all, paths: [...paths, ...listed], otherSlot, watched };
}

/** An object that contains needed keys. */
interface KeyNode {
  readonly keys: Map<string, { slot: number; child: KeyNode | undefined }>;
}

/** Stores the `RecordProgram` structure in assembly/records.ts. */
function storeProgram(
  context: FieldContext,
  { slots, paths, otherSlot }: SlotLayout,
  graph: Address,
  trie: Address,
): Address {
  const { batch } = context;
  const root: KeyNode = { keys: new Map() };
  const nodes: KeyNode[] = [root];
  for (const { path, slot } of paths) {
    let node = root;
    for (const [index, key] of path.entries()) {
      const entry = node.keys.get(key) ?? { slot: RECORD_NONE, child: undefined };
      node.keys.set(key, entry);
      if (index === path.length - 1) {
        entry.slot = slot;
      } else {
        const child = entry.child ?? { keys: new Map() };
        if (entry.child === undefined) nodes.push(child);
        entry.child = child;
        node = child;
      }
    }
  }
  const entryWords: number[] = [];
  const nodeWords: number[] = [];
  for (const node of nodes) {
    nodeWords.push(entryWords.length / 4, node.keys.size, 0);
    for (const [key, { slot, child }] of node.keys) {
      const bytes = Buffer.from(key);
      const childIndex = child === undefined ? RECORD_NONE : nodes.indexOf(child);
      entryWords.push(batch.storeBytes(bytes), bytes.length, slot, childIndex);
    }
  }
  const stored = batch.storeWords(slots.flatMap(({ tokens, kinds, field }) => [tokens.vector, kinds, field ? 1 : 0]));
  // The slots of fields come first and start out used. The kernel overwrites the rest of the list as keys appear.
  const used = batch.storeWords(slots.map((_, index) => stored + index * SLOT_BYTES));
  const usedCount = slots.filter(({ field }) => field !== undefined).length;
  return batch.storeWords([
    batch.storeWords(nodeWords),
    batch.storeWords(entryWords),
    stored,
    used,
    usedCount,
    graph,
    trie,
    Number(context.picked.readsSingleQuotes),
    otherSlot,
  ]);
}
