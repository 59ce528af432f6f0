/** The files to which this process's output is redirected. Following one of them would repeat its lines forever. */

import { exactFstat, identityOf } from "./file-identity.js";

const STDOUT = 1;
const STDERR = 2;

/** Returns the identities of standard output and standard error, if they are regular files. */
export function ownOutputs(): ReadonlySet<string> {
  const streams = [exactFstat(STDOUT), exactFstat(STDERR)];
  return new Set(streams.filter((stats) => stats.isFile()).map(identityOf));
}
