# The optimised images, for deploy/production and Kubernetes; development.Dockerfile has those of `docker compose up`.
#
# One image has all programs, out of their Debian packages. `--target daemons` leaves
# the sandbox out, which is for trying things out. `--target media` is a whole Debian for stage, the origin and the edges, which need nginx and ffmpeg.
#
# With `--build-arg PACKAGES=ready` nothing is compiled: the packages are those that deploy/package/make has left in dist/.
ARG PACKAGES=built
# 12 or 13. Packages install only on the release that built them.
ARG DEBIAN_RELEASE=12
# Replaces --target on platforms that accept only build arguments, such as Render.
ARG FINAL_STAGE=with-sandbox

FROM debian:${DEBIAN_RELEASE}-slim AS compiled
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY deploy/local/packages deploy/local/install deploy/local/install-toolchain /src/deploy/local/
RUN /src/deploy/local/install build && /src/deploy/local/install-toolchain && rm -rf /var/lib/apt/lists/*
COPY CMakeLists.txt /src/
COPY libs /src/libs
COPY proto-schemas /src/proto-schemas
COPY services /src/services
WORKDIR /src
ARG REQUIRE_NPM_PACKAGES=OFF
RUN cmake -S . -B /build -G Ninja -DBUILD_TESTING=OFF -DCMAKE_BUILD_TYPE=Release \
  "-DREQUIRE_NPM_PACKAGES=$REQUIRE_NPM_PACKAGES" && cmake --build /build
COPY deploy/package /src/deploy/package
COPY deploy/monitoring /src/deploy/monitoring
COPY README.md /src/
COPY docs /src/docs
RUN deploy/package/make /build/bin /packages

FROM scratch AS built
COPY --from=compiled /packages /packages

FROM scratch AS ready
# dist may be missing: older builders look at every stage
COPY deploy/package/make dist* /packages/

FROM ${PACKAGES} AS packages

# ICU data for 700 languages takes 31 MB; our three take 5 MB.
FROM debian:${DEBIAN_RELEASE}-slim AS languages
RUN apt-get update && apt-get install -y --no-install-recommends binutils icu-devtools && rm -rf /var/lib/apt/lists/*
COPY deploy/docker/languages /
RUN /languages en ru uk

FROM debian:${DEBIAN_RELEASE}-slim AS installed
RUN useradd --system --uid 10001 --user-group --no-create-home --shell /usr/sbin/nologin coursegate
COPY --from=packages /packages /packages
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
  /packages/coursegate_*.deb /packages/coursegate-sandbox_*.deb fonts-noto-core
COPY --from=languages /libicudata.so.* /languages/
COPY deploy/docker/bare-system deploy/docker/write-broker-config /
RUN /bare-system /image && install -D /usr/lib/coursegate/sandbox /sandbox/usr/lib/coursegate/sandbox

FROM debian:${DEBIAN_RELEASE}-slim AS media
COPY deploy/local/packages deploy/local/install /src/
RUN /src/install media && rm -rf /src /var/lib/apt/lists/*
RUN useradd --system --uid 10001 --user-group --no-create-home --shell /usr/sbin/nologin coursegate && chown coursegate: /media
COPY --from=packages /packages /packages
# The package writes a settings file with secrets, which no image may have.
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
  /packages/coursegate_*.deb /packages/coursegate-media_*.deb && rm -rf /etc/coursegate /var/lib/apt/lists/*
USER coursegate
ENV PATH=/usr/lib/coursegate:/usr/bin:/usr/sbin HOST=0.0.0.0 ADMIN_PORT=9080
HEALTHCHECK --interval=5s --timeout=31m --start-period=60s --retries=2 \
  CMD ["coursegate-ctl", "ready", "--watch", "1800", "--mark", "/dev/shm/ready"]
CMD ["stage"]

# A minimal image has less to attack and to update.
FROM scratch AS daemons
COPY --from=installed /image /
USER coursegate
# Daemons listen where the other containers can reach them; the published ports are compose.yaml's business.
ENV PATH=/usr/lib/coursegate:/usr/bin HOST=0.0.0.0 ADMIN_PORT=9080
# A daemon is healthy when it reports ready. While it stays ready, one check keeps polling for half an hour, because
# starting a check costs the engine far more than polling (decision 52).
HEALTHCHECK --interval=5s --timeout=31m --start-period=60s --retries=2 \
  CMD ["coursegate-ctl", "ready", "--watch", "1800", "--mark", "/dev/shm/ready"]
STOPSIGNAL SIGTERM
CMD ["coursegate-ctl", "help"]

FROM daemons AS with-sandbox
COPY --from=installed /sandbox /

# All enabled daemons under s6, for platforms that run one container (docs/operations/container-platforms.md).
FROM debian:${DEBIAN_RELEASE}-slim AS one-container
COPY --from=packages /packages/coursegate_*.deb /packages/
# All settings come from the environment, so the package's file goes. Render's shell access requires ~/.ssh.
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
  /packages/coursegate_*.deb fonts-noto-core s6 && rm -rf /etc/coursegate /var/lib/apt/lists/* && install -d -m 700 /root/.ssh
COPY deploy/container/start deploy/container/run deploy/container/finish /usr/lib/coursegate/container/
CMD ["/usr/lib/coursegate/container/start"]

FROM ${FINAL_STAGE}
