/** The tools of `logmr mcp`. None of them changes anything. */

import type { Route } from "../service/route.js";
import { patternsTool, whyTool } from "./analysis-tools.js";
import { queryTool } from "./query-tool.js";
import { contextTool, searchTool } from "./record-tools.js";
import { sourcesTool } from "./sources-tool.js";

export const TOOLS: readonly Route[] = [sourcesTool, searchTool, contextTool, queryTool, patternsTool, whyTool];
