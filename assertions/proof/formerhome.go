package proof

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/internal/trust/position"
	"mirnode/protocol"
)

// This file proves the log of a home that issuers have left. Nothing that it logs afterwards counts for
// them, so an old head is enough. If the home has closed and its key is gone, their present homes vouch
// for that head, and their domains vouch for those homes. pages/js/mir/formerhome.js does the same.

// residentsOf returns the selected IDs whose home may be a node. Without a filter, every issuer in the
// proof is selected.
func (c *comparison) residentsOf(domain string) []string {
	ids := slices.Clone(c.result.Issuers)
	if c.options.Filter == (client.Filter{}) {
		ids = slices.Sorted(maps.Keys(c.issuers))
	}
	return slices.DeleteFunc(ids, func(id string) bool { return c.issuers[id] != nil && c.issuers[id].Home != domain })
}

// leftHome returns the move with which the last of the selected issuers has left a home. It is nil if
// one of them is still there, or if the reader has asked for that node's logs.
func (c *comparison) leftHome(domain string) (last *protocol.Move) {
	if slices.ContainsFunc(c.options.Nodes, func(node string) bool { return strings.EqualFold(node, domain) }) {
		return nil
	}
	for _, id := range c.residentsOf(domain) {
		at := slices.IndexFunc(c.moves, func(m *protocol.Move) bool {
			return m.IssuerID == id && m.Log.Domain == domain
		})
		if at < 0 {
			return nil
		}
		if move := c.moves[at]; last == nil || move.Covers(last.Log.String(), last.LogSize) {
			last = move
		}
	}
	return last
}

// closes reports whether a head covers all that a log had when the selected issuers left its node.
func (log *indexedLog) closes(head vindex.Head, signer string) bool {
	if log.left == nil {
		return false
	}
	if log.left.Log.String() == log.Origin {
		return head.Size >= log.left.LogSize
	}
	return signer != log.Origin // a later key signs only the final head of an earlier log
}

// vouchedByPresentHomes reports whether some nodes include the present home of each selected issuer
// that has left a home.
func (c *comparison) vouchedByPresentHomes(former string, nodes []string) bool {
	vouches := func(id string) bool {
		return c.issuers[id] != nil && !c.left(id) && slices.Contains(nodes, c.issuers[id].Home)
	}
	return !slices.ContainsFunc(c.residentsOf(former), func(id string) bool {
		return !slices.ContainsFunc(c.partyOf(id), vouches)
	})
}

// retryAsFormerHome verifies a log that was set aside again, if all its issuers in the proof have left.
func (c *comparison) retryAsFormerHome(log *indexedLog, given client.IndexedLog) {
	left := c.leftHome(log.domain)
	if left == nil {
		return
	}
	*log = indexedLog{
		LogVerdict: LogVerdict{Origin: log.Origin, Verdict: Complete}, domain: log.domain, optional: true, left: left,
	}
	c.verifyLog(log, given)
	if log.Closed {
		c.require(log)
	}
}

// checkMoves requires that a dossier's domain names the issuer's present ID, or vouches for its moves.
// A home could otherwise move the issuer to a puppet with a key of its own, and cut off the true log.
//
// A domain without keys relies on its home anyway. That excuse needs the home's own signature, because
// any node can invent a former home's log, with a move to itself, and then vouch for that log.
func (c *comparison) checkMoves(d *dossier, id string) {
	tokens := slices.Concat(d.tokens, c.options.Tokens)
	arrived := slices.ContainsFunc(d.claimed, func(record *protocol.Issuer) bool {
		return record.ID == d.issuer.ID && holdsToken(record, d.issuer.Domain, tokens)
	})
	inherited := slices.ContainsFunc(c.logs, func(log *indexedLog) bool {
		return log.inherited && d.livesAt(log.domain)
	})
	if arrived || !inherited && !d.keyring.HasPublished() {
		return
	}
	for _, move := range d.moves {
		if !d.keyring.Vouched(position.Signature{Key: move.KeyFingerprint, Logged: move.Time}) {
			c.find(Finding{Verdict: Unproved, Origin: c.homeLog(id)},
				"There is no sign that %s vouches for the move of %s.",
				cmp.Or(d.issuer.Domain, "the issuer's domain"), move.IssuerID)
		}
	}
}

// seenFrom returns the dossier in which an ID's own record comes right after the present one. Nodes apply
// a former home's revocations of keys only to the ID at that home, so an answer need not show any others.
func (d *dossier) seenFrom(id string) *dossier {
	own := slices.DeleteFunc(slices.Clone(d.records), func(record *protocol.Issuer) bool { return record.ID != id })
	view := *d
	view.records = slices.Concat(d.records[:1], own, d.records[1:])
	return &view
}
