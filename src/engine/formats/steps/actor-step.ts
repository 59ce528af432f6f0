/** Compiles the search for a client or a user in a message. */

import type { Batch } from "../../batches/batch.js";
import type { Step } from "../../batches/step.js";
import { ACTOR_WORD_SLOTS } from "../../kernels/kernel-constants.js";
import { actorWords } from "../model/actor-words.js";
import type { Derived, FieldContext } from "./field-context.js";

/** Stores a hash table with linear probing. A slot has the address of a word (u32), its length (u16) and its roles (u16). */
function storeActorWords(batch: Batch, words: ReadonlyMap<string, number>): number {
  const slots = new Array<number>(2 * ACTOR_WORD_SLOTS).fill(0);
  let address: number = batch.storeBytes(Buffer.from([...words.keys()].join("")));
  for (const [word, roles] of words) {
    let slot = Buffer.from(word).reduce((hash, byte) => (hash * 31 + byte) % ACTOR_WORD_SLOTS, 0);
    while (slots[2 * slot] !== 0) slot = (slot + 1) % ACTOR_WORD_SLOTS;
    slots.splice(2 * slot, 2, address, word.length + roles * 2 ** 16);
    address += word.length;
  }
  return batch.storeWords(slots);
}

/** Returns the address of the table, which is stored once per batch. */
export const actorWordsOf = (batch: Batch): number =>
  batch.shared("actor words", () => storeActorWords(batch, actorWords()));

export function actorStep(context: FieldContext, { kind, from, field }: Derived<"client" | "user">): Step {
  const { batch } = context;
  const words = actorWordsOf(batch);
  const [text, out] = [context.columnOf(from).vector, context.newColumn(field, "string").vector];
  const { call } = batch.kernels;
  if (kind === "user") return (rows) => call.findUsers(text, batch.live, words, out, rows);
  return (rows) => call.findClients(text, batch.live, words, out, rows);
}
