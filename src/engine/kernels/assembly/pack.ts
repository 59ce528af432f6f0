/** Encodes several columns as one string per row. See functions/scalar/packing.ts for the encoding. */

import { QUOTE } from "./ascii";
import { boolAt, f64At, i64At, isNull, setSpan, spanAddress, spanLength, Vector } from "./vector";
import { writeJson } from "./write-strings";
import { BOOL, DOUBLE, TEXT, writeByte, writeFixed, writeInteger, writeWord } from "./write-values";

/**
 * `columns` holds {u32 vector, u32 type} for each column. Strings must be valid UTF-8. `target` must hold 23 bytes per
 * value, one more per row, and six times the strings.
 */
export function packColumns(columns: usize, count: u32, live: usize, target: usize, out: Vector, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const start = top;
    if (load<u8>(live + row) != 0) {
      for (let index: usize = 0; index < usize(count); index++) {
        store<u8>(top, index == 0 ? 0x5b : 0x2c);
        const column = columns + (index << 3);
        top = writeCell(top + 1, changetype<Vector>(usize(load<u32>(column))), load<u32>(column, 4), row);
      }
      store<u8>(top++, 0x5d);
    }
    setSpan(out, row, start, top, 0);
  }
}

function writeCell(top: usize, column: Vector, type: u32, row: u32): usize {
  if (isNull(column, row) != 0) return writeWord(top, 0x6c6c756e, 4);
  if (type == BOOL) return writeFixed(top, i64(boolAt(column, row)), type, true);
  let value = i64At(column, row);
  if (type == TEXT) return writeJson(top, spanAddress(u64(value)), spanLength(u64(value)));
  if (type == DOUBLE) value = reinterpret<i64>(isNaN(f64At(column, row)) ? NaN : f64At(column, row) + 0.0);
  return writeByte(writeInteger(writeByte(top, QUOTE), value), QUOTE);
}
