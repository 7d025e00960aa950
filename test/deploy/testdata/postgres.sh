# Runs deploy/postgres-compose.yml, in namespaces of its own: postgres.sh PROGRAM FOLDER.
export DOMAIN=node.example
. testdata/engine.sh

# PostgreSQL's image is a stand-in too. It has this machine's server, with the official image's paths, user name and variable.
bin=$(dirname "$(realpath "$(ls /usr/lib/postgresql/*/bin/initdb | tail -1)")")
mkdir -p pg/bin pg/etc pg/var/lib/postgresql/data pg/var/run/postgresql
cp /bin/busybox pg/bin
ln -s busybox pg/bin/sh
cp -L --parents -t pg "$bin/initdb" "$bin/postgres" "$bin/../lib/"{plpgsql,dict_snowball}.so $(ldd "$bin/initdb" "$bin/postgres" | grep -oP '\s\K/\S+' | sort -u)
cp -rL --parents -t pg "/usr/share/postgresql/$(basename "$(dirname "$bin")")" /usr/share/zoneinfo/UTC
echo postgres:x:999:999::/:/bin/sh >pg/etc/passwd
chown 999 pg/var/lib/postgresql/data pg/var/run/postgresql
install /dev/stdin pg/start <<END
#!/bin/sh
export PGDATA=/var/lib/postgresql/data
[ -f \$PGDATA/PG_VERSION ] || $bin/initdb --no-sync --no-locale -E UTF8 --auth \$POSTGRES_HOST_AUTH_METHOD
exec $bin/postgres -k /var/run/postgresql
END
tar -C pg -c . | docker import -c 'USER 999' -c 'CMD ["/start"]' - "$(sed -n 's/^ *image: \(postgres:.*\)/\1/p' "$source/deploy/postgres-compose.yml")"

# The commands in the file's comment write next to it, so they run in a copy of what the image is built from.
mkdir -p source/deploy path
cp "$source"/{Dockerfile,go.mod,go.sum} source
cp "$source/deploy/postgres-compose.yml" source/deploy
ln -s "$1" path/mir
cd source/deploy
export COMPOSE_FILE=$PWD/postgres-compose.yml PATH=$2/path:$PATH
sudo() { "$@"; }
eval "$(sed -n 's/^#   //p' postgres-compose.yml | sed 's/docker compose/compose/')"
cd "$2"

ready() { curl -sS "http://127.0.0.1:$1/readyz" | grep -q '"name":"log","ok":true'; }
for port in 8081 8082; do soon ready $port; done

# One of the two is a follower, and has to reach the other one in order to create an issuer.
for name in one two; do
	compose exec -T $name /mir admin issuer new "Newsroom $name" | grep -oP -m1 'issuer_\w+' >$name.id
done
finds() { for name in one two; do curl -fsS "http://127.0.0.1:$1/issuers/$(head -1 $name.id)" | grep "Newsroom $name"; done; }
finds 8081
finds 8082

# `mir status` names the leader by its host, and exits with 1 if anything needs attention.
leads() { [[ $(docker exec "$1" /mir status --json) == *"\"${1:0:12}:/data/node\""* ]]; }
one=$(compose ps -q one) two=$(compose ps -q two)
if leads "$one"; then leader=$one follower=$two port=8082; else leader=$two follower=$one port=8081; fi
leads "$leader"
docker kill "$leader"
finds $port
soon leads "$follower"
finds $port
