package proof

import (
	"regexp"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// This file finds out who the issuers in a proof are. Any log can hold forged records, and so can
// the answering node's own. So an issuer's record counts only if a log of its home has it, and a
// move only if a key of both IDs has signed it.

// parties has the records about issuers that come with a proof.
type parties struct {
	claimed []*protocol.Issuer          // all records, whether or not a log has them
	byHash  map[string]*protocol.Issuer // the same records
	issuers map[string]*protocol.Issuer // by ID: the latest that a log of the home is said to have
	moves   []*protocol.Move            // those that are signed by a key of both IDs
	// halfMoves has, by ID, a move that only this ID is seen to have signed. The node may have left
	// out or forged the record of the other ID, to keep its home out of the proof.
	halfMoves      map[string]*protocol.Move
	keyRevocations []*protocol.IssuerKeyRevocation
	revocations    map[string][]*protocol.DirectRevocation // direct ones, by the ID of the assertion
	checked        map[string]bool                         // the IDs that checkIssuer has seen
	evidence       evidence
	dossiers       map[string]*dossier // by ID
	identified     int                 // how many of them have a domain to ask
}

// readParties sorts the records. What it takes from a log here is verified by checkIssuer before a
// verdict can rest on it.
func (c *comparison) readParties(bodies []client.Record) {
	c.issuers, c.checked = map[string]*protocol.Issuer{}, map[string]bool{}
	c.revocations, c.halfMoves = map[string][]*protocol.DirectRevocation{}, map[string]*protocol.Move{}
	c.dossiers = map[string]*dossier{}
	var moves []*protocol.Move
	c.byHash = map[string]*protocol.Issuer{}
	for _, record := range bodies {
		// The kind that the node states is not proved, but a record parses as one kind only.
		body := []byte(record.Body)
		if issuer, err := protocol.ParseIssuer(body); err == nil {
			c.claimed, c.byHash[record.Hash] = append(c.claimed, issuer), issuer
		} else if move, err := protocol.ParseMove(body); err == nil {
			moves = append(moves, move)
		} else if revocation, err := protocol.ParseIssuerKeyRevocation(body); err == nil {
			c.keyRevocations = append(c.keyRevocations, revocation)
		} else if direct, err := protocol.ParseDirectRevocation(body); err == nil {
			c.revocations[direct.AssertionID] = append(c.revocations[direct.AssertionID], direct)
		} else {
			c.evidence.read(body)
		}
	}
	for _, log := range c.index.Logs {
		origin, _ := protocol.ParseOrigin(log.Origin) // a malformed name is nobody's home
		for _, key := range log.Keys {
			for _, item := range key.Items {
				issuer := c.byHash[item.Record]
				if issuer == nil || issuer.Home != origin.Domain || origin.Network != c.options.Network {
					continue
				}
				if known := c.issuers[issuer.ID]; known == nil || known.Sequence < issuer.Sequence {
					c.issuers[issuer.ID] = issuer
				}
			}
		}
	}
	for _, move := range moves {
		byOld, byNew := c.signedMove(move.IssuerID, move), c.signedMove(move.To, move)
		switch {
		case byOld && byNew:
			c.moves = append(c.moves, move)
		case byOld:
			c.halfMoves[move.IssuerID] = move
		case byNew:
			c.halfMoves[move.To] = move
		}
	}
}

// partyOf returns an ID with all the IDs that its issuer had before and after moves.
func (c *comparison) partyOf(id string) []string {
	ids := []string{id}
	for i := 0; i < len(ids); i++ {
		for _, move := range c.moves {
			if move.IssuerID == ids[i] && !slices.Contains(ids, move.To) {
				ids = append(ids, move.To)
			} else if move.To == ids[i] && !slices.Contains(ids, move.IssuerID) {
				ids = append(ids, move.IssuerID)
			}
		}
	}
	return ids
}

var domainToken = regexp.MustCompile(`^` + protocol.VerifyPrefix + `[0-9a-f]{32}$`)

// selectIssuers finds the issuers that the filter stands for, and returns their homes. An ID is a
// hash of its home, and a token is a hash of an ID, so a matching record needs no other proof.
func (c *comparison) selectIssuers() (homes []string) {
	filter, unproved := c.options.Filter, Finding{Verdict: Unproved}
	add := func(matches func(*protocol.Issuer) bool) bool {
		i := slices.IndexFunc(c.claimed, matches)
		if i < 0 {
			return false
		}
		homes = append(homes, c.claimed[i].Home)
		for _, id := range c.partyOf(c.claimed[i].ID) {
			c.result.Issuers = append(c.result.Issuers, id)
			if issuer := c.issuers[id]; issuer != nil {
				homes = append(homes, issuer.Home)
			}
		}
		return true
	}
	if id := strings.ToLower(filter.Issuer); id != "" {
		if !add(func(issuer *protocol.Issuer) bool { return issuer.ID == id }) {
			c.find(unproved, "The node shows no record of %s, so its home is unknown.", id)
		}
	} else if domain := strings.ToLower(filter.Domain); domain != "" {
		tokens := 0
		for _, text := range c.options.Tokens {
			token := strings.TrimSpace(text)
			if !domainToken.MatchString(token) {
				continue
			}
			tokens++
			matches := func(i *protocol.Issuer) bool {
				return slices.ContainsFunc(c.meant, func(meant string) bool {
					return holdsToken(i, meant, []string{token})
				})
			}
			if !add(matches) {
				c.find(unproved, "%s publishes %s, but the node shows no issuer with that token. Either the node "+
					"leaves the issuer out, or the domain should remove a token that it no longer uses.", domain, token)
			}
		}
		if tokens == 0 {
			c.find(unproved, "%s names no issuer in its DNS, so there is no log to prove anything from.", domain)
		}
	}
	slices.Sort(c.result.Issuers)
	c.result.Issuers = slices.Compact(c.result.Issuers)
	return homes
}

// checkIssuer requires everything that the logs have about an ID: its latest record, the
// revocations of its keys, and its moves.
func (c *comparison) checkIssuer(id string) {
	if c.checked[id] {
		return
	}
	c.checked[id] = true
	issuer, logged := c.issuers[id], false
	for _, log := range c.logs {
		var latest *client.IndexItem
		for _, item := range c.items(log, vindex.Issuer, id) {
			switch item.Kind {
			case protocol.KindIssuer:
				latest = &item
			case protocol.KindMove:
				c.body(log, item, "a move of "+id)
			default:
				c.body(log, item, "a revocation of a key of "+id)
			}
		}
		if latest != nil && (issuer == nil || issuer.Home == log.domain) {
			body := c.body(log, *latest, "the latest record of "+id)
			logged = logged || issuer != nil && string(body) == string(issuer.Raw())
		}
	}
	if !logged {
		c.find(Finding{Verdict: Unproved, Origin: c.homeLog(id)},
			"The proof does not show the latest record of %s in its home's log.", id)
		delete(c.issuers, id) // its keys must not make a revocation count
	}
	if move := c.halfMoves[id]; move != nil {
		c.find(Finding{Verdict: Unproved}, "%s may have moved to %s, but the proof lacks the true record of one of them.",
			move.IssuerID, move.To)
	}
}

// homeLog returns the name of the first log of an issuer's home, or "" if the verdict rests on none.
func (c *comparison) homeLog(id string) string {
	for _, log := range c.logs {
		if issuer := c.issuers[id]; issuer != nil && issuer.Home == log.domain {
			return log.Origin
		}
	}
	return ""
}

// left reports whether the issuer has moved away from an ID.
func (c *comparison) left(id string) bool {
	return slices.ContainsFunc(c.moves, func(m *protocol.Move) bool { return m.IssuerID == id })
}

// signedMove reports whether a key of an ID has signed a move.
func (c *comparison) signedMove(id string, move *protocol.Move) bool {
	issuer := c.issuers[id]
	return issuer != nil && signedBy(issuer, move.KeyFingerprint, move.Signed, move.Signature())
}

// afterMove reports whether a home logged an entry after the issuer with this ID had left it.
func (c *comparison) afterMove(id, origin string, index uint64) bool {
	return slices.ContainsFunc(c.moves, func(m *protocol.Move) bool {
		return m.IssuerID == id && strings.HasPrefix(origin, m.Log.Domain+"/") && !m.Covers(origin, index)
	})
}
