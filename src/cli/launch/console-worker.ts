/** Entry point of the child processes that run the requests of `logmr ui`. */

import { loadBundle } from "./code-cache.js";

void loadBundle("client").serveConsole();
