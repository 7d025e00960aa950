package issuers

import (
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/protocol"
)

// An issuer changes its name with an ordinary record, so every node learns the earlier names from
// the home's log. This file reads that history. renames.go keeps a rename from giving an issuer
// precedence over others who use the name.

// maxFormerNames bounds the earlier names in the issuer object, which each assertion repeats.
const maxFormerNames = 3

// recentFor is how long answers point out that a domain is new. No table of look-alikes is complete, but
// an impostor's domain is nearly always young.
const recentFor = 30 * 24 * time.Hour

// naming is a run of an issuer's records that have the same name.
type naming struct {
	name string
	seq  uint64    // in the store, of its first record
	from time.Time // when that record was issued
}

// namingOf returns the name of a record. It returns nothing while the home withholds the name and
// signs the issuer's ID in its place, because that is not a rename.
func namingOf(r *protocol.Issuer, seq uint64) []naming {
	if r.Name == r.ID {
		return nil
	}
	return []naming{{name: r.Name, seq: seq, from: r.Issued}}
}

// withNamings returns the names followed by later ones. It leaves its arguments unchanged.
func withNamings(names []naming, later ...naming) []naming {
	for _, n := range later {
		if len(names) == 0 || names[len(names)-1].name != n.name {
			names = append(slices.Clip(names), n)
		}
	}
	return names
}

// ownNames returns the names of this ID, oldest first, without those that the old home gave it
// after the issuer had left.
func (s *State) ownNames() (names []naming) {
	for i := range s.periods {
		names = withNamings(names, s.periods[i].names...)
	}
	if left := s.Left(); left != nil {
		for len(names) > 1 && names[len(names)-1].from.After(s.Record.Issued) {
			names = names[:len(names)-1]
		}
	}
	return names
}

// nameHistory is what answers say about an issuer's names.
type nameHistory struct {
	own    []naming            // of this ID, oldest first
	former []client.FormerName // under all its IDs, newest first
	since  time.Time           // see client.Issuer.NamedSince
	unread bool                // there are records from before those that were read
}

// readNames returns the history of the issuer's names under all its IDs. It is empty while the
// present name is withheld.
func (s *State) readNames() (h nameHistory) {
	present := s.Present()
	if s.afterMove || s.Withheld != nil || present.Record.Name == present.Record.ID {
		return h
	}
	var all []naming
	for i, id := range s.Lineage() {
		names := slices.Clone(id.ownNames())
		if i > 0 { // the new ID speaks for the issuer only from the move on
			for n := range names {
				names[n].from = later(names[n].from, s.Moves()[i-1].Time)
			}
		}
		all = withNamings(all, names...)
		h.unread = h.unread || len(id.periods) > 0 && id.periods[0].unread
	}
	for i := len(all) - 1; i > 0; i-- {
		since, until := asAnswered(all[i-1].from), asAnswered(all[i].from)
		h.former = append(h.former, client.FormerName{Name: all[i-1].name, Since: since, Until: until})
		if h.since.IsZero() && !lookalike.SameName(all[i-1].name, all[i].name) {
			h.since = until
		}
	}
	h.own, h.since = s.ownNames(), later(h.since, asAnswered(present.renamed))
	return h
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// FormerNames returns the names that the issuer has had under all its IDs, newest first. It returns
// nothing while the name is withheld. The result must not be changed.
func (s *State) FormerNames() []client.FormerName { return s.names.former }

// NameWhenLogged returns the name that the issuer had when one of its records was logged, or "" if
// that is its present name. As in tenureAt, both the order in the store and the home's times must
// put the record after a rename, so that a home cannot date a new name back.
func (s *State) NameWhenLogged(l Logged) string {
	own := s.names.own
	if len(s.names.former) == 0 || len(own) == 0 {
		return ""
	}
	i := len(own) - 1
	for i > 0 && (own[i].seq > l.Seq || own[i].from.After(l.At)) {
		i--
	}
	if own[i].name == s.Present().Record.Name {
		return ""
	}
	return own[i].name
}

// describeNames adds the latest earlier names to the issuer object of answers, and says whether the
// domain is new.
func (s *State) describeNames(issuer *client.Issuer) {
	if v := issuer.Verification; v != nil && v.Domain != "" {
		v.Recent = !s.readAt.IsZero() && s.age.joined(s.lent).recentAt(s.readAt)
	}
	former := s.names.former
	issuer.FormerNames = nil
	if len(former) > 0 {
		issuer.FormerNames = new(client.FormerNames(slices.Clip(former[:min(len(former), maxFormerNames)])))
	}
	issuer.MoreNames = s.names.unread || len(former) > maxFormerNames
	issuer.NamedSince = s.names.since
}

// formerName encodes an earlier name with its times in timeFormat.
type formerName struct {
	Name  string `json:"name"`
	Since string `json:"since"`
	Until string `json:"until"`
}

// formatted returns a time in timeFormat, or "" for the zero time.
func formatted(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Format(timeFormat)
}
