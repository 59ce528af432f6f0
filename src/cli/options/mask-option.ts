/** The option `--mask`. */

import { InvalidArgumentError, type Option } from "commander";
import { messageOf } from "../../base/message-of.js";
import { joinMasks, type Mask, parseMask } from "../../job/masks.js";
import { RepeatableOption } from "./repeatable-option.js";

/** Repeating the option adds kinds. */
export const maskOption = (action: string): Option =>
  new RepeatableOption(
    "--mask <kinds>",
    `${action}: secrets, cards, emails, ips, key:NAME or all`,
    (text: string, earlier: Mask | undefined): Mask => {
      try {
        return joinMasks(earlier, parseMask(text));
      } catch (error) {
        throw new InvalidArgumentError(`${messageOf(error)}.`);
      }
    },
  );
