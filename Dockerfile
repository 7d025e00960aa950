# This image contains just the program, which runs as an unprivileged user. It has no shell and no
# package manager.
#
#   docker build -t mirnode .
#   docker run --read-only -v mirdata:/data -p 127.0.0.1:8080:8080 mirnode
#
# docs/guides/run-in-containers.md has the variables and the probes that a production node needs.
#
# docker-compose.yml runs three nodes, together with the DNS and HTTPS servers that they need.

FROM golang:1.26 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -tags nomsgpack -ldflags=-s -o /image/mir ./cmd/mir
RUN CGO_ENABLED=0 go run -trimpath ./cmd/internal/notices >/image/THIRD-PARTY-NOTICES.txt
# A new volume inherits its owner from the folder that it is mounted on, so the folders must exist.
RUN mkdir -p /folders/tmp /folders/data /folders/signed /folders/keys /folders/identity /folders/names/node1.test /folders/names/node2.test /folders/names/node3.test

FROM scratch
# The node needs these certificate authorities to verify other domains' web servers.
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY --from=build --chown=65532:65532 /folders/ /
COPY --from=build /image/mir /mir
# The pattern matches nothing until the project has a licence.
COPY --from=build /image/THIRD-PARTY-NOTICES.txt /src/LICENS[E] /
USER 65532:65532
ENV MIR_DATA_DIR=/data MIR_LISTEN=:8080
EXPOSE 8080
VOLUME /data
# `mir restore --dry-run` unpacks a whole backup here, even if the container is read-only.
VOLUME /tmp
ENTRYPOINT ["/mir"]
CMD ["node"]
