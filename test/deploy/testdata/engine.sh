# Starts a Docker engine of its own in the folder $2, for the file $COMPOSE_FILE, and stops it at the end of the script that reads this one.
# There is no registry there, so Go's image is a stand-in whose `go build` copies the program $1. TestImage of cmd/mir runs the real one.
set -euxo pipefail
source=$PWD/../..
cd "$2"
mount -t tmpfs run /run
ip link set lo up
export DOCKER_HOST=unix:///run/engine.sock DOCKER_BUILDKIT=0 COMPOSE_PROJECT_NAME=test
soon() { for _ in $(seq 300); do "$@" >/dev/null 2>&1 && return; sleep 0.2; done; "$@"; }
compose() { if command -v docker-compose >/dev/null; then docker-compose "$@"; else docker compose "$@"; fi; }
dockerd ${ENGINE_FLAGS:-} --storage-driver vfs --data-root "$PWD/engine" -H $DOCKER_HOST >engine.log 2>&1 &
engine_log=$PWD/engine.log
trap '[ $? = 0 ] || { set +e; tail "$engine_log"; compose logs --tail 10; }; compose down --volumes -t 1; kill $(jobs -p); wait' EXIT
soon docker info

mkdir -p go/bin go/etc/ssl/certs
cp "$1" go/mir
cp /bin/busybox go/bin
for name in sh mkdir cp; do ln -s busybox go/bin/$name; done
printf '#!/bin/sh\n[ $1 != build ] || { mkdir /image; cp /mir /image; }\n' | install /dev/stdin go/bin/go
touch go/etc/ssl/certs/ca-certificates.crt
tar -C go -c . | docker import - "$(sed -n 's/^FROM \(.*\) AS build/\1/p' "$source/Dockerfile")"
