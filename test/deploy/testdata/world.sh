# The world around the server of docs/guides/install-a-node.md, all on its own loopback: a DNS provider, a certificate authority, a peer, and
# accidents. The pages call these functions in comments.
set -euxo pipefail
export HOME=/root MIR_ALLOW_RANGES=127.0.0.0/8 DEBIAN_FRONTEND=noninteractive
cd /root
trap '[ $? = 0 ] || { mir status || true; journalctl -n 25 -o cat -u mirnode -u peer -u pebble; }' EXIT

soon() { for _ in $(seq 300); do "$@" >/dev/null 2>&1 && return; sleep 0.2; done; "$@"; }
says() { grep -- "$1" <<<"$("${@:2}" 2>&1 || true)"; }
fails() { ! "$@"; }
claim() { mir claim new --type mir.account.created --domain news.example --user "$1" --secret-file secret.txt | mir claim sign --key "$2"; }
dropin() { mkdir -p "/etc/systemd/system/$1.service.d" && printf '[Service]\n%b\n' "$2" >"/etc/systemd/system/$1.service.d/test.conf"; }

# A second unbound is the DNS provider of all names, and lets resolvers remember a missing record for half an hour.
rm -f /etc/unbound/unbound.conf.d/root-auto*
cat >/etc/unbound/provider.conf <<END
server:
  interface: 127.0.0.1@5353
  pidfile: ""
  local-zone: . static
  local-data: ". 1800 SOA ns. root. 1 1 1 1 1800"
  local-data: "mir.news.example. 1 A 127.0.0.1"
  local-data: "news.example. 1 A 127.0.0.3"
  local-data: "ca.example. 1 A 127.0.0.1"
  local-data: "peer.example. 1 A 127.0.0.2"
END
systemd-run -u provider unbound -d -c /etc/unbound/provider.conf
cat >/etc/unbound/unbound.conf.d/zone.conf <<END
server:
  do-not-query-localhost: no
  local-zone: test. nodefault
forward-zone:
  name: .
  forward-addr: 127.0.0.1@5353
END
echo nameserver 127.0.0.1 >/etc/resolv.conf
certificate() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "$@"; }
certificate -subj /CN=authority -keyout /opt/ca.key -out /usr/local/share/ca-certificates/test.crt
chmod 644 /opt/ca.key
cat /usr/local/share/ca-certificates/test.crt >>/etc/ssl/certs/ca-certificates.crt
cat >/opt/caddy-options <<END
	local_certs
	skip_install_trust
	pki {
		ca {
			root {
				cert /usr/local/share/ca-certificates/test.crt
				key /opt/ca.key
			}
		}
	}
END
# Caddy runs the operator's file, with those options added to its global ones.
cat >/opt/caddy <<'END'
sed '/^{$/r /opt/caddy-options' /etc/caddy/Caddyfile >/tmp/Caddyfile
exec caddy run --config /tmp/Caddyfile
END
dropin caddy 'ExecStart=\nExecStart=/bin/sh /opt/caddy'
# Nobody types as fast as this script.
QUICK="MIR_ALLOW_RANGES=$MIR_ALLOW_RANGES MIR_DISCOVERY_REFETCH_AGE=1ms MIR_DISCOVERY_REFETCH_BURST=100 MIR_DISCOVERY_FAILURE_TTL=1s"
environment() { dropin mirnode "Environment=$QUICK $*\n[Unit]\nStartLimitIntervalSec=0" && systemctl daemon-reload; }
# Pebble stands in for Let's Encrypt, and the peer needs port 443 at another address.
environment MIR_TLS_ACME=https://ca.example:14000/dir MIR_LISTEN=127.0.0.1:443
systemctl start unbound
issue() {
	certificate -subj "/CN=$1" -addext "subjectAltName=DNS:$1" -CA /usr/local/share/ca-certificates/test.crt -CAkey /opt/ca.key -out "$2" -keyout "$3"
}
issue ca.example /opt/pebble.crt /opt/pebble.key
cat >/opt/pebble.json <<END
{"pebble": {"listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000", "tlsPort": 443,
	"certificate": "/opt/pebble.crt", "privateKey": "/opt/pebble.key"}}
END
systemd-run -u pebble env PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 pebble -config /opt/pebble.json -dnsserver 127.0.0.1:53
soon curl -fo /usr/local/share/ca-certificates/pebble.crt https://ca.example:15000/roots/0
cat /usr/local/share/ca-certificates/pebble.crt >>/etc/ssl/certs/ca-certificates.crt

publish() { echo "  local-data: '$1'" >>/etc/unbound/provider.conf && systemctl restart provider; }

publish_node_key() {
	fails mir setup
	publish "$(says 'IN TXT' mir setup | sed 's/^ *//')"
	soon mir setup
	test -L /etc/systemd/system/multi-user.target.wants/mirnode.service
	test "$(systemctl show -P Type mirnode)" = notify
	says '^strict-transport-security' curl -si https://mir.news.example/healthz
	soon says '\.age$' ls /var/backups/mirnode
}

# TestTheInstallGuideLeadsToADenial of test/browser goes on from here, with a passkey.
the_editor_signs_up() {
	local link
	link=$(mir admin account invite editor@news.example | grep '^https://mir.news.example/')
	says editor@news.example curl -fs "$link"
	curl -fs -c cookies -d "token=${link#*=}" https://mir.news.example/auth/magic-link/consume
	says 'Public name' curl -fsL -b cookies https://mir.news.example/sign
}

# The main domain has an address, but no website yet.
publish_the_main_key() {
	publish "$(mir key publish news.example --key .mir/key.pem --format dns)"
	soon mir domain check news.example --key .mir/key.pem
}

the_main_domain_is_no_stranger() {
	says '"domain":"news.example"' cat claim.json
	fails says 'stored by news.example.* of ' mir status --verbose
	NODE_DOMAIN=mir.news.example # for the runbooks
}

the_website_serves_the_key() {
	mkdir -p /var/www/html/.well-known
	mir key publish news.example --key .mir/key.pem --created 2026-01-01 --format well-known >/var/www/html/.well-known/mir.json
	issue news.example /opt/website.crt /opt/website.key
	cat >/opt/website.conf <<END
daemon off;
pid /run/website.pid;
events {}
http {
	server {
		listen 127.0.0.3:443 ssl;
		ssl_certificate /opt/website.crt;
		ssl_certificate_key /opt/website.key;
		root /var/www/html;
		default_type application/json;
		add_header Cache-Control max-age=300;
	}
}
END
	systemd-run -u website nginx -c /opt/website.conf
	soon curl -f https://news.example/.well-known/mir.json
}

start_peer() {
	mir domain check mir.news.example | tee check.txt
	test "$(grep '^  warn' check.txt)" = '  warn  the TXT records are not protected by DNSSEC'
	says 'answers are not validated' mir status --verbose # this world has no signed root
	cp /usr/bin/mir /opt/mir
	printf 'peer.example\n\n127.0.0.1\n' | mir setup --dir /opt/peer
	issue peer.example /opt/peer.crt /opt/peer.key
	systemd-run -u peer env $QUICK /opt/mir node --config /opt/peer/node.yaml --listen 127.0.0.2:443 --tls-cert /opt/peer.crt --tls-key /opt/peer.key \
		--peers-domains mir.news.example
	mir status --config /opt/peer/node.yaml --wait 1m
	mir admin forget peer.example
	mir admin peer retry peer.example
	soon says '1 cosigner' mir status
	systemctl kill -s STOP peer
	systemctl kill -s KILL mirnode # after a clean stop, the log would open without the peer
	systemctl restart mirnode
	soon says 'since 20.* is waiting for peer.example.*start-alone' curl -s "$MIR_NODE/readyz"
	systemctl kill -s CONT peer
	mir status --wait 1m
}

# As cron would run it. The disk of the machine that runs this test may be nearly full.
the_node_is_quiet() {
	local output
	output=$(env -i PATH=/usr/bin:/bin MIR_ALLOW_RANGES=$MIR_ALLOW_RANGES mir status --check --retry-for 1m 2>&1) ||
		output=$(grep '^  - \|^mir:' <<<"$output" | grep -v disk-low || true)
	test -z "$output"
	test "$(mir status | grep -vc 'disk')" -le 12
	says 'at https://mir.news.example. To use it, run: export MIR_NODE=' env -u MIR_NODE mir claim list --domain news.example
	says 'node of mir.news.example on https://mir.news.example ' journalctl -u mirnode
	says 'no usable node was found for pere.example.*has no SRV record' mir admin peer add pere.example
	says 'peer-not-found' mir status --check
	mir admin peer remove pere.example
	fails says 'peer-not-found' mir status --check
}

lose_the_machine() {
	LATER=$(claim 2 .mir/key.pem | mir claim submit --json | tee later.json | grep -o 'claim_[0-9a-f]*')
	soon mir claim get "$LATER" --node https://peer.example
	says 'lacks an entry that a receipt proves' mir restore "$BACKUP" --dry-run --receipt later.json
	says 'would replace its data' mir restore "$BACKUP"
	systemctl kill -s KILL mirnode
	dpkg --purge mirnode
	userdel mirnode
	useradd --system another # so that the node's user gets another number
	cp "$BACKUP" /etc/mirnode/node.recovery . && unset BACKUP
	rm -r /etc/mirnode /var/lib/mirnode* /var/backups/mirnode
}

nothing_is_lost() {
	soon mir claim get "$LATER" # the node needs a moment for its new certificate
	mir admin forget mir.news.example
	mir log verify "$MIR_NODE"
	says '"forks":\[\]' curl -s https://peer.example/log/forks
	says 'node.recovery decrypts the backups' mir status --verbose
}
a_new_version() { BEFORE=$(systemctl show -P MainPID mirnode); }
upgraded() { test "$BEFORE" != "$(systemctl show -P MainPID mirnode)"; }
lose_the_data() { systemctl kill -s KILL mirnode && rm -r /var/lib/mirnode; }
nothing_is_left() { fails grep -r "$SUBJECT" /var/lib/mirnode; }
somebody_reports_a_text() {
	local issuer
	issuer=$(mir admin issuer new --name Reported --api-key-file reported.txt | grep -o 'issuer_[0-9a-f]\{32\}' | sed -n 1p)
	mir issuer new --issuer "$issuer" --api-key-file reported.txt --identity reported.json
	echo photo >photo.txt
	ID=$(mir assert photo.txt --type ISSUED_BY --context Xyzzy --identity reported.json | grep -o 'assertion_[0-9a-f]\{64\}' | sed -n 1p)
}
the_text_is_withheld() { says 'Court order' mir lookup photo.txt && fails says Xyzzy mir lookup photo.txt; }
the_text_is_back() { says Xyzzy mir lookup photo.txt; }
five_minutes_pass() { mir admin forget "$DOMAIN" && claim 5 .mir/key-2.pem >new.json && mir claim submit new.json && soon mir claim submit new.json --node https://peer.example; }
the_thief_is_refused() {
	claim 3 .mir/key-2.pem >thief.json
	says 'has been revoked' mir claim submit thief.json
	says 'has been revoked' mir claim submit thief.json --node https://peer.example
}

lose_the_key() {
	rm /var/lib/mirnode/node-key.pem
	says 'has signed with it' mir setup
	systemctl restart mirnode
	soon says 'signed with another key' mir status
	soon says "ERROR.*key is missing" journalctl -u mirnode
	says 'not the one that signed its log' mir backup .
	fails says 'peer.*invalid' journalctl -u mirnode
}

the_peer_follows() {
	NEWEST=$(claim "$(date +%s%N)" .mir/key-3.pem | mir claim submit --json | grep -o 'claim_[0-9a-f]*')
	soon mir claim get "$NEWEST" --node https://peer.example
}

the_peer_catches_up() {
	cp final.checkpoint seen.checkpoint
	soon mir log verify https://peer.example --mirror "$(head -1 seen.checkpoint)" --records --checkpoint seen.checkpoint
}

# The node starts again afterwards, for the steps that follow.
the_history_stays() {
	mir claim get "$NEWEST" --node https://peer.example
	soon says "$LOG" curl -s https://peer.example/log/list
	systemctl enable --now mirnode
	mir status --wait 1m
}

# What follows is of docs/reference/tls-and-proxies.md and operations.md.
large_batch_passes() {
	for _ in $(seq 150); do printf '%10000s%s\n' '' "$ONE"; done >batch
	soon says '"index":149,"status":200' curl -s --data-binary @batch "$MIR_NODE/claims/batch"
}

proxies() {
	ONE=$(claim 5 .mir/key-3.pem)
	large_batch_passes
	publish "$(mir key publish news.example --key .mir/key-3.pem --format dns)"
	systemctl restart unbound
	systemctl stop peer website # the proxies take port 443 at all addresses
	sed -i -e '/^tls:/d' -e '/^listen:/d' -e 's/^# listen: 127/listen: 127/' -e 's/^# trusted/trusted/' \
		-e 's/^origin:/&\n  start_alone: true/' /etc/mirnode/node.yaml
	environment
	systemctl restart mirnode
	says 'https://mir.news.example no longer leads to this node' mir status --verbose
	sed s/node.example/mir.news.example/ /usr/share/mirnode/Caddyfile >/etc/caddy/Caddyfile
	systemctl restart caddy
	large_batch_passes
	local live=/etc/letsencrypt/live/mir.news.example
	mkdir -p $live
	issue mir.news.example $live/fullchain.pem $live/privkey.pem
	says 'as the user mirnode.*permission denied' mir node --config /etc/mirnode/node.yaml --check --tls-cert $live/fullchain.pem --tls-key $live/privkey.pem
	says 'plain HTTP' mir node --config /etc/mirnode/node.yaml --check --listen 0.0.0.0:80
	sed s/node.example/mir.news.example/ /usr/share/mirnode/nginx.conf >/etc/nginx/conf.d/mirnode.conf
	systemctl stop caddy
	systemctl start nginx
	large_batch_passes
	curl -f "$MIR_NODE/.well-known/mir.json"
	says '^strict-transport-security' sh -c "curl -si $MIR_NODE/healthz | tr A-Z a-z"
}

metrics_and_firewall() {
	openssl rand -hex 32 | install -m 640 -g mirnode /dev/stdin /etc/mirnode/metrics-token
	echo 'metrics: {listen: "0.0.0.0:9464", token_file: /etc/mirnode/metrics-token}' >>/etc/mirnode/node.yaml
	systemctl restart mirnode
	mir status --wait 1m
	systemctl stop unbound
	soon fails curl -f "127.0.0.1:8080/readyz"
	says 'restart unbound' mir status
	for _ in 1 2 3; do says 503 curl -si 127.0.0.1:8080/claims -d "${ONE/news.example/new.example}"; done
	soon says 'get 503.*new.example' journalctl -u mirnode
	test "$(journalctl -u mirnode | grep -c 'get 503.*new.example')" = 1
	curl -fs -H "Authorization: Bearer $(cat /etc/mirnode/metrics-token)" 127.0.0.1:9464/metrics >metrics
	for name in $(grep -o 'mir_[a-z_]*' /usr/share/mirnode/mirnode-alerts.yml); do grep "^$name[ {]" metrics; done

	ip netns add stranger
	ip link add near type veth peer name far netns stranger
	ip address add 192.0.2.1/24 dev near && ip link set near up
	ip -n stranger address add 192.0.2.2/24 dev far && ip -n stranger link set far up
	soon says 401 nsenter --net=/run/netns/stranger curl -si 192.0.2.1:9464/metrics
	nft -f /usr/share/mirnode/nftables.conf
	fails nsenter --net=/run/netns/stranger curl -m 1 192.0.2.1:9464/metrics
	nsenter --net=/run/netns/stranger curl -f --connect-to ::192.0.2.1: "$MIR_NODE/healthz"
}
