/**
 * Records each thread's current chunk in a small file, which identifies the suspects after a process crash. The file is
 * written before each chunk and never synced: the OS keeps the writes of a crashed process, and a power failure is not
 * caused by a chunk. The file has a fixed size, so it still works on a full disk.
 */

import { existsSync, openSync, readFileSync, writeFileSync, writeSync } from "node:fs";
import { orElse } from "../../base/or-else.js";
import { dataKey, decryptValue, encryptValue, VALUE_OVERHEAD_BYTES } from "../../runtime/encryption.js";
import type { Piece } from "./piece.js";

const SLOT_BYTES = 1024;
/** Longer file names are truncated. Only the ID is needed to identify a chunk. */
const MAX_NAME = 400;
/** The name under which notes are encrypted. */
const NOTE = "attempt";
const NOTHING = Buffer.alloc(SLOT_BYTES);

/** The location of one thread's note. */
export interface NoteSlot {
  readonly path: string;
  readonly slot: number;
}

export class AttemptNotes {
  readonly path: string;
  /** The chunks that the previous process was scanning when it crashed. */
  readonly suspects: readonly Piece[];
  readonly #slots: number;

  /** Loads and clears the previous process's notes. Throws a system error if the file cannot be written. */
  constructor(path: string, slots: number) {
    this.path = path;
    this.#slots = slots;
    this.suspects = existsSync(path) ? readSlots(readFileSync(path)) : [];
    this.clear();
  }

  slot(slot: number): NoteSlot {
    return { path: this.path, slot };
  }

  /** Marks all threads as idle. Called on graceful shutdown. */
  clear(): void {
    writeFileSync(this.path, Buffer.alloc(this.#slots * SLOT_BYTES), { mode: 0o600 });
  }
}

function readSlots(bytes: Buffer): readonly Piece[] {
  const pieces: Piece[] = [];
  for (let start = 0; start < bytes.length; start += SLOT_BYTES) {
    const note = decryptValue(dataKey(), NOTE, bytes.subarray(start, start + SLOT_BYTES));
    const text = note?.toString("utf8").replace(/\0+$/, "") ?? "";
    const piece = text === "" ? undefined : parsePiece(text);
    if (piece !== undefined) pieces.push(piece);
  }
  return pieces;
}

/** Returns undefined for a torn write. */
function parsePiece(text: string): Piece | undefined {
  const { id, file, start, end } = orElse<Partial<Piece> | null>(() => JSON.parse(text), null) ?? {};
  const isPiece = typeof id === "string" && typeof file === "string";
  return isPiece ? { id, file, start: Number(start), end: Number(end) } : undefined;
}

/** Writes one thread's notes, one per chunk. Write errors are ignored and the scan continues. */
export class NoteWriter {
  readonly #path: string;
  readonly #position: number;
  #descriptor: number | undefined;

  constructor({ path, slot }: NoteSlot) {
    this.#path = path;
    this.#position = slot * SLOT_BYTES;
  }

  begin(piece: Piece): void {
    const key = dataKey();
    const note = Buffer.alloc(key === undefined ? SLOT_BYTES : SLOT_BYTES - VALUE_OVERHEAD_BYTES);
    note.write(JSON.stringify({ ...piece, file: piece.file.slice(0, MAX_NAME) }));
    this.#write(encryptValue(key, NOTE, note));
  }

  end(): void {
    this.#write(NOTHING);
  }

  #write(note: Uint8Array): void {
    try {
      this.#descriptor ??= openSync(this.#path, "r+");
      writeSync(this.#descriptor, note, 0, SLOT_BYTES, this.#position);
    } catch {
      // A disk error or a deleted file affects only crash attribution, not the result.
    }
  }
}
