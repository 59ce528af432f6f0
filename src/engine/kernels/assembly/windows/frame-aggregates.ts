/**
 * Aggregates over window frames. Each row is added once and removed once, and the result is computed only when the frame has
 * changed, so once for a whole partition. Sums are exact until the final rounding, so removing a row adds no rounding error.
 */

import { addDouble, clearSum, EXACT_SUM_BYTES, ExactSum, roundedSum, roundedVariance } from "./exact-sums";
import { changeDistinct, clearDistinct, DistinctValues } from "./frame-distinct";
import { addCandidate, Candidates, clearCandidates, removeCandidate } from "./frame-extremes";
import { changeRanked, RankedValues, rankValues, valueOfRank } from "./frame-quantiles";
import { enterRow, moveFrame, partitionEnd, UNBOUNDED } from "./frames";
import { bitsAt, bitsOfOrdered, BOOL, DOUBLE, isNullAt, NO_ROW, STRING } from "./pages";
import { WindowCall, WindowFunction } from "./window-call";

/** The rows [start, end) that an aggregate has added. The function's own structure follows at OWN_STATE_AT. */
@unmanaged
class FrameState {
  /** The halves of a 128-bit sum of integers, which the host reads after an overflow. */
  low: i64;
  high: i64;
  /** The latest result: an integer, the bits of a double, or the row of a string. */
  result: i64;
  start: u32;
  end: u32;
  /** The number of values that are not NULL. */
  count: u32;
  nans: u32;
  infinities: u32;
  negativeInfinities: u32;
  isResultNull: bool;
}

const OWN_STATE_AT: usize = 64;

/** Returns the size of `WindowCall.state`. */
export function frameStateBytes(): usize {
  return OWN_STATE_AT + 2 * EXACT_SUM_BYTES;
}

@inline
function ownState<State>(call: WindowCall): State {
  return changetype<State>(call.state + OWN_STATE_AT);
}

@inline
function squaresOf(call: WindowCall): ExactSum {
  return changetype<ExactSum>(call.code == WindowFunction.SumDoubles ? 0 : call.state + OWN_STATE_AT + EXACT_SUM_BYTES);
}

@inline
function isExtreme(code: WindowFunction): bool {
  return code == WindowFunction.Min || code == WindowFunction.Max;
}

function startPartition(call: WindowCall, state: FrameState, row: u32): void {
  const code = call.code;
  state.start = state.end = row;
  state.low = state.high = 0;
  state.count = state.nans = state.infinities = state.negativeInfinities = 0;
  if (code >= WindowFunction.Median) rankValues(ownState<RankedValues>(call), call.value, row, partitionEnd(call.cursor));
  else if (code >= WindowFunction.SumDoubles) {
    clearSum(ownState<ExactSum>(call));
    if (code != WindowFunction.SumDoubles) clearSum(squaresOf(call));
  } else if (isExtreme(code)) clearCandidates(ownState<Candidates>(call));
  else if (code == WindowFunction.CountDistinct) clearDistinct(ownState<DistinctValues>(call));
}

/** Adds the value of a row, or removes it if `change` is -1. */
function changeFrame(call: WindowCall, state: FrameState, row: u32, change: i32): void {
  const code = call.code;
  const column = call.value;
  if (isNullAt(column, row)) return;
  state.count += change;
  if (code == WindowFunction.Count) return;
  if (code == WindowFunction.Sum) changeInteger(state, bitsAt(column, row), change);
  else if (code >= WindowFunction.Median) changeRanked(ownState<RankedValues>(call), row, change);
  else if (code >= WindowFunction.SumDoubles) changeDouble(call, state, bitsAt(column, row), change);
  else if (code == WindowFunction.CountDistinct) changeDistinct(ownState<DistinctValues>(call), column, row, change);
  else if (change < 0) removeCandidate(ownState<Candidates>(call), row);
  else addCandidate(ownState<Candidates>(call), column, row, code == WindowFunction.Min ? 1 : -1, call.cursor.start.kind != UNBOUNDED);
}

@inline
function changeInteger(state: FrameState, value: i64, change: i32): void {
  if (change > 0) {
    state.low += value;
    state.high += (value >> 63) + i64(u64(state.low) < u64(value));
  } else {
    state.high -= (value >> 63) + i64(u64(state.low) < u64(value));
    state.low -= value;
  }
}

@inline
function changeDouble(call: WindowCall, state: FrameState, bits: i64, change: i32): void {
  const value = reinterpret<f64>(bits);
  if (isFinite(value)) addDouble(ownState<ExactSum>(call), squaresOf(call), bits, change);
  else if (value > 0) state.infinities += change;
  else if (value < 0) state.negativeInfinities += change;
  else state.nans += change;
}

/** Follows `sumOf` and `DISPERSIONS` in functions/aggregates. */
function momentOf(call: WindowCall, state: FrameState): f64 {
  const code = call.code;
  const count = state.count;
  if ((state.nans | state.infinities | state.negativeInfinities) != 0) {
    if (code != WindowFunction.SumDoubles || state.nans != 0) return f64.NaN;
    return state.infinities == 0 ? -Infinity : state.negativeInfinities == 0 ? Infinity : f64.NaN;
  }
  if (code == WindowFunction.SumDoubles) return roundedSum(ownState<ExactSum>(call));
  if (count == 1) return 0;
  let variance = roundedVariance(ownState<ExactSum>(call), squaresOf(call), count);
  if (code >= WindowFunction.StddevPop) variance = (variance * f64(count - 1)) / f64(count);
  return code == WindowFunction.Stddev || code == WindowFunction.StddevPop ? sqrt(variance) : variance;
}

function numberOfRank(call: WindowCall, rank: f64): f64 {
  const bits = bitsOfOrdered(call.value, valueOfRank(ownState<RankedValues>(call), u32(rank)));
  return call.value.type == DOUBLE ? reinterpret<f64>(bits) : f64(bits);
}

/** Chooses ranks and rounds as the aggregates of the same names do. */
function quantileOf(call: WindowCall, count: f64, row: u32): i64 {
  const fraction = call.code == WindowFunction.Median ? 0.5 : reinterpret<f64>(bitsAt(call.second, row));
  if (call.code == WindowFunction.Quantile) {
    const rank = max(1.0, count - floor(count - count * fraction)) - 1;
    return bitsOfOrdered(call.value, valueOfRank(ownState<RankedValues>(call), u32(rank)));
  }
  const rank = (count - 1) * fraction;
  const weight = rank - floor(rank);
  const lower = numberOfRank(call, floor(rank));
  const upper = weight == 0 ? lower : numberOfRank(call, ceil(rank));
  if (lower == upper) return reinterpret<i64>(lower);
  return reinterpret<i64>(call.code == WindowFunction.Median ? lower + (upper - lower) * weight : lower * (1 - weight) + upper * weight);
}

function computeResult(call: WindowCall, state: FrameState, row: u32): void {
  const code = call.code;
  const isSample = code == WindowFunction.Stddev || code == WindowFunction.VarSamp;
  state.isResultNull = code > WindowFunction.CountDistinct && state.count <= u32(isSample);
  if (state.isResultNull) state.result = 0;
  else if (code == WindowFunction.Count) state.result = state.count;
  else if (code == WindowFunction.Sum) state.result = state.low;
  else if (code == WindowFunction.CountDistinct) state.result = ownState<DistinctValues>(call).count;
  else if (code >= WindowFunction.Median) state.result = quantileOf(call, f64(state.count), row);
  else if (code >= WindowFunction.SumDoubles) state.result = reinterpret<i64>(momentOf(call, state));
  else if (call.value.type == STRING) state.result = load<u32>(ownState<Candidates>(call).first, 8);
  else state.result = bitsOfOrdered(call.value, load<i64>(ownState<Candidates>(call).first));
}

/** Updates the result for the frame of the next row. Returns false if a sum exceeds 64 bits. */
@inline
function moveToRow(call: WindowCall, state: FrameState, row: u32): bool {
  const cursor = call.cursor;
  const isFirst = enterRow(cursor, row);
  if (isFirst) startPartition(call, state, row);
  moveFrame(cursor, row);
  // An empty frame may start after the last row that was added.
  const end = cursor.end.place;
  const start = min(cursor.start.place, end);
  if (!isFirst && state.end >= end && state.start >= start) return true;
  while (state.end < end) changeFrame(call, state, state.end++, 1);
  while (state.start < start) changeFrame(call, state, state.start++, -1);
  if (state.high != state.low >> 63) return false;
  computeResult(call, state, row);
  return true;
}

/**
 * Computes an aggregate for the rows [from, from + count). Successive calls must pass successive rows. Returns false if a sum
 * exceeds 64 bits.
 */
export function aggregateWindowRows(call: WindowCall, from: u32, count: u32): bool {
  const cursor = call.cursor;
  const state = changetype<FrameState>(call.state);
  const selectsRows = isExtreme(call.code) && call.value.type == STRING;
  const isBool = isExtreme(call.code) && call.value.type == BOOL;
  const isWholePartition = cursor.start.kind == UNBOUNDED && cursor.end.kind == UNBOUNDED;
  for (let index: u32 = 0; index < count; index++) {
    const row = from + index;
    if ((!isWholePartition || row >= state.end) && !moveToRow(call, state, row)) return false;
    if (selectsRows) store<u32>(call.values + (index << 2), state.isResultNull ? NO_ROW : u32(state.result));
    else if (isBool) store<u8>(call.values + index, u8(state.result));
    else store<i64>(call.values + (index << 3), state.result);
    store<u8>(call.nulls + index, u8(state.isResultNull));
  }
  if (cursor.start.kind != UNBOUNDED) call.firstNeededRow = state.start;
  else call.firstNeededRow = selectsRows && !state.isResultNull ? u32(state.result) : state.end;
  return true;
}
