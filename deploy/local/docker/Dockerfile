# The Debian in which ./run starts deploy/demo and tests/run. It has packages only; the sources are in a volume.

FROM debian:12-slim AS demo
ENV LANG=C.UTF-8
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY packages install install-toolchain /opt/
RUN bash /opt/install build build-tests run demo media container && bash /opt/install-toolchain --with-node && apt-get clean

FROM demo AS tests
RUN bash /opt/install test fuzz && apt-get clean

FROM tests AS long-tests
RUN bash /opt/install bench bench-full && apt-get clean
