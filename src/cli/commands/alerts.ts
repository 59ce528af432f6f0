/** `logmr alerts`: manages and tests alert rules. */

import { Command } from "commander";
import { alertsTestCommand } from "./alerts-test.js";

export const alertsCommand = (): Command => new Command("alerts").addCommand(alertsTestCommand());
