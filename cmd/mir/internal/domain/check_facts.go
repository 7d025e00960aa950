package domain

import (
	"context"
	"fmt"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/internal/signing/disown"
	"mirnode/protocol"
)

// factsTimeout bounds the question to the node, which the check can do without.
const factsTimeout = 10 * time.Second

// askNode returns what the node knows about the domain's keys, and its coverage. It returns nothing if no
// node is named.
func (c *domainCheck) askNode(ctx context.Context) ([]client.KeyFacts, *client.Coverage, error) {
	if c.node == nil {
		return nil, nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, factsTimeout)
	defer cancel()
	report, err := c.node.DomainKeys(ctx, c.domain, "")
	if err != nil {
		return nil, nil, err
	}
	coverage, _ := cli.AskCoverage(ctx, c.node) // the facts count without it
	return report.KeyFacts, coverage, nil
}

// keyFacts turns what a node knows about the domain's keys into remarks.
func (c *domainCheck) keyFacts(report *discovery.Report, facts []client.KeyFacts) (list []remark) {
	usable := slices.ContainsFunc(report.Keys, func(k protocol.DomainKey) bool {
		return !slices.ContainsFunc(facts, func(f client.KeyFacts) bool {
			return f.Fingerprint == k.Fingerprint && !f.RevokedAt.IsZero()
		})
	})
	for _, f := range facts {
		add := func(level discovery.Level, fix, text string) {
			list = append(list, remark{f.Fingerprint, level, text, fix})
		}
		revoked, published := "was revoked at "+f.RevokedAt.UTC().Format(time.RFC3339), publishes(report, f.Fingerprint)
		switch {
		case f.RevokedAt.IsZero():
		case c.public != nil && protocol.Fingerprint(c.public) == f.Fingerprint, published && !usable:
			add(discovery.Fail, c.newKey(), revoked+", so nodes refuse new claims with it")
		case published:
			add(discovery.Warn, "remove it, because verifiers that do not ask a node still accept it",
				revoked+", but it is still published")
		default:
			add(discovery.Pass, "", revoked)
		}
		switch {
		case !published || !f.RevokedAt.IsZero():
		case len(f.Continues) > 0:
			add(discovery.Pass, "", "continues earlier keys, and was first seen on "+cli.FormatDate(f.LinkedSince))
		case !f.FirstSeen.IsZero():
			add(discovery.Pass, "", "was first seen on "+cli.FormatDate(f.FirstSeen)+", with no link to earlier keys")
		}
	}
	return list
}

// reports returns a finding for each notice of a theft that the node knows of.
func (c *domainCheck) reports(report *discovery.Report, facts []client.KeyFacts) (list []finding) {
	for _, f := range facts {
		published := publishes(report, f.Fingerprint)
		for _, n := range disown.Reports(f, published) {
			level, fix := discovery.Pass, ""
			if n.Unmet == client.UnmetStillPublished || n.Unmet == client.UnmetSuccessorPublished {
				level = discovery.Warn
			} else if published && f.RevokedAt.IsZero() {
				level, fix = discovery.Warn, "if the report is right: mir key revoke "+c.domain+" --key FILE"
			}
			message := fmt.Sprintf("the key %s is reported as compromised since %s by the key %s, which %s",
				short(f.Fingerprint), n.Since.UTC().Format(time.RFC3339), short(n.SignedBy), standingOf(n))
			list = append(list, finding{Finding: discovery.Finding{Level: level, Message: message, Fix: fix}})
		}
	}
	return list
}

func publishes(report *discovery.Report, fingerprint string) bool {
	return slices.ContainsFunc(report.Keys, func(k protocol.DomainKey) bool { return k.Fingerprint == fingerprint })
}

// standingOf describes the key that signed a notice, and gives the node's verdict.
func standingOf(r disown.Report) string {
	relation := "does not continue it"
	switch {
	case r.Theft == nil && r.SignerRevoked:
		relation = "has been revoked"
	case r.Linked:
		relation = "continues it"
	case r.Disowns:
		relation = "is older"
	case r.Theft != nil && r.Theft.Basis == client.BasisVouching:
		relation = "vouches for it"
	}
	return relation + ". " + r.Explain()
}
