package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// keyFate is what becomes of everything that a key signs.
type keyFate struct {
	submission int    // the status of a new claim, or 0 if it is accepted
	status     string // of the key of an earlier claim
	savedProof int    // the status of that claim's proof
	anchor     string // of a new assertion
	proved     bool   // a reader without any history can prove that assertion
}

// channelCase is a newsroom whose two channels change their answers about its old key.
type channelCase struct {
	*newsroom
	domain        string
	before, after [2]string // what DNS and the website answer
	old, next     issuerKey
	earlier       *protocol.Claim
	want          keyFate
}

func channelCases() (cases []*channelCase) {
	var (
		found = keyFate{0, "published", http.StatusOK, "domain", true}
		gone  = keyFate{http.StatusBadRequest, "withdrawn", http.StatusNotFound, "home", false}
		open  = keyFate{http.StatusServiceUnavailable, "published", http.StatusServiceUnavailable, "domain", false}

		inDNS      = [2]string{"old", "403"}
		inDocument = [2]string{"servfail", "old"}
		inBoth     = [2]string{"old", "old"}
	)
	websites := []string{"old", "next", "404", "403", "certificate"}
	for _, row := range []struct {
		before [2]string
		dns    string
		fates  []keyFate // for each of the websites
	}{
		{inDNS, "old", []keyFate{found, found, found, found, found}},
		{inDNS, "next", []keyFate{found, gone, gone, gone, gone}},
		{inDNS, "servfail", []keyFate{found, open, open, open, open}},
		{inDNS, "blocked", []keyFate{found, open, open, open, open}},
		{inDocument, "old", []keyFate{found, found, found, found, found}},
		{inDocument, "next", []keyFate{found, gone, gone, open, open}},
		{inDocument, "servfail", []keyFate{found, gone, gone, open, open}},
		{inDocument, "blocked", []keyFate{found, gone, gone, open, open}},
		{inBoth, "old", []keyFate{found, found, found, found, found}},
		{inBoth, "next", []keyFate{found, gone, gone, open, open}},
		{inBoth, "servfail", []keyFate{found, open, open, open, open}},
		{inBoth, "blocked", []keyFate{found, open, open, open, open}},
	} {
		for i, website := range websites {
			domain := fmt.Sprintf("%s-%s-then-%s-%s.test", row.before[0], row.before[1], row.dns, website)
			cases = append(cases, &channelCase{
				domain: domain, before: row.before, after: [2]string{row.dns, website}, want: row.fates[i],
				old: newIssuerKey("old " + domain), next: newIssuerKey("next " + domain),
			})
		}
	}
	return cases
}

// zone returns the domain with these answers of DNS and the website. Its token is always there.
func (c *channelCase) zone(answers [2]string) testnet.Domain {
	zone := testnet.Domain{TTL: 1, Texts: map[string][]string{protocol.VerifyLabel + c.domain: {c.token}}}
	keys := map[string]issuerKey{"old": c.old, "next": c.next}
	for i, channel := range []protocol.Channel{protocol.DNS, protocol.WellKnown} {
		switch answer := answers[i]; answer {
		case "servfail", "blocked":
			zone.RcodeOf = map[string]string{"_mir-key": strings.ToUpper(answer)}
		case "404":
			zone.Document = &testnet.Document{Status: http.StatusNotFound}
		case "403":
			zone.Document = &testnet.Document{Status: http.StatusForbidden}
		case "certificate":
			zone.Certificate = "other-name"
		default:
			zone.Keys = append(zone.Keys, testnet.Key{
				Public: protocol.EncodePublicKey(keys[answer].public()), Fingerprint: keys[answer].fingerprint(),
				Channels: []string{string(channel)},
			})
		}
	}
	return zone
}

// TestWhenAKeyIsGone changes what both channels answer, in every combination. The node restarts in
// between, so it can know only from its store where it has seen each key.
func TestWhenAKeyIsGone(t *testing.T) { bubble.Test(t, testWhenAKeyIsGone) }

func testWhenAKeyIsGone(t *testing.T) {
	testtier.Scenario(t)
	network, err := testnet.Start(testnet.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = network.Close() })
	w := &world{Cluster: clustertest.Start(t, cluster.Options{Network: network}), t: t}
	m := &moving{Cluster: w.Cluster, t: t}
	cases := channelCases()
	for _, c := range cases {
		// The first key is never published, and its lack of a verdict must not affect the others.
		c.newsroom = m.newNewsroom(0, "News", newIssuerKey("unpublished "+c.domain), c.old, c.next)
		task, err := c.home.StartDomain(t.Context(), c.id, c.domain)
		w.Must(err)
		c.token = task.Value
		w.Must(network.Publish(c.domain, c.zone(c.before)))
		_, err = c.home.CheckDomain(t.Context(), c.id)
		w.Must(err)
		c.earlier = w.submit(0, w.claimOf(signer{c.domain, c.old.PrivateKey}))[0].claim
		w.Await("the key of "+c.domain+" is observed", func(ctx context.Context) error {
			held, err := c.home.Claim(ctx, c.earlier.ID())
			if err == nil && held.Key.FirstSeenAt.IsZero() {
				return fmt.Errorf("the key is %+v, want a first sight", held.Key)
			}
			return err
		})
	}
	w.Must(w.Stop(0))
	for _, c := range cases {
		w.Must(network.Publish(c.domain, c.zone(c.after)))
	}
	w.restart(0)
	for _, c := range cases {
		_, err = c.home.CheckDomain(t.Context(), c.id)
		w.Must(err)
	}
	for _, c := range cases {
		m.assert(c.newsroom, c.old, c.domain, protocol.IssuedBy)
	}
	// Until the index has the assertions, none of them is proved, whatever has become of its key.
	reader := desk{w, t.TempDir()}
	m.assert(cases[0].newsroom, cases[0].old, "last", protocol.IssuedBy)
	reader.says(0, true, isProved, "lookup", hashOfFile("last"), "--prove", "--domain", cases[0].domain)
	for _, c := range cases {
		w.Await("the fate of the key of "+c.domain, func(ctx context.Context) error {
			got, err := c.fate(ctx, reader)
			if err == nil && got != c.want {
				return fmt.Errorf("got %+v, want %+v", got, c.want)
			}
			return err
		})
	}
}

func (c *channelCase) fate(ctx context.Context, reader desk) (got keyFate, _ error) {
	node := reader.Client(0)
	if _, err := node.SubmitClaim(ctx, reader.claimOf(signer{c.domain, c.old.PrivateKey}).Raw()); err != nil {
		if got.submission = status(err); got.submission == 0 {
			return got, err
		}
	}
	held, err := node.Claim(ctx, c.earlier.ID())
	if err != nil {
		return got, err
	}
	got.status = held.Key.Status
	saved, err := node.Do(ctx, client.Request{Path: "/proof/" + c.earlier.ID()})
	if err != nil {
		return got, err
	}
	got.savedProof = saved.Status
	found, err := node.LookUp(ctx, hashOfFile(c.domain), "")
	if err != nil {
		return got, err
	}
	got.anchor = found.Assertions[0].Anchor
	_, err = reader.run(0, "lookup", hashOfFile(c.domain), "--prove", "--domain", c.domain)
	got.proved = err == nil
	return got, nil
}

// TestAPeerFollowsTheHomeToARemovedKey has nobody but the home's observation prompt the peer. A proof
// and a node that joins later must not let the key speak again.
func TestAPeerFollowsTheHomeToARemovedKey(t *testing.T) {
	bubble.Test(t, testAPeerFollowsTheHomeToARemovedKey)
}

func testAPeerFollowsTheHomeToARemovedKey(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 3, Idle: []int{2}})
	m := &moving{Cluster: w.Cluster, t: t}
	key := newIssuerKey("key")
	publish := func(keys ...cluster.Key) {
		w.Must(cluster.UpdatePublished(w.State().Dir, func(p *cluster.Published) error {
			p.Domain("herald.test").Keys = keys
			p.Domain("herald.test").Document = &cluster.Document{Status: http.StatusForbidden}
			return nil
		}))
	}
	publish(cluster.Key{Public: protocol.EncodePublicKey(key.public()), Channels: []protocol.Channel{protocol.DNS}})
	herald := m.newNewsroom(0, "The Herald", key)
	m.verify(herald, "herald.test", key)
	reader := desk{w, t.TempDir()}
	m.assert(herald, key, "before", protocol.IssuedBy)
	reader.says(1, true, "herald.test says this file is theirs", "lookup", hashOfFile("before"))

	publish()
	_, err := herald.home.CheckDomain(t.Context(), herald.id)
	w.Must(err)
	m.awaitIssuer(herald.id, "its key has no anchor", func(r *client.IssuerRecord) bool {
		return keyOf(r, key).Anchor == client.AnchorHome
	})
	reader.says(1, true, "herald.test says this file is theirs", "lookup", hashOfFile("before"))

	const unconfirmed = "Someone using a key that herald.test has not confirmed"
	m.assert(herald, key, "after", protocol.IssuedBy)
	publish(cluster.Key{
		Public: protocol.EncodePublicKey(newIssuerKey("other").public()), Channels: []protocol.Channel{protocol.DNS},
	})
	reader.says(0, false, unconfirmed, "lookup", hashOfFile("after"), "--prove", "--domain", "herald.test")
	w.restart(2)
	reader.says(2, true, unconfirmed, "lookup", hashOfFile("after"))
	reader.says(2, true, "herald.test says this file is theirs", "lookup", hashOfFile("before"))
}

func TestABlockedDomainCannotBeChecked(t *testing.T) {
	bubble.Test(t, testABlockedDomainCannotBeChecked)
}

func testABlockedDomainCannotBeChecked(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	w.Must(w.Stop(1))
	d := desk{w, t.TempDir()}
	d.assert(0)
	token := d.says(0, true, `mir-verify=\w+`, "issuer", "verify-domain", "herald.test")
	d.says(0, true, ".", "cluster", "publish", "herald.test", "--dir", w.State().Dir, "--txt", "_mir-verify="+token)
	d.says(0, true, "herald.test: verified", "issuer", "verify-domain", "herald.test", "--check")
	d.write("later.txt", "a later story")
	d.says(0, true, ".", "assert", "later.txt", "--type", "ISSUED_BY")

	d.says(0, true, ".", "cluster", "publish", "herald.test", "--dir", w.State().Dir, "--rcode", "blocked")
	d.says(0, false, "herald.test could not be checked: this node's DNS resolver blocks herald.test",
		"issuer", "verify-domain", "herald.test", "--check")
	d.says(0, true, "herald.test says this file is theirs", "lookup", "later.txt")
	d.says(0, false, `resolver\s+blocks`, "domain", "check", "herald.test")
	d.says(0, false, "A signer whose domain could not be checked", "lookup", "later.txt", "--prove")
	w.restart(1)
	d.says(1, true, "(?s)A signer whose domain could not be checked.*has not been able", "lookup", "later.txt")
	d.says(1, true, `(?s)1 domain could not be checked.*herald.test`, "status", "--verbose")
	d.says(0, false, "which issuers are its own: no answer for TXT",
		"lookup", "later.txt", "--prove", "--domain", "herald.test")
}

func TestAFilteredMissSaysThatItsDomainCouldNotBeChecked(t *testing.T) {
	bubble.Test(t, testAFilteredMissSaysThatItsDomainCouldNotBeChecked)
}

func testAFilteredMissSaysThatItsDomainCouldNotBeChecked(t *testing.T) {
	s := &story{world: startWorld(t, cluster.Options{Nodes: 2})}
	s.Must(s.Stop(1))
	s.assert(s.newPublisher(0, "The Herald", "herald.test", newIssuerKey("herald")), "fake", protocol.NotIssuedBy)
	s.Must(cluster.UpdatePublished(s.State().Dir, func(p *cluster.Published) error {
		p.Domain("herald.test").Rcode = "SERVFAIL"
		return nil
	}))
	s.restart(1)
	d := desk{dir: t.TempDir(), world: s.world}
	d.says(1, false, `could not check whether a statement that it has is from herald.test`,
		"lookup", hashOfText("fake"), "--domain", "herald.test")
	d.says(1, false, `no statement about this file from other.test`, "lookup", hashOfText("fake"), "--domain", "other.test")
}
