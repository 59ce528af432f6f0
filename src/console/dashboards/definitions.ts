/** Validates the dashboards and views that a request has as JSON. */

import { dashboardsYaml, type ParseOptions, parseDashboards } from "../../analysis/dashboards/parse-dashboards.js";
import { YamlError } from "../../base/yaml-file.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import type { Definitions, SavedKind } from "../../job/dashboard.js";

/** Throws a {@link CommandError} with the cause of the first mistake. */
export function definitionOf<Kind extends SavedKind>(
  kind: Kind,
  json: object,
  options: ParseOptions,
): Definitions[Kind] {
  const definition: object = JSON.parse(JSON.stringify(json), (_, value: unknown) => value ?? undefined);
  try {
    const [item] = parseDashboards(kind, dashboardsYaml([{ kind, definition }]), options);
    return item?.definition as Definitions[Kind];
  } catch (error) {
    throw error instanceof YamlError ? new CommandError(EXIT.usage, error.problem) : error;
  }
}
