/**
 * Descriptor of a batch column. The host writes it. A stride of 0 makes the column
 * constant. A value takes 8 bytes (i64, f64, timestamp or string span) or 1 byte (boolean, 0 or 1). `nulls` holds one
 * byte per row, 1 for NULL. The value of a NULL row is unspecified, but its span never points outside memory.
 * @shared VECTOR
 */
@unmanaged
export class Vector {
  values: usize;
  stride: usize;
  nulls: usize;
  nullStride: usize;
}

/** The cursor of a line on which an operation has failed. */
export const FAILED: u32 = 0xffffffff;

@inline
export function isNull(vector: Vector, row: u32): u32 {
  return load<u8>(vector.nulls + row * vector.nullStride);
}

@inline
export function i64At(vector: Vector, row: u32): i64 {
  return load<i64>(vector.values + row * vector.stride);
}

@inline
export function f64At(vector: Vector, row: u32): f64 {
  return load<f64>(vector.values + row * vector.stride);
}

@inline
export function boolAt(vector: Vector, row: u32): u32 {
  return load<u8>(vector.values + row * vector.stride);
}

/**
 * Loads 16 one-byte rows (booleans or null flags). `row` must be a multiple of 16. The load may pass the last row, but
 * stays within the batch's capacity.
 */
@inline
export function bytesAt(first: usize, stride: usize, row: u32): v128 {
  return stride != 0 ? v128.load(first + row) : v128.load_splat<u8>(first);
}

/** Loads two 8-byte rows. `row` must be even. */
@inline
export function pairAt(first: usize, stride: usize, row: u32): v128 {
  return stride != 0 ? v128.load(first + (row << 3)) : v128.load_splat<u64>(first);
}

/** Returns 1 in each of 16 lanes where the boolean is true and not NULL, and 0 elsewhere. */
@inline
export function truthsAt(column: Vector, row: u32): v128 {
  const isPresent = i8x16.eq(bytesAt(column.nulls, column.nullStride, row), i8x16.splat(0));
  return v128.and(bytesAt(column.values, column.stride, row), isPresent);
}

@inline
export function nullsAt(column: Vector, row: u32): v128 {
  return bytesAt(column.nulls, column.nullStride, row);
}

/** Copies a column's null flags to `out`. */
@inline
export function copyNulls(column: Vector, out: Vector, rows: u32): void {
  if (column.nullStride != 0) memory.copy(out.nulls, column.nulls, rows);
  else memory.fill(out.nulls, load<u8>(column.nulls), rows);
}

/** Sets `out` to NULL wherever either column is NULL. */
export function joinNulls(left: Vector, right: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row += 16) {
    v128.store(out.nulls + row, v128.or(nullsAt(left, row), nullsAt(right, row)));
  }
}

/** Packs a string span: the address in the low half, and the byte length in the high half. */
@inline
export function spanOf(address: usize, length: u32): u64 {
  return u64(address) | (u64(length) << 32);
}

@inline
export function spanAddress(span: u64): usize {
  return usize(u32(span));
}

@inline
export function spanLength(span: u64): u32 {
  return u32(span >> 32);
}

@inline
export function setNull(vector: Vector, row: u32, flag: u32): void {
  store<u8>(vector.nulls + row * vector.nullStride, flag);
}

@inline
export function setI64(vector: Vector, row: u32, value: i64): void {
  store<i64>(vector.values + row * vector.stride, value);
}

@inline
export function setF64(vector: Vector, row: u32, value: f64): void {
  store<f64>(vector.values + row * vector.stride, value);
}

@inline
export function setBool(vector: Vector, row: u32, value: u32): void {
  store<u8>(vector.values + row * vector.stride, value);
}

/** Stores the string [start, end) in a column that is not constant. */
@inline
export function setText(out: Vector, row: u32, start: usize, end: usize): void {
  store<u64>(out.values + (row << 3), spanOf(start, u32(end - start)));
  store<u8>(out.nulls + row, 0);
}

/** Stores the string [start, end) with a NULL flag. */
@inline
export function setSpan(vector: Vector, row: u32, start: usize, end: usize, flag: u32): void {
  setI64(vector, row, spanOf(start, u32(end - start)));
  setNull(vector, row, flag);
}

/** Stores the string [start, end), or NULL for a lone `-`, which marks a missing value in access logs. */
@inline
export function setToken(vector: Vector, row: u32, start: usize, end: usize): void {
  setI64(vector, row, spanOf(start, u32(end - start)));
  setNull(vector, row, u32(end - start == 1) & u32(load<u8>(start) == 0x2d));
}

@inline
export function setNoToken(vector: Vector, row: u32): void {
  setI64(vector, row, 0);
  setNull(vector, row, 1);
}

/** Returns a mask of the low `count` (0 to 8) bytes of a word. */
@inline
export function lowBytes(count: u32): u64 {
  return count == 0 ? 0 : ~(<u64>0) >> (64 - (u64(count) << 3));
}
