/** The routes of the Explore page. */

import type { Route } from "../../service/route.js";
import { backtestRoute, patternsRoute, whyRoute } from "./analysis-routes.js";
import { downloadRoute, durationsRoute, linesRoute } from "./line-routes.js";
import { contextRoute, recordRoute } from "./record-routes.js";
import { searchRoute } from "./search-route.js";
import { tailRoute } from "./tail-route.js";

export const EXPLORE_ROUTES: readonly Route[] = [
  ...[searchRoute, linesRoute, downloadRoute, durationsRoute, recordRoute, contextRoute, tailRoute],
  ...[patternsRoute, whyRoute, backtestRoute],
];
