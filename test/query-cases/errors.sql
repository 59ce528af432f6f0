-- input: inputs/shop.log

-- An unknown column gets a caret and a suggestion.
SELECT statsu, count(*) GROUP BY 1
----
error unknown-column
unknown column "statsu"; did you mean "status"?
  SELECT statsu, count(*) GROUP BY 1
         ^

-- An unknown column with no close match lists the columns.
SELECT count(*) WHERE xyzzyplugh = 1
----
error unknown-column
unknown column "xyzzyplugh"; the columns are time, remote_addr, remote_user, method, url, path, query, protocol, status, bytes, referer, user_agent, _raw, _file, _node, _time, _level, _message, _client, _user, _exception, client_addr
  SELECT count(*) WHERE xyzzyplugh = 1
                        ^

-- A column that SELECT * omits is suggested too.
SELECT client_adr
----
error unknown-column
unknown column "client_adr"; did you mean "client_addr"?
  SELECT client_adr
         ^

-- Another tool's name for a column gets a suggestion.
SELECT count(DISTINCT ip)
----
error unknown-column
unknown column "ip"; did you mean "remote_addr"?
  SELECT count(DISTINCT ip)
                        ^

-- A column without an alias has no shorter name.
SELECT url, count(*) GROUP BY url ORDER BY count DESC
----
error unknown-column
unknown column "count"; write count(*)
  SELECT url, count(*) GROUP BY url ORDER BY count DESC
                                             ^

-- A time unit is a string.
SELECT date_trunc(day, time) AS d, count(*) GROUP BY d
----
error unknown-column
unknown column "day"; write date_trunc('day', time), or day(time)
  SELECT date_trunc(day, time) AS d, count(*) GROUP BY d
                    ^

-- A DuckDB table function suggests a quoted file name.
SELECT count(*) FROM read_csv('shop.log', header = true)
----
error not-supported
FROM read_csv(…) is not supported; write the files in single quotes: FROM 'logs/*.log'
  SELECT count(*) FROM read_csv('shop.log', header = true)
                       ^

-- An unknown function gets a suggestion.
SELECT cuont(*)
----
error unknown-function
unknown function "cuont"; did you mean "count"?
  SELECT cuont(*)
         ^

-- A function from another query language suggests the equivalent.
SELECT groupUniqArray(url)
----
error unknown-function
unknown function "groupuniqarray"; write list(column), or list(DISTINCT column)
  SELECT groupUniqArray(url)
         ^

-- A comparison with any of several values.
SELECT count(*) WHERE url LIKE ANY ('/a%', '/b%')
----
error not-supported
LIKE ANY takes a list; write ANY (ARRAY['a', 'b'])
  SELECT count(*) WHERE url LIKE ANY ('/a%', '/b%')
                                 ^

-- A descending order in PostgreSQL's quantile syntax.
SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY bytes DESC)
----
error not-supported
WITHIN GROUP takes one ascending key, after percentile_cont, percentile_disc or mode; for DESC, subtract the fraction from 1
  SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY bytes DESC)
                              ^

-- The position is shown on its own line of the query.
SELECT status,
  count(*)
FROM logs
WHERE statuss = 200
GROUP BY status
----
error unknown-column
unknown column "statuss"; did you mean "status"?
  WHERE statuss = 200
        ^

-- A long line is truncated around the position.
SELECT count(*) AS some_long_alias_for_the_count, sum(bytes) AS another_long_alias_for_the_sum, max(bytez) AS mistaken, min(bytes) AS yet_another_alias
----
error unknown-column
unknown column "bytez"; did you mean "bytes"?
  …he_count, sum(bytes) AS another_long_alias_for_the_sum, max(bytez) AS mistaken, min(bytes) AS yet_an…
                                                               ^

-- A misspelled keyword gets a suggestion.
SELECT status, count(*) GRUOP BY status
----
error syntax
expected a comma or a clause, found GRUOP; did you mean "GROUP"?
  SELECT status, count(*) GRUOP BY status
                          ^

-- A number with a unit needs quotes.
SELECT count(*) WHERE bytes > 1.5MB
----
error syntax
expected the end of the query or one of its clauses, found MB; a value with a unit goes in quotes, as in '1.5MB'
  SELECT count(*) WHERE bytes > 1.5MB
                                   ^

-- A dangling clause says that the query ends.
SELECT count(*) WHERE
----
error syntax
expected an expression, but the query ends here
  SELECT count(*) WHERE
                       ^

-- A statement that writes is rejected by name.
DELETE FROM logs
----
error not-supported
DELETE is not supported: logmr only reads, with SELECT
  DELETE FROM logs
  ^

-- Only one statement is accepted.
SELECT count(*); SELECT count(*)
----
error not-supported
only one statement at a time is supported
  SELECT count(*); SELECT count(*)
                   ^

-- A quantile of text is rejected.
SELECT p99(url)
----
error type-mismatch
p99() takes numbers or timestamps, but url is text
  SELECT p99(url)
             ^

-- The fraction of a quantile must be a constant.
SELECT approx_quantile(bytes, 95)
----
error type-mismatch
the fraction of approx_quantile() must be a constant from 0 to 1, not 95
  SELECT approx_quantile(bytes, 95)
                                ^

-- A quantile needs its fraction.
SELECT quantile(bytes)
----
error type-mismatch
quantile() takes 2 arguments, a column and a fraction from 0 to 1, not 1
  SELECT quantile(bytes)
         ^

-- Other DISTINCT aggregates are rejected by name.
SELECT sum(DISTINCT bytes)
----
error not-supported
sum(DISTINCT …) is not supported; use count(DISTINCT …), or GROUP BY the expression
  SELECT sum(DISTINCT bytes)
         ^

-- An invalid regular expression gets a caret inside the pattern.
SELECT count(*) WHERE url ~ 'it''s (a|b'
----
error bad-literal
this group has no closing )
  SELECT count(*) WHERE url ~ 'it''s (a|b'
                                     ^

-- Lookahead is rejected, because it cannot run in linear time.
SELECT count(*) WHERE url ~ 'a(?=b)'
----
error bad-literal
lookahead and lookbehind are not supported, because they cannot be matched in linear time
  SELECT count(*) WHERE url ~ 'a(?=b)'
                                 ^

-- Backreferences are rejected.
SELECT count(*) WHERE url ~ '(a)\1'
----
error bad-literal
backreferences are not supported, because they cannot be matched in linear time
  SELECT count(*) WHERE url ~ '(a)\1'
                                  ^

-- A pattern whose repetitions multiply is rejected.
SELECT count(*) WHERE url ~ '((a{1000}){1000}){1000}'
----
error bad-literal
the pattern is too large; use smaller repetition counts
  SELECT count(*) WHERE url ~ '((a{1000}){1000}){1000}'
                               ^

-- A pattern must be a constant.
SELECT count(*) WHERE url ~ method
----
error not-supported
the pattern of ~ must be a constant
  SELECT count(*) WHERE url ~ method
                              ^

-- A group that the pattern does not have.
SELECT regexp_extract(url, '(a)', 2)
----
error bad-literal
the pattern has 1 groups; group 0 is the whole match
  SELECT regexp_extract(url, '(a)', 2)
                                    ^

-- A width must be positive.
SELECT time_bucket('0 minutes', time), count(*) GROUP BY 1
----
error bad-literal
time_bucket takes a positive constant width, such as '5 minutes', not '0 minutes'
  SELECT time_bucket('0 minutes', time), count(*) GROUP BY 1
                     ^

-- An unknown date part lists the known ones.
SELECT extract(moon FROM time)
----
error bad-literal
date_part takes one of 'year', 'quarter', 'month', 'week', 'isoyear', 'day', 'dow', 'isodow', 'doy', 'yearweek', 'decade', 'century', 'millennium', 'hour', 'minute', 'second', 'millisecond', 'microsecond', 'epoch', not moon
  SELECT extract(moon FROM time)
                 ^

-- An unknown specifier in a time format.
SELECT strftime(time, '%Q')
----
error bad-literal
strftime does not support %Q; it supports %Y %y %m %d %H %I %M %S %f %g %p %B %b %A %a %j %w %u %G %V %U %W %s %% %-d %-m %-y %-H %-I %-M %-S %-j %F %T %R %x %X %c
  SELECT strftime(time, '%Q')
                        ^

-- A function of numbers and timestamps rejects text.
SELECT abs(url)
----
error type-mismatch
abs() takes an integer or a number, but url is text
  SELECT abs(url)
             ^

-- HAVING without groups suggests WHERE.
SELECT url HAVING status = 404
----
error grouping
HAVING needs GROUP BY or an aggregate; use WHERE
  SELECT url HAVING status = 404
                    ^

-- A star next to an aggregate includes ungrouped columns.
SELECT *, count(*) FROM logs
----
error grouping
the column "time" in SELECT must be in GROUP BY or inside an aggregate
  SELECT *, count(*) FROM logs
         ^

-- A column outside GROUP BY gets a caret.
SELECT url, count(*) GROUP BY status
----
error grouping
the column "url" in SELECT must be in GROUP BY or inside an aggregate
  SELECT url, count(*) GROUP BY status
         ^

-- A column takes precedence over an alias, and the error says so.
SELECT lower(url) AS status, count(*) GROUP BY status
----
error grouping
the column "url" in SELECT must be in GROUP BY or inside an aggregate; "status" in GROUP BY is a column of the logs and not the alias, so group by position or rename the alias
  SELECT lower(url) AS status, count(*) GROUP BY status
               ^

-- An aggregate in WHERE suggests HAVING.
SELECT status WHERE count(*) > 1 GROUP BY status
----
error grouping
the aggregate count() is not allowed in WHERE; use HAVING
  SELECT status WHERE count(*) > 1 GROUP BY status
                      ^

-- Aggregates do not nest.
SELECT sum(count(*))
----
error grouping
the aggregate count() is not allowed in the argument of sum()
  SELECT sum(count(*))
             ^

-- A position out of range says how many there are.
SELECT status, count(*) GROUP BY 3
----
error grouping
GROUP BY 3 is out of range: there are 2 selected expressions
  SELECT status, count(*) GROUP BY 3
                                   ^

-- Text and numbers are not compared.
SELECT count(*) WHERE url = status
----
error type-mismatch
url is text and status is an integer; convert one of them with CAST(… AS …)
  SELECT count(*) WHERE url = status
                              ^

-- A constant that is not a number gets a caret.
SELECT count(*) WHERE status = 'abc'
----
error bad-literal
'abc' is not an integer; if the column also has text, write status::text instead of status
  SELECT count(*) WHERE status = 'abc'
                                 ^

-- A list with text shows the cast.
SELECT count(*) WHERE status NOT IN ('404', 'abc')
----
error bad-literal
'abc' is not an integer; if the column also has text, write status::text instead of status
  SELECT count(*) WHERE status NOT IN ('404', 'abc')
                                              ^

-- LIKE with text shows the cast.
SELECT count(*) WHERE status LIKE 'E%'
----
error type-mismatch
LIKE compares text, but status is an integer; if the column also has text, write status::text instead of status
  SELECT count(*) WHERE status LIKE 'E%'
                        ^

-- An ordered comparison suggests no cast, because numbers sort differently as text.
SELECT count(*) WHERE bytes > 'big'
----
error bad-literal
'big' is not an integer
  SELECT count(*) WHERE bytes > 'big'
                                ^

-- A constant that is not a timestamp shows how to write one.
SELECT count(*) WHERE time >= 'yesterday'
----
error bad-literal
'yesterday' is not a timestamp; write '2024-01-31 12:30:00'
  SELECT count(*) WHERE time >= 'yesterday'
                                ^

-- LIKE on a number says what to use.
SELECT count(*) WHERE status LIKE '4%'
----
error type-mismatch
LIKE compares text, but status is an integer; write status BETWEEN 400 AND 499
  SELECT count(*) WHERE status LIKE '4%'
                        ^

-- An unknown unit lists the known ones.
SELECT date_trunc('fortnight', time), count(*) GROUP BY 1
----
error bad-literal
date_trunc takes one of 'microsecond', 'millisecond', 'second', 'minute', 'hour', 'day', 'week', 'month', 'quarter', 'year', not 'fortnight'
  SELECT date_trunc('fortnight', time), count(*) GROUP BY 1
                    ^

-- A sum of text names the column.
SELECT sum(url)
----
error type-mismatch
sum() takes numbers, but url is text
  SELECT sum(url)
             ^

-- A constant overflow is an error, not a wrapped number.
SELECT count(*) WHERE status = 9223372036854775807 + 1
----
error out-of-range
9223372036854775807 + 1 does not fit in a 64-bit integer; cast one side to DOUBLE
  SELECT count(*) WHERE status = 9223372036854775807 + 1
                                 ^

-- An unterminated string gets a caret.
SELECT count(*) WHERE url = 'abc
----
error syntax
this string has no closing quote (')
  SELECT count(*) WHERE url = 'abc
                              ^

-- A month is not a duration.
SELECT count(*) WHERE now() - time > INTERVAL '1 month'
----
error not-supported
intervals of months and years have no fixed length; add one to a timestamp, or use days
  SELECT count(*) WHERE now() - time > INTERVAL '1 month'
                                       ^

-- An unknown table gets a suggestion.
SELECT count(*) FROM lgos
----
error unknown-table
unknown table "lgos"; did you mean "logs"?
  SELECT count(*) FROM lgos
                       ^

-- The median of timestamps is rejected.
SELECT median(time)
----
error type-mismatch
median() takes numbers, but time is a timestamp; for a time: … inside the text, write CAST("_fields.time" AS DOUBLE)
  SELECT median(time)
                ^

-- A number beyond the range of doubles is rejected at its position.
SELECT count(*) WHERE status = 1e999
----
error bad-literal
the number is out of range
  SELECT count(*) WHERE status = 1e999
                                 ^

-- So is a quoted one that is converted to a number.
SELECT count(*) WHERE bytes::double < '1e400'
----
error bad-literal
the number is out of range
  SELECT count(*) WHERE bytes::double < '1e400'
                                        ^

-- A line that did not parse has no fields.
SELECT url FROM unparsed()
----
error unknown-column
unknown column "url"; the columns are _raw, _file, _node, _time, _level, _message
  SELECT url FROM unparsed()
         ^

-- GROUP and ORDER need their BY.
SELECT status, count(*) GROUP status
----
error syntax
expected BY, found status
  SELECT status, count(*) GROUP status
                                ^

-- A column that is neither grouped nor aggregated is invalid after grouping.
SELECT status, max(bytes) AS most GROUP BY status HAVING bytes > 1
----
error grouping
the column "bytes" in HAVING must be in GROUP BY or inside an aggregate
  SELECT status, max(bytes) AS most GROUP BY status HAVING bytes > 1
                                                           ^

-- A misplaced clause shows the order of clauses.
SELECT status, count(*) GROUP BY status WHERE status > 400
----
error syntax
WHERE is out of place; the order is SELECT, FROM, WHERE, GROUP BY, HAVING, ORDER BY, LIMIT, each once
  SELECT status, count(*) GROUP BY status WHERE status > 400
                                          ^

-- The modifiers of SQLite's date() are not supported.
SELECT date('now', '-1 day')
----
error not-supported
date() takes only a timestamp; write current_date, or current_date - INTERVAL '1 day'
  SELECT date('now', '-1 day')
         ^

-- Circular aliases are invalid.
SELECT second + 1 AS first, first + 1 AS second
----
error unknown-column
unknown column "second"; the columns are time, remote_addr, remote_user, method, url, path, query, protocol, status, bytes, referer, user_agent, _raw, _file, _node, _time, _level, _message, _client, _user, _exception, client_addr
  SELECT second + 1 AS first, first + 1 AS second
         ^

-- Keywords and commas cannot both separate the arguments of one call.
SELECT substring(url FROM 2, 3)
----
error syntax
expected ")", found ,
  SELECT substring(url FROM 2, 3)
                             ^

-- A call with a missing date part.
SELECT extract()
----
error syntax
expected a date part, such as hour, found )
  SELECT extract()
                 ^

-- Text in double quotes is a name.
SELECT count(*) WHERE method = "GET"
----
error unknown-column
unknown column "GET"; strings go in single quotes: 'GET'
  SELECT count(*) WHERE method = "GET"
                                 ^

-- A number is not a timestamp.
SELECT count(*) WHERE time > 1431907200
----
error type-mismatch
time is a timestamp and 1431907200 is an integer; to_timestamp(…) takes seconds since 1970
  SELECT count(*) WHERE time > 1431907200
                               ^

-- Nor can it be cast to one, as a constant or as a column.
SELECT CAST(1431907200 AS TIMESTAMP)
----
error type-mismatch
an integer cannot be converted to a timestamp; to_timestamp(…) takes seconds since 1970
  SELECT CAST(1431907200 AS TIMESTAMP)
         ^

-- MySQL's LIMIT has the offset first.
SELECT url LIMIT 10, 5
----
error not-supported
LIMIT takes one number; write LIMIT 5 OFFSET 10
  SELECT url LIMIT 10, 5
                     ^

-- MySQL's pattern operator.
SELECT url WHERE url NOT REGEXP '^/ca'
----
error not-supported
REGEXP is not supported; write column !~ 'pattern'
  SELECT url WHERE url NOT REGEXP '^/ca'
                       ^

-- A statement that lists columns shows how to see them.
DESCRIBE logs
----
error not-supported
DESCRIBE is not supported; to see the columns, write SELECT * … LIMIT 5, or run: logmr detect FILE
  DESCRIBE logs
  ^

-- TOP suggests LIMIT.
SELECT TOP 10 url
----
error not-supported
TOP is not supported; write LIMIT 10 at the end of the query
  SELECT TOP 10 url
         ^

-- Programming language operators suggest keywords.
SELECT count(*) WHERE status = 404 && method = 'GET'
----
error not-supported
the operator && is not supported: write AND
  SELECT count(*) WHERE status = 404 && method = 'GET'
                                     ^

-- Names in backticks.
SELECT `url`
----
error syntax
names go in double quotes, not in backticks
  SELECT `url`
         ^

-- A search with pipes.
index=web status=404 | stats count by url
----
error not-supported
this looks like a piped search (SPL, KQL), but logmr expects SQL, such as SELECT status, count(*) GROUP BY status
  index=web status=404 | stats count by ur…
  ^

-- A Loki query.
{app="web"} |= "error"
----
error not-supported
this looks like LogQL, but logmr expects SQL, such as SELECT status, count(*) GROUP BY status
  {app="web"} |= "error"
  ^

-- A Prometheus query.
sum by (status) (rate(http_requests_total[5m]))
----
error not-supported
this looks like PromQL, but logmr expects SQL, such as SELECT status, count(*) GROUP BY status
  sum by (status) (rate(http_requests_tota…
  ^

-- An unknown time zone.
SELECT time AT TIME ZONE 'Mars'
----
error bad-literal
unknown time zone 'Mars'; write one such as 'Europe/Berlin' or '+02:00'
  SELECT time AT TIME ZONE 'Mars'
                           ^

-- A Kibana search.
status:404 AND method:GET
----
error not-supported
this looks like a Kibana search, but logmr expects SQL, such as SELECT status, count(*) GROUP BY status
  status:404 AND method:GET
  ^

-- Words to search for.
connection refused
----
error not-supported
logmr expects SQL; to find the lines that contain this text, write SELECT _raw WHERE _raw LIKE '%connection refused%'
  connection refused
  ^

-- A function with no close match.
SELECT xyzzy(url)
----
error unknown-function
unknown function "xyzzy"; common functions are count, sum, avg, quantile, date_trunc, time_bucket, strftime, split_part, regexp_extract, replace, lower, coalesce, round, url_host, country and is_bot; see docs/reference/functions.md for the full list
  SELECT xyzzy(url)
         ^

-- PostgreSQL's network operator.
SELECT count(*) WHERE remote_addr << '10.0.0.0/8'
----
error not-supported
the operator << is not supported: for a network, write ip_in_network(remote_addr, '10.0.0.0/8')
  SELECT count(*) WHERE remote_addr << '10.0.0.0/8'
                                    ^

-- A file without quotes.
SELECT count(*) FROM access.log
----
error unknown-table
unknown table "access"; file names go in single quotes: FROM 'access.log'. Without FROM, a query reads the files on the command line
  SELECT count(*) FROM access.log
                       ^

-- MySQL's date_sub().
SELECT count(*) WHERE time > DATE_SUB(NOW(), INTERVAL 7 DAY)
----
error type-mismatch
date_sub() takes 3 arguments, not 2; to subtract from a timestamp, write now() - INTERVAL '7 days'
  SELECT count(*) WHERE time > DATE_SUB(NOW(), INTERVAL 7 DAY)
                               ^

-- An alias in single quotes.
SELECT count(*) AS 'hits'
----
error syntax
expected a name after AS, either bare or in double quotes, found 'hits'
  SELECT count(*) AS 'hits'
                     ^

-- A status class, as other tools write it.
SELECT count(*) WHERE status = '4xx'
----
error bad-literal
'4xx' is not an integer; write BETWEEN 400 AND 499
  SELECT count(*) WHERE status = '4xx'
                                 ^

-- A date as a string prefix.
SELECT count(*) WHERE time LIKE '2026-03-02%'
----
error type-mismatch
LIKE compares text, but time is a timestamp; write date_trunc('day', time) = '2026-03-02'
  SELECT count(*) WHERE time LIKE '2026-03-02%'
                        ^
