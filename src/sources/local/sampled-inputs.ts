/** Samples large logs in small, evenly spaced pieces, for a quick estimate of their content. */

import { directiveOf, stepsOf } from "../../engine/front/formats.js";
import { copyOf, type InputFile } from "../model/source.js";

/** Smaller inputs are read in full just as quickly. */
const MIN_BYTES = 48 * 1024 * 1024;
const SAMPLE_BYTES = 8 * 1024 * 1024;
/** A visitor's requests are adjacent, so many small pieces are more representative than a few large ones. */
const PIECE_BYTES = 64 * 1024;
/**
 * Up to this many files, the sample includes both ends of each. With more, it includes those of the first and last
 * file.
 */
const MAX_ENDS = 64;
const END_BYTES = 4 * 1024;

export interface SampledInputs {
  readonly inputs: readonly InputFile[];
  /** The sampled fraction of all bytes, from 0 to 1. */
  readonly share: number;
}

interface Piece {
  readonly input: InputFile;
  readonly start: number;
  readonly end: number;
}

/** Pieces may start and end in mid-line. Returns undefined if sampling would not help. */
export function samplePieces(inputs: readonly InputFile[]): SampledInputs | undefined {
  const totalBytes = inputs.reduce((sum, { size = 0 }) => sum + size, 0);
  if (totalBytes < MIN_BYTES || !inputs.every(isSeekable)) return undefined;
  // A piece cannot span files.
  const pieceBytes = Math.min(PIECE_BYTES, totalBytes / inputs.length);
  const count = Math.ceil(SAMPLE_BYTES / pieceBytes);
  const offsetOf = (piece: number): number => (piece * (totalBytes - pieceBytes)) / (count - 1);
  const pieces = (inputs.length > MAX_ENDS ? [...inputs.slice(0, 1), ...inputs.slice(-1)] : inputs).flatMap(endsOf);
  let [before, next] = [0, 0];
  for (const input of inputs) {
    const { size = 0 } = input;
    for (; next < count && offsetOf(next) < before + size; next += 1) {
      const start = Math.max(0, Math.min(Math.floor(offsetOf(next) - before), size - PIECE_BYTES));
      pieces.push({ input, start, end: Math.min(size, start + PIECE_BYTES) });
    }
    before += size;
  }
  const found = withoutOverlaps(pieces);
  const sampledBytes = found.reduce((sum, { start, end }) => sum + end - start, 0);
  return { inputs: found.map(inputOf), share: sampledBytes / totalBytes };
}

/** Whether any line can be parsed without reading the lines before it. */
const isSeekable = ({ size, encoding, format }: InputFile): boolean =>
  size !== undefined && encoding === undefined && directiveOf(format) === undefined && stepsOf(format).length === 0;

const endsOf = (input: InputFile): readonly Piece[] => {
  const { size = 0 } = input;
  return [
    { input, start: 0, end: Math.min(size, END_BYTES) },
    { input, start: Math.max(0, size - END_BYTES), end: size },
  ];
};

/** Trims overlapping pieces. */
function withoutOverlaps(pieces: readonly Piece[]): readonly Piece[] {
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

function inputOf({ input, start, end }: Piece): InputFile {
  const { path, locator, versionPath = path } = input;
  const offset = locator.within?.start ?? 0;
  const within = { ...locator.within, start: offset + start, end: offset + end };
  return {
    ...copyOf(input),
    path: `${path}@${start}`,
    versionPath,
    locator: { ...locator, within },
    size: end - start,
  };
}
