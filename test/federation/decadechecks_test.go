package federation_test

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

// check waits until the nodes give the newsroom's sentences, age and order as at the start.
// Only the node with one peer may say instead that it cannot know.
func (d *decade) check(nodes ...int) {
	d.t.Helper()
	for _, node := range nodes {
		for _, signed := range d.denials {
			d.Await(fmt.Sprintf("%s keeps the denial of %q", d.Node(node).Name, signed.file), func(ctx context.Context) error {
				found, err := d.Client(node).LookUp(ctx, hashOfFile(signed.file), "")
				if err != nil {
					return err
				}
				if node == loneNode {
					return d.admitsItsLimits(found, signed)
				}
				return d.asBefore(found, signed)
			})
		}
	}
}

// checkMirror is check for a mirror, which runs only meanwhile.
func (d *decade) checkMirror(m *ownMirror) {
	d.t.Helper()
	d.startMirror(m)
	defer m.stop()
	for _, signed := range d.denials {
		d.Await(fmt.Sprintf("a mirror keeps the denial of %q", signed.file), func(ctx context.Context) error {
			found, err := m.LookUp(ctx, hashOfFile(signed.file), "")
			if err != nil {
				return err
			}
			return d.asBefore(found, signed)
		})
	}
}

// statementsIn returns the newsroom's denial and the impostor's claim. Either may be nil.
func (d *decade) statementsIn(found *client.Lookup, signed denial) (own, forged *client.Assertion) {
	for i := range found.Assertions {
		if a := &found.Assertions[i]; a.ID == signed.id {
			own = a
		} else if a.Issuer.ID == d.impostor.id {
			forged = a
		}
	}
	return own, forged
}

func cautionsAbout(a *client.Assertion) string { return fmt.Sprint(words.Cautions(a)) }

func (d *decade) asBefore(found *client.Lookup, signed denial) error {
	own, forged := d.statementsIn(found, signed)
	if own == nil || forged == nil {
		return fmt.Errorf("it has %d statements, want both the denial and the claim", len(found.Assertions))
	}
	want := signed.domain + " says this file is not theirs"
	if got := words.Read(found, "").Headline.String(); !strings.HasPrefix(got, want) {
		return fmt.Errorf("the headline is %q, want %q; the denial is %s", got, want, asJSON(own))
	}
	if got := position.FindingOf(own, nil); !got.Since.Equal(d.since) || got.FirstSight {
		return fmt.Errorf("the denial is %s, want a domain that is verified since %v", asJSON(own), d.since)
	}
	if got := cautionsAbout(own); strings.Contains(got, " is not ") || strings.Contains(got, "30 days") {
		return fmt.Errorf("the newsroom has the cautions %s, want none about its age", got)
	}
	if got := cautionsAbout(forged); !strings.Contains(got, "which was verified earlier") {
		return fmt.Errorf("the impostor has the cautions %s, want one about the older newsroom; the claim is %s",
			got, asJSON(forged))
	}
	return nil
}

// admitsItsLimits checks a node that has no quorum for the past.
func (d *decade) admitsItsLimits(found *client.Lookup, signed denial) error {
	own, forged := d.statementsIn(found, signed)
	homeClosed := !slices.Contains(d.nodes, firstHome)
	switch {
	case own != nil && position.FindingOf(own, nil).Unconfirmed:
		return fmt.Errorf("the denial is %s, want a key that its domain has confirmed", asJSON(own))
	case homeClosed && found.Coverage.Incomplete():
		return nil
	case own != nil && own.Issuer.ID != d.herald.id && own.Issuer.MovedTo == nil && d.formerTokensRemoved():
		return nil // only a quorum could confirm the move
	case own == nil || forged == nil:
		return fmt.Errorf("it has %d statements and the coverage %s, want both or a warning",
			len(found.Assertions), asJSON(found.Coverage))
	}
	for _, a := range []*client.Assertion{own, forged} {
		got := cautionsAbout(a)
		cannotTell := strings.Contains(got, "cannot tell which") || a.DomainWhenLogged != nil && a.DomainWhenLogged.Unconfirmed
		// Without a quorum for the former domain or the move, that node knows of no namesake that may be older.
		seemsNew := d.impostorSeenBeforeMove && own.Issuer.MovedFrom == nil && d.formerTokensRemoved()
		needsNone := a == forged && (d.impostorSeenFirst || seemsNew)
		if (!cannotTell && !needsNone) || strings.Contains(got, "30 days") || strings.Contains(got, "verified earlier") {
			return fmt.Errorf("the cautions about the %s are %s, want neither an age nor an order; the statements are %s",
				a.Type, got, asJSON(found.Assertions))
		}
	}
	return nil
}

// formerTokensRemoved reports whether the newsroom's domain names only its present ID.
func (d *decade) formerTokensRemoved() bool {
	names, err := cluster.ReadPublished(d.State().Dir)
	d.Must(err)
	return len(names.Domain(d.herald.domain).Texts[protocol.VerifyLabel+d.herald.domain]) == 1
}

// checkProofs waits until a reader who trusts only DNS finds what a node's plain look-ups say.
func (d *decade) checkProofs(node int) {
	d.t.Helper()
	names, err := cluster.ReadPublished(d.State().Dir)
	d.Must(err)
	for _, signed := range d.denials {
		for _, filter := range slices.Compact([]client.Filter{{}, {Domain: d.herald.domain}, {Domain: firstDomain}}) {
			what := fmt.Sprintf("%s proves the denial of %q with %+v", d.Node(node).Name, signed.file, filter)
			d.Await(what, func(ctx context.Context) error { return d.proves(ctx, node, signed, filter, dnsOf{names}) })
		}
	}
}

func (d *decade) proves(ctx context.Context, node int, signed denial, filter client.Filter, dns dnsOf) error {
	answer, err := d.Client(node).LookUpProved(ctx, hashOfFile(signed.file), filter)
	if err != nil {
		return err
	}
	asked, err := dns.published(filter.Domain)
	if err != nil {
		return err
	}
	result := proof.VerifyLookup(answer, hashOfFile(signed.file), proof.LookupOptions{
		Network: protocol.Development, Now: d.now(), Filter: filter, Tokens: asked.Tokens,
		MaxAge:  20 * year, // after a jump of the clocks, a quiet log takes half a minute to show a new head
		Domains: dns.published, Keys: func(domain string) (keys []ed25519.PublicKey, _ error) {
			published, err := dns.published(domain)
			for _, key := range published.Keys {
				keys = append(keys, key.Public)
			}
			return keys, err
		},
	})
	// No reader can ask a domain that was given up, or rule out that a forged statement has an endorsement.
	givenUp := filter.Domain != "" && !slices.Contains(d.keptDomains, filter.Domain)
	unprovable := givenUp || slices.Contains(d.misused, signed.file)
	if result.Verdict != proof.Complete && (result.Verdict != proof.Unproved || !unprovable) {
		return fmt.Errorf("the result is %s, want a complete proof", asJSON(result))
	}
	isDenial := func(a client.Assertion) bool { return a.ID == signed.id }
	plain := slices.ContainsFunc(answer.Assertions, isDenial)
	proved := slices.ContainsFunc(result.Assertions, isDenial) || slices.Contains(result.Unproved, signed.id)
	want := filter.Domain != firstDomain || signed.domain == firstDomain
	if plain != want || proved != want {
		return fmt.Errorf("the denial is in the answer: %t, and in the proof: %t, want %t: %s", plain, proved, want, asJSON(result))
	}
	if !want || result.Verdict != proof.Complete {
		return nil
	}
	lead := result.Positions[0]
	if lead.Assertion != signed.id || cmp.Or(result.FormerDomains[signed.id], lead.Domain) != signed.domain || lead.Unconfirmed {
		return fmt.Errorf("the proof leads with %+v, want the denial by %s", lead, signed.domain)
	}
	return nil
}

// dnsOf is what the domains of a cluster publish.
type dnsOf struct{ all *cluster.Published }

// published returns what a reader finds in a domain's DNS.
func (dns dnsOf) published(domain string) (found proof.Published, err error) {
	all := dns.all
	found.Tokens = all.Domain(domain).Texts[protocol.VerifyLabel+domain]
	for _, key := range all.Domain(domain).Keys {
		public, invalid := base64.RawURLEncoding.DecodeString(key.Public)
		err = errors.Join(err, invalid)
		listed := protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public)}
		if key.Expires != nil {
			listed.Expires = *key.Expires
		}
		found.Keys = append(found.Keys, listed)
	}
	return found, err
}
