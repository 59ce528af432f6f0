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
}

/** By section, as in `default` or `services.minio`. A nested key is written as in `s3.endpoint_url`. */
type Sections = Readonly<Record<string, Readonly<Record<string, string | undefined>> | undefined>>;

export interface AwsFiles {
  readonly configFile: Sections;
  readonly credentialsFile: Sections;
}

const NO_FILES: AwsFiles = { configFile: {}, credentialsFile: {} };

const endpointIn = (environment: NodeJS.ProcessEnv) => environment.AWS_ENDPOINT_URL_S3 || environment.AWS_ENDPOINT_URL;
const regionIn = (environment: NodeJS.ProcessEnv) => environment.AWS_REGION || environment.AWS_DEFAULT_REGION;

/** Variables take precedence over the profile. Throws a {@link FetchError} instead of falling back to Amazon S3. */
export function s3SettingsOf(environment: NodeJS.ProcessEnv, files: AwsFiles = NO_FILES): S3Settings {
  const name = environment.AWS_PROFILE || "default";
  const profile = { ...files.configFile[name], ...files.credentialsFile[name] };
  const region = regionIn(environment) || profile.region || "us-east-1";
  if (!/^[\w-]+$/.test(region)) throw new FetchError("refused", `"${region}" is not a valid AWS region`);
  const given = endpointIn(environment);
  if (given) return { region, endpoint: parseEndpoint(given, "AWS_ENDPOINT_URL or AWS_ENDPOINT_URL_S3") };
  if (name !== "default" && Object.keys(profile).length === 0 && !environment.AWS_ACCESS_KEY_ID) {
    throw new FetchError("refused", `the AWS profile "${name}" does not exist. Check AWS_PROFILE`);
  }
  const isIgnored = environment.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS || profile.ignore_configured_endpoint_urls;
  if (isIgnored?.toLowerCase() === "true") return { region, endpoint: undefined };
  const services = profile.services === undefined ? {} : files.configFile[`services.${profile.services}`];
  if (services === undefined) {
    throw new FetchError("refused", `the AWS profile "${name}" needs the section [services ${profile.services}]`);
  }
  const text = services["s3.endpoint_url"] ?? profile["s3.endpoint_url"] ?? profile.endpoint_url;
  return { region, endpoint: text ? parseEndpoint(text, `the endpoint_url of the AWS profile "${name}"`) : undefined };
}

function parseEndpoint(text: string, setting: string): URL {
  if (/^https?:\/\//.test(text) && URL.canParse(text)) return new URL(text);
  throw new FetchError("refused", `${setting} is not a URL such as http://host:9000`);
}

/** Reads the AWS files, unless the environment decides everything. Throws a {@link FetchError}. */
export async function loadS3Settings(environment: NodeJS.ProcessEnv): Promise<S3Settings> {
  if (endpointIn(environment) && regionIn(environment)) return s3SettingsOf(environment);
  const { loadSharedConfigFiles } = await import("@smithy/core/config");
  const { AWS_CONFIG_FILE: configFilepath, AWS_SHARED_CREDENTIALS_FILE: filepath } = environment;
  const paths = { ...(configFilepath && { configFilepath }), ...(filepath && { filepath }) };
  return s3SettingsOf(environment, await loadSharedConfigFiles({ ...paths, ignoreCache: true }));
}
