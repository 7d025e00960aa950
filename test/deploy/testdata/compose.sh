# Runs docker-compose.yml with an engine of its own, in namespaces of its own: compose.sh PROGRAM FOLDER.
# There is no registry there, so Go's image is a stand-in whose `go build` copies the program. TestImage of cmd/mir runs the real one.
set -euxo pipefail
source=$PWD/../..
cd "$2"
mount -t tmpfs run /run
ip link set lo up
export DOCKER_HOST=unix:///run/engine.sock DOCKER_BUILDKIT=0 COMPOSE_FILE=$source/docker-compose.yml COMPOSE_PROJECT_NAME=test
soon() { for _ in $(seq 300); do "$@" >/dev/null 2>&1 && return; sleep 0.2; done; "$@"; }
compose() { if command -v docker-compose >/dev/null; then docker-compose "$@"; else docker compose "$@"; fi; }
dockerd --storage-driver vfs --data-root "$PWD/engine" -H $DOCKER_HOST >engine.log 2>&1 &
trap '[ $? = 0 ] || { tail engine.log; compose logs --tail 10; }; compose down --volumes -t 1; kill %1; wait' EXIT
soon docker info

mkdir -p go/bin go/etc/ssl/certs
cp "$1" go/mir
cp /bin/busybox go/bin
for name in sh mkdir cp; do ln -s busybox go/bin/$name; done
printf '#!/bin/sh\n[ $1 != build ] || { mkdir /image; cp /mir /image; }\n' | install /dev/stdin go/bin/go
touch go/etc/ssl/certs/ca-certificates.crt
tar -C go -c . | docker import - "$(sed -n 's/^FROM \(.*\) AS build/\1/p' "$source/Dockerfile")"

compose up --build --detach
healthy() { test "$(docker ps -q -f health=healthy | wc -l)" = 4; }
soon healthy
"$1" key new --out shop.pem
compose exec -T names /mir cluster publish shop.test --dir /names --key="$("$1" key publish shop.test --key shop.pem --format dns | grep -oP 'mir-key=\K[\w-]{43}')"
docker cp "$(compose ps -q names):/names/ca.pem" .
at() { curl -fsS --cacert ca.pem --connect-to "::127.0.0.1:844$1" "https://node$1.test:8443$2" "${@:3}"; }
"$1" claim new --type mir.account.created --domain shop.test --subject "$(openssl rand -hex 32)" | "$1" claim sign --key shop.pem >claim.json
id=$(at 1 /claims -d @claim.json | grep -o 'claim_[0-9a-f]*')
soon at 3 "/claims/$id"
