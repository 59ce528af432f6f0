/** The flags that apply only to local inputs. Whether a command reads a cluster is known only once it opens them. */

import { printNotes } from "../output/result-notes.js";

interface LocalFlags {
  readonly threads?: number;
  readonly memory?: number;
  readonly ageIdentity?: string;
  readonly quiet?: boolean;
}

/** A command may open the cluster several times. */
const noted = new Set<string>();

/** For a command that reads a cluster. Prints one note for each of these flags that is given. */
export function noteLocalFlags(flags: LocalFlags): void {
  const values = { "--threads": flags.threads, "--memory": flags.memory, "--age-identity": flags.ageIdentity };
  for (const [flag, value] of Object.entries(values)) {
    if (value === undefined || flags.quiet === true || noted.has(flag)) continue;
    noted.add(flag);
    printNotes([`${flag} has no effect on a cluster's nodes; set it on logmr-node`]);
  }
}
