# shellcheck shell=bash
# Installs the programs that tests use. Sourced by .ci/run, which sets $tools to a temporary directory.
: "${tools:?}"
export PATH="$PATH:/usr/sbin:$tools/usr/bin:$tools/usr/sbin:$tools/conda/bin"
servers=(prometheus promtool prometheus-alertmanager nats-server)

works() { "$1" --version >/dev/null 2>&1; }
has_browser() { works chromium-headless-shell || works chromium || works chromium-browser || works google-chrome; }
as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo --non-interactive "$@"; fi; }
apt_get() { as_root env DEBIAN_FRONTEND=noninteractive timeout 600 apt-get -qq -o Acquire::Retries=3 -o DPkg::Lock::Timeout=120 "$@"; }
apt_update() { [ -f "$tools/apt-updated" ] || { apt_get update; touch "$tools/apt-updated"; }; }
fail() { echo "CI needs $1, but it could not be installed" >&2; exit 1; }

# The browser, and the programs that write or read logs.
install_debian_packages() {
  local packages=("$@")
  has_browser || packages+=(chromium-headless-shell fonts-dejavu-core)
  works logrotate || packages+=(logrotate)
  works age || packages+=(age)
  works zstd || packages+=(zstd)
  works curl || packages+=(curl)
  works xz || packages+=(xz-utils)
  command -v bzip2 >/dev/null || packages+=(bzip2)
  command -v ip >/dev/null || packages+=(iproute2)
  [ ${#packages[@]} -gt 0 ] || return 0
  apt_update
  apt_get install --yes --no-install-recommends "${packages[@]}" >/dev/null
}

install_debian_tools() {
  if works goaccess; then install_debian_packages; else install_debian_packages goaccess; fi
  for tool in "${servers[@]}" systemd-journal-remote; do works "$tool" || apt_update; done
  for tool in "${servers[@]}"; do
    # Extracted instead of installed, because the package would start a server. Some distributions ship promtool with prometheus.
    works "$tool" || (cd "$tools" && apt-get -qq download "$tool" && dpkg-deb --extract "$tool"_*.deb .)
  done
  # Debian's Alertmanager does not start without its templates at this fixed path.
  local templates=/usr/share/prometheus/alertmanager
  if [ -d "$tools$templates" ] && [ ! -f "$templates/default.tmpl" ]; then
    as_root install -D --mode=644 --target-directory="$templates" "$tools$templates"/*.tmpl
  fi
  works systemd-journal-remote || extract_journal_tools
  command -v nginx >/dev/null || (apt_get update && cd "$tools" && apt-get -qq download nginx && dpkg-deb --extract nginx_*.deb .)
}

# Extracted with their missing dependencies, because installing them may upgrade the machine's systemd.
extract_journal_tools() {
  local root=$tools/systemd libraries program
  mkdir -p "$root" "$tools/usr/bin"
  apt-get --simulate install --reinstall --no-install-recommends systemd systemd-journal-remote | awk '$1 == "Inst" { print $2 }' |
    (cd "$root" && xargs apt-get -qq download)
  for package in "$root"/*.deb; do dpkg-deb --extract "$package" "$root"; done
  libraries=$(find "$root" -name 'lib*.so*' -printf '%h\n' | sort -u | paste -sd:)
  for program in journalctl systemd-journal-remote; do
    printf '#!/bin/sh\nLD_LIBRARY_PATH=%s exec %s "$@"\n' "$libraries" "$(find "$root" -type f -name "$program" -perm -u+x)" >"$tools/usr/bin/$program"
    chmod +x "$tools/usr/bin/$program"
  done
}

# Usage: install_conda_tools PROGRAM[:PACKAGE]...   For programs that Debian lacks.
install_conda_tools() {
  local packages=() tool
  for tool in "$@"; do command -v "${tool%:*}" >/dev/null || packages+=("${tool#*:}"); done
  [ ${#packages[@]} -gt 0 ] || return 0
  command -v micromamba >/dev/null || fail "${packages[*]} (install micromamba first)"
  timeout 600 micromamba create --quiet --yes --prefix "$tools/conda" --channel conda-forge "${packages[@]}" >/dev/null
}

# Wine, and the Windows build of Node.
install_windows_tools() {
  command -v micromamba >/dev/null || fail "Node for Windows (install micromamba first)"
  local create=(timeout 300 micromamba create --quiet --yes --prefix "$tools/windows" --platform win-64 --override-channels --channel conda-forge nodejs=22)
  { "${create[@]}" || "${create[@]}"; } >/dev/null &
  local creating=$!
  if ! command -v wine >/dev/null; then
    apt_get update
    apt_get install --yes --no-install-recommends wine wine64 >/dev/null
  fi
  wait $creating || fail "Node for Windows"
}

install_python_packages() {
  python3 -m venv "$tools/python"
  timeout 600 "$tools/python/bin/pip" install --quiet --disable-pip-version-check --only-binary :all: grpcio pyarrow
}
export LOGMR_TEST_PYTHON=$tools/python/bin/python

install_gate_tools() {
  install_conda_tools grpcurl &
  local conda=$!
  install_debian_packages
  wait $conda
  has_browser || fail Chromium
  for tool in logrotate age zstd grpcurl; do works "$tool" || fail "$tool"; done
}

install_tools() {
  install_conda_tools weed:seaweedfs helm:kubernetes-helm consul grpcurl &
  local conda=$!
  install_python_packages &
  local python=$!
  install_debian_tools
  wait $conda
  wait $python
  has_browser || fail Chromium
  for tool in goaccess logrotate age zstd journalctl systemd-journal-remote consul grpcurl "${servers[@]}"; do works "$tool" || fail "$tool"; done
}
