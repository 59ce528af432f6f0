/**
 * Where S3 requests go, according to the environment and the AWS profile. See
 * https://docs.aws.amazon.com/sdkref/latest/guide/feature-ss-endpoints.html.
 */

import { FetchError } from "./fetch-error.js";

export interface S3Settings {
  /** The region to try first. */
  readonly region: string;
  /** Undefined for Amazon S3. */
  readonly endpoint: URL | undefined;
  /** These select variants of Amazon's endpoints. See https://docs.aws.amazon.com/sdkref/latest/guide/feature-endpoints.html. */
  readonly usesFips?: boolean;
  readonly usesDualStack?: boolean;
}

/** The domains of the partitions other than `amazonaws.com`, by the first word of their regions. */
const DOMAINS: Readonly<Record<string, string>> = { cn: "amazonaws.com.cn", eusc: "amazonaws.eu" };

/** Returns a name such as `s3-fips.dualstack.us-east-1.amazonaws.com`. */
export function amazonHostOf({ region, usesFips, usesDualStack }: S3Settings): string {
  const domain = Object.entries(DOMAINS).find(([word]) => region.startsWith(`${word}-`))?.[1] ?? "amazonaws.com";
  return [usesFips ? "s3-fips" : "s3", ...(usesDualStack ? ["dualstack"] : []), region, domain].join(".");
}

/** By section, as in `default` or `services.minio`. A nested key is written as in `s3.endpoint_url`. */
type Sections = Readonly<Record<string, Readonly<Record<string, string | undefined>> | undefined>>;

export interface AwsFiles {
  readonly configFile: Sections;
  readonly credentialsFile: Sections;
}

const NO_FILES: AwsFiles = { configFile: {}, credentialsFile: {} };

/** Variables take precedence over the profile. Throws a {@link FetchError} instead of falling back to Amazon S3. */
export function s3SettingsOf(environment: NodeJS.ProcessEnv, files: AwsFiles = NO_FILES): S3Settings {
  const name = environment.AWS_PROFILE || "default";
  const profile = { ...files.configFile[name], ...files.credentialsFile[name] };
  const region = environment.AWS_REGION || environment.AWS_DEFAULT_REGION || profile.region || "us-east-1";
  if (!/^[\w-]+$/.test(region)) throw new FetchError("refused", `"${region}" is not a valid AWS region`);
  const isOn = (key: string): boolean =>
    (environment[`AWS_${key.toUpperCase()}`] || profile[key])?.toLowerCase() === "true";
  const given = environment.AWS_ENDPOINT_URL_S3 || environment.AWS_ENDPOINT_URL;
  if (given && !isOn("ignore_configured_endpoint_urls"))
    return { region, endpoint: parseEndpoint(given, "AWS_ENDPOINT_URL or AWS_ENDPOINT_URL_S3") };
  if (name !== "default" && Object.keys(profile).length === 0 && !environment.AWS_ACCESS_KEY_ID) {
    throw new FetchError("refused", `the AWS profile "${name}" does not exist. Check AWS_PROFILE`);
  }
  const amazon: S3Settings = {
    region,
    endpoint: undefined,
    ...(isOn("use_fips_endpoint") && { usesFips: true }),
    ...(isOn("use_dualstack_endpoint") && { usesDualStack: true }),
  };
  if (isOn("ignore_configured_endpoint_urls")) return amazon;
  const services = profile.services === undefined ? {} : files.configFile[`services.${profile.services}`];
  if (services === undefined) {
    throw new FetchError("refused", `the AWS profile "${name}" needs the section [services ${profile.services}]`);
  }
  const text = services["s3.endpoint_url"] ?? profile["s3.endpoint_url"] ?? profile.endpoint_url;
  return text ? { region, endpoint: parseEndpoint(text, `the endpoint_url of the AWS profile "${name}"`) } : amazon;
}

function parseEndpoint(text: string, setting: string): URL {
  if (/^https?:\/\//.test(text) && URL.canParse(text)) return new URL(text);
  throw new FetchError("refused", `${setting} is not a URL such as http://host:9000`);
}

/** Reads the AWS files. Throws a {@link FetchError}. */
export async function loadS3Settings(environment: NodeJS.ProcessEnv): Promise<S3Settings> {
  const { loadSharedConfigFiles } = await import("@smithy/core/config");
  const { AWS_CONFIG_FILE: configFilepath, AWS_SHARED_CREDENTIALS_FILE: filepath } = environment;
  const paths = { ...(configFilepath && { configFilepath }), ...(filepath && { filepath }) };
  return s3SettingsOf(environment, await loadSharedConfigFiles({ ...paths, ignoreCache: true }));
}
