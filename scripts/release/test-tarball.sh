#!/usr/bin/env bash
# Runs queries and jobs, locally and on a secured node, from the tarball for this machine, without the machine's own Node.js.
# Usage: test-tarball.sh [DIRECTORY]    (default: release)
set -euo pipefail
arch=$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$work"' EXIT
tar -xzf "${1:-$(dirname "$0")/../../release}"/logmr-*-linux-"$arch".tar.gz -C "$work" --strip-components 1
cd "$work"
mkdir path logs
ln -s "$(command -v getconf)" "$(command -v readlink)" "$work"/bin/* path
printf '{"level":"%s"}\n' info error error | gzip >logs/app.log.gz
cat >job.ts <<'END'
import { defineJob } from "logmr";
export default defineJob({ rows: "SELECT level WHERE level = 'error'", map: (row, emit) => emit(row.level, 1), reduce: (a: number, b) => a + b });
END

isolated=(env -i "PATH=$work/path" "HOME=$work")
expect_errors() {
  local result
  result=$("${isolated[@]}" logmr query "SELECT count(*) AS n FROM '$1' WHERE level = 'error'")
  [ "$result" = '{"n":2}' ] || { echo "Wrong result over $1: $result" >&2 && exit 1; }
  result=$("${isolated[@]}" logmr run job.ts "$1")
  [ "$result" = '{"key":"error","value":2}' ] || { echo "Wrong result of a job over $1: $result" >&2 && exit 1; }
}

expect_errors logs/app.log.gz
# The second start checks the existing stores in a child process.
for start in first second; do
  mkfifo $start
  "${isolated[@]}" logmr-node --new-cluster --allow-code --logs app=logs --listen 127.0.0.1:0 --grpc 127.0.0.1:0 --http 127.0.0.1:0 \
    >$start 2>node.log &
  read -r -t 120 _ <$start || { cat node.log >&2 && exit 1; }
  expect_errors app:app.log.gz
  kill $!
  wait $!
  if grep -E 'damaged|Warning' node.log; then exit 1; fi
done
echo "The $arch tarball works."
