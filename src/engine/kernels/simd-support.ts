/** Detects a CPU on which Node.js cannot run WebAssembly SIMD, which all kernels use. */

const HEADER = [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0];
/** A type section with `(func (result v128))`. */
const VECTOR_TYPE = [1, 5, 1, 0x60, 0, 1, 0x7b];
/** A function section and a code section, with a body of `i32.const 0; i8x16.splat`. */
const VECTOR_FUNCTION = [3, 2, 1, 0, 10, 8, 1, 6, 0, 0x41, 0, 0xfd, 0x0f, 0x0b];

export const hasSimd = (): boolean =>
  WebAssembly.validate(new Uint8Array([...HEADER, ...VECTOR_TYPE, ...VECTOR_FUNCTION]));

export class UnsupportedCpuError extends Error {
  constructor(cause?: unknown) {
    super(
      "this CPU lacks the vector instructions that logmr needs: SSE4.1 on x64. " +
        'In a virtual machine, choose the CPU model "host" or "x86-64-v2" instead of qemu64 or kvm64',
      { cause },
    );
    this.name = "UnsupportedCpuError";
  }
}
