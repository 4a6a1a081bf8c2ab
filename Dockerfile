# The images of paxbank. docs/reference/sandbox.md says how to grade with them.
#
#     docker build -t paxbank-grader .
#     docker build -t paxbank-server --target bank .

# The versions that paxbank supports. docs/versions_test.go compares every other mention with these.
ARG GO_VERSION=1.27
ARG PYTHON_VERSION=3.15
ARG RUST_VERSION=1.100
ARG JAVA_VERSION=25
ARG MAVEN_VERSION=3.10
ARG GCC_VERSION=16
ARG CMAKE_VERSION=4.4
ARG NODE_VERSION=26

ARG BASE=docker.io/library/debian:trixie-slim

FROM docker.io/library/golang:${GO_VERSION}-trixie AS go
FROM docker.io/library/maven:${MAVEN_VERSION}-eclipse-temurin-${JAVA_VERSION} AS java
FROM docker.io/library/node:${NODE_VERSION}-trixie-slim AS node

# The toolchain alone works without rustup's settings. The image lets every user write to it.
FROM docker.io/library/rust:${RUST_VERSION}-slim-trixie AS rust
RUN cp -a "$(rustc --print sysroot)" /rust && chmod -R go-w /rust

# GCC has commands of its own for Go.
FROM docker.io/library/gcc:${GCC_VERSION}-trixie AS gcc
RUN rm -f /usr/local/bin/go /usr/local/bin/gofmt && ln -s gcc /usr/local/bin/cc

# The development container, and where CI runs. Python's image and GCC's are built on the same one.
FROM docker.io/library/python:${PYTHON_VERSION}-trixie AS compilers
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        bubblewrap procps protobuf-compiler tini unzip \
    && rm -rf /var/lib/apt/lists/*
ARG CMAKE_VERSION
RUN pip install --no-cache-dir "cmake==${CMAKE_VERSION}.*"
COPY --from=gcc /usr/local /usr/local
COPY --from=gcc /etc/ld.so.conf.d /etc/ld.so.conf.d
COPY --from=node /usr/local /usr/local
COPY --from=go /usr/local/go /usr/local/go
COPY --from=rust /rust /usr/local/rust
COPY --from=java /opt/java/openjdk /usr/local/java
COPY --from=java /usr/share/maven /usr/local/maven
ENV PATH=/usr/local/go/bin:/usr/local/rust/bin:/usr/local/java/bin:/usr/local/maven/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin \
    LANG=C.UTF-8
RUN ldconfig && go version && python3 --version && cargo --version && mvn --version && g++ --version && cmake --version && npm --version

FROM compilers AS build
WORKDIR /src
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -tags=pebblegozstd -o /out/ ./client ./server

# A node of the reference bank.
FROM ${BASE} AS bank
COPY --from=build /out/server /usr/local/bin/paxbank-server
USER 65532:65532

# The grader. It has nothing of the reference server. It is root, so that it can run each program
# of a submission as a user of its own.
FROM compilers AS grader
COPY --from=build /out/client /usr/local/bin/paxbank
COPY examples/container/entrypoint.sh /usr/local/libexec/
WORKDIR /class
ENTRYPOINT ["tini", "-g", "--", "sh", "/usr/local/libexec/entrypoint.sh"]
