#!/usr/bin/env bash
# Lints the Helm chart, the manual's helm commands, the workflows and the shell scripts.
# Missing linters are installed in a temporary directory.
set -euo pipefail
cd "$(dirname "$0")/../.."
tools=$(mktemp -d)
trap 'rm -rf "$tools"' EXIT
export PATH="$PATH:$tools/env/bin"

has() { command -v "$1" >/dev/null; }
if ! has helm || ! has actionlint || ! has shellcheck; then
  if has micromamba; then
    micromamba create --quiet --yes --prefix "$tools/env" --channel conda-forge kubernetes-helm=4 actionlint=1.7 shellcheck
  elif has helm && has shellcheck && has go; then
    GOBIN=$tools/env/bin go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
  else
    echo "Install helm, actionlint and shellcheck, or micromamba." >&2 && exit 1
  fi
fi

chart=deploy/helm/logmr
helm lint --quiet --strict --kube-version 1.30.0 $chart
helm lint --quiet --strict --kube-version 1.30.0 $chart --values deploy/helm/all-features.yaml
# Unlike helm lint, this fails if a required value is missing.
helm template --kube-version 1.30.0 $chart --values deploy/helm/all-features.yaml >/dev/null
npm run --silent tool -- check-install --only helm
actionlint
shellcheck --severity=warning scripts/release/*.sh deploy/packages/hooks.sh deploy/systemd/logmr-join .ci/run .ci/*.sh
