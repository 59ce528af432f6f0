/** Builds minimal tar archives for tests. */

interface Entry {
  readonly name: string;
  readonly text?: string | Uint8Array;
  /** `0` a file, `1` and `2` links, `5` a directory, `x` attributes, `L` a long name. */
  readonly type?: string;
}

const BLOCK_BYTES = 512;

function headerOf({ name, type = "0" }: Entry, bytes: number): Buffer {
  const header = Buffer.alloc(BLOCK_BYTES);
  header.write(name, 0, 100);
  header.write("0000644\0", 100);
  header.write(`${bytes.toString(8).padStart(11, "0")} `, 124);
  header.write("14700000000 ", 136);
  header.write("        ", 148);
  header.write(type, 156);
  header.write("ustar\x0000", 257);
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.write(`${sum.toString(8).padStart(6, "0")}\0 `, 148);
  return header;
}

export function tarOf(entries: readonly Entry[]): Buffer {
  const parts = entries.flatMap((entry) => {
    const text = Buffer.from(entry.text ?? "");
    return [headerOf(entry, text.length), text, Buffer.alloc(-text.length & (BLOCK_BYTES - 1))];
  });
  return Buffer.concat([...parts, Buffer.alloc(2 * BLOCK_BYTES)]);
}
