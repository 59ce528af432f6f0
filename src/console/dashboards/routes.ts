/** The routes for dashboards and saved views. `model.ts` has their requests and responses. */

import { parseDocument, visit } from "yaml";
import { sourcesOfItem } from "../../analysis/dashboards/panel-sql.js";
import { dashboardsYaml, parseDashboards } from "../../analysis/dashboards/parse-dashboards.js";
import { compare } from "../../base/compare.js";
import type { SavedStore } from "../../client/dashboards/saved-store.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { openSavedStore } from "../../client/open-saved-store.js";
import { withReachableLogs } from "../../client/search/search-logs.js";
import type { Dashboard, Item, Saved, SavedKind } from "../../job/dashboard.js";
import { findItem, type ItemName, itemNotFound, nameOfItem, nameUnavailable } from "../../job/saved-changes.js";
import { failureOf, HttpError } from "../../service/failure.js";
import { choice, object, required, text } from "../../service/parameters.js";
import { jsonRoute, type Route } from "../../service/route.js";
import { confinementOf, inputsOf, optionsOf, type Scope } from "../../service/scope.js";
import { permitsSource } from "../../sources/model/confinement.js";
import { automaticDashboard } from "./automatic.js";
import { definitionOf } from "./definitions.js";
import type { AutomaticDashboard, EditResponse, SavedItem, SavedList, SaveResponse } from "./model.js";
import { inputsNamed, respelled } from "./named-inputs.js";
import { panelsRoute } from "./panels-route.js";
import { saveEdit } from "./save-edit.js";

const storeOf = ({ dashboards, cluster }: Scope): Promise<SavedStore> =>
  openSavedStore({ file: dashboards, node: cluster?.addresses.join(), isLocal: cluster === undefined });

const isConfined = ({ cluster, inputs }: Scope): boolean => cluster !== undefined && inputs.length > 0;

/** A console for some sources of a cluster has only the items that read nothing else. */
function isInScope(scope: Scope, item: Item): boolean {
  if (!isConfined(scope)) return true;
  const sources = sourcesOfItem(item);
  const limits = confinementOf(scope);
  return sources !== "all" && sources.every((name) => permitsSource(limits, name.includes(":") ? name : `${name}:`));
}

/** Throws an {@link HttpError} if an item with this name is stored, but the console does not show it. */
async function checkStored(scope: Scope, store: SavedStore, name: ItemName): Promise<void> {
  const stored = isConfined(scope) ? findItem(await store.list(), name) : undefined;
  if (stored !== undefined && !isInScope(scope, stored)) {
    throw new HttpError({ status: 403, code: "forbidden", message: nameUnavailable(name.name) });
  }
}

/** Throws the same {@link HttpError} for an item that the console does not show, and for one that does not exist. */
async function checkShown(scope: Scope, store: SavedStore, name: ItemName): Promise<void> {
  if (!isConfined(scope)) return;
  const stored = findItem(await store.list(), name);
  if (stored === undefined || !isInScope(scope, stored)) throw new HttpError({ status: 404, ...itemNotFound(name) });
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
    const views = ofKind("view").map((view) => {
      const { sources } = view.definition;
      if (sources === undefined || scope.cluster !== undefined) return view;
      return { ...view, inputs: sources.map((source) => respelled(source, inputsOf(scope))) };
    });
    return { dashboards: ofKind("dashboard"), views, automatic, file: store.file ?? null, problem };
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

const contentOf = (kind: SavedKind) => ({
  definition: object(`The ${kind}, with the keys of the YAML format.`),
  yaml: text(`A file with one ${kind}, instead of the definition.`),
});

/** Returns the item of a request, and its file. Throws for a mistake in it. */
function itemOf(kind: SavedKind, definition: object | undefined, given: string | undefined, scope: Scope) {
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
  return { item, file, yaml };
}

const saveRoute = (kind: SavedKind): Route =>
  jsonRoute({
    name: `${kind}s/save`,
    summary: `Create or change a ${kind}. It is refused with 409 if someone else has changed it.`,
    body: { ...contentOf(kind), version: text("The version that was edited. Without it, the name must be new.") },
    isQuick: true,
    async run({ definition, yaml: given, version = "" }, scope): Promise<SaveResponse> {
      const { item, file, yaml } = itemOf(kind, definition, given, scope);
      const store = await storeOf(scope);
      await checkStored(scope, store, nameOfItem(item));
      const { changes, notes } = await store.apply({ file, yaml, version });
      return { ...withYaml(changes[0]?.saved ?? { ...item, version }), notes };
    },
  });

function hasComments(yaml: string): boolean {
  const document = parseDocument(yaml);
  let isFound = Boolean(document.commentBefore ?? document.comment);
  visit(document, {
    Node(_, { comment, commentBefore }) {
      isFound ||= Boolean(comment ?? commentBefore);
    },
  });
  return isFound;
}

const editRoute = jsonRoute({
  name: "dashboards/edit",
  summary: "Merge an edit of a dashboard with the stored version, and save it. Return the conflicts if there are any.",
  body: {
    ...contentOf("dashboard"),
    base: required(object("The dashboard as it was before the edit.")),
    side: choice("The side that wins the conflicts.", ["mine", "theirs"]),
    version: text("The version that came with the conflicts."),
  },
  isQuick: true,
  async run({ definition, yaml, side, version = "", ...body }, scope): Promise<EditResponse> {
    const mine = itemOf("dashboard", definition, yaml, scope).item.definition as Dashboard;
    const base = definitionOf("dashboard", body.base, { checksQueries: false });
    const store = await storeOf(scope);
    for (const { name } of [base, mine]) await checkStored(scope, store, { kind: "dashboard", name });
    const check = (merged: Dashboard): void => void itemOf("dashboard", merged, undefined, scope);
    const result = await saveEdit(store, { base, mine, choice: side && { side, version }, check });
    if (result.kind === "conflict") return result;
    const item = result.saved === undefined ? null : withYaml(result.saved as Saved<"dashboard">);
    const dropped = hasComments(yaml ?? "") ? ["Comments that are typed here are not stored."] : [];
    return { kind: "saved", item, notes: [...result.notes, ...dropped] };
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
      await checkShown(scope, store, { kind, name });
      return await store.delete({ kind, name, version });
    },
  });

export const DASHBOARD_ROUTES: readonly Route[] = [
  listRoute,
  automaticRoute,
  panelsRoute,
  editRoute,
  ...(["dashboard", "view"] as const).flatMap((kind) => [saveRoute(kind), deleteRoute(kind)]),
];
