/**
 * Signed requests to Amazon S3, or to the compatible server that the settings name.
 *
 * `aws4` signs them, because a signer that uses WebCrypto needs four times the CPU time.
 */

import aws4 from "aws4";
import { awsCredentials, type Credentials } from "./aws-credentials.js";
import {
  type Failure,
  type Headers,
  httpGet,
  isSuccess,
  type Response,
  readFailure,
  statusError,
  type Write,
} from "./http-get.js";
import { amazonHostOf, loadS3Settings, type S3Settings } from "./s3-settings.js";

export interface S3Request {
  readonly bucket: string;
  /** Empty for a listing. */
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Headers;
  /** Headers that a gateway may rewrite, which would invalidate the signature. */
  readonly unsignedHeaders?: Headers;
  readonly signal?: AbortSignal | undefined;
  /** With a body, `headers` must have its `x-amz-content-sha256`. */
  readonly write?: Write;
}

let settings: S3Settings | undefined;
/** The regions that servers have reported, by bucket. */
const regions = new Map<string, string>();

/** The SHA-256 digest of no bytes, which the signer would compute for every request. */
const EMPTY_BODY = { "x-amz-content-sha256": "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855" };

/** One for a change of region, and one for new credentials. */
const MAX_CORRECTIONS = 2;
const CREDENTIAL_ERRORS =
  /^(?:ExpiredToken|TokenRefreshRequired|InvalidToken|InvalidAccessKeyId|SignatureDoesNotMatch)$/;

const ADVICE: Readonly<Record<string, string>> = {
  AccessDenied: "The credentials need s3:ListBucket and s3:GetObject, and with a KMS key, kms:Decrypt",
  InvalidObjectState: "Restore the object from its archive storage class first",
  NoSuchBucket: "Check the bucket's name",
  RequestTimeTooSkewed: "Set this machine's clock",
};

const WRITE_ADVICE =
  "The credentials need s3:PutObject and s3:DeleteObject, and with a KMS key, kms:GenerateDataKey and kms:Decrypt. If a policy requires an encryption header, set --keep-sse";

/** Returns a successful response. Throws a FetchError. */
export async function s3Get(request: S3Request): Promise<Response> {
  const { bucket, headers = {}, signal, write } = request;
  settings ??= await loadS3Settings(process.env);
  let credentials = await awsCredentials();
  for (let corrections = 0; ; corrections += 1) {
    const region = regions.get(bucket) ?? settings.region;
    const { origin, path } = addressOf(request, { ...settings, region });
    const { keys } = credentials;
    const unsigned = {
      service: "s3",
      region,
      host: origin.host,
      path,
      method: write?.method ?? "GET",
      headers: { ...EMPTY_BODY, ...headers },
    };
    const signed = keys === undefined ? headers : (aws4.sign(unsigned, keys).headers as Headers);
    const response = await httpGet(origin, path, { ...signed, ...request.unsignedHeaders }, signal, write);
    const { statusCode: status = 0 } = response;
    if (isSuccess(response)) return response;
    const failure = await readFailure(response);
    const { code, region: named = region } = failure;
    const error = statusError(origin, response, code, adviceOn(status, failure, credentials, write !== undefined));
    if (corrections === MAX_CORRECTIONS) throw error;
    const actual = String(response.headers["x-amz-bucket-region"] ?? named);
    if (actual !== region && /^[a-z0-9-]+$/.test(actual)) regions.set(bucket, actual);
    else if (CREDENTIAL_ERRORS.test(code) || (status === 403 && keys === undefined)) {
      credentials = await awsCredentials(credentials);
      if (credentials.keys === undefined || JSON.stringify(credentials.keys) === JSON.stringify(keys)) throw error;
    } else throw error;
  }
}

function adviceOn(
  status: number,
  { code, deniedAction, isExplicitDeny }: Failure,
  credentials: Credentials,
  isWrite: boolean,
): string | undefined {
  if (status === 403 && credentials.keys === undefined) {
    return `No AWS credentials were found (${credentials.problem}); set AWS_PROFILE, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY`;
  }
  if (isExplicitDeny && !isWrite)
    return `A policy explicitly denies ${deniedAction ?? "this request"}; ask its owner for an exception`;
  if (deniedAction?.startsWith("kms:"))
    return `The credentials need ${deniedAction} on the KMS key, and its policy must allow that`;
  if (isWrite && code === "AccessDenied") return WRITE_ADVICE;
  if (deniedAction !== undefined) return `The credentials need ${deniedAction}`;
  if (CREDENTIAL_ERRORS.test(code)) return "Check or renew the AWS credentials";
  return status === 301 || code === "AuthorizationHeaderMalformed" ? "Set AWS_REGION" : ADVICE[code];
}

/** Percent-encodes everything but the unreserved characters of RFC 3986, as signatures require. */
const encode = (text: string): string =>
  encodeURIComponent(text).replace(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);

/** Returns where a request goes. */
export function addressOf(
  { bucket, key, query = {} }: S3Request,
  settings: S3Settings,
): { readonly origin: URL; readonly path: string } {
  const parameters = Object.entries(query).map(([name, value]) => `${name}=${encode(value)}`);
  const rest = `/${key.split("/").map(encode).join("/")}${parameters.length > 0 ? "?" : ""}${parameters.join("&")}`;
  const [{ endpoint }, host] = [settings, amazonHostOf(settings)];
  // Amazon's wildcard certificate does not cover a name with dots.
  if (!endpoint && /^[a-z0-9-]+$/.test(bucket)) return { origin: new URL(`https://${bucket}.${host}`), path: rest };
  const origin = endpoint ?? new URL(`https://${host}`);
  return { origin, path: `${origin.pathname.replace(/\/$/, "")}/${bucket}${rest}` };
}
