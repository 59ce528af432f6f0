/** Clients stall, cancel and disconnect in every route of a node and its console, with and without TLS. */

import { afterAll, expect, test } from "vitest";
import { Processes } from "../../support/node-process.js";
import { runCampaign } from "./abrupt-clients/campaign.js";
import { CONSOLE_PATHS } from "./abrupt-clients/requests.js";
import { MODES, startTarget } from "./abrupt-clients/target.js";

const processes = new Processes();
afterAll(() => processes.close());

test.skipIf(process.platform !== "linux").each(MODES)(
  "A node survives clients that stall, cancel and disconnect in every route, and closes their connections (%s)",
  async (mode) => {
    const target = await startTarget(processes, mode);
    const report = await runCampaign(target, { seed: 1, rate: 40, isOver: (connections) => connections >= 300 });
    expect(report.problems).toEqual([]);
    expect(report.unusedRoutes.filter((route) => !CONSOLE_PATHS.includes(route))).toEqual([]);
  },
);
