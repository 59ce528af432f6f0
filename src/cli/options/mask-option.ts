/** The option `--mask`. */

import { InvalidArgumentError, type Option } from "commander";
import { messageOf } from "../../base/message-of.js";
import { joinMaskChoices, type MaskChoice, parseMaskChoice } from "../../job/default-mask.js";
import { parseMask } from "../../job/masks.js";
import { RepeatableOption } from "./repeatable-option.js";

/** Repeating the option adds kinds. With `hasDefault`, it also accepts `none`. */
export const maskOption = (action: string, hasDefault = false): Option =>
  new RepeatableOption(
    "--mask <kinds>",
    `${action}: secrets, cards, emails, ips, key:NAME or all${hasDefault ? "; none shows secrets in mcp and HTML reports" : ""}`,
    (text: string, earlier: MaskChoice | undefined): MaskChoice => {
      try {
        return joinMaskChoices(earlier, hasDefault ? parseMaskChoice(text) : parseMask(text));
      } catch (error) {
        throw new InvalidArgumentError(`${messageOf(error)}.`);
      }
    },
  );
