/** Entry point of the child processes that run the requests of `logmr ui` and `logmr mcp`. */

import { loadBundle } from "./code-cache.js";

void loadBundle("client").serveConsole();
