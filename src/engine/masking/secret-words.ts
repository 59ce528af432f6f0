/** The names and prefixes by which secrets are recognized. A change needs a new revision of `feature:masks`. */

/**
 * The ends of credential keys, by their class in `assembly/masking/keyed-values.ts`, starting at 1. They match in any case, and with
 * any dashes, underscores, dots and spaces. The longest one decides.
 */
export const KEY_CLASSES = {
  /** These may also end a longer word, as in `PGPASSWORD`. */
  strong:
    "password passwords passwd passphrase passcode passwordconfirmation passwordconfirm passwordhash passworddigest " +
    "apikey apikeys apisecret apitoken accesskey accesstoken authtoken refreshtoken sessiontoken csrftoken " +
    "clientsecret secretkey secretkeybase accountkey identifiedby",
  /** After a colon, these also occur in sentences, so an ordinary word is not taken for their value. */
  weak:
    "pwd secret secrets token credential credentials authorization jwt bearer privatekey signingkey encryptionkey masterkey " +
    "licensekey subscriptionkey appkey applicationkey authkey sharedkey psk otp cvv cvc jsessionid phpsessid clientassertion " +
    "codeverifier samlresponse dbpass userpass smtppass adminpass",
  /** These have other meanings too, so only a long word is taken for a secret. */
  vague: "auth pass sig signature",
  /** Like `weak`, but an unquoted value needs a `=`, and continues after a semicolon. */
  cookie: "cookie cookies",
  harmless: "pagetoken nexttoken continuationtoken cancellationtoken unexpectedtoken firsttoken usingpassword",
  /** The previous string names the key. */
  indirect: "value",
} as const;

/** By their class in `assembly/masking/settings.ts`, starting at 1. */
export const WORD_CLASSES = {
  /** Unquoted values that say that there is no secret. */
  literal: "- null true false none nil undefined <nil> [filtered] [redacted] <redacted> <sanitized>",
  /** The credentials follow these words in an `Authorization` header. */
  scheme: "basic bearer token digest negotiate ntlm oauth dpop apikey api-key key bot jwt splunk ssws sharedkey",
  /** Names such as `logo@2x.png` and `user@1000.service` are not email addresses. */
  fileSuffix: "png jpg jpeg gif svg webp js css json html log journal service socket slice timer mount scope",
} as const;

/** Each includes the previous ones: `urlSafe` adds `-` and `_`, `parts` requires a dot, and `base64` adds `+`, `/`, `=` and `~`. */
export const ALPHABETS = ["uppercase", "alphanumeric", "urlSafe", "dotted", "parts", "base64"] as const;

type TokenShape = readonly [prefixes: string, alphabet: (typeof ALPHABETS)[number], minLength: number];

/** The minimum length is that of the random part. A token must start with 15 letters, digits, dots, dashes and underscores. */
export const TOKENS: Readonly<Record<string, TokenShape>> = {
  "JSON Web Token": ["eyJ", "parts", 30],
  AWS: ["AKIA ASIA", "uppercase", 16],
  GitHub: ["ghp_ gho_ ghu_ ghr_ github_pat_", "urlSafe", 30],
  "GitHub installations, whose tokens may contain a JWT": ["ghs_", "dotted", 30],
  GitLab: ["glpat- gloas- gldt- glrt- glrtr- glcbt- glptt- glft- glimt- glagent- glsoat-", "dotted", 20],
  Google: ["AIza GOCSPX-", "urlSafe", 28],
  "Google OAuth": ["ya29.", "dotted", 30],
  Slack: ["xoxa- xoxb- xoxc- xoxe- xoxp- xoxr- xoxs- xapp-", "urlSafe", 16],
  "Slack webhooks": ["hooks.slack.com/services/", "base64", 30],
  Stripe: ["sk_live_ sk_test_ rk_live_ rk_test_ whsec_", "alphanumeric", 16],
  "OpenAI, older keys": ["sk-", "alphanumeric", 32],
  "OpenAI and Anthropic": ["sk-proj- sk-svcacct- sk-admin- sk-ant-", "urlSafe", 32],
  "Hugging Face": ["hf_", "alphanumeric", 30],
  npm: ["npm_", "alphanumeric", 36],
  PyPI: ["pypi-Ag", "urlSafe", 48],
  RubyGems: ["rubygems_", "alphanumeric", 48],
  "Docker Hub": ["dckr_pat_ dckr_oat_", "urlSafe", 24],
  SendGrid: ["SG.", "dotted", 60],
  Shopify: ["shpat_ shpca_ shppa_ shpss_", "alphanumeric", 32],
  DigitalOcean: ["dop_v1_ doo_v1_ dor_v1_", "alphanumeric", 64],
  Databricks: ["dapi", "alphanumeric", 32],
  Vault: ["hvs. hvb. hvr.", "urlSafe", 24],
  Grafana: ["glsa_ glc_", "base64", 32],
  Sentry: ["sntrys_ sntryu_", "base64", 40],
  Atlassian: ["ATATT3", "base64", 60],
  Linear: ["lin_api_", "alphanumeric", 40],
  Postman: ["PMAK-", "urlSafe", 59],
  Pulumi: ["pul-", "alphanumeric", 40],
  Doppler: ["dp.pt. dp.st. dp.sa. dp.ct. dp.said. dp.scim. dp.audit.", "dotted", 40],
  Square: ["sq0atp- sq0csp-", "urlSafe", 22],
  Tailscale: ["tskey-", "urlSafe", 24],
  age: ["AGE-SECRET-KEY-1", "uppercase", 58],
  logmr: ["logmr-join-", "urlSafe", 40],
};
