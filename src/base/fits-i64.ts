/** Whether a signed 64-bit integer can hold the value. */
export const fitsI64 = (value: bigint): boolean => BigInt.asIntN(64, value) === value;
