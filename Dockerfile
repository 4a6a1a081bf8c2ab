# The images of paxbank. docs/reference/sandbox.md says how to grade with them.
#
#     docker build -t paxbank-grader .
#     docker build -t paxbank-server --target bank .

# BASE needs apt; only Debian 13 was tested. Of GO, only the directory /usr/local/go is used.
ARG BASE=docker.io/library/debian:trixie-slim
ARG GO=docker.io/library/golang:1.27-trixie

FROM ${GO} AS go

FROM ${BASE} AS compilers
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        bubblewrap build-essential ca-certificates cargo cmake curl git maven nodejs npm openjdk-25-jdk-headless \
        procps protobuf-compiler python3-dev python3-pip python3-venv python-is-python3 tini unzip \
    && rm -rf /var/lib/apt/lists/*
COPY --from=go /usr/local/go /usr/local/go
ENV PATH=/usr/local/go/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin LANG=C.UTF-8

FROM compilers AS build
WORKDIR /src
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -tags=pebblegozstd -o /out/ ./client ./server

# A node of the reference bank.
FROM ${BASE} AS bank
COPY --from=build /out/server /usr/local/bin/server
USER 65532:65532

# The grader. It has nothing of the reference server. It is root, so that it can run each program
# of a submission as a user of its own.
FROM compilers AS grader
COPY --from=build /out/client /usr/local/bin/paxbank
COPY examples/container/entrypoint.sh /usr/local/libexec/
RUN ln -s paxbank /usr/local/bin/client
WORKDIR /class
ENTRYPOINT ["tini", "-g", "--", "sh", "/usr/local/libexec/entrypoint.sh"]
