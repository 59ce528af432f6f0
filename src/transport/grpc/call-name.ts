/** Shortens `/logmr.v1.Jobs/Submit` to `Jobs.Submit`. */
export const callName = (path: string): string => path.slice(path.lastIndexOf(".") + 1).replace("/", ".");
