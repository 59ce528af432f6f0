/** Small pieces of large logs, from their first line to their last, that tell quickly what is in all of them. */

import { directiveOf } from "../../engine/formats/changing-format.js";
import type { InputFile } from "./input-file.js";
import { formatOfInput, noteFormat } from "./input-format.js";

/** Of smaller logs all is read as quickly. */
const MIN_BYTES = 48 * 1024 * 1024;
const SAMPLE_BYTES = 8 * 1024 * 1024;
/** One visitor's requests stand together: many small pieces have fewer of them than a few large ones. */
const PIECE_BYTES = 64 * 1024;
/** Of so many files each shows its first and its last lines; of more, the first and the last do. */
const MAX_ENDS = 64;
const END_BYTES = 4 * 1024;

export interface SampledInputs {
  readonly inputs: readonly InputFile[];
  /** The part of all bytes that they have, 0 to 1. */
  readonly share: number;
}

interface Piece {
  readonly input: InputFile;
  readonly start: number;
  readonly end: number;
}

/** Lines are cut where pieces begin and end. `asked`: the format that somebody asked for. Undefined where it would not pay. */
export function sampleOf(inputs: readonly InputFile[], asked: string | undefined): SampledInputs | undefined {
  const totalBytes = inputs.reduce((sum, { size = 0 }) => sum + size, 0);
  if (totalBytes < MIN_BYTES || inputs.some((input) => !isPlain(input, asked))) return undefined;
  // A piece is of one file.
  const pieceBytes = Math.min(PIECE_BYTES, totalBytes / inputs.length);
  const count = Math.ceil(SAMPLE_BYTES / pieceBytes);
  const placeOf = (piece: number): number => (piece * (totalBytes - pieceBytes)) / (count - 1);
  const pieces = (inputs.length > MAX_ENDS ? [...inputs.slice(0, 1), ...inputs.slice(-1)] : inputs).flatMap(endsOf);
  let [before, next] = [0, 0];
  for (const input of inputs) {
    const { size = 0 } = input;
    for (; next < count && placeOf(next) < before + size; next += 1) {
      const start = Math.max(0, Math.min(Math.floor(placeOf(next) - before), size - PIECE_BYTES));
      pieces.push({ input, start, end: Math.min(size, start + PIECE_BYTES) });
    }
    before += size;
  }
  const found = distinct(pieces);
  const sampledBytes = found.reduce((sum, { start, end }) => sum + end - start, 0);
  return { inputs: found.map((piece) => inputOf(piece, asked)), share: sampledBytes / totalBytes };
}

/** Whether lines anywhere in it can be read without those before. */
const isPlain = (input: InputFile, asked: string | undefined): boolean =>
  input.size !== undefined &&
  input.encoding === undefined &&
  directiveOf(formatOfInput(input, input.mtimeMs, asked)) === undefined;

const endsOf = (input: InputFile): readonly Piece[] => {
  const { size = 0 } = input;
  return [
    { input, start: 0, end: Math.min(size, END_BYTES) },
    { input, start: Math.max(0, size - END_BYTES), end: size },
  ];
};

/** Cuts off what another piece has too. */
function distinct(pieces: readonly Piece[]): readonly Piece[] {
  const found: Piece[] = [];
  const order = new Map(pieces.map(({ input }, index) => [input, index]));
  const sorted = [...pieces].sort(
    (one, other) => (order.get(one.input) ?? 0) - (order.get(other.input) ?? 0) || one.start - other.start,
  );
  for (const piece of sorted) {
    const last = found.at(-1);
    const start = last?.input === piece.input ? Math.max(last.end, piece.start) : piece.start;
    if (start < piece.end) found.push({ ...piece, start });
  }
  return found;
}

function inputOf({ input, start, end }: Piece, asked: string | undefined): InputFile {
  const { path, locator, versionPath = path, mtimeMs } = input;
  const before = locator.within?.start ?? 0;
  const piece: InputFile = {
    path: `${path}@${start}`,
    versionPath,
    locator: { ...locator, within: { start: before + start, end: before + end } },
    size: end - start,
    mtimeMs,
    version: input.version,
    sample: input.sample,
    isSampleWhole: false,
  };
  noteFormat(piece, asked, formatOfInput(input, mtimeMs, asked));
  return piece;
}
