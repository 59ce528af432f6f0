-- input: inputs/shop.log

-- A regular expression matches anywhere in the text.
SELECT url, url ~ 'item=\d' AS has_item, url !~ '^/shop' AS is_elsewhere LIMIT 3
----
url | has_item | is_elsewhere
/index.html | false | true
/shop?item=7&sort=price | true | false
/shop?item=8 | true | false

-- A regular expression filters and groups.
SELECT regexp_extract(url, '^/([a-z]*)', 1) AS first, count(*) WHERE user_agent ~ '(?i)MOZILLA' GROUP BY 1
----
first | count(*)
cart | 1
index | 1
shop | 1
slow | 1

-- An extract is empty without a match, and NULL for NULL.
SELECT regexp_extract(url, 'item=\d') AS item, regexp_matches(url, 'x') AS x WHERE status IN (302, 400)
----
item | x
 | false
NULL | NULL

-- A pattern with non-ASCII bytes.
SELECT count(*) WHERE 'über' ~ '^.ber$' AND 'aü' ~ '[ä-ü]$' AND NOT 'a' ~ '[^a]'
----
count(*)
8

-- CASE before grouping.
SELECT CASE WHEN status >= 500 THEN 'server' WHEN status >= 400 THEN 'client' ELSE 'fine' END AS kind, count(*), sum(CASE WHEN bytes > 1000 THEN 1 ELSE 0 END) AS big GROUP BY kind
----
kind | count(*) | big
client | 3 | 0
fine | 4 | 2
server | 1 | 1

-- CASE with an operand, and without ELSE.
SELECT CASE status WHEN 404 THEN 'gone' END AS fate, count(*) GROUP BY 1
----
fate | count(*)
gone | 2
NULL | 6

-- Concatenation converts other types to text.
SELECT method || ' ' || status AS what, count(*) GROUP BY 1
----
what | count(*)
GET 200 | 3
GET 404 | 2
GET 500 | 1
POST 302 | 1
NULL | 1

-- concat skips NULLs.
SELECT concat(method, '-', status) AS what WHERE status = 400
----
what
-400

-- Integer division truncates toward zero, and division by zero is NULL.
SELECT 7 // 2 AS a, -7 // 2 AS b, bytes // 0 AS c, 7.0 // 2 AS d LIMIT 1
----
a | b | c | d
3 | -3 | NULL | 3.5

-- Conversions before grouping.
SELECT status::text AS s, bytes::double AS d, time::text AS t WHERE status::text LIKE '30%' OR bytes::double > 5e9
----
s | d | t
302 | NULL | 2024-02-01 00:00:00
500 | 9007199254740992 | 2024-02-01 02:00:00

-- Conversions from text.
SELECT '12'::bigint + status AS n, '2024-01-31'::timestamp AS t, user_agent::double AS d WHERE status = 302
----
n | t | d
314 | 2024-01-31T00:00:00Z | NULL

-- Replacing NULL, and producing NULL.
SELECT coalesce(bytes, 0) AS a, nullif(status, 200) AS b, ifnull(remote_user, '?') AS c, greatest(status, bytes) AS d, least(bytes, 1, NULL) AS e LIMIT 4
----
a | b | c | d | e
1000 | NULL | ? | 1000 | 1
2500 | NULL | alice | 2500 | 1
1500 | NULL | ? | 1500 | 1
0 | 302 | ? | 302 | 1

-- Substrings.
SELECT substring(url, 2, 4) AS a, substring(url, -4) AS b, left(url, 3) AS c, right(url, 2) AS d, split_part(url, '?', 2) AS e, replace(url, '/', '_') AS f LIMIT 2
----
a | b | c | d | e | f
inde | html | /in | ml |  | _index.html
shop | rice | /sh | ce | item=7&sort=price | _shop?item=7&sort=price

-- More string functions.
SELECT trim('  x ') AS a, ltrim('xxy', 'x') AS b, rtrim('y  ') AS c, strpos('abc', 'c') AS d, strlen('ü') AS e, length('ü') AS f, reverse('abc') AS g LIMIT 1
----
a | b | c | d | e | f | g
x | y | y | 3 | 2 | 1 | cba

-- Numbers.
SELECT abs(-5) AS a, round(2.5) AS b, round(-2.345, 2) AS c, floor(-1.5) AS d, ceil(1.2) AS e, sqrt(16) AS f, power(2, 10) AS g, sqrt(-1) AS h LIMIT 1
----
a | b | c | d | e | f | g | h
5 | 3 | -2.35 | -2 | 2 | 4 | 1024 | NULL

-- An integer stays an integer next to a number, and rounding works before the decimal point too.
SELECT nullif(9007199254740993 + 0 * status, 0.5) AS a, nullif(status, 200.0) AS b, round(1e15, -20) AS c, round(1234567.8, -3) AS d LIMIT 1
----
a | b | c | d
9007199254740993 | NULL | 0 | 1235000

-- Time buckets.
SELECT time_bucket('15 minutes', time) AS t, count(*) GROUP BY t ORDER BY t LIMIT 3
----
t | count(*)
2024-01-31T22:45:00Z | 1
2024-01-31T23:00:00Z | 1
2024-01-31T23:30:00Z | 1

-- Keyword-separated arguments, as in standard SQL.
SELECT position('c' IN 'abc') AS a, substring('abcd' FROM 2 FOR 2) AS b, substring('abcd' FROM 3) AS c, trim(LEADING 'x' FROM 'xax') AS d, trim(BOTH FROM ' b ') AS e, trim('x' FROM 'xcx') AS f, trim(TRAILING FROM 'd ') AS g LIMIT 1
----
a | b | c | d | e | f | g
3 | bc | cd | ax | b | c | d

-- Date parts.
SELECT extract(hour FROM time) AS hour, date_part('dow', time) AS dow, month(time) AS month, dayofyear(time) AS day, week(time) AS week, count(*) GROUP BY ALL ORDER BY 1, 2, 3 LIMIT 3
----
hour | dow | month | day | week | count(*)
0 | 4 | 2 | 32 | 5 | 4
2 | 4 | 2 | 32 | 5 | 1
22 | 3 | 1 | 31 | 5 | 1

-- Timestamps as numbers and as text.
SELECT epoch(time) AS seconds, epoch_ms(time) AS ms, strftime(time, '%Y-%m-%d %H:%M:%S %a %b %j') AS text, to_timestamp(1.5) AS t LIMIT 1
----
seconds | ms | text | t
1706741998 | 1706741998000 | 2024-01-31 22:59:58 Wed Jan 031 | 1970-01-01T00:00:01.5Z

-- Text as timestamps.
SELECT strptime('3/14/2026 8:15:30 PM', '%m/%d/%Y %I:%M:%S %p') AS t, strptime('yesterday', '%d.%m.%Y') AS none LIMIT 1
----
t | none
2026-03-14T20:15:30Z | NULL

-- Parts of URLs.
SELECT url_host(referer) AS host, url_path(url) AS path, url_param(url, 'sort') AS sort, url_param(url, 'x') AS x WHERE referer IS NOT NULL
----
host | path | sort | x
example.com | /shop | price | NULL

-- Networks of addresses.
SELECT ip_prefix(remote_addr) AS net, ip_prefix(remote_addr, 8) AS eight, ip_prefix('2001:db8:0:1::7', 64) AS six, ip_prefix('x') AS none, count(*) GROUP BY 1, 2
----
net | eight | six | none | count(*)
10.0.0.0/24 | 10.0.0.0/8 | 2001:db8:0:1::/64 | NULL | 8

-- An IPv4 client of a server that listens on IPv6.
SELECT ip_prefix('::ffff:192.0.2.77') AS mapped, ip_prefix('::FFFF:c000:24d', 16) AS hex, ip_prefix('::192.0.2.77') AS other LIMIT 1
----
mapped | hex | other
192.0.2.0/24 | 192.0.0.0/16 | ::/48

-- User agents.
SELECT is_bot(user_agent) AS bot, ua_browser(user_agent) AS browser, ua_os('Mozilla/5.0 (X11; Linux x86_64)') AS os, count(*) GROUP BY 1, 2
----
bot | browser | os | count(*)
true | Bot | Linux | 5
true | curl | Linux | 1
NULL | NULL | Linux | 2

-- Names of programs.
SELECT ua_bot('curl/8.5.0') AS tool, ua_bot('Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101 Firefox/128.0') AS browser, ua_bot(NULL) AS nothing LIMIT 1
----
tool | browser | nothing
curl | NULL | NULL

-- A substring that extends past either end returns the part inside.
SELECT substring('abc', -5, 3) AS a, substring('abc', -4, 2) AS b, substring('abc', 5, -2) AS c, substring('abc', 10, -8) AS d, substring('üxy', 0, 2) AS e, substring('abc', -1, -5) AS f LIMIT 1
----
a | b | c | d | e | f
a | a | c | bc | ü | ab

-- Integer division of doubles by zero is NULL, and ordinary division is infinite.
SELECT status, max(1e0 * status // nullif(bytes, bytes)) AS a, max(1e0 * status // (status - 404)) AS b, max(1e0 * status / (status - 404)) AS c WHERE status IN (302, 404) GROUP BY 1
----
status | a | b | c
302 | NULL | -2.9607843137254903 | -2.9607843137254903
404 | NULL | NULL | Infinity

-- There is no -0.
SELECT 1 / ceil(-0.5) AS a, 1 / round(-0.4) AS b, 1 / round(-1, -1) AS c LIMIT 1
----
a | b | c
Infinity | Infinity | Infinity

-- Distant timestamps, and milliseconds before 1970.
SELECT to_timestamp(1e10) AS a, to_timestamp(-62135596800) AS b, epoch_ms(to_timestamp(-0.0015)) AS c LIMIT 1
----
a | b | c
2286-11-20T17:46:40Z | 0001-01-01T00:00:00Z | -1

-- An integer is rounded exactly, even if no double can represent it.
SELECT round(9007199254740993, 0) AS a, round(1234567890123456789, -1) AS b, round(-25, -1) AS c, round(5, -20) AS d, round(status, -2) AS e WHERE status = 404 LIMIT 1
----
a | b | c | d | e
9007199254740993 | 1234567890123456790 | -30 | 0 | 400

-- Digits may be grouped, and quoted integers are exact next to an integer.
SELECT 1_000 AS a, bytes + '5' AS b, '5' + bytes AS c WHERE status = 500
----
a | b | c
1000 | 9007199254740998 | 9007199254740998

-- Constants beyond 64 bits are not integers.
SELECT -9223372036854775808 > -9223372036854775809 AS a, 9223372036854775807 = 9223372036854775808 AS b, status > -9223372036854775809 AS c, 5 IN (5.0, 6.5) AS d, 5 IN (5.5) AS e LIMIT 1
----
a | b | c | d | e
true | false | true | true | false

-- A double has up to 17 digits after the decimal point.
SELECT round(0.30000000000000004, 17) AS a, round(0.30000000000000004, 2) AS b, round(1e-300, 305) AS c LIMIT 1
----
a | b | c
0.30000000000000004 | 0.3 | 1e-300

-- ISO 8601 weeks, numbers without a leading zero, and short forms.
SELECT strftime(TIMESTAMP '2021-01-03 04:05:06.123', '%G-W%V-%u %T %-d/%-m/%-y %-I:%M %g %U %W %%T') AS t LIMIT 1
----
t
2020-W53-7 04:05:06 3/1/21 4:05 123 01 00 %T

-- LIKE accepts any string expression as its pattern.
SELECT url, url LIKE left(url, 3) || '%' AS a, url ILIKE upper(url) AS b, 'a' LIKE url AS c LIMIT 1
----
url | a | b | c
/index.html | true | true | false

-- With (?m), anchors match at line boundaries.
SELECT regexp_matches(replace(url, '/', chr(10)), '(?m)^index.html$') AS a, regexp_extract('a' || chr(10) || 'b', '(?m)^b$') AS b, regexp_matches('ab', '(?m)a$') AS c LIMIT 1
----
a | b | c
true | b | false

-- Alternative spellings of IS NULL.
SELECT url ISNULL AS a, url NOTNULL AS b LIMIT 1
----
a | b
false | true

-- Replacing the first match or all matches, with groups.
SELECT regexp_replace('a1b2', '[0-9]', 'x') AS a, regexp_replace('a1b2', '([a-z])([0-9])', '\2\1', 'g') AS b, regexp_replace('baaac', 'a*', 'x', 'g') AS c, regexp_replace('aébc', 'x*', '-', 'g') AS d, regexp_replace('Abc', 'a', '\0\0', 'i') AS e, regexp_replace(url, '\?.*', '') AS f LIMIT 2
----
a | b | c | d | e | f
axb2 | 1a2b | xbxcx | -a-é-b-c- | AAbc | /index.html
axb2 | 1a2b | xbxcx | -a-é-b-c- | AAbc | /shop

-- Full matches, and options.
SELECT regexp_full_match('abc', 'b') AS a, regexp_full_match('abc', 'a|abc') AS b, regexp_matches('ABC', 'b', 'i') AS c, 'abc' SIMILAR TO 'a.c' AS d, url NOT SIMILAR TO '/index.*' AS e, regexp_escape('a.b') AS f LIMIT 1
----
a | b | c | d | e | f
false | true | true | true | false | a\.b

-- LIKE with an escape character, and IS DISTINCT FROM.
SELECT 'a%b' LIKE 'a!%b' ESCAPE '!' AS a, 'axb' LIKE 'a!%b' ESCAPE '!' AS b, 'AxB' ILIKE 'a_b' ESCAPE '$' AS c, method IS DISTINCT FROM 'GET' AS d, bytes IS NOT DISTINCT FROM NULL AS e, TRY_CAST('x' AS bigint) AS f WHERE status IN (302, 400)
----
a | b | c | d | e | f
true | false | true | true | true | NULL
true | false | true | true | false | NULL

-- Strings are padded, repeated, translated and joined.
SELECT lpad('abc', 2, 'x') AS a, lpad('a', 5, 'xy') AS b, rpad('é', 4, 'xy') AS c, repeat('ab', 2) AS d, translate('abcabc', 'ab', 'x') AS e, concat_ws(',', 'a', NULL, method, status) AS f, strip_accents('äöüß ø') AS g LIMIT 1
----
a | b | c | d | e | f | g
ab | xyxya | éxyx | abab | xcxc | a,GET,200 | aouß ø

-- Adding a number to a date adds days, and the difference of dates is a number.
SELECT time::date AS day, time::date + 1 AS next, time::date - DATE '2024-01-01'::date AS days, (time::date)::text || '!' AS text, count(*) GROUP BY ALL ORDER BY 1
----
day | next | days | text | count(*)
2024-01-31 | 2024-02-01 | 30 | 2024-01-31! | 3
2024-02-01 | 2024-02-02 | 31 | 2024-02-01! | 5

-- Unit boundaries between two timestamps, and whole units.
SELECT date_diff('hour', min(time), max(time)) AS a, date_sub('hour', min(time), max(time)) AS b, date_diff('month', min(time), max(time)) AS c, date_diff('week', DATE '2024-01-07', DATE '2024-01-08') AS d, date_sub('month', TIMESTAMP '2024-01-31 10:00:00', TIMESTAMP '2024-02-29 09:00:00') AS e, date_diff('day', max(time), min(time)) AS f
----
a | b | c | d | e | f
4 | 3 | 1 | 0 | 0 | -1

-- Names of days and months, the last day of a month, and dates from numbers.
SELECT dayname(time) AS a, monthname(time) AS b, last_day(time) AS c, make_date(2024, 2, 29) AS d, century(time) AS e, yearweek(TIMESTAMP '2021-01-03 00:00:00') AS f LIMIT 1
----
a | b | c | d | e | f
Wednesday | January | 2024-01-31 | 2024-02-29 | 21 | 202053

-- date() is a cast to DATE.
SELECT date(time) AS a, date('2024-02-29 23:59:00') + 1 AS b, typeof(date(time)) AS c, date(NULL) AS d, date(time) = '2024-01-31' AS e LIMIT 1
----
a | b | c | d | e
2024-01-31 | 2024-03-01 | DATE | NULL | true

-- More numeric functions.
SELECT sign(-2.5) AS a, gcd(12, 18) AS b, lcm(4, 6) AS c, factorial(20) AS d, log(2, 8) AS e, even(-2.1) AS f, cbrt(-8) AS g, isnan(0.0 / 0) AS h LIMIT 1
----
a | b | c | d | e | f | g | h
-1 | 6 | 12 | 2432902008176640000 | 3 | -4 | -2 | true

-- Times with long names and without leading zeros.
SELECT strptime('3 January 2021', '%-d %B %Y') AS a, strptime('Sunday 3 May 2021', '%A %d %B %Y') AS b, strptime('2021-1-3 4:05:06.789', '%Y-%-m-%-d %-H:%M:%S.%f') AS c LIMIT 1
----
a | b | c
2021-01-03T00:00:00Z | 2021-05-03T00:00:00Z | 2021-01-03T04:05:06.789Z

-- Routes without the IDs in their URLs.
SELECT url_route('/users/4711/orders/9f1c2e4d?page=2') AS a, url_route('/o/0b5c7c1e-8f0e-4c3c-9d0e-3a1f2b4c5d6e/x') AS b, url_route('/img/17.png') AS c, url_route('/debian-12/deadbeef') AS d, url_route('https://a.example/01ARZ3NDEKTSV4RRFFQ69G5FAV') AS e LIMIT 1
----
a | b | c | d | e
/users/:id/orders/:id | /o/:id/x | /img/:id.png | /debian-12/deadbeef | /:id

-- Local times, and back.
SELECT time AT TIME ZONE 'Europe/Berlin' AS berlin, strftime(time AT TIME ZONE 'America/New_York', '%H:%M') AS york, TIMESTAMP '2025-03-30 01:00:00' AT TIME ZONE 'Europe/Berlin' AS summer, time AT TIME ZONE 'Asia/Kolkata' AT TIME ZONE 'Asia/Kolkata' = time AS same LIMIT 1
----
berlin | york | summer | same
2024-01-31T23:59:58 | 17:59 | 2025-03-30T03:00:00 | true

-- Messages without their variable parts.
SELECT message_template('worker-12 (pid 4711) took 1.5s for 10.0.0.7:8080') AS a, message_template('{"user":"ada","n":-3}') AS b, message_template('session 0b5c7c1e-8f0e-4c3c-9d0e-3a1f2b4c5d6e of fe80:0:0:0:1 at 0x7fff, 9f1c2e4d') AS c, message_template('connection at Fri Jul 1 10:15:30 2005') AS d, message_template(NULL) AS e LIMIT 1
----
a | b | c | d | e
worker-<*> (pid <*>) took <*>s for <*> | {"user":<*>,"n":<*>} | session <*> of <*> at <*>, <*> | connection at <*> | NULL

-- Countries of addresses.
SELECT country(remote_addr) AS a, country('2a01:4f8::1') AS b, country('::ffff:8.8.8.8') AS c, country('10.0.0.1') AS d, country('shop') AS e, country(NULL) AS f LIMIT 1
----
a | b | c | d | e | f
NULL | DE | US | NULL | NULL | NULL

-- The time format may come first.
SELECT strftime('%H:%M', max(time)) AS last, sum(bytes) FILTER (status = 404) AS missing FROM logs
----
last | missing
02:00 | 642

-- The kinds of sensitive values.
SELECT sensitive_kinds(method) AS a, sensitive_kinds('8.8.8.8 token=' || method) AS b, sensitive_kinds(nullif(method, method)) AS c, sensitive_kinds('') AS d LIMIT 1
----
a | b | c | d
NULL | secrets,ips | NULL | NULL

-- Letters whose capital has several characters, or that share their lowercase letter.
SELECT regexp_matches(method || 'STRAẞE', '(?i)straße') AS a, regexp_matches(method || 'straße', '(?i)STRAẞE') AS b, regexp_matches(method || 'Ω', '(?i)ω') AS c, regexp_matches(method || 'strasse', '(?i)straße') AS d LIMIT 1
----
a | b | c | d
true | true | true | false

-- Case follows Unicode, in columns that also have ASCII values.
SELECT s, lower(s) AS l, upper(s) AS u, s ILIKE '%éCHE_' AS a, regexp_matches(s, '(?i)ошибка') AS b, 'ÉCHEC' ILIKE s AS c, s ILIKE 'é%' ESCAPE '!' AS d FROM (SELECT DISTINCT CASE status WHEN 200 THEN 'Échec' WHEN 302 THEN 'ОШИБКА Straße' WHEN 400 THEN 'İ ΟΔΟΣ' WHEN 404 THEN 'Plain' END AS s FROM logs)
----
s | l | u | a | b | c | d
Plain | plain | PLAIN | false | false | false | false
Échec | échec | ÉCHEC | true | false | true | true
İ ΟΔΟΣ | i οδοσ | İ ΟΔΟΣ | false | false | false | false
ОШИБКА Straße | ошибка straße | ОШИБКА STRAẞE | false | true | false | false
NULL | NULL | NULL | NULL | NULL | NULL | NULL

-- With COLLATE "C", ILIKE ignores the case of ASCII letters only.
SELECT 'İZ' ILIKE 'iz' AS plain, 'İZ' ILIKE 'iz' COLLATE "C" AS dotted, 'éIZ' ILIKE 'éiz' COLLATE "C" AS ascii, 'É' ILIKE 'é' COLLATE "C" AS accent LIMIT 1
----
plain | dotted | ascii | accent
true | false | true | false
