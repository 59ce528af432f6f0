/** With neither flag, `seek` is undefined, and a time range is exact. See `seekTo`. */

import { Option } from "commander";

export const seekOption = (): Option =>
  new Option("--seek", "find the start time by binary search, assuming that each file is in time order");

export const noSeekOption = (): Option => new Option("--no-seek", "read files with an old modification time too");
