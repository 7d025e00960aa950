# Runs deploy/node-compose.yml, in namespaces of its own: node.sh PROGRAM FOLDER.
ENGINE_FLAGS='--experimental --ip6tables'
. testdata/engine.sh
export HOME=$2
mkdir -p source/deploy
cp "$source"/{Dockerfile,go.mod,go.sum} source
cp "$source/deploy/node-compose.yml" source/deploy

# The host's public address is on its own loopback, with a DNS provider and a certificate authority.
host=192.0.2.1
ip address add $host/32 dev lo
cat >unbound.conf <<END
server:
  interface: $host
  access-control: 0.0.0.0/0 allow
  username: ""
  chroot: ""
  pidfile: ""
  local-zone: . static
  local-data: ". 1 SOA ns. root. 1 1 1 1 1"
  local-data: "node.example. 1 A $host"
  local-data: "ca.example. 1 A $host"
END
unbound -d -c "$2/unbound.conf" &
unbound=$!
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ca.example -addext subjectAltName=DNS:ca.example \
	-keyout pebble.key -out pebble.crt
cat >pebble.json <<END
{"pebble": {"listenAddress": "$host:14000", "managementListenAddress": "$host:15000", "tlsPort": 443,
	"certificate": "pebble.crt", "privateKey": "pebble.key"}}
END
PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 pebble -config pebble.json -dnsserver $host:53 >pebble.log &
fetch() { curl -fsS --noproxy '*' --connect-to "::$host:" "$@"; }
soon fetch --cacert pebble.crt -o roots.pem https://ca.example:15000/roots/0
cat pebble.crt >>roots.pem
chmod 644 roots.pem

# A second Compose file points the node at them, and leaves everything else as it is.
cat >world.yml <<END
services:
  node:
    volumes: ["$2/roots.pem:/etc/ssl/certs/ca-certificates.crt:ro"]
    healthcheck: {interval: 3s}
    environment:
      MIR_TLS_ACME: https://ca.example:14000/dir
      MIR_RESOLVERS: udp://$host:53
      MIR_ALLOW_RANGES: $host/32
END

# typed runs `docker compose` without a terminal. Debian 12's Compose has no cp.
typed() {
	case $1 in
	cp) docker cp "$(typed ps -q node):${2#node:}" "$3" ;;
	run | exec) COMPOSE_FILE=$COMPOSE_FILE:$HOME/world.yml compose "$1" -T "${@:2}" </dev/null ;;
	*) COMPOSE_FILE=$COMPOSE_FILE:$HOME/world.yml compose "$@" ;;
	esac
}
sudo() { "$@"; }
cd source/deploy
mapfile -t commands < <(sed -n 's/^#   //p' node-compose.yml | sed 's/docker compose/typed/')
test ${#commands[@]} = 14
line() { for number; do eval "${commands[number - 1]}"; done; }
at() { fetch --cacert ~/roots.pem "https://node.example$1" "${@:2}"; }

line 1
line 2 >~/setup.txt
echo "  local-data: '$(grep 'IN TXT' ~/setup.txt | sed 's/^ *//')'" >>~/unbound.conf
kill -HUP $unbound
line 3
soon at /readyz
line 4 5
issuer=$(typed exec node /mir admin issuer new Newsroom | grep -oP 'issuer_\w+' | sed -n 1p)
backup=$(typed exec node /mir backup /data/backups | grep -o '[^/]*\.age')
typed exec node /mir restore "/data/backups/$backup" --dry-run
line 6
healthy() { docker ps -q -f health=healthy | grep .; }
soon healthy

# The node sees an IPv6 reader's own address, and not that of Docker's proxy.
ip address add 2001:db8::1/128 dev lo
# The kernel sets up a new IPv6 address in the background, and uses another source address until it has finished.
usable() { ip -6 route get 2001:db8::1 | grep '^local .* src 2001:db8::1 '; }
soon usable
node=$(docker inspect -f '{{.State.Pid}}' "$(typed ps -q node)")
exec 3<>/dev/tcp/2001:db8::1/443
connections=$(nsenter --net --target "$node" ss -Htn state connected)
grep -F '[2001:db8::1]' <<<"$connections"
exec 3>&-

line 11 12 13 14
soon at "/issuers/$issuer"

# The host is lost.
typed down --volumes -t 1
mkdir ~/restore
cp ~/node.recovery ~/restore
cp ~/backups/"$backup" ~/restore/backup.age
echo '      MIR_ORIGIN_EPOCH: 2' >>~/world.yml
line 7 8 9 10
soon at /readyz
at "/issuers/$issuer" | grep Newsroom
