import { InvalidArgumentError, Option } from "commander";

export const fingerprintOption = (): Option =>
  new Option(
    "--fingerprint <hex>",
    "with --sso, trust only the cluster that logmr cluster sso show prints this for",
  ).argParser((text) => {
    if (/^[0-9a-f]{32}$/i.test(text)) return text.toLowerCase();
    throw new InvalidArgumentError("Expected the 32 hex digits that logmr cluster sso show prints.");
  });
