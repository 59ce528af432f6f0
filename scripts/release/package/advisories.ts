/** Selects the advisories that affect shipped code from the output of `npm audit --json`. */

import { ScriptError } from "../../command-line.js";

export interface Advisory {
  /** The affected package. */
  readonly name: string;
  readonly severity: "info" | "low" | "moderate" | "high" | "critical";
  readonly title: string;
  readonly url: string;
}

interface Vulnerability {
  /** A string names a vulnerable dependency, which has an entry of its own. */
  readonly via: readonly (Advisory | string)[];
  /** The directories of the affected versions, such as `node_modules/yaml`. */
  readonly nodes: readonly string[];
}

/** Returns the advisories of the packages in `directories`. Throws a {@link ScriptError} unless `output` is a report. */
export function advisoriesOf(output: string, directories: readonly string[]): readonly Advisory[] {
  const report = output.trimStart().startsWith("{") ? JSON.parse(output) : {};
  if (report.auditReportVersion !== 2) {
    throw new ScriptError(`npm audit gave no report. Check that the registry supports audits.\n${output}`);
  }
  return Object.values<Vulnerability>(report.vulnerabilities)
    .filter(({ nodes }) => nodes.some((directory) => directories.includes(directory)))
    .flatMap(({ via }) => via.filter((cause) => typeof cause !== "string"));
}
