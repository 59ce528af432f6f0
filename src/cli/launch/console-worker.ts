/** Entry point of the child processes that run the requests of `logmr ui`. */

import { loadClient } from "./code-cache.js";

void loadClient().serveConsole();
