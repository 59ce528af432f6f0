-- input: inputs/shop.log

-- Distinct values are counted exactly, excluding NULL.
SELECT count(DISTINCT remote_addr) AS clients, count(DISTINCT status) AS statuses, count(DISTINCT referer) AS referers
----
clients | statuses | referers
5 | 5 | 1

-- Distinct values within groups, restricted by FILTER.
SELECT method, count(DISTINCT remote_addr) AS clients, count(DISTINCT remote_addr) FILTER (WHERE status = 200) AS good GROUP BY method
----
method | clients | good
GET | 5 | 2
POST | 1 | 0
NULL | 1 | 0

-- A few distinct values are estimated exactly.
SELECT approx_count_distinct(remote_addr) AS clients, approx_count_distinct(referer) FILTER (WHERE status = 500) AS none
----
clients | none
5 | 0

-- Without rows, distinct counts are 0 and other aggregates are NULL.
SELECT count(DISTINCT url) AS urls, approx_count_distinct(url) AS about, min(url), median(bytes), p99(bytes), mode(url) WHERE status = 999
----
urls | about | min(url) | median(bytes) | p99(bytes) | mode(url)
0 | 0 | NULL | NULL | NULL | NULL

-- min and max of text use byte order.
SELECT min(url), max(url), min(DISTINCT url) FILTER (WHERE status >= 400) AS bad
----
min(url) | max(url) | bad
/cart | /slow | /missing

-- first and last order by time, and then by position in the file.
SELECT first(url), last(url), first(url) FILTER (WHERE status IN (302, 400)) AS a, last(url) FILTER (WHERE status IN (302, 400)) AS b
----
first(url) | last(url) | a | b
/index.html | /slow | /cart | NULL

-- any_value returns the first non-NULL value.
SELECT first(referer), any_value(referer), first(status), last(bytes)
----
first(referer) | any_value(referer) | first(status) | last(bytes)
NULL | https://example.com/ | 200 | 9007199254740993

-- The mode is the most frequent value, or the lowest in a tie.
SELECT mode(status), mode(remote_addr)
----
mode(status) | mode(remote_addr)
200 | 10.0.0.1

-- A histogram is a JSON object ordered by value.
SELECT histogram(status), histogram(method)
----
histogram(status) | histogram(method)
{"200":3,"302":1,"400":1,"404":2,"500":1} | {"GET":6,"POST":1}

-- The median is the mean of the two middle values, and a quantile is an actual value.
SELECT median(bytes), quantile(bytes, 0.5) AS half, quantile(bytes, 0.9) AS most, quantile(bytes, 0) AS least WHERE status < 500
----
median(bytes) | half | most | least
660.5 | 321 | 2500 | 0

-- Approximate quantiles are within one percent of the value.
SELECT approx_quantile(bytes, 0.5) AS half WHERE status = 200
----
half
1495

-- An approximate quantile lies between the minimum and the maximum.
SELECT approx_quantile(bytes, 0.99) AS high, approx_quantile(bytes, 0) FILTER (WHERE bytes >= 1500) AS low WHERE status = 200
----
high | low
2500 | 1500

-- Named percentiles are exact.
SELECT p50(bytes), p99(bytes) WHERE status = 200
----
p50(bytes) | p99(bytes)
1500 | 2500

-- A named percentile is also a window function.
SELECT DISTINCT p99(bytes) OVER () AS high WHERE status = 200
----
high
2500

-- stddev is the sample standard deviation.
SELECT status, stddev(bytes) WHERE status IN (200, 404, 500) GROUP BY status
----
status | stddev(bytes)
200 | 763.7626158259734
404 | 0
500 | NULL

-- Doubles are summed without intermediate rounding.
SELECT sum(bytes::double + 0.1) AS total, avg(bytes::double) AS mean WHERE status = 200
----
total | mean
5000.3 | 1666.6666666666667

-- Integers are compared exactly with non-integer constants.
SELECT count(*) FILTER (WHERE bytes < 99999999999999999999) AS all_of_them, count(*) FILTER (WHERE bytes = 9223372036854775808) AS none, count(*) FILTER (WHERE bytes IN (321, 9007199254740992.5)) AS two, count(*) FILTER (WHERE bytes NOT IN (0.5)) AS known
----
all_of_them | none | two | known
7 | 0 | 2 | 7

-- max_by and min_by ignore NULLs.
SELECT max_by(url, bytes) AS most, min_by(url, bytes) AS least, max_by(status, time) AS last, min_by(method, bytes) FILTER (WHERE bytes > 1000) AS big, arg_max(url, status) FILTER (WHERE status > 900) AS none
----
most | least | last | big | none
/slow | /missing | 500 | GET | NULL

-- Ordered string aggregation.
SELECT method, string_agg(status, ' ' ORDER BY time DESC) AS back, string_agg(DISTINCT status, ',') AS each, string_agg(url, ' ' ORDER BY url) FILTER (WHERE status = 200) AS urls, list(bytes ORDER BY bytes) AS bytes GROUP BY method ORDER BY method
----
method | back | each | urls | bytes
GET | 500 404 404 200 200 200 | 200,404,500 | /index.html /shop?item=7&sort=price /shop?item=8 | [321,321,1000,1500,2500,9007199254740993]
POST | 302 | 302 | NULL | [null]
NULL | 400 | 400 | NULL | [0]

-- Combinations of several values.
SELECT count(DISTINCT (status, method)) AS pairs, count(DISTINCT (remote_user, status)) AS with_null FROM logs
----
pairs | with_null
5 | 6

-- Several arguments are not a combination.
SELECT count(DISTINCT status, method) FROM logs
----
error type-mismatch
count(DISTINCT …) takes one expression; write count(DISTINCT (status, method))
  SELECT count(DISTINCT status, method) FROM logs
         ^
