"""The jobs of bench-jobs.ts on PySpark's RDD API. Usage: spark.py folders|words FILE"""

import json
import sys
import time
from operator import add

from pyspark import SparkConf, SparkContext


def folders(line):
    # Splitting is faster than a regular expression, and enough for the generated log.
    _, request, rest = line.split('"', 2)
    _, status, size, _ = rest.split(" ", 3)
    if int(status) < 400:
        yield request.split(" ")[1].split("/")[1], 0 if size == "-" else int(size)


def words(line):
    return [(word, 1) for word in line.split(" ")]


job, path = sys.argv[1:]
context = SparkContext("local[2]", job, conf=SparkConf().set("spark.ui.enabled", "false").set("spark.driver.host", "127.0.0.1"))
start = time.monotonic()
pairs = sorted(context.textFile(path).flatMap({"folders": folders, "words": words}[job]).reduceByKey(add).collect())
print(f"job seconds: {time.monotonic() - start}", file=sys.stderr)
for key, value in pairs:
    print(json.dumps({"key": key, "value": value}, separators=(",", ":"), ensure_ascii=False))
context.stop()
