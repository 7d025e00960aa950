package tally

import "strings"

// Groups add up many claims faster than [Sum.Add] does, which searches the counts and the signers for
// each claim. Claims of the same domain, type, key and log form a group, and [Sum.AddGroups] searches
// once for each group. Several goroutines can fill their own Groups at once. The zero value is empty.
type Groups struct {
	byName map[string]int // the index in groups
	groups []group        // in the order of their first claims
}

type group struct {
	count  Count
	signer Signer
	first  FirstClaims
}

// Add counts a claim with these texts, which it copies if it needs them. It ignores the texts in
// claim. The domain may be in any case.
func (g *Groups) Add(domain, typ, fingerprint []byte, claim *Claim) {
	// Only the type can contain any byte, so it comes last.
	name := append(append(make([]byte, 0, 256), domain...), 0)
	name = append(append(name, fingerprint...), 0)
	name = append(append(name, claim.Position.Origin...), 0)
	name = append(name, typ...)
	if i, known := g.byName[string(name)]; known {
		to := &g.groups[i]
		to.count.add(1, claim.At, claim.At)
		to.signer.add(&claim.Position, &claim.Position)
		to.first.Add(Arrival{Domain: to.count.Domain, Seq: claim.Seq, Logged: claim.Logged})
		return
	}
	if g.byName == nil {
		g.byName = make(map[string]int)
	}
	first := *claim
	first.Domain, first.Type, first.Fingerprint = strings.ToLower(string(domain)), string(typ), string(fingerprint)
	g.byName[string(name)] = len(g.groups)
	g.groups = append(g.groups, groupOf(&first))
}

// groupOf returns the group of one claim.
func groupOf(c *Claim) group {
	g := group{
		count:  Count{Domain: c.Domain, Type: c.Type, Claims: 1, First: c.At, Last: c.At},
		signer: Signer{Domain: c.Domain, Fingerprint: c.Fingerprint, First: c.Position, Last: c.Position},
	}
	g.first.Add(Arrival{Domain: c.Domain, Seq: c.Seq, Logged: c.Logged})
	return g
}

// AddGroups counts the claims of the groups, as if each had been passed to Add, and empties them.
func (c *Sum) AddGroups(g *Groups) {
	for i := range g.groups {
		c.addGroup(&g.groups[i])
	}
	clear(g.byName)
	g.groups = g.groups[:0]
}

func (c *Sum) addGroup(g *group) {
	c.First.Add(g.first.Arrived)
	c.First.Add(g.first.Logged)
	c.of(g.count.Domain, g.count.Type).add(g.count.Claims, g.count.First, g.count.Last)
	c.sign(&g.signer)
}
