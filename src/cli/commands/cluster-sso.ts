/** `logmr cluster sso`: sets up single sign-on with OpenID Connect. */

import { readFileSync } from "node:fs";
import { Command } from "commander";
import { safeText } from "../../base/safe-text.js";
import { YamlError } from "../../base/yaml-file.js";
import { usageError } from "../../client/exit-codes.js";
import { rightsText } from "../../credentials/certificates.js";
import { CALLBACK_PATH } from "../../credentials/provider.js";
import type { GetSsoResponse, SsoGroup, SsoSettings } from "../../generated/logmr/v1/admin.js";
import { asInputError } from "../../sources/model/input-error.js";
import { withAdmin } from "../cluster/local-admin.js";
import { parseSsoFile } from "../cluster/sso-file.js";
import { dataDirOption } from "../options/data-dir-option.js";
import { printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";

interface Flags {
  readonly dataDir?: string;
}

export function ssoCommand(): Command {
  const apply = new Command("apply")
    .description("set the identity provider, and the rights of its groups")
    .argument("<file>", "the settings, in YAML; - reads standard input")
    .action(async (path: string, { dataDir }: Flags) => {
      const settings = readSettings(path);
      const response = await withAdmin(dataDir, (admin) => admin.applySso({ settings }));
      const applied = response.status?.settings;
      if (applied?.usesProxy !== settings.usesProxy || applied?.clientAuth !== settings.clientAuth)
        printNotes(["warning: this node ignores use_proxy and client_auth; upgrade it, and apply the file again"]);
      print(response);
    });
  const show = new Command("show")
    .description("print the settings, and the commands with which people sign in")
    .action(async ({ dataDir }: Flags) => print(await withAdmin(dataDir, (admin) => admin.getSso({}))));
  const off = new Command("off")
    .description("turn single sign-on off; certificates stay valid until they expire")
    .action(async ({ dataDir }: Flags) =>
      print(await withAdmin(dataDir, (admin) => admin.applySso({ settings: undefined }))),
    );
  const command = new Command("sso").description("set up single sign-on with OpenID Connect");
  for (const each of [apply, show, off]) command.addCommand(each.addOption(dataDirOption()));
  return command;
}

function readSettings(path: string): SsoSettings {
  try {
    return parseSsoFile(path, readFileSync(path === "-" ? 0 : path, "utf8"), (warning) =>
      printNotes([`warning: ${warning}`]),
    );
  } catch (error) {
    throw error instanceof YamlError ? usageError(error.message, error) : asInputError(error, path);
  }
}

const groupLine = ({ group, address, roles, sources, masked }: SsoGroup): string =>
  `  ${group ?? address}: ${rightsText({ roles, ...masked, sources: sources.length === 0 ? "all" : sources })}`;

function print({ status }: GetSsoResponse): void {
  const { settings, address, fingerprint, warnings = [] } = status ?? {};
  printNotes(warnings.map((warning) => `warning: ${warning}`));
  const lines =
    settings === undefined
      ? ["Single sign-on is off."]
      : [
          `People sign in through ${settings.issuer}. The first match applies:`,
          ...settings.groups.map(groupLine),
          `In a terminal, with the redirect URI http://localhost:${settings.cliPort}/${CALLBACK_PATH}:`,
          `  logmr login ${address} --sso --fingerprint ${fingerprint}`,
          `For a console, with the redirect URI URL/${CALLBACK_PATH}:`,
          `  logmr ui --sso ${address} --fingerprint ${fingerprint} --sso-secret-file FILE --url URL`,
        ];
  standardOutput().write(lines.map((line) => `${safeText(line)}\n`).join(""));
}
