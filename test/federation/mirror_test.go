package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/seam"
	"mirnode/internal/reading/words"
	"mirnode/internal/testkit/bubble"
	"mirnode/node"
	"mirnode/protocol"
)

// test/browser has the test that a mirror's look-ups send nothing, and the stories compare its answers with
// those of full nodes.

// mirrored is a federation of three nodes with a denial and a claim, both logged at the last node.
type mirrored struct {
	*story
	claim *protocol.Claim
}

func TestMirror(t *testing.T) { bubble.Test(t, testMirror) }

func testMirror(t *testing.T) {
	options := cluster.Options{Nodes: 3, Flags: func(int) []string { return shortKeys }}
	f := mirrored{story: &story{world: startQuickWorld(t, options)}}
	f.herald = f.newPublisher(2, "The Herald", "herald.test", newIssuerKey("herald"))
	f.assert(f.herald, "fake", protocol.NotIssuedBy)
	f.claim = f.claimAt(2, f.signers[0], f.now())
	f.awaitHeld(f.claim)

	m := f.newMirror(0, 1)
	for _, step := range []struct {
		name string
		play func(*ownMirror)
	}{
		{"no answer is complete before the mirror has everything", f.catchUp},
		{"it speaks for nobody", f.speakForNobody},
		{"other websites cannot use it", f.refuseOtherSites},
		{"it keeps its network and its folder", f.keepData},
		{"it answers offline, a month later", f.goOffline},
		{"it says what one node and a selection leave out", f.mirrorLess},
		{"it names the budget that holds it back", f.exceedBudget},
		{"it uses the first node that answers", f.loseFirstNode},
	} {
		playStep(t, step.name, func() { step.play(m) })
	}
}

// headline returns what the mirror says about the denied file.
func (f mirrored) headline(m *ownMirror) (string, *client.Coverage) {
	f.t.Helper()
	found, err := m.LookUp(f.t.Context(), hashOfFile("fake"), "")
	f.Must(err)
	return words.Read(found, "").Headline.String(), found.Coverage
}

const denied = "herald.test says this file is not theirs"

func (f mirrored) catchUp(m *ownMirror) {
	m.start()
	refused, err := m.Do(f.t.Context(), client.Request{Path: "/proof/" + hashOfFile("unknown")})
	f.Must(err)
	if want := "may have missed statements"; !strings.Contains(string(refused.Body), want) {
		f.t.Errorf("a new mirror refuses a proof with %s, want %q", refused.Body, want)
	}
	for _, probe := range []string{"/readyz", "/readyz?for=traffic"} {
		if answer, err := m.Do(f.t.Context(), client.Request{Path: probe}); err != nil || answer.Status != 503 {
			f.t.Errorf("%s of a new mirror gives %+v, %v, want status 503", probe, answer, err)
		}
	}
	f.Await("the mirror has a complete answer", func(context.Context) error {
		headline, coverage := f.headline(m)
		switch {
		case slices.Contains(coverage.Reasons, client.ReasonCatchingUp):
			return fmt.Errorf("it says %q", headline)
		case headline != denied || coverage.Incomplete():
			f.t.Fatalf("a mirror that has caught up says %q with %s, want %q", headline, asJSON(coverage), denied)
		}
		return nil
	})
	if status, _ := m.node.MirrorStatus(); !status.Ready || len(status.Notes) > 0 {
		f.t.Errorf("the status is %+v, want a ready mirror without notes", status)
	}
}

func (f mirrored) speakForNobody(m *ownMirror) {
	ctx, public := f.t.Context(), f.Node(0).PublicURL
	for _, path := range []string{
		"/claims", "/claims/batch", "/assertions", "/events", "/declarations/key-revocation", "/hint",
		"/witness/add-checkpoint",
	} {
		answer, err := m.Do(ctx, client.Request{Method: http.MethodPost, Path: path, Body: f.claim.Raw()})
		f.Must(err)
		if answer.Status != http.StatusMisdirectedRequest || !strings.Contains(string(answer.Body), public) {
			f.t.Errorf("POST %s gives %d %s, want 421 and the address %s", path, answer.Status, answer.Body, public)
		}
	}
	for _, path := range []string{"/.well-known/mir-node.json", "/log/checkpoint", "/log/list"} {
		if answer, err := m.Do(ctx, client.Request{Path: path}); err != nil || answer.Status != http.StatusNotFound {
			f.t.Errorf("GET %s gives %+v, %v, want status 404", path, answer, err)
		}
	}
	hash := hashOfFile("fake")
	for _, path := range []string{
		"/", "/status", "/node", "/peers", "/coverage", "/logs", "/log/heads", "/log/index", "/domains/herald.test",
		"/domains/herald.test/keys", "/issuers/" + f.herald.id, "/proof/" + hash, "/assertions/changes",
		"/a/" + hash, "/a/" + hash + "/answer", "/claims/" + f.claim.ID(), "/peers/descriptors", "/readyz",
	} {
		answer, err := m.Do(ctx, client.Request{Path: path})
		f.Must(err)
		body := string(answer.Body)
		if answer.Status != http.StatusOK || strings.Contains(body, "mirror.invalid") {
			f.t.Errorf("GET %s gives %d %s, want 200 and no signature of the mirror", path, answer.Status, body)
		}
		if link := public + "/a/" + hash; strings.HasPrefix(path, "/a/") && !strings.Contains(body, link) {
			f.t.Errorf("GET %s gives %s, want the link %s", path, body, link)
		}
	}
}

func (f mirrored) refuseOtherSites(m *ownMirror) {
	transport := &http.Transport{DialContext: seam.DialContext, DisableKeepAlives: true}
	for _, test := range []struct {
		host, origin, site, destination string
		want                            int
	}{
		{want: 200},
		{host: "localhost:8080", origin: "http://localhost:8080", want: 200},
		{site: "same-origin", destination: "empty", want: 200},
		{site: "cross-site", destination: "document", want: 200}, // a link
		{host: "rebound.example", want: 403},
		{origin: "https://other.example", want: 403},
		{origin: "null", want: 403},
		{site: "cross-site", destination: "script", want: 403},
		{site: "same-site", destination: "iframe", want: 403},
	} {
		request, err := http.NewRequestWithContext(f.t.Context(), http.MethodGet, m.node.URL()+"/node", nil)
		f.Must(err)
		request.Host = test.host
		request.Header.Set("Origin", test.origin)
		request.Header.Set("Sec-Fetch-Site", test.site)
		request.Header.Set("Sec-Fetch-Dest", test.destination)
		answer, err := transport.RoundTrip(request)
		f.Must(err)
		f.Must(answer.Body.Close())
		if allowed := answer.Header.Get("Access-Control-Allow-Origin"); answer.StatusCode != test.want || allowed != "" {
			f.t.Errorf("%+v gives status %d and allows the origin %q, want none", test, answer.StatusCode, allowed)
		}
	}
}

func (f mirrored) keepData(m *ownMirror) {
	m.stop()
	if _, err := m.open("network=production"); err == nil || !strings.Contains(err.Error(), "development network") {
		f.t.Errorf("opening the mirror in another network gives %v, want an error that names its own", err)
	}
	config := node.Default()
	config.DataDir = m.dataDir
	if _, err := node.New(f.t.Context(), config, nil); err == nil || !strings.Contains(err.Error(), "data of a mirror") {
		f.t.Errorf("opening the mirror's data as a node gives %v, want an error", err)
	}
	if _, err := m.open("data_dir=" + f.Node(0).DataDir); err == nil || !strings.Contains(err.Error(), "not a mirror") {
		f.t.Errorf("opening a node's data as a mirror gives %v, want an error", err)
	}
}

func (f mirrored) goOffline(m *ownMirror) {
	left := time.Now()
	m.start("discovery.resolvers=tcp://127.0.0.1:1", "network=development", "clock_offset="+(31*day).String())
	m.awaitNote("has had no news since")
	found, err := m.LookUp(f.t.Context(), hashOfFile("fake"), "")
	f.Must(err)
	reading := words.Read(found, "")
	said := fmt.Sprint(reading.Headline, reading.Cautions)
	if !strings.HasPrefix(said, denied) || !strings.Contains(said, "out of date since "+left.Format("2 January 2006")) {
		f.t.Errorf("offline, the mirror says %q, want the denial, and that its news is from %v", said, left)
	}
	verdict, err := m.Verify(f.t.Context(), f.claim.Raw(), client.VerifyOptions{})
	if err != nil || verdict.Result != "ACCEPT" {
		f.t.Errorf("offline, the verdict on a claim is %s, %v, want ACCEPT with the remembered key", asJSON(verdict), err)
	}
	if _, err := m.DomainKeys(f.t.Context(), f.signers[1].domain, ""); status(err) != http.StatusMisdirectedRequest {
		f.t.Errorf("asking for the keys of a domain without records gives %v, want status 421", err)
	}
	m.stop()

	m.start()
	f.Await("the mirror is current again", func(context.Context) error {
		if headline, coverage := f.headline(m); headline != denied {
			return fmt.Errorf("it says %q with %s", headline, asJSON(coverage))
		}
		return nil
	})
	f.withdraw(signer{f.herald.domain, f.herald.key.PrivateKey})
	f.Await("the mirror forgets a key that the nodes have missed", func(ctx context.Context) error {
		if _, err := f.Client(0).DomainKeys(ctx, f.herald.domain, ""); err != nil {
			return err
		}
		report, err := m.DomainKeys(ctx, f.herald.domain, "")
		if err == nil && len(report.Keys) > 0 {
			err = fmt.Errorf("it has %s", asJSON(report.Keys))
		}
		return err
	})
	f.Publish(f.herald.domain, f.herald.key.public())
	m.stop()
}

func (f mirrored) mirrorLess(*ownMirror) {
	m := f.newMirror(0).start("keep.kinds=assertions").awaitReady()
	defer m.stop()
	m.awaitNote("Name a second")
	if headline, _ := f.headline(m); headline != denied {
		f.t.Errorf("a mirror of one node says %q about a file in a relayed log, want %q", headline, denied)
	}
	_, err := m.Claim(f.t.Context(), f.claim.ID())
	if status(err) != http.StatusMisdirectedRequest || !strings.Contains(err.Error(), "keeps only some claims") {
		f.t.Errorf("asking for a claim that is not kept gives %v, want status 421 and the reason", err)
	}
}

func (f mirrored) exceedBudget(*ownMirror) {
	claims := make([]*protocol.Claim, 1_000)
	for i := range claims {
		claims[i] = f.claimOf(f.signers[1])
	}
	f.submit(0, claims...)
	m := f.newMirror(0, 1).start("limits.domain_mb_per_day=1").awaitReady()
	m.awaitNote("Raise limits.domain_mb_per_day in")
	if state, err := m.Ready(f.t.Context()); err != nil || !state.Ready {
		f.t.Errorf("with postponed claims, /readyz gives %s, %v, want a ready mirror", asJSON(state), err)
	}
	if status, _ := m.node.MirrorStatus(); !strings.Contains(status.Progress, "are still missing") {
		f.t.Errorf("with postponed claims, the progress is %q, want it to name the missing records", status.Progress)
	}
	m.stop()

	m.start()
	defer m.stop()
	f.Await("the postponed claims arrive without the budget", func(ctx context.Context) error {
		_, err := m.Claim(ctx, claims[len(claims)-1].ID())
		return err
	})
}

func (f mirrored) loseFirstNode(filled *ownMirror) {
	f.Must(f.Stop(0))
	fresh := f.newMirror(0, 1)
	fresh.named[1] = f.Node(1).PublicURL
	for _, m := range []*ownMirror{filled, fresh} {
		m.start("keep.kinds=assertions")
		f.Await("the mirror links to its second node", func(context.Context) error {
			if _, coverage := f.headline(m); coverage.MirrorOf != f.Node(1).PublicURL {
				return fmt.Errorf("it links to %s", coverage.MirrorOf)
			}
			return nil
		})
		m.stop()
	}
}
