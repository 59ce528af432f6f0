/** Reuses large temporary buffers. A node maps each new one from the system, and pays a page fault for every 4 KiB of it. */

const MAX_IDLE = 4;

export class BufferPool {
  readonly #bytes: number;
  readonly #idle: Buffer[] = [];

  constructor(bytes: number) {
    this.#bytes = bytes;
  }

  /** Lends `use` a buffer with arbitrary content. Its result must not refer to the buffer. */
  async lend<Result>(use: (buffer: Buffer) => Promise<Result>): Promise<Result> {
    const buffer = this.#idle.pop() ?? Buffer.allocUnsafeSlow(this.#bytes);
    const result = await use(buffer);
    if (this.#idle.length < MAX_IDLE) this.#idle.push(buffer);
    return result;
  }
}
