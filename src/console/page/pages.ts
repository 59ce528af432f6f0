/** The pages of the console, in the order of the navigation. */

import type { FunctionComponent } from "preact";
import { AlertsPage } from "./alerts/alerts-page.js";
import { JobsPage } from "./cluster/jobs-page.js";
import { OverviewPage } from "./cluster/overview-page.js";
import { SourcesPage } from "./cluster/sources-page.js";
import { DashboardsPage } from "./dashboards/dashboards-page.js";
import { ExplorePage } from "./explore/explore-page.js";
import { QueryPage } from "./query/query-page.js";
import { ReportPage } from "./report-page.js";

export interface Page {
  readonly title: string;
  /** An SVG path in a box of 16 by 16. */
  readonly icon: string;
  readonly component: FunctionComponent;
  readonly needsCluster?: boolean;
  /** Whether the page has the time picker, so that the navigation passes the range on to it. */
  readonly hasTimeRange?: boolean;
}

export const PAGES: readonly Page[] = [
  {
    title: "Explore",
    icon: "M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9ZM10.5 10.5 14 14",
    component: ExplorePage,
    hasTimeRange: true,
  },
  {
    title: "Dashboards",
    icon: "M2.5 2.5H7v6H2.5ZM9.5 2.5h4v3h-4ZM9.5 8h4v5.5h-4ZM2.5 11H7v2.5H2.5Z",
    component: DashboardsPage,
    hasTimeRange: true,
  },
  {
    title: "Alerts",
    icon: "M4 11V7a4 4 0 0 1 8 0v4l1 1H3ZM7 14.2h2",
    component: AlertsPage,
    hasTimeRange: true,
    needsCluster: true,
  },
  { title: "Overview", icon: "M1.5 9h3l2-5 3 8 2-4h3", component: OverviewPage, needsCluster: true },
  { title: "Query", icon: "m2.5 4 4 4-4 4M9 12.5h5", component: QueryPage, hasTimeRange: true },
  { title: "Jobs", icon: "M2.5 4h11M2.5 8h7M2.5 12h9", component: JobsPage, needsCluster: true },
  { title: "Sources", icon: "m8 2 6 3-6 3-6-3ZM2 8l6 3 6-3M2 11l6 3 6-3", component: SourcesPage },
  { title: "Report", icon: "M3.5 13.5v-5M8 13.5v-11M12.5 13.5v-7", component: ReportPage, hasTimeRange: true },
];

/** The name in the URL. */
export const nameOf = ({ title }: Page): string => title.toLowerCase();
