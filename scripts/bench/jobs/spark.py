"""The jobs of bench-jobs.ts on PySpark's RDD API. Usage: spark.py folders|words FILE"""

import json
import sys
import time
from operator import add

from pyspark import SparkConf, SparkContext


def folders(line):
    # Splitting at spaces is faster than a regular expression, and enough for the generated log.
    fields = line.split(" ", 10)
    if int(fields[8]) < 400:
        yield fields[6].split("/")[1], 0 if fields[9] == "-" else int(fields[9])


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
