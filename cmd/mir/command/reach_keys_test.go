//go:build !windows

package command

import (
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cluster/market"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
)

// failAt runs a command line while every POST whose path has this ending fails, and expects exit code 3
// and a message. delivered says whether the node carries out those requests first.
func (d *desk) failAt(ending string, delivered bool, line, message string) {
	d.t.Helper()
	node := d.proxy.node
	defer d.proxy.forwardTo(node)
	troubled := &troubledProxy{node: node}
	troubled.cause(trouble{status: http.StatusBadGateway, delivered: delivered, always: true, method: http.MethodPost})
	d.proxy.forwardTo(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, ending) {
			troubled.ServeHTTP(w, r)
		} else {
			node.ServeHTTP(w, r)
		}
	}))
	d.expect(noTrouble, line, cli.ExitUnreachable, message)
}

// forwardTo replaces the node behind the proxy. Call it only between commands.
func (p *troubledProxy) forwardTo(node http.Handler) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.node = node
}

const answerLost, requestLost = true, false

func TestTheAPIKeyInUseSurvivesAFailedRotation(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		d := newDesk(t)
		d.must("issuer new --issuer $ISSUER --api-key-file api.key --node $PROXY")
		const id, rotate = `KEY=key_\w+`, "issuer api-key rotate $KEY"
		d.keep(id, d.must("issuer api-key list"))

		_, broken := io.Pipe()
		_ = broken.Close()
		args := []string{"issuer", "api-key", "rotate", d.values["KEY"]}
		if exit := Run(cli.WithEnvironment(t.Context(), d.env), args, cli.Streams{Out: broken, Err: io.Discard}); exit != 2 {
			t.Fatalf("a rotation whose output fails exited with %d, want 2", exit)
		}
		d.failAt("", answerLost, rotate+" --out new.key", "The old key still works")
		d.keep(id, d.expect(noTrouble, rotate+" --out new.key", 0, "it is refused now").output)
		d.must("issuer api-key use new.key")

		d.must("admin issuer status $ISSUER SUSPENDED")
		d.expect(noTrouble, "issuer api-key new --label spare", 1, "")
		d.failAt("/rotate", answerLost, rotate+" --use", "The old key still works")
		d.keep(id, d.must(rotate+" --use"))
		d.must("admin issuer status $ISSUER UNVERIFIED")

		for range 17 { // up to the daily limit on new keys
			d.keep(id, d.must(rotate+" --use"))
		}
		for range 3 {
			d.failAt("/rotate", answerLost, rotate+" --use", "The old key still works")
		}
		rotated := d.must(rotate + " --use --json")
		if strings.Contains(rotated, "expiresAt") {
			t.Errorf("the new key is %s, want one that never expires", rotated)
		}
		d.expect(noTrouble, "issuer api-key revoke $KEY", 1, "has no API key")
		d.keep(id, rotated)

		for full := false; !full; {
			full = d.run(noTrouble, "admin issuer api-key new $ISSUER --label filler").exit != 0
		}
		d.expect(noTrouble, rotate+" --use", 1, "--overlap 0")
		d.expect(noTrouble, rotate+" --use --overlap 0", 0, "the old key ends before the new one is saved")
		d.must("issuer api-key list")
	})
}

// joinOrganisation brings the issuer into a new organisation, and saves an API key from there as team.key.
func (d *desk) joinOrganisation() {
	d.t.Helper()
	apiKey, err := os.ReadFile("api.key")
	if err != nil {
		d.t.Fatal(err)
	}
	front := bubble.NewServer(d.t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/issuers") { // this request needs both the session and the key
			r.Header.Set("X-Api-Key", strings.TrimSpace(string(apiKey)))
		}
		d.proxy.ServeHTTP(w, r)
	}))
	owner, err := market.SignUp(d.t.Context(), d.values["CLUSTER"], cluster.Node{URL: front.URL}, "owner@shop.test")
	if err != nil {
		d.t.Fatal(err)
	}
	post := func(path string, body, answer any) {
		if err := owner.Send(d.t.Context(), http.MethodPost, path, body, answer); err != nil {
			d.t.Fatal(err)
		}
	}
	var organisation struct{ ID string }
	post("/orgs", map[string]string{"name": "Shop"}, &organisation)
	post("/orgs/"+organisation.ID+"/issuers", nil, nil)
	var made client.FreshAPIKey
	post("/issuers/"+d.values["ISSUER"]+"/api-keys", map[string]any{"label": "team", "scopes": []string{"lookup", "write", "manage"}}, &made)
	d.write("team.key", made.Secret)
}

func TestARotatedAPIKeyGainsNoAccessToTheOrganisation(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		d := newDesk(t)
		d.keep(`SIGNER=\w{64}`, d.must("issuer new --issuer $ISSUER --api-key-file api.key --node $PROXY"))
		d.keep(`KEY=key_\w+`, d.must("issuer api-key list"))
		d.joinOrganisation()
		d.must("issuer api-key rotate $KEY --api-key-file team.key --out new.key")

		const label = "issuer key label $SIGNER Desk --api-key-file "
		d.must(label + "team.key")
		d.expect(noTrouble, label+"new.key", 1, "does not act for one")
		d.expect(noTrouble, "issuer api-key revoke $KEY --api-key-file new.key", 1, "has no API key")
	})
}

func TestARepeatFinishesAChangeOfSigningKeys(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		d := newDesk(t)
		const setUp = "issuer new --issuer $ISSUER --api-key-file api.key --node $PROXY --out k1.pem --retry-for 0"
		d.failAt("/keys", requestLost, setUp, "repeat the command")
		d.keep(`OLD=\w{64}`, d.must(setUp))
		d.must("cluster publish $DOMAIN --dir $CLUSTER --key k1.pem")
		d.followUp(step{dns: true}, d.run(noTrouble, "issuer verify-domain $DOMAIN"))
		d.must("issuer verify-domain $DOMAIN --check")

		const add = "issuer key new --retry-for 0"
		const endorsement = string(protocol.KindEndorsement)
		d.failAt(endorsement, requestLost, add+" --out k2.pem", "repeat the command")
		d.expect(noTrouble, add+" --out k2.pem --algorithm ES256", 2, "never overwritten")
		d.expect(noTrouble, add+" --out k2.pem", 0, "The previous key, k1.pem,")
		d.expect(noTrouble, add+" --out k2.pem", 2, "never overwritten")
		d.expect(noTrouble, add+" --out k1.pem", 2, "never overwritten")
		d.failAt(endorsement, answerLost, add, "repeat the command")
		d.expect(noTrouble, add, 0, "An earlier run")
		d.failAt(endorsement, requestLost, add+" --key first.pem", "repeat the command")
		d.expect(noTrouble, add+" --key first.pem", 0, "has endorsed")

		const revoke = "issuer key revoke $OLD --compromised-at 2020-01-01 --retry-for 0"
		for _, kind := range []protocol.Kind{
			protocol.KindKeyCompromise, protocol.KindPredecessor, protocol.KindIssuerKeyRevocation,
		} {
			d.failAt(string(kind), requestLost, revoke, "The key is revoked, but")
		}
		d.expect(noTrouble, revoke, 0, "has declared the theft")

		// The home refuses the API key, and the revocation that needs none does not arrive.
		d.keep(`SPARE=\w{64}`, d.must(add+" --use=false"))
		d.must("issuer api-key new --label reader --scope lookup --out reader.key")
		const refused = "issuer key revoke $SPARE --api-key-file reader.key --retry-for 0"
		d.failAt(string(protocol.KindIssuerKeyRevocation), requestLost, refused, "any other node accepts")
		d.expect(noTrouble, refused, 0, "accepted the signature alone")

		const rotate = "key rotate $DOMAIN --key domain.pem --out next.pem --node $PROXY --retry-for 0"
		d.failAt("", answerLost, rotate, "may not have")
		d.obey(d.expect(noTrouble, rotate, 2, " shop.test --previous domain.pem --key next.pem"), "key link")

		d.failAt("", answerLost, "admin issuer new Other --operator $PROXY", "second issuer")
	})
}
