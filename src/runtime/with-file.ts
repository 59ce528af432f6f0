import { closeSync, type OpenMode, openSync } from "node:fs";

/** Passes a descriptor to a synchronous function, and closes it afterward. */
export function closing<Result>(descriptor: number, use: (descriptor: number) => Result): Result {
  try {
    return use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Like {@link closing}, but opens the file first. Throws a system error. */
export const withFile = <Result>(path: string, use: (descriptor: number) => Result, flags: OpenMode = "r"): Result =>
  closing(openSync(path, flags), use);
