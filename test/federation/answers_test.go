package federation_test

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
)

// onlyANodeKnows matches the link to the node, and the remarks about the age of domains, which no proof shows.
var onlyANodeKnows = regexp.MustCompile(`(?m)^  share .*\n| This answer does not establish which domain was verified first\.` +
	`| (\w+\.test(,| and)? )+ha(s|ve) been verified for less than 30 days\.`)

// Three domains, one of them with two issuers, make and withdraw statements at random. At the second node,
// the command gives the same answer with and without a proof.
func TestPlainAndProvedLookUpsAgree(t *testing.T) { bubble.Test(t, testPlainAndProvedLookUpsAgree) }

func testPlainAndProvedLookUpsAgree(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	var issuers []*crowdIssuer
	for _, domain := range []string{"wire.test", "herald.test", "check.test"} {
		issuers = append(issuers, w.newNewsroom(domain))
	}
	issuers = append(issuers, w.newColleague("herald.test"))
	types := []protocol.AssertionType{protocol.IssuedBy, protocol.NotIssuedBy, protocol.Dispute, protocol.Method}
	var hashes []string
	for seed := range uint64(25) {
		random, file := rand.New(rand.NewPCG(seed, 0)), fileOf(w, fmt.Sprint(seed))
		hashes = append(hashes, fmt.Sprintf("%x", file))
		for _, n := range random.Perm(len(issuers) * len(types))[:2+random.IntN(4)] {
			i := issuers[n/len(types)]
			p := protocol.AssertionPayload{
				Artifact: file, Type: types[n%len(types)], IssuerID: i.id, Context: fmt.Sprint("Statement ", n),
				Timestamp: time.Now().UTC().Format(time.RFC3339),
			}
			written, err := i.home.Assert(t.Context(), client.NewAssertion{Signed: i.signed(p.Encode())})
			w.Must(err)
			if random.IntN(5) == 0 {
				w.Must(i.withdraw(written.Assertion.ID))
			}
		}
	}
	last := fileOf(w, "last")
	issuers[0].mustAssert(protocol.IssuedBy, last)
	reader := desk{w, t.TempDir()}
	w.Await("the second node proves the last record", func(context.Context) error {
		_, err := reader.run(1, "lookup", fmt.Sprintf("%x", last), "--prove")
		return err
	})
	w.awaitCoverage(1, client.CoverageCurrent, 2)

	answer := func(args ...string) string {
		out, err := reader.run(1, append([]string{"lookup"}, args...)...)
		w.Must(err)
		first, _, _ := strings.Cut(out, "How we know")
		return onlyANodeKnows.ReplaceAllString(verifiedHere.ReplaceAllString(first, ""), "")
	}
	for seed, hash := range hashes {
		if plain, proved := answer(hash), answer(hash, "--prove"); plain != proved {
			t.Errorf("seed %d: the plain look-up says\n%s\nand the proved one says\n%s", seed, plain, proved)
		}
	}
}

// verifiedHere matches what a plain look-up says in place of a proof's verdict.
var verifiedHere = regexp.MustCompile(`(?ms)^(?:Verified|Not verified) on this machine:.*?\.\n`)

// newColleague returns a further issuer of a domain, which publishes its token and key beside the others.
func (w *world) newColleague(domain string) *crowdIssuer {
	ctx, i := w.t.Context(), w.newCrowdIssuer("Corrections", "")
	w.Publish(domain, i.key.Public().(ed25519.PublicKey))
	task, err := i.home.StartDomain(ctx, i.id, domain)
	w.Must(err)
	label, err := cluster.TextName(domain, task.Name)
	w.Must(err, cluster.UpdatePublished(w.State().Dir, func(p *cluster.Published) error {
		published := p.Domain(domain)
		published.SetText(label, append(published.Texts[label], task.Value)...)
		return nil
	}))
	if check, err := i.home.CheckDomain(ctx, i.id); err != nil || !check.Verified {
		w.t.Fatalf("verifying %s: %+v, %v", domain, check, err)
	}
	w.Await("the second node sees the colleague's key", func(ctx context.Context) error {
		found, err := w.Client(1).Issuer(ctx, i.id)
		if err == nil && (len(found.Keys) == 0 || found.Keys[0].Anchor != client.AnchorDomain) {
			return fmt.Errorf("the keys are %+v", found.Keys)
		}
		return err
	})
	return i
}
