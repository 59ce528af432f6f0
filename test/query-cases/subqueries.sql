-- input: inputs/shop.log

-- A subquery of groups, filtered.
SELECT status, hits FROM (SELECT status, count(*) AS hits FROM logs GROUP BY status) AS s WHERE hits > 1
----
status | hits
200 | 3
404 | 2

-- Aggregates of aggregates.
SELECT max(hits) AS most, count(*) AS statuses, avg(sent) AS mean FROM (SELECT status, count(*) AS hits, sum(bytes) AS sent FROM logs GROUP BY status) AS s
----
most | statuses | mean
3 | 5 | 2251799813686659

-- WITH names a query, which the next one may read.
WITH big AS (SELECT url, bytes FROM logs WHERE bytes > 500), named(page, size) AS (SELECT * FROM big WHERE bytes < 5000) SELECT page, size FROM named ORDER BY size DESC
----
page | size
/shop?item=7&sort=price | 2500
/shop?item=8 | 1500
/index.html | 1000

-- A subquery's LIMIT applies before the outer WHERE.
SELECT n.url, bytes FROM (SELECT url, bytes FROM logs ORDER BY bytes DESC NULLS LAST LIMIT 3) AS n WHERE bytes < 5000
----
url | bytes
/shop?item=7&sort=price | 2500
/shop?item=8 | 1500

-- A column of a subquery is used in an expression, and again under its alias.
SELECT kb, kb * 2 AS twice FROM (SELECT bytes // 1000 AS kb FROM logs WHERE bytes >= 1000 AND bytes < 5000) AS s ORDER BY kb
----
kb | twice
1 | 2
1 | 2
2 | 4

-- Rows keep the order of the subquery.
SELECT url FROM (SELECT url, bytes FROM logs ORDER BY bytes DESC NULLS LAST LIMIT 4) AS s
----
url
/slow
/shop?item=7&sort=price
/shop?item=8
/index.html

-- Intervals passed between the stages of a query.
SELECT span > INTERVAL '1 hour' AS long, count(*) AS days FROM (SELECT date_trunc('day', time) AS day, max(time) - min(time) AS span FROM logs GROUP BY 1) AS s GROUP BY 1
----
long | days
false | 1
true | 1

-- DISTINCT over groups whose key is not selected.
SELECT DISTINCT count(*) AS n FROM logs GROUP BY url ORDER BY n DESC
----
n
2
1

-- An empty subquery gives an empty result.
SELECT count(*) AS n, sum(bytes) AS sent FROM (SELECT bytes FROM logs WHERE status = 999 LIMIT 10) AS s
----
n | sent
0 | NULL

-- A column that a subquery does not have.
SELECT bytse FROM (SELECT bytes, url FROM logs LIMIT 3) AS s
----
error unknown-column
unknown column "bytse"; did you mean "bytes"?
  SELECT bytse FROM (SELECT bytes, url FROM logs …
         ^

-- More names than columns.
SELECT x FROM (SELECT status, count(*) FROM logs GROUP BY 1) AS s(x, y, z)
----
error grouping
3 names for the 2 columns of this query
  SELECT x FROM (SELECT status, count(*) FROM logs GROUP…
                ^

-- A name that WITH does not define.
WITH pages AS (SELECT url FROM logs) SELECT url FROM page
----
error unknown-table
unknown table "page"; did you mean "pages"?
  WITH pages AS (SELECT url FROM logs) SELECT url FROM page
                                                       ^

-- A CTE cannot read itself.
WITH RECURSIVE n AS (SELECT 1) SELECT * FROM n
----
error not-supported
WITH RECURSIVE is not supported: a CTE cannot refer to itself
  WITH RECURSIVE n AS (SELECT 1) SELECT * FROM …
       ^

-- A scalar subquery.
SELECT url, bytes FROM logs WHERE bytes > (SELECT avg(bytes) FROM logs WHERE status < 500)
----
url | bytes
/index.html | 1000
/shop?item=7&sort=price | 2500
/shop?item=8 | 1500
/slow | 9007199254740993

-- The share of all rows.
SELECT status, 100.0 * count(*) / (SELECT count(*) FROM logs) AS share FROM logs GROUP BY status
----
status | share
200 | 37.5
302 | 12.5
400 | 12.5
404 | 25
500 | 12.5

-- A subquery without a row is NULL.
SELECT count(*) AS n FROM logs WHERE bytes > (SELECT bytes FROM logs WHERE status = 999)
----
n
0

-- IN with a subquery.
SELECT url, status FROM logs WHERE url IN (SELECT url FROM logs GROUP BY url HAVING count(*) > 1)
----
url | status
/missing | 404
/missing | 404

-- IN over no values is false, and a NULL among them makes NOT IN unknown.
SELECT count(*) FILTER (WHERE bytes IN (SELECT bytes FROM logs WHERE status = 999)) AS a, count(*) FILTER (WHERE bytes NOT IN (SELECT bytes FROM logs WHERE status = 999)) AS b, count(*) FILTER (WHERE bytes NOT IN (SELECT bytes FROM logs WHERE status < 400)) AS c FROM logs
----
a | b | c
0 | 8 | 0

-- EXISTS.
SELECT count(*) AS n FROM logs WHERE EXISTS (SELECT 1 FROM logs WHERE status = 500) AND NOT EXISTS (SELECT 1 FROM logs WHERE status = 501)
----
n
8

-- UNION ALL keeps equal rows, and the names and the order of the first SELECT.
SELECT method AS name, count(*) AS n FROM logs GROUP BY 1 UNION ALL SELECT protocol, count(*) FROM logs GROUP BY 1 ORDER BY n DESC, name
----
name | n
GET | 6
HTTP/1.1 | 6
HTTP/2.0 | 1
POST | 1
NULL | 1
NULL | 1

-- UNION drops equal rows, across all of them.
SELECT status FROM logs WHERE status < 400 UNION SELECT status FROM logs WHERE status <> 404 ORDER BY 1
----
status
200
302
400
500

-- An aggregate over a UNION ALL of integers and fractions.
SELECT sum(x) AS total, count(*) AS n FROM (SELECT bytes AS x FROM logs WHERE bytes < 1000 UNION ALL SELECT 0.5 FROM logs WHERE status = 404) AS all_of_them
----
total | n
643 | 5

-- A CTE that is read several times.
WITH pages AS (SELECT url, count(*) AS n FROM logs GROUP BY url) SELECT url, n / (SELECT sum(n) FROM pages) AS share FROM pages WHERE n = (SELECT max(n) FROM pages)
----
url | share
/missing | 0.25

-- More than one value.
SELECT count(*) FROM logs WHERE bytes = (SELECT bytes FROM logs)
----
error grouping
this subquery returns 8 rows where one value is needed; add LIMIT 1 or an aggregate, or write IN (SELECT …)
  SELECT count(*) FROM logs WHERE bytes = (SELECT bytes FROM logs)
                                           ^

-- A column of the enclosing query.
SELECT url FROM logs WHERE bytes = (SELECT max(size) FROM (SELECT bytes AS size FROM logs) AS s WHERE url = 'a')
----
error not-supported
a subquery cannot use "url" from the enclosing query; write a JOIN or a window function instead
  … max(size) FROM (SELECT bytes AS size FROM logs) AS s WHERE url = 'a')
                                                               ^

-- UNION of different columns.
SELECT status FROM logs UNION ALL SELECT url FROM logs
----
error type-mismatch
column 1 is text here and an integer before; convert one with CAST(… AS …)
  SELECT status FROM logs UNION ALL SELECT url FROM logs
                                    ^

-- Rows that both queries have, once.
SELECT status FROM logs WHERE bytes > 100 INTERSECT SELECT status FROM logs WHERE status < 500 ORDER BY 1 DESC
----
status
404
200

-- Rows that the second query does not have, once; NULLs are equal.
SELECT remote_user FROM logs EXCEPT SELECT remote_user FROM logs WHERE status = 200 ORDER BY 1
----
remote_user

-- With ALL, each row removes one.
SELECT status FROM logs EXCEPT ALL SELECT DISTINCT status FROM logs ORDER BY 1
----
status
200
200
404

-- With ALL, each row needs its own match.
SELECT status, method AS m FROM logs INTERSECT ALL SELECT status, 'GET' FROM logs WHERE status <> 404 ORDER BY 1
----
status | m
200 | GET
200 | GET
200 | GET
500 | GET

-- INTERSECT binds more tightly than UNION and EXCEPT.
SELECT status FROM logs WHERE status > 400 UNION ALL SELECT 7 FROM logs WHERE status = 500 EXCEPT SELECT 500 FROM logs INTERSECT SELECT bytes FROM logs ORDER BY 1
----
status
7
404
500

-- INTERSECT of different columns.
SELECT status FROM logs INTERSECT SELECT status, url FROM logs
----
error grouping
this SELECT has 2 columns, but the first SELECT has 1
  SELECT status FROM logs INTERSECT SELECT…
  ^

-- A correlated subquery with an inequality.
SELECT url FROM logs AS l WHERE bytes > (SELECT avg(bytes) FROM logs AS m WHERE m.status < l.status)
----
error not-supported
a subquery that refers to the enclosing query can compare its columns only with =; write ASOF JOIN or a window function
  … AS l WHERE bytes > (SELECT avg(bytes) FROM logs AS m WHERE m.status < l.status)
                                                               ^
