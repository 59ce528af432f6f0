/** The check of the CPU, which loads no kernel. */

export { hasSimd, UnsupportedCpuError } from "../kernels/simd-support.js";
