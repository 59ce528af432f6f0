/** Entry point of the child process that runs a query for the library. */

import { loadBundle } from "./code-cache.js";

void loadBundle("client").serveQuery();
