/** Address types, and signatures shared by several kernels so that callers can choose among them at run time. */

/** A byte offset in kernel memory. */
export type Address = number;
/** The address of a column descriptor. */
export type VectorAddress = Address;

export type CompareKernel = (
  operator: number,
  left: VectorAddress,
  right: VectorAddress,
  out: VectorAddress,
  rows: number,
) => void;

export type PairKernel = (left: VectorAddress, right: VectorAddress, out: VectorAddress, rows: number) => void;

export type MergeKernel = (groups: Address, sources: Address, count: number, offset: number) => void;
