package node

import (
	"cmp"
	"strings"

	"mirnode/client"
	"mirnode/gossip/peers"
	"mirnode/internal/command/cli"
	"mirnode/internal/trust/quorum"
)

// observers lists the nodes whose word about the past counts.
func (s *screen) observers() {
	if len(s.Peers) == 0 && len(s.Machine.Observers) <= 1 {
		return
	}
	for _, role := range []quorum.Role{quorum.Named, quorum.Past, quorum.Inherited} {
		var domains []string
		for _, observer := range s.Machine.Observers {
			if observer.Role == string(role) {
				domains = append(domains, observer.Domain)
			}
		}
		if len(domains) > 0 {
			s.Addf("observers", "%s: %s", role, strings.Join(domains, ", "))
		}
	}
}

// tooFewPeers asks for further peers while the named ones that have not closed are no quorum.
func (s *screen) tooFewPeers() {
	owners := make(map[string]bool)
	named := false
	for _, log := range cmp.Or(s.Coverage, &client.CoverageDetails{}).Logs {
		if log.Source != client.SourceNamed {
			continue
		}
		named = true
		if !log.Closed {
			owners[peers.RegistrableDomain(log.Domain)] = true
		}
	}
	if !named || len(owners) >= s.Machine.Quorum {
		return
	}
	problem := "this node needs a second, independent peer"
	switch {
	case len(owners) == 0:
		problem = "all of this node's named peers have closed"
	case s.Machine.Quorum > quorum.MinSize:
		problem = "this node needs " + cli.Plural(s.Machine.Quorum, "independent peer") + " (peers.quorum)"
	}
	advice := addPeerAdvice
	if s.isMirror() {
		advice = "Start the mirror again, and name another node too."
	}
	s.needs(problem, "Without a quorum of peers, it cannot learn about keys, domains and nodes that were gone before "+
		"it joined, so it may lack their records.\n    %s", advice)
}

// closedPeer shows a peer that has closed. It needs attention only if somebody else answers in its name.
func (s *screen) closedPeer(p *client.Peer) {
	s.Addf("peer", "%s: %s", cmp.Or(p.Domain, p.Address), s.peerHealth(p))
	if p.OtherKey == "" || !p.Admitted {
		return
	}
	consent := "run: mir admin peer add " + cli.ShellQuote(p.Domain)
	if s.isMirror() {
		consent = "start the mirror with --peers-accept-keys " + cli.Printable(p.OtherKey)
	}
	s.needs(p.Domain+" had closed, and now answers with another key, "+p.OtherKey,
		"The domain may have a new owner, so its new log has no vote. If you trust its operator, %s", consent)
}
