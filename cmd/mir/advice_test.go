//go:build !windows

package main

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

func TestAdviceAboutKeysLeadsNowhereHarmful(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	n := newNewsroom(t, clustertest.Start(t, cluster.Options{Nodes: 1}), "desk.test")
	const publishFirst = "before you remove the earlier one from DNS"
	n.run(0, "mir issuer key new 2>&1 | tee advice.txt", publishFirst, "_mir-key.desk.test")
	n.run(0, `mir issuer key revoke "$(sed -n 's/.*mir issuer key revoke //p' advice.txt)"`)
	n.run(0, "mir watch attention", "stops publishing it", publishFirst)
	n.run(1, "mir watch dismiss published-key", "no item that needs attention has the ID")

	n.run(0, `mir cluster publish $DOMAIN --dir "$CLUSTER" --key .mir/issuer-key-2.pem
		mir issuer verify-domain $DOMAIN --check`)
	if output := n.run(0, "mir watch attention", "stops publishing it"); strings.Contains(output, publishFirst) {
		t.Errorf("with the new key published, attention prints:\n%s\nwant no advice to publish it", output)
	}

	n.run(0, `mir key new --out shop.pem && mir cluster publish shop.$DOMAIN --dir "$CLUSTER" --key shop.pem
		for order in 1 2 3; do
			mir claim new --type mir.transaction.completed --domain shop.$DOMAIN --subject "$(printf %064d $order)" |
				mir claim sign --key shop.pem | mir claim submit
		done`)
	output := n.run(0, "mir watch --cursor 0 --type claim.logged --count 3")
	if alerts := strings.Count(output, "ALERT"); alerts != 1 {
		t.Errorf("three claims of an unknown key raise %d alerts, want 1:\n%s", alerts, output)
	}
	n.run(0, "mir watch keys", "If a colleague or one of your services uses this key, run `mir watch acknowledge")
}

func TestALookUpOfAClaimFromTheFuturePointsToTheClocks(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	n := newNewsroom(t, clustertest.Start(t, cluster.Options{Nodes: 1}), "desk.test")
	key, err := pemfile.ReadPrivateKey(filepath.Join(n.dir, ".mir", "issuer-key.pem"))
	if err != nil {
		t.Fatal(err)
	}
	draft := protocol.Draft{
		Type: "mir.account.created", Domain: n.domain, Subject: strings.Repeat("0", 64),
		Timestamp: time.Now().Add(time.Hour).UTC().Format(time.RFC3339),
	}
	claim, err := draft.Sign(key)
	if err != nil {
		t.Fatal(err)
	}
	n.write("early.json", string(claim.Raw()))
	n.run(1, "mir lookup early.json", "CLAIM_EXPIRED", "Check the clocks")
}
