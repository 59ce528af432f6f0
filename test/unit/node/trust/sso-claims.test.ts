import { expect, test } from "vitest";
import { parseSsoFile } from "../../../../src/cli/cluster/sso-file.js";
import { grantFor, hasAllClaims, nameOf } from "../../../../src/node/security/sso/map-claims.js";

const HEAD = "issuer: https://sso.example.com\nclient_id: logmr\n";
const READ = "{roles: [read], sources: [web]}";
const GOOGLE = `issuer: https://accounts.google.com\nclient_id: x\ngroups: {"@Example.com": ${READ}}`;
const ENTRA = `${HEAD}name_claim: preferred_username\nverify_email: false\ngroups: {0f6c2a1e-0000-4000-8000-000000000001: ${READ}}`;
const ADA = { email: "Ada@example.com", email_verified: true };
const TIERS = `${HEAD}groups: {bob@example.com: ${READ}, contractors: ${READ}, "@example.com": {roles: [read]}}`;
const OMITTED = { ...ADA, _claim_names: { groups: "src1" } };

function outcome(file: string, claims: Record<string, unknown>): string {
  const settings = parseSsoFile("sso.yaml", file);
  try {
    const { name, sources } = grantFor(nameOf(claims, settings), claims, settings);
    return `${name} reads ${sources}`;
  } catch (error) {
    return String(error);
  }
}

test.each([
  ["Google Workspace", GOOGLE, { ...ADA, hd: "example.com" }, "ada@example.com reads web"],
  ["a private Google account with a company's address", GOOGLE, ADA, "has no access"],
  [
    "Entra ID",
    ENTRA,
    { preferred_username: "ada@example.com", groups: ["0f6c2a1e-0000-4000-8000-000000000001"] },
    "reads web",
  ],
  [
    "Entra ID with too many groups",
    ENTRA,
    { preferred_username: "ada", _claim_names: { groups: "src1" } },
    "too many groups",
  ],
  ["Keycloak's paths", `${HEAD}groups: {/teams/sre: ${READ}}`, { ...ADA, groups: ["/teams/sre"] }, "reads web"],
  [
    "Keycloak's roles",
    `${HEAD}groups_claim: realm_access.roles\ngroups: {sre: ${READ}}`,
    { ...ADA, realm_access: { roles: ["sre"] } },
    "reads web",
  ],
  ["one group as a string", `${HEAD}groups: {sre: ${READ}}`, { ...ADA, groups: "sre" }, "reads web"],
  ["an address", `${HEAD}groups: {ada@example.com: ${READ}}`, ADA, "reads web"],
  [
    "a group named like an address",
    `${HEAD}groups: {bob@example.com: ${READ}}`,
    { ...ADA, groups: ["bob@example.com"] },
    "has no access",
  ],
  [
    "a group with an @",
    `${HEAD}groups: {"group:sre@example.com": ${READ}}`,
    { ...ADA, groups: ["sre@example.com"] },
    "reads web",
  ],
  ["another domain", `${HEAD}groups: {"@ample.com": ${READ}}`, ADA, "has no access"],
  ["no verification", `${HEAD}groups: {"@example.com": ${READ}}`, { email: "ada@example.com" }, "has not verified"],
  ["omitted groups before a domain", TIERS, OMITTED, "too many groups"],
  ["hasgroups before a domain", TIERS, { ...ADA, hasgroups: true }, "too many groups"],
  ["omitted groups after an address", TIERS, { ...OMITTED, email: "bob@example.com" }, "reads web"],
  ["another omitted claim", TIERS, { ...ADA, _claim_names: { address: "src1" } }, "reads all"],
  ["a directory user of Okta", TIERS, { ...ADA, email_verified: false }, "verify_email: false"],
  ["no name", `${HEAD}groups: {sre: ${READ}}`, { groups: ["sre"] }, 'no claim "email"'],
])("%s", (_, file, claims, expected) => expect(outcome(file, claims)).toContain(expected));

test("the UserInfo endpoint is needed only for what the ID token lacks", () => {
  const settings = parseSsoFile("sso.yaml", `${HEAD}groups: {sre: ${READ}}`);
  const tokens = [{ ...ADA, groups: ["sre"] }, ADA, { email: ADA.email, groups: ["sre"] }];
  expect(tokens.map((claims) => hasAllClaims(claims, settings))).toEqual([true, false, false]);
  expect(hasAllClaims(ADA, parseSsoFile("sso.yaml", GOOGLE))).toBe(true);
});

test.each([
  ["", "sso.yaml:1: the file is empty"],
  ["issuer: http://sso.example.com\nclient_id: x\ngroups: {}", 'sso.yaml:1: "issuer" must be the https://'],
  [HEAD, '"groups" is missing'],
  [`${HEAD}client_secret: x`, "sso.yaml:3: give the client's secret to logmr ui"],
  [`${HEAD}groups:\n  sre: {roles: [code]}`, "sso.yaml:4: the role code"],
  [`${HEAD}groups:\n  sre: {roles: [admin], sources: [web]}`, "sso.yaml:4: the role admin reads all sources"],
  [`${HEAD}groups:\n  sre: {roles: [read], sources: []}`, 'sso.yaml:4: "sources" must not be empty'],
  [`${HEAD}groups:\n  sre: {roles: [read], source: web}`, 'sso.yaml:4: unknown key "source"'],
  [`${HEAD}groups:\n  sre: {roles: reader}`, "sso.yaml:4: the valid roles"],
  [`${HEAD}client_auth: jwt\ngroups: {}`, 'sso.yaml:3: "client_auth" must be client_secret_post or'],
  [`${HEAD}valid: 1y\ngroups: {}`, 'sso.yaml:3: "valid" must be'],
])("%j is refused", (file, message) => expect(() => parseSsoFile("sso.yaml", file)).toThrow(message));
