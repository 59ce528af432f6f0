#!/usr/bin/env bash
# Builds the image, tests it, and saves it as DIRECTORY/image-ARCH.tar. Needs buildah or Docker.
# Usage: image.sh [--package] [--bootstrap] [--arch=x64|arm64] [DIRECTORY]    (default: release)
#   --package    build the tarball first, instead of using the one in DIRECTORY
#   --bootstrap  take the C and C++ libraries from a Debian mirror instead of a registry; needs mmdebstrap and buildah
#   --arch       build for another architecture than this machine's; needs emulation, which Docker Desktop includes
# BASE replaces the Debian image that provides those libraries.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
directory=$root/release packages=false bootstraps=false
fail() { echo "image: $1" >&2 && exit "${2:-1}"; }
has() { command -v "$1" >/dev/null; }
arch=$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
for argument; do
  case $argument in
    --package) packages=true ;;
    --bootstrap) bootstraps=true ;;
    --arch=x64 | --arch=arm64) arch=${argument#*=} ;;
    --help) sed -n '2,7s/^# //p' "$0" && exit ;;
    -*) fail "unknown option $argument; pass --help" 2 ;;
    *) directory=$argument ;;
  esac
done
has buildah || has docker || fail "install buildah or Docker"
if $bootstraps && ! { has buildah && has mmdebstrap; }; then fail "--bootstrap needs buildah and mmdebstrap"; fi

debian_arch=${arch/x64/amd64}
platform=--platform=linux/$debian_arch
scratch=$(mktemp -d) containers=() tarballs=$directory archive=$directory/image-$arch.tar
trap 'rm -rf "$scratch"; [ ${#containers[@]} = 0 ] || buildah rm "${containers[@]}" >/dev/null' EXIT
if $packages; then
  tarballs=$scratch/tarballs
  node "$root/scripts/run.mjs" package --format tar --arch "$arch" --out "$tarballs" >/dev/null
fi
if $bootstraps; then
  BASE=localhost/logmr-base
  mmdebstrap --quiet --variant=essential --architectures="$debian_arch" --include=libstdc++6 trixie "$scratch/base.tar"
  containers+=("$(buildah from "$platform" scratch)")
  buildah add --quiet "${containers[-1]}" "$scratch/base.tar" /
  buildah commit --quiet "${containers[-1]}" "$BASE" >/dev/null
fi

version=$(basename "$tarballs"/logmr-*-linux-"$arch".tar.gz "-linux-$arch.tar.gz")
image=localhost/logmr:${version#logmr-}
build=(build --quiet "$platform" --file "$root/deploy/container/Dockerfile" ${BASE:+--build-arg "BASE=$BASE"} --tag "$image" --tag localhost/logmr)
query=(query "SELECT count(*) AS n" --format plain /etc/passwd)
check() { [ "$1" = '{"n":2}' ] || fail "wrong result in $image: $1"; }
mkdir -p "$directory" && rm -f "$archive"
if has buildah; then
  buildah "${build[@]}" "$tarballs"
  containers+=("$(buildah from "$platform" --pull-never "$image")")
  check "$(buildah run "${containers[-1]}" logmr "${query[@]}")"
  buildah push --quiet "$image" "docker-archive:$archive:$image"
else
  docker "${build[@]}" "$tarballs"
  check "$(docker run --rm "$platform" --entrypoint logmr "$image" "${query[@]}")"
  docker save --output "$archive" "$image"
fi
echo "Saved $image as $archive."
