# Runs docker-compose.yml, in namespaces of its own: compose.sh PROGRAM FOLDER.
export COMPOSE_FILE=$PWD/../../docker-compose.yml
. testdata/engine.sh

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
