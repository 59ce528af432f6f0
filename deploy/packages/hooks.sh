# shellcheck shell=sh
# The steps that the .deb and the .rpm share. Each of their scripts includes this file.

has_systemd() { [ -d /run/systemd/system ]; }

delete_code_cache() { rm -f /usr/lib/logmr/dist/bin/*.cache /usr/lib/logmr/dist/bin/warm-up.lock; }

# A node loads some of its code on demand, so it must not run while its files are replaced.
before_upgrade() {
  if has_systemd && systemctl is-active --quiet logmr-node; then
    touch /run/logmr-node.upgrading
    systemctl stop logmr-node
  fi
}

# The .deb has no conffile, because dpkg would ask about an edited one while the node is stopped, and fail without a terminal.
create_settings() {
  [ -e /etc/logmr/node.yaml ] || [ -L /etc/logmr/node.yaml ] || install -D -m 644 /usr/lib/logmr/default-node.yaml /etc/logmr/node.yaml
}

after_install() {
  if command -v systemd-sysusers >/dev/null; then
    systemd-sysusers logmr.conf
  elif ! getent passwd logmr >/dev/null; then
    useradd --system --user-group --home-dir /var/lib/logmr --shell /usr/sbin/nologin logmr
  fi
  if has_systemd; then systemctl daemon-reload; fi
  if [ -e /run/logmr-node.upgrading ]; then
    rm /run/logmr-node.upgrading
    systemctl start logmr-node || true
  fi
  # V8's code cache halves the startup time of the client, which also works without it.
  delete_code_cache
  env -i /usr/lib/logmr/libexec/node /usr/lib/logmr/dist/bin/warm-up.js >/dev/null || true
}

before_remove() {
  if has_systemd; then systemctl stop logmr-node; fi
  if command -v systemctl >/dev/null; then systemctl disable --quiet logmr-node || true; fi
  delete_code_cache
}

after_remove() {
  if has_systemd; then
    systemctl daemon-reload
    systemctl reset-failed logmr-node 2>/dev/null || true
  fi
}

# The user is kept, because it may own files elsewhere. The data directory may be a mount point.
purge() {
  rm -f /etc/logmr/node.yaml /etc/logmr/join.env /etc/logmr/token
  if [ -d /var/lib/logmr ]; then find /var/lib/logmr/ -xdev -mindepth 1 -delete; fi
  rmdir /var/lib/logmr /etc/logmr 2>/dev/null || true
}
