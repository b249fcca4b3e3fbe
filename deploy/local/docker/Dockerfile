# The Debian in which ./run starts deploy/demo and tests/run. It has packages only; the sources are in a volume.

FROM debian:12-slim AS demo
ENV LANG=C.UTF-8
COPY packages install /opt/
RUN bash /opt/install build build-tests run demo media container && apt-get clean

FROM demo AS tests
RUN bash /opt/install test sanitizers && apt-get clean

FROM tests AS long-tests
RUN bash /opt/install bench bench-full && apt-get clean
