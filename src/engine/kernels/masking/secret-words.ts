/** The names and prefixes by which secrets are recognized. */

/**
 * The ends of credential keys, by their class in `assembly/masking/key-names.ts`, starting at 1. They match in any case, and with
 * any dashes, underscores, dots and spaces. The longest one decides.
 */
export const KEY_CLASSES = {
  /** These may also end a longer word, as in `PGPASSWORD`. */
  strong:
    "password passwords passwd passphrase passcode passwordconfirmation passwordconfirm passwordhash passworddigest " +
    "apikey apikeys apisecret apitoken accesskey accesstoken authtoken refreshtoken sessiontoken csrftoken " +
    "clientsecret secretkey secretkeybase accountkey identifiedby " +
    "csrfmiddlewaretoken requirepass masterauth storepass keypass sshpass bindpw rootpw userpwd",
  /** After a colon, these also occur in sentences, so an ordinary word is not taken for their value. */
  weak:
    "pwd secret secrets token credential credentials authorization jwt bearer privatekey signingkey encryptionkey masterkey " +
    "licensekey subscriptionkey appkey applicationkey authkey sharedkey psk otp cvv cvc jsessionid phpsessid clientassertion " +
    "codeverifier samlresponse dbpass userpass smtppass adminpass " +
    "pw pswd passw creds hmackey signkey clientkeydata consumerkey",
  /** These have other meanings too, so only a long word is taken for a secret. */
  vague: "auth pass sig signature tokens",
  /** Like `weak`, but an unquoted value needs a `=`, and continues after a semicolon. */
  cookie: "cookie cookies",
  harmless:
    "pagetoken nexttoken continuationtoken cancellationtoken unexpectedtoken firsttoken usingpassword " +
    "publickey pubkey publickeytoken publishablekey hostkey sshkey gpgkey cachekey idempotencykey dedupkey dedupekey " +
    "partitionkey shardkey routingkey primarykey foreignkey sortkey rangekey hashkey rowkey objectkey s3key filekey lockkey " +
    "groupkey messagekey recordkey entitykey businesskey correlationkey uniquekey duplicatekey rediskey jobkey taskkey " +
    "websocketkey",
  /** The previous string names the key. */
  indirect: "value",
  /** These name a secret in a URL or a cookie, if the value looks random. */
  parameter: "session sessionid sid code ticket",
  /** These may follow the name of a key without changing its meaning, as in `JWT_SECRET_PROD`. */
  qualifier:
    "prod production staging stage dev development test qa live local old new current previous primary secondary " +
    "backup plain plaintext raw str string b64 base64 hex encrypted",
  /** Most keys are not secrets, so the value must look random. */
  generic: "key",
} as const;

/** By their class in `assembly/masking/settings.ts`, starting at 1. */
export const WORD_CLASSES = {
  /** Unquoted values that say that there is no secret. */
  literal: "- null true false none nil undefined <nil> [filtered] [redacted] <redacted> <sanitized>",
  /** The credentials follow these words in an `Authorization` header. */
  scheme: "basic bearer token digest negotiate ntlm oauth dpop apikey api-key key bot jwt splunk ssws sharedkey",
  /** Names such as `logo@2x.png` and `user@1000.service` are not email addresses. */
  fileSuffix:
    "png jpg jpeg gif svg webp js css json html log journal service socket slice timer mount scope gz zip txt",
  /** A name that ends with one of these describes a credential, and does not hold it, as in `token_id`. */
  descriptive:
    "id ids uuid name names file path dir url uri endpoint type kind arn ref sha fingerprint checksum prefix hint " +
    "user username owner issuer audience expiry expires at time ttl count length size policy algorithm provider " +
    "manager handler filter controller store cache request error",
  /** These may stand between the name of a credential and its value. */
  filler: "is was to as set now value string str len bytes s b text plain",
  /** A network interface or a channel, whose name precedes an address as that of a product precedes a version. */
  interface:
    "outside inside wan lan dmz internet external internal public untrust trust guest mgmt vpn sip pjsip iax tcp udp",
  /** A version follows these, and every word that ends with `version`. */
  versionLabel: "rv ver firmware fw build revision",
} as const;

/**
 * The short options that take a secret, by their class in `assembly/masking/command-options.ts`, starting at 1. Each entry has the
 * letters of options, and the programs or subcommands that have them.
 */
export const OPTION_CLASSES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  /** Without a value, the option prompts for the password. */
  attached: {
    p: "mysql mysqldump mysqladmin mysqlimport mysqlcheck mysqlshow mysqlsh mariadb mariadb-dump mariadb-admin 7z 7za rar unrar",
  },
  argument: {
    p: "sshpass login mongo mongosh mongodump mongorestore mongoexport mongoimport cqlsh cypher-shell rabbitmqadmin useradd usermod",
    P: "sqlcmd bcp tsql mosquitto_pub mosquitto_sub ipmitool zip unzip",
    a: "redis-cli valkey-cli keydb-cli redis-benchmark",
    w: "ldapsearch ldapadd ldapmodify ldapdelete ldapwhoami ldappasswd",
    kK: "enc",
    NP: "ssh-keygen",
    cAX: "snmpget snmpwalk snmpbulkwalk snmpset",
    // Oracle's clients take `user/password@service`.
    "@": "sqlplus sqlldr expdp impdp rman",
  },
  /** The value is `user:password`. */
  afterUser: { uU: "curl", u: "lftp", a: "http https xh", U: "smbclient rpcclient", A: "ab" },
};

/** Each includes the previous ones: `urlSafe` adds `-` and `_`, `parts` requires a dot, and `base64` adds `+`, `/`, `=` and `~`. */
export const ALPHABETS = ["uppercase", "alphanumeric", "urlSafe", "dotted", "parts", "base64"] as const;

type TokenShape = readonly [prefixes: string, alphabet: (typeof ALPHABETS)[number], minLength: number];

/**
 * The minimum length is that of the random part. A token must start with 15 letters, digits, dots, dashes and underscores,
 * and a prefix needs at least three characters.
 */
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
