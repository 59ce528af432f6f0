# The logmr image: Node.js, logmr and the C and C++ libraries, without a shell. `npm run image` builds it.
# The build context is a directory with the tarballs of `npm run package`.
ARG BASE=docker.io/library/debian:13-slim

FROM ${BASE} AS build
COPY logmr-*-linux-*.tar.gz /tarballs/
WORKDIR /image
# The libraries keep their package records and licenses, for vulnerability scanners.
RUN set -eu; \
    libraries="libc6 libgcc-s1 libstdc++6"; \
    mkdir -p etc usr/bin usr/lib/logmr var/lib/dpkg; \
    cp -a --parents $(dpkg-query --listfiles $libraries | grep -E '\.so(\.[0-9.]+)?$' | grep -v /gconv/) .; \
    cp -L --parents /etc/os-release /usr/share/doc/libc6/copyright /usr/share/doc/libstdc++6/copyright .; \
    dpkg-query --status $libraries > var/lib/dpkg/status; \
    for directory in lib lib64; do [ ! -d usr/$directory ] || ln -s usr/$directory $directory; done
RUN set -eu; \
    arch=$(dpkg --print-architecture | sed s/amd64/x64/); \
    tar -xzf /tarballs/logmr-*-linux-$arch.tar.gz -C usr/lib/logmr --strip-components 1; \
    rm -rf usr/lib/logmr/bin usr/lib/logmr/systemd usr/lib/logmr/dist/bin/*.cache; \
    for program in logmr logmr-node; do \
      sed -i '1s|.*|#!/usr/lib/logmr/libexec/node|' usr/lib/logmr/dist/bin/$program.js; \
      ln -s ../lib/logmr/dist/bin/$program.js usr/bin/$program; \
    done; \
    sed -i '1s|$| --max-semi-space-size=2|' usr/lib/logmr/dist/bin/logmr-node.js; \
    usr/lib/logmr/libexec/node usr/lib/logmr/dist/bin/warm-up.js > /dev/null; \
    printf 'root:x:0:0::/:\nlogmr:x:65532:65532::/var/lib/logmr:\n' > etc/passwd; \
    printf 'root:x:0:\nlogmr:x:65532:\n' > etc/group; \
    echo 'hosts: files dns' > etc/nsswitch.conf; \
    install -d -m 1777 tmp; \
    install -d -m 700 -o 65532 -g 65532 var/lib/logmr

FROM scratch
COPY --from=build /image /
LABEL org.opencontainers.image.title="logmr" \
      org.opencontainers.image.description="SQL queries over log files, on one machine or many" \
      org.opencontainers.image.licenses="Apache-2.0"
ENV PATH=/usr/bin:/usr/lib/logmr/libexec LOGMR_DATA_DIR=/var/lib/logmr MALLOC_MMAP_THRESHOLD_=32768 MALLOC_ARENA_MAX=1 NODE_OPTIONS=--v8-pool-size=1
USER 65532:65532
EXPOSE 7400 7401 7402
ENTRYPOINT ["logmr-node"]
