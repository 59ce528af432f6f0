/** The routes for dashboards and saved views. `model.ts` has their requests and responses. */

import { sourcesOfItem } from "../../analysis/dashboards/panel-sql.js";
import { dashboardsYaml, parseDashboards } from "../../analysis/dashboards/parse-dashboards.js";
import { compare } from "../../base/compare.js";
import type { SavedStore } from "../../client/dashboards/saved-store.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { openSavedStore } from "../../client/open-saved-store.js";
import { withReachableLogs } from "../../client/search/search-logs.js";
import type { Item, Saved, SavedKind } from "../../job/dashboard.js";
import { findItem, type ItemName, nameOfItem } from "../../job/saved-changes.js";
import { failureOf, HttpError } from "../../service/failure.js";
import { object, required, text } from "../../service/parameters.js";
import { jsonRoute, type Route } from "../../service/route.js";
import { confinementOf, inputsOf, optionsOf, type Scope } from "../../service/scope.js";
import { permitsSource } from "../../sources/model/confinement.js";
import { automaticDashboard } from "./automatic.js";
import { definitionOf } from "./definitions.js";
import type { AutomaticDashboard, SavedItem, SavedList, SaveResponse } from "./model.js";
import { inputsNamed } from "./named-inputs.js";
import { panelsRoute } from "./panels-route.js";

const storeOf = ({ dashboards, cluster }: Scope): Promise<SavedStore> =>
  openSavedStore({ file: dashboards, node: cluster?.addresses.join(), isLocal: cluster === undefined });

/** A console for some sources of a cluster has only the items that read nothing else. */
function isInScope(scope: Scope, item: Item): boolean {
  if (scope.cluster === undefined || scope.inputs.length === 0) return true;
  const sources = sourcesOfItem(item);
  const limits = confinementOf(scope);
  return sources !== "all" && sources.every((name) => permitsSource(limits, name.includes(":") ? name : `${name}:`));
}

/** Throws an {@link HttpError} if an item with this name is stored, but the console does not show it. */
async function checkStored(scope: Scope, store: SavedStore, name: ItemName): Promise<void> {
  if (scope.cluster === undefined || scope.inputs.length === 0) return;
  const stored = findItem(await store.list(), name);
  if (stored !== undefined && !isInScope(scope, stored)) throw outOfScope(name);
}

const outOfScope = ({ kind, name }: ItemName): HttpError =>
  new HttpError({
    status: 403,
    code: "forbidden",
    message: `the ${kind} ${name} reads sources that are not among the inputs of this console; name its "sources"`,
  });

const withYaml = <Kind extends SavedKind>(saved: Saved<Kind>): SavedItem<Kind> => ({
  ...saved,
  yaml: dashboardsYaml([saved]),
});

const listRoute = jsonRoute({
  name: "dashboards",
  summary: "List the dashboards and the saved views, and the sources that have an automatic dashboard.",
  body: {},
  isQuick: true,
  async run(_body, scope): Promise<SavedList> {
    const store = await storeOf(scope);
    let problem: string | null = null;
    const stored = await store.list().catch((error: unknown) => {
      problem = failureOf(error).message;
      return [];
    });
    const ofKind = <Kind extends SavedKind>(kind: Kind): readonly SavedItem<Kind>[] =>
      stored
        .flatMap((saved) => (saved.kind === kind && isInScope(scope, saved) ? [saved as Saved<Kind>] : []))
        .sort((left, right) => compare(left.definition.name, right.definition.name))
        .map(withYaml<Kind>);
    const automatic = inputsOf(scope).map((input) => (scope.cluster === undefined ? input : input.replace(/:$/, "")));
    return { dashboards: ofKind("dashboard"), views: ofKind("view"), automatic, file: store.file ?? null, problem };
  },
});

const automaticRoute = jsonRoute({
  name: "dashboards/automatic",
  summary: "Build a dashboard from the fields of a source.",
  body: { source: required(text("A source, or one of the local inputs.")) },
  async run({ source }, scope): Promise<AutomaticDashboard> {
    const options = await optionsOf(scope, await inputsNamed(scope, [source]));
    const definition = await withReachableLogs(options, "dashboard", (logs) => automaticDashboard(logs, source));
    return { definition, yaml: dashboardsYaml([{ kind: "dashboard", definition }]) };
  },
});

const saveRoute = (kind: SavedKind): Route =>
  jsonRoute({
    name: `${kind}s/save`,
    summary: `Create or change a ${kind}. It is refused with 409 if someone else has changed it.`,
    body: {
      definition: object(`The ${kind}, with the keys of the YAML format.`),
      yaml: text(`A file with one ${kind}, instead of the definition.`),
      version: text("The version that was edited. Without it, the name must be new."),
    },
    isQuick: true,
    async run({ definition, yaml: given, version = "" }, scope): Promise<SaveResponse> {
      if ((definition === undefined) === (given === undefined)) {
        throw new CommandError(EXIT.usage, 'pass either "definition" or "yaml"');
      }
      const [file, options] = [`${kind}.yaml`, { isCluster: scope.cluster !== undefined }];
      const yaml = given ?? dashboardsYaml([{ kind, definition: definitionOf(kind, definition ?? {}, options) }]);
      const [item, other] = parseDashboards(file, yaml, options);
      if (item?.kind !== kind || other !== undefined) {
        throw new CommandError(EXIT.usage, `the YAML must have exactly one ${kind}, under "${kind}s"`);
      }
      if (!isInScope(scope, item)) throw outOfScope(nameOfItem(item));
      const store = await storeOf(scope);
      await checkStored(scope, store, nameOfItem(item));
      const { changes, notes } = await store.apply({ file, yaml, version });
      return { ...withYaml(changes[0]?.saved ?? { ...item, version }), notes };
    },
  });

const deleteRoute = (kind: SavedKind): Route =>
  jsonRoute({
    name: `${kind}s/delete`,
    summary: `Delete a ${kind}. It is refused with 409 if someone else has changed it.`,
    body: { name: required(text(`The name of the ${kind}.`)), version: required(text("The version that was seen.")) },
    isQuick: true,
    async run({ name, version }, scope) {
      const store = await storeOf(scope);
      await checkStored(scope, store, { kind, name });
      return await store.delete({ kind, name, version });
    },
  });

export const DASHBOARD_ROUTES: readonly Route[] = [
  listRoute,
  automaticRoute,
  panelsRoute,
  ...(["dashboard", "view"] as const).flatMap((kind) => [saveRoute(kind), deleteRoute(kind)]),
];
