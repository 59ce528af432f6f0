/** How programs print secrets, and text that only resembles that. `§` is a random word, and exactly the parts in «» are masked. */

import { expect, test } from "vitest";
import { maskBytes } from "../../../../src/engine/masking/mask-lines.js";
import { parseMask } from "../../../../src/job/masks.js";
import { drawText } from "../../../support/logs/sensitive-values.js";
import { RandomStream } from "../../../support/random-stream.js";

const WORD = `q7X${drawText(new RandomStream(1, "word"), 17)}`;
const UUID = "3f9c2b7e-81d4-4a6f-b0e5-7c1d9a42e8f3";
const HEADER = `${"-".repeat(5)}BEGIN PRIVATE KEY${"-".repeat(5)}`;
const masked = (text: Buffer, kinds: string, format?: string): Buffer =>
  maskBytes(text, { layers: [parseMask(kinds)], key: "07".repeat(16) }, format);

function check(form: string, kinds = "secrets", format?: string): void {
  const text = form.replaceAll("§", WORD);
  const expected = text.replace(/«(.*?)»/gs, (_, value) => "*".repeat(Buffer.byteLength(value)));
  expect(String(masked(Buffer.from(text.replace(/[«»]/g, "")), kinds, format))).toBe(expected);
}

test.each([
  // Names
  "JWT_SECRET_PROD=«abc» password_2=«abc» apiKeyV2=«abc» API_KEY_STRIPE=«§» githubtoken=«§» mailgun_key: «§»",
  'csrfmiddlewaretoken=«abc» sessionid=«§» /?key=«§»&code=«§» {"secret_for_hooks":"«§»","SecretString":"«a»"}',
  // Command lines
  "+ mysql -p«my_token» shop; docker login -p«§XPwYYL» hub; mysql -password «§»",
  "+ mysql -u root -p«abc» shop; redis-cli -h db -a «abc» ping; docker login -u ann -p «abc» hub",
  "+ curl -u ann:«abc» x; curl --user=ann:«abc» x; curl -u «§»: x; smbclient -U ann%«xyz» //a/b",
  "+ sshpass -p '«a b»' ssh a; keytool -storepass «abc» && openssl rsa -passin pass:«§» && sqlplus ann/«abc»@db",
  `['mysql', '-p«abc»'] ["app" "--password" "«abc»"] [--user, ann, --password, «abc»] ["curl","-u","ann:«abc»"]`,
  String.raw`+ DB_PASSWORD='«it'\''s»'; export 'DB_PASSWORD=«two words»'; A_TOKEN=$'«a\tb»'`,
  `curl -sSu ann:«abc» x; curl -H 'Accept: a; q=1' -u ann:«abc» x; mysql -e "select 1; select 2" -p«abc»`,
  `["mysql","-e","a | b","-p«abc»"]`,
  // Dumps
  "Db Object\n(\n    [password:Db:private] => «abc»\n    [apiKey:protected] => «abc»\n    [port:protected] => 1\n)",
  '["password":"Db":private]=>\n  string(3) "«abc»"\n  ["token":protected]=>\n  string(3) "«abc»"',
  String.raw`{"msg":"[\"password\":protected]=>\n  string(3) \"«abc»\"","n":1}`,
  '{user = 0x2004 "ann", password = 0x2008 "«abc»"}\napi_key: str = "«abc»"\nconst token: string = \'«abc»\'',
  "password: |\n  «§»\ntoken: >-\n  «§»\nport: 1",
  "{ apiKeys: [ '«a»', '«b»' ], n: 1 } { credentials: { user: '«ann»', key: '«a»' }, n: 1 } { secrets: «Set(1)» { '«a»' } }",
  "{\n  credentials: {\n    key: '«a»'\n  },\n  n: 1\n}\nnext record",
  'url.Values{"password":«[]string»{"«a»"}} credentials: «Keys» { id: "«a»" } credentials=«Keys»(id=\'«a»\') n=1',
  "auth=('«ann»', '«a»') { auth: '«ann:§»' } { password: `«a'b\" c»` } {apiKeys=[«a», «b»], n=1}",
  '["password"]=>\n  string(20) "«§»"\ns:5:"token";s:20:"«§»"; {secret,<<"«§»">>} Map(token -> «§»)',
  "- name: DB_PASSWORD\n  value: «§»\nsecrets:\n  - «§»\n<key>password</key>\n\t<string>«§»</string>",
  'name="password"\r\n\r\n«§»\r\n',
  " name | api_key\n------+--------\n ann  | «§»\n bob  | «§»\n│ password │ «§» │",
  String.raw`url=jdbc\:mysql\://ann\:«a»@db/shop?user\=ann&password\=«a»`,
  // URLs, protocols and sentences
  "https://«§»@host/a.git jdbc:oracle:thin:ann/«a»@db:1521:x ann:«§»@db:5432/shop",
  '"AUTH" "«§»"\nAUTH ann «§»\n> PASS «§»\nmachine a login ann password «x9y8z7w6»\nsent Basic «§»',
  "the token is «§». The password for ann is «§»",
  // SQL
  `ALTER ROLE a PASSWORD E'«a»'; ALTER ROLE a PASSWORD $$«a b»$$; ALTER ROLE a PASSWORD $x$«a»$x$; SELECT PASSWORD('«a»')`,
  "CREATE USER a IDENTIFIED WITH sha256_password BY '«a»'; SET PASSWORD FOR ann = '«a»'",
  "INSERT INTO users (name, password, n) VALUES ('ann', '«a,b»', 1), (lower('b', 'c'), '«c»', 2) RETURNING 'x'",
  'INSERT INTO users (name, password) VALUES ("a,b", "«c»")',
  // Tables
  "x\n id | password | n\n----+----------+---\n  1 | «hunter2»  | 5\n  2 | NULL     | 6\n  3 | «a»|«b c»    | 7\n(3 rows)\na | b | c",
  "+----+-------+\r\n| id | token |\r\n+----+-------+\r\n|  1 | «abc»   |\r\n+----+-------+\r\nnext | b | c",
  "| api_key | n |\n|---|---|\n| «abc» | 1 |",
  String.raw`{"msg":"rows:\n id | secret\n----+----\n 1 | «abc»\n 2 | «def»","n":"a | b"}`,
  "x\n  api_key  \n-----------\n «abc»\n «d e»\n(2 rows)\n name \n------\n ann",
  // Indentation
  "db:\n  password: | # old\n    «a»\n  secret: |2- \n    «b»\n  api_key: !!binary |\n    «c»\n  port: 1",
  "7 | password: «!abc» |\nnext",
  "credentials: # prod\n  id: «a»\nport: 1",
  'db:\n  password: «a b»\n    «c d»\n  api_key: "«a»\n    «b»"\n  port: 1',
  "db:\n  secret_key: |\n    «a b»\n\n      «c: d»\n  passphrase: «correct horse» # old\n  port: 1",
  "credentials:\n  user: «ann»\n  keys:\n    - «a b»\n  cert: >\n    «x: y»\nport: 1\npasswords:\n- «a»\n- «b»\nn: 1",
  "passphrase = «correct horse»\n  password: «a b» user: ann\n- token: |\n    «a»\n  n: 1",
  String.raw`{"msg":"config:\n  password: |\n    «a»\n    «b»\n  passcode: «c d»","n":"e f"}`,
  // Names in any order
  '[{"value":"«abc»","name":"DB_PASSWORD"},{"value":"ann","name":"DB_USER"},{"value":"x"},{"name":"TOKEN"}]',
  '{"Name":"/db/password","Type":"SecureString","tags":{"name":"a"},"Value":"«abc»"} <add value="«abc»" key="ApiKey"/>',
  "env:\n  - value: «abc»\n    name: DB_PASSWORD\n  - value: ann\n    name: DB_USER\n  - name: TOKEN\n  - value: x",
  '{"name":"DB_PASSWORD","hint":"a<b","value":"«abc»"} {"value":["«abc»"],"name":"API_KEYS"}',
  // Values that do not look random
  `API_KEY_HEROKU=«${UUID}» api_key_heroku=«${UUID}» {"apiKeyHeroku":"«${UUID}»"}\napi_key | «${UUID}»`,
  "API_KEY_HEROKU=«/k7Qm2Zp9Xw4Lb8Rt1Vn6Yc3H» api_key_heroku=«/k7Qm2Zp9Xw4Lb8Rt1Vn6Yc3H»",
  // Terminal codes and delimiters
  "\x1b[1mpassword\x1b[0m\x1b[K=«a» token\x1b(B\x1b[m=«a» #033[36msecret#033[0m=«a» pass\x1b[?25lword=«a»",
  "7|ann|token=«a»|200\n7;ann;token=«a»;200\n[token=«a»][200] <![CDATA[token=«a»]]> <![LOG[token=«a»]LOG]!>",
  // Tables with box-drawing characters, as console.table, DuckDB, Rich, Polars and psql print them
  "┌─────────┬───────┬──────────┐\n│ (index) │ user  │ password │\n├─────────┼───────┼──────────┤\n│ 0       │ 'ann' │ «'a b'»    │\n└─────────┴───────┴──────────┘\n│ a │ b │ c │",
  "┌──────────┬────────┐\n│ (index)  │ Values │\n├──────────┼────────┤\n│ user     │ 'ann'  │\n│ password │ «'abc'»  │\n└──────────┴────────┘",
  "┌─────────┬─────────┐\n│  user   │ api_key │\n│ varchar │ «varchar» │\n├─────────┼─────────┤\n│ ann     │ «äbc»     │\n│ bob     │ NULL    │\n└─────────┴─────────┘",
  "┏━━━━━━┳━━━━━━━━━━┓\r\n┃ User ┃ Password ┃\r\n┡━━━━━━╇━━━━━━━━━━┩\r\n│ ann  │ «abc»      │\r\n└──────┴──────────┘",
  "│ secret ┆ n │\n╞════════╪═══╡\n│ «abc»    ┆ 1 │",
  " id │ password\n────┼──────────\n  1 │ «abc»\n(1 row)\n 2 │ shown",
  "10:00:01 INFO │ user │ token │\n10:00:01 INFO ├──────┼───────┤\n10:00:01 INFO │ ann  │ «abc»   │",
  String.raw`{"msg":"\u2502 id \u2502 secret \u2502\n\u2502 1 \u2502 «abc» \u2502","n":"a │ b │ c"}`,
  // Passphrases
  "INFO unlocking with passphrase: «correct horse battery staple»\nINFO next",
  "INFO key_passphrase=«correct horse» user=ann",
  String.raw`{"msg":"got passphrase: «correct horse»\nnext line","b":"passphrase=«a b»","n":1}`,
])("A secret is masked in %j", (form) => check(form));

test.each([
  "token_id=§ API_KEY_FILE=§ cache_key=§ session_id=§ Idempotency-Key: § TOKEN_TTL=3600 key=user:17 code=404",
  "WARNING app.auth_token [req-§] x\nINFO auth.token § x\n[token-refresh-1] § x\nc.a.TokenService : § x\nauth - § x",
  'invalid token\n§ INFO next record\nsecret "default-token-x2k4p" not found\nmsg="bad password" request=§',
  `API_KEY_ID=${UUID} token_family=${UUID} API_KEY_STORAGE=/Users/Ann/Library/Keychains/Login`,
  "╭─ Traceback ─╮\n│ /app/auth.py:12 in token │\n│ ❱ 12 │ return token │\n│   13 │ print(value) │\n╰─────╯\n├── secret\n│   └── notes.txt",
  "Password:\n\tat shop.Main.run(Main.java:1)",
  "Password\n--------\n  Choose a long one.",
  "ERROR invalid token:\n    at Parser.next(Parser.java:7)\ntoken:\n    at Parser.next(Parser.java:7)",
  "+---+----------+\n| a | password |\n+---+----------+\n+---+---+\n| a | b |\n+---+---+\n| 1 | 2 |",
  "mysql -p shop; mkdir -p /a; docker run -u 1000:1000 -p 80:80 a; ssh -p 22 a; mysql -h a | tee -p b",
  `mysql -e 'select 1' | tee -p b; mysql -h a; sh -c 'mkdir -p b'`,
  "git@host:a/b.git ssh://git@host/a mailto:ab12cd34@example.com nginx:1a2b3c4d@sha256:1234",
  `must start with ${HEADER} and more\nINFO path=/api/v1/organizations/7/projects/7/builds/latest/artifacts/all done\nok`,
  `{"a":"${"x".repeat(2000)}","url":"/reset?token=","status":400}`,
])("Nothing is masked in %j", (form) => check(form));

test.each([
  String.raw`{"tel\u00e9fono":"«a»","TEL\u00c9FONO":"«a»"} TELÉFONO=«a» tel%C3%A9fono=«a» tel&#233;fono=«a» telefono=a`,
  "tele\u0301fono=«a» ПАРОЛЬ=«a»",
  String.raw`{"\u041f\u0430\u0440\u043e\u043b\u044c":"«a»"}`,
])("A named key matches in any case and encoding: %s", (form) => check(form, "key:teléfono,key:пароль"));

test.each(["utf16le", "utf16be"])("Lines in %s are masked among lines in UTF-8", (encoding) => {
  const logOf = (value: string): Buffer => {
    const wide = Buffer.from(`a password=${value} b\r\n{"token":"${value}"}\r\n`, "utf16le");
    return Buffer.concat([
      Buffer.from("first\n"),
      encoding === "utf16be" ? wide.swap16() : wide,
      Buffer.from("last\n"),
    ]);
  };
  expect(masked(logOf(encoding === "utf16le" ? "aяb" : "aéb"), "secrets")).toEqual(logOf("***"));
});

test.each([
  [
    "combined",
    "key:remote_user,key:referer",
    '10.0.0.1 - «ann» [02/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 1 "«a b»" "c"',
  ],
  ["re:(?<user>\\w+) (?<password>\\w+) (?<n>\\d+)", "secrets", "ann «abc» 1"],
  ["zeek:user string,password string,n count", "secrets", "#fields\tuser\tpassword\tn\nann\t«a b»\t1\nbob\t-\t2"],
  [
    'csv:{"columns":[["name","string"],["value","string"],["secret","string"]],"delimiter":",","header":"name,value,secret"}',
    "secrets",
    'name,value,secret\nDB_PASSWORD,«a»,"«b""c»"\nHOME,/srv,\nHOME,/srv,«a»,«b»\nHOME,/srv,«secret»',
  ],
  [
    'csv:{"columns":[["id","string"],["secret","string"],["column2","string"]],"delimiter":",","fewest":2,"header":"id,secret"}',
    "secrets",
    "id,secret\n1,«a»\n2,«a»,«b»",
  ],
  [
    'csv:{"columns":[["secret","string"],["city","string"],["column2","string"]],"delimiter":",","header":"secret,city"}',
    "secrets",
    "secret,city\n«a»,Rome,",
  ],
  [
    'csv:{"columns":[["id","string"],["city","string"],["secret","string"]],"delimiter":",","header":"id,city,secret"}',
    "secrets",
    "id,city,secret\n1,Rome,«a»\n2,«b»\n# the end",
  ],
  [
    'csv:{"columns":[["id","string"],["user","string"],["city","string"],["secret","string"],["state","string"]],"delimiter":",","fewest":4,"header":"id,user,city,secret,state"}',
    "secrets",
    "id,user,city,secret,state\n1,ann,Rome,«a»,ok\n2,bob,«Rome»,«a»\n3,«b»,«ok»\n4,cid,«c»,«ok»",
  ],
  [
    'csv:{"columns":[["id","string"],["name","string"],["value","string"],["note","string"]],"delimiter":",","fewest":3,"header":"id,name,value,note"}',
    "secrets",
    "id,name,value,note\n1,DB_PASSWORD,«a»,ok\nDB_PASSWORD,«b»,ok\n2,HOME,/srv\n3,x,DB_PASSWORD,«c»,ok",
  ],
  [
    'csv:{"columns":[["ts","i64"],["secret","string"],["state","string"]],"delimiter":",","fewest":2,"header":"ts,secret,state"}',
    "secrets",
    "ts,secret,state\n1772446530,«a»\n«b»,«ok»",
  ],
  [
    'csv:{"columns":[["date","string"],["birth","string"],["state","string"]],"delimiter":",","fewest":2,"header":"date,birth,state"}',
    "key:birth",
    "date,birth,state\n2026-03-02,«1980-01-02»,ok\n«1980-01-02»,«ok»",
  ],
  [
    'csv:{"columns":[["token=****","string"],["secret","string"]],"delimiter":",","header":"token=****,secret"}',
    "secrets",
    "token=«a1b2»,secret\nann,«a»",
  ],
])("The name of a column masks its values in %s", (format, kinds, form) => check(form, kinds, format));

test.each(["Authorization: Bearer «§» / 200", "mysql -p«§» ", "/ password: 200"])(
  "Spaces end the columns of W3C only in a row that has their number: %s",
  (rest) => check(`2026-03-02 10:15:30 ${rest}`, "secrets", "w3c:date time cs-method cs-uri-stem sc-status"),
);

test.each([
  "Outside/ADDRESS(53)",
  "WAN/ADDRESS",
  "SIP/ADDRESS-0000002a",
  "Backend/ADDRESS",
  "host-DASHED.isp.example",
  "ec2-DASHED.compute.example.com",
  "dslADDRESS.isp.example",
  "REVERSED.in-addr.arpa",
])("An address has the same pseudonym in %s", (form) => {
  const textOf = (address: string): string =>
    form
      .replace("ADDRESS", address)
      .replace("DASHED", address.replaceAll(".", "-"))
      .replace("REVERSED", address.split(".").reverse().join("."));
  const pseudonym = String(masked(Buffer.from("203.0.113.10"), "ips"));
  expect(pseudonym).not.toBe("203.0.113.10");
  expect(String(masked(Buffer.from(textOf("203.0.113.10")), "ips"))).toBe(textOf(pseudonym));
});

test.each([
  '{"version":"4.8.1.0","appVersion": "12.45.1.7"} <FileVersion>6.1.7.2</FileVersion> build=45.1.2.3',
  "Mozilla/5.0 (X11) Chrome/121.3.99.5 Safari/537.36 Tool/2.1.0.7",
  "app-2026-03-02-10-15.log.gz 26-03-02-10.tar.gz ip-10-1-2-3.ec2.internal 11-22-33-44",
  "=ERROR REPORT==== 2-Mar-2026::10:15:30 === 12-Dec-2026::09:05:00.123456",
])("A version, a date or a private name is not an address: %s", (form) => check(form, "ips"));

test.each([" ", "=", "a "])("Secrets are found around the end of a batch of candidates, after %j", (filler) => {
  for (let length = 3000; length < 3140; length += 1)
    check(`${"".padEnd(length, filler)}\npassword=«abc» «ghp_§§» the token is «§»`);
});
