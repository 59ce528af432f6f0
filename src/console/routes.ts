/** The route table of the HTTP API. */

import { fieldsRoute, queryEventsRoute, queryRoute } from "../service/operations/query.js";
import { reportRoute } from "../service/operations/report.js";
import { sourcesRoute } from "../service/operations/sources.js";
import { jsonRoute, type Route } from "../service/route.js";
import { DASHBOARD_ROUTES } from "./dashboards/routes.js";
import { EXPLORE_ROUTES } from "./explore/routes.js";
import { openApiOf } from "./openapi.js";
import { ALERT_CHANGE_ROUTES } from "./routes/alert-changes.js";
import { alertBacktestRoute, alertOriginRoute, alertsRoute } from "./routes/alerts.js";
import { doctorRoute } from "./routes/doctor.js";
import { cancelRoute, jobResultRoute, jobsRoute } from "./routes/jobs.js";
import { searchRoute } from "./routes/search.js";
import { statusRoute } from "./routes/status.js";
import { usageRoute } from "./routes/usage.js";

export const ROUTES: readonly Route[] = [
  queryRoute,
  queryEventsRoute,
  searchRoute,
  fieldsRoute,
  reportRoute,
  statusRoute,
  usageRoute,
  doctorRoute,
  sourcesRoute,
  jobsRoute,
  jobResultRoute,
  cancelRoute,
  ...EXPLORE_ROUTES,
  ...DASHBOARD_ROUTES,
  alertsRoute,
  alertBacktestRoute,
  alertOriginRoute,
  ...ALERT_CHANGE_ROUTES,
  jsonRoute({
    name: "openapi.json",
    summary: "Describe this API.",
    body: {},
    isQuick: true,
    run: async () => openApiOf(ROUTES),
  }),
];
