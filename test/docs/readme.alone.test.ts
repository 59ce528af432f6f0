/** The README's examples. They run alone, because the scan threads of `demo-kill` would yield the CPU to all other tests. */

import { testExamples } from "./page-examples.js";

testExamples((page) => page === "README.md");
