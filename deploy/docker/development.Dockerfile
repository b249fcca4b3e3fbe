# The images of compose.yaml (`core`) and deploy/compose.modules.yaml (`modules`, `media`). They are unoptimised, which
# builds several times faster. The images for production come from Dockerfile.
#
# The order matters: a builder without BuildKit builds every stage above its target.

FROM debian:bookworm-slim AS runtime
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
  ca-certificates fontconfig-config fonts-dejavu-core fonts-wqy-microhei tzdata && rm -rf /var/lib/apt/lists/*
RUN useradd --system --uid 10001 --user-group --no-create-home --shell /usr/sbin/nologin coursegate && \
  install -d -o coursegate -g coursegate /broker /media
ENV PATH=/usr/lib/coursegate:/usr/bin:/usr/sbin HOST=0.0.0.0 ADMIN_PORT=9080
HEALTHCHECK --interval=5s --timeout=31m --start-period=60s --retries=2 \
  CMD ["coursegate-ctl", "ready", "--watch", "1800", "--mark", "/dev/shm/ready"]

FROM debian:bookworm-slim AS compiler
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY deploy/local/packages deploy/local/install deploy/local/install-toolchain /src/deploy/local/
RUN /src/deploy/local/install build && /src/deploy/local/install-toolchain && rm -rf /var/lib/apt/lists/*

FROM compiler AS compiled-core
COPY deploy/docker/collect-programs /
COPY CMakeLists.txt /src/
COPY libs /src/libs
COPY proto-schemas /src/proto-schemas
COPY services /src/services
RUN cmake -S /src -B /build -G Ninja -DBUILD_TESTING=OFF && \
  ninja -C /build -j "$(nproc)" web-gateway telegram-bot stepik-sync boomstream-grant sandbox coursegate-ctl && \
  /collect-programs /build/bin /image

FROM runtime AS core
COPY deploy/docker/write-broker-config /usr/bin/
COPY --from=compiled-core /image /
RUN ldconfig && chmod a+rx /usr/bin/write-broker-config
USER coursegate

FROM compiled-core AS compiled-modules
RUN ninja -C /build -j "$(nproc)" programs && /collect-programs /build/bin /image

FROM runtime AS modules
COPY --from=compiled-modules /image /
RUN ldconfig
USER coursegate

FROM runtime AS media
COPY deploy/local/packages deploy/local/install /src/
RUN /src/install media && rm -rf /src /var/lib/apt/lists/*
COPY --from=compiled-modules /image /
COPY services/stage/media /usr/lib/coursegate/media
RUN ldconfig && chmod -R a+rX /usr/lib/coursegate/media
USER coursegate
