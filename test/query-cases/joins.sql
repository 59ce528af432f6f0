-- input: inputs/shop.log

-- Each row joined with its group's aggregates.
SELECT l.url, bytes, mean FROM logs l JOIN (SELECT url AS page, avg(bytes) AS mean FROM logs GROUP BY url) AS p ON l.url = p.page WHERE bytes > mean OR mean = 321
----
url | bytes | mean
/missing | 321 | 321
/missing | 321 | 321

-- LEFT JOIN keeps rows without a match.
SELECT status, count(*) AS hits, count(known) AS matched FROM logs LEFT JOIN (SELECT status AS code, count(*) AS known FROM logs WHERE status < 400 GROUP BY status) AS s ON code = status GROUP BY status
----
status | hits | matched
200 | 3 | 3
302 | 1 | 1
400 | 1 | 0
404 | 2 | 0
500 | 1 | 0

-- USING shows a column once.
SELECT * FROM (SELECT method, count(*) AS hits FROM logs GROUP BY method) AS a JOIN (SELECT method, max(status) AS worst FROM logs GROUP BY method) AS b USING (method)
----
method | hits | worst
GET | 6 | 500
POST | 1 | 302

-- Two conditions, and the columns of one table.
SELECT b.* FROM (SELECT method, status FROM logs WHERE bytes > 1000) AS a JOIN (SELECT method AS m, status AS s, count(*) AS hits FROM logs GROUP BY 1, 2) AS b ON a.method = b.m AND a.status = b.s ORDER BY s
----
m | s | hits
GET | 200 | 3
GET | 200 | 3
GET | 500 | 1

-- Conditions on one table are part of the match, so unmatched rows are kept.
SELECT status, count(*) AS hits, count(n) AS matched FROM logs LEFT JOIN (SELECT status AS code, count(*) AS n FROM logs GROUP BY status) AS s ON status = code AND bytes > 500 AND n > 1 GROUP BY status
----
status | hits | matched
200 | 3 | 3
302 | 1 | 0
400 | 1 | 0
404 | 2 | 0
500 | 1 | 0

-- A column that two tables have.
SELECT status FROM logs AS l JOIN (SELECT status, count(*) AS n FROM logs GROUP BY status) AS s ON l.status = s.status
----
error unknown-column
several tables have a column "status"; write l.status or s.status
  SELECT status FROM logs AS l JOIN (SELECT statu…
         ^

-- Several rows for one value.
SELECT count(*) FROM logs AS l JOIN (SELECT status AS code FROM logs) AS s ON l.status = s.code
----
count(*)
16

-- Logs on both sides.
SELECT count(*) FROM logs AS a JOIN logs AS b ON a.url = b.url
----
count(*)
9

-- A condition other than equality.
SELECT count(*) FROM logs AS l JOIN (SELECT status AS code, count(*) AS n FROM logs GROUP BY 1) AS s ON l.status > s.code
----
count(*)
13

-- Rows without a match on either side.
SELECT * FROM (SELECT status, count(*) AS hits FROM logs WHERE status < 404 GROUP BY status) AS a FULL JOIN (SELECT status, max(bytes) AS largest FROM logs WHERE status > 200 GROUP BY status) AS b USING (status) ORDER BY status
----
status | hits | largest
200 | 3 | NULL
302 | 1 | NULL
400 | 1 | 0
404 | NULL | 321
500 | NULL | 9007199254740993

-- Unmatched rows of the second table.
SELECT a.status AS first, b.status AS second, hits, largest FROM (SELECT status, count(*) AS hits FROM logs WHERE status < 404 GROUP BY status) AS a RIGHT JOIN (SELECT status, max(bytes) AS largest FROM logs WHERE status > 200 GROUP BY status) AS b ON a.status = b.status ORDER BY second
----
first | second | hits | largest
302 | 302 | 1 | NULL
400 | 400 | 1 | 0
NULL | 404 | NULL | 321
NULL | 500 | NULL | 9007199254740993

-- Two small tables may have several rows for a value.
SELECT hits, count(*) AS n, max(p.url) AS last FROM (SELECT status, count(*) AS hits FROM logs GROUP BY status) AS s LEFT JOIN (SELECT status, url FROM logs WHERE status <> 302) AS p ON s.status = p.status GROUP BY hits
----
hits | n | last
1 | 3 | /slow
2 | 2 | /missing
3 | 3 | /shop?item=8

-- Each row joined with a one-row table.
SELECT status, 100 * count(*) / total AS share FROM logs CROSS JOIN (SELECT count(*) AS total FROM logs) AS t GROUP BY status, total
----
status | share
200 | 37.5
302 | 12.5
400 | 12.5
404 | 25
500 | 12.5

-- A cross join.
SELECT a.status AS first, b.status AS second FROM (SELECT DISTINCT status FROM logs WHERE status > 400) AS a CROSS JOIN (SELECT DISTINCT status FROM logs WHERE status < 400) AS b ORDER BY 1, 2
----
first | second
404 | 200
404 | 302
500 | 200
500 | 302

-- Logs on the left of a RIGHT JOIN.
SELECT count(*) FROM logs AS l RIGHT JOIN (SELECT status AS code FROM logs) AS s ON l.status = s.code
----
count(*)
16

-- USING columns, qualified and unqualified.
SELECT a.status AS first, b.status AS second, status FROM (SELECT status, count(*) AS hits FROM logs WHERE status < 404 GROUP BY status) AS a FULL JOIN (SELECT status, max(bytes) AS largest FROM logs WHERE status > 200 GROUP BY status) AS b USING (status) ORDER BY status
----
first | second | status
200 | NULL | 200
302 | 302 | 302
400 | 400 | 400
NULL | 404 | 404
NULL | 500 | 500

-- Unmatched rows with USING.
SELECT url, status FROM logs AS l LEFT JOIN (SELECT status, max(bytes) AS largest FROM logs WHERE status > 200 GROUP BY status) AS b USING (status) WHERE b.status IS NULL ORDER BY url
----
url | status
/index.html | 200
/shop?item=7&sort=price | 200
/shop?item=8 | 200

-- USING with an integer and a double.
SELECT status FROM (SELECT status, count(*) AS hits FROM logs WHERE status < 404 GROUP BY status) AS a FULL JOIN (SELECT DISTINCT status + 0.5 AS status FROM logs WHERE status > 400) AS b USING (status) ORDER BY status
----
status
200
302
400
404.5
500.5

-- Without an alias, logs is the left side.
SELECT count(*) FROM logs JOIN logs AS b ON logs.url = b.url
----
count(*)
9

-- A column of both logs is ambiguous.
SELECT status FROM logs AS a JOIN logs AS b USING (url)
----
error unknown-column
several tables have a column "status"; write a.status or b.status
  SELECT status FROM logs AS a JOIN logs AS b USI…
         ^

-- A condition on both sides is part of the match.
SELECT a.status, count(b.status) AS higher FROM logs AS a LEFT JOIN logs AS b ON a.method = b.method AND b.status > a.status GROUP BY 1 ORDER BY 1
----
status | higher
200 | 9
302 | 0
400 | 0
404 | 2
500 | 0
