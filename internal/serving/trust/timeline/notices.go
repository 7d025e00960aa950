package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
)

// This file decides which compromise notices count. Like any other record, a notice counts if it was logged
// before its signer ended. Its signer must be linked to the stolen key, vouch for it, or be older.

// Vouch says that the key To has vouched for the past of From. Anybody can do that within an issuer of their
// own, so it entitles To to a notice only for that issuer's records.
type Vouch struct {
	Handover
	Issuers []string  // the issuer's ID, and those from which it has moved
	Ended   time.Time // when the issuer or its home revoked To, or zero
}

// Verdict is the result of all the compromise notices about one key. It must not be changed.
type Verdict struct {
	// Notices has each signer's latest notice, whether or not it counts, in the order of their logging.
	Notices []client.CompromiseNotice
	// Thefts has the notices that give the date for some records, as in [client.KeyFacts].
	Thefts []client.Theft
}

// Theft returns the notice that counts for the records of an issuer, or for claims if issuer is "". It is
// the zero value if none does.
func (v Verdict) Theft(issuer string) client.Theft {
	theft, _ := client.KeyFacts{Thefts: v.Thefts}.Theft(issuer)
	return theft
}

// Disowned reports whether the report of an older key counts.
func (v Verdict) Disowned() bool {
	return slices.ContainsFunc(v.Notices, func(n client.CompromiseNotice) bool { return n.Disowns })
}

// scope says which of the stolen key's records a notice covers.
type scope struct {
	all     bool     // every record, including claims
	issuers []string // or else the records of these issuers, sorted
	notices bool     // the notices that the stolen key has signed, whatever those cover
}

func everything() scope { return scope{all: true, notices: true} }

func (s scope) hasRecords() bool { return s.all || len(s.issuers) > 0 }

// notice is a compromise notice with one basis. A declaration without a link is tried on both other bases.
type notice struct {
	Declaration
	key   string // the stolen one; Other is the signer
	basis string
	from  time.Time // when it ends the key
	scope scope
	unmet string // for client.BasisOlder
	state state
}

// notices has a domain's notices by the key that they are about, in the order of their logging.
type notices map[string][]*notice

// judge has the evidence for one call of [Verdicts].
type judge struct {
	Circumstances
	declared Declarations
	vouches  []Vouch
	// The successors of each key: by links, also by the vouching that passes on a key's age, and also by
	// all vouching within one issuer.
	linked, succeeded relation
	inIssuer          map[string]relation
	lineages          map[string][]string // by signer
	disowned          map[string]bool
}

// Verdicts returns the verdict on each of a domain's keys that has a notice. With zero circumstances, no
// signer was removed, none has a published successor, and none is older than another key.
func Verdicts(declared Declarations, vouches []Vouch, c Circumstances) map[string]Verdict {
	j := newJudge(declared, vouches, c)
	verdicts := j.verdicts()
	for key, verdict := range verdicts {
		if verdict.Disowned() {
			j.disowned[key] = true
		}
	}
	if len(j.disowned) > 0 { // such a key cannot keep the notice of a revoked predecessor in force
		return j.verdicts()
	}
	return verdicts
}

func newJudge(declared Declarations, vouches []Vouch, c Circumstances) *judge {
	links := declared.links()
	j := &judge{
		Circumstances: c, declared: declared, vouches: vouches,
		linked: successorsBy(links), succeeded: successorsBy(links, c.vouched),
		inIssuer: map[string]relation{}, lineages: map[string][]string{}, disowned: map[string]bool{},
	}
	for _, v := range vouches {
		for _, issuer := range v.Issuers {
			if j.inIssuer[issuer] == nil {
				j.inIssuer[issuer] = relation{}
			}
			j.inIssuer[issuer][v.From] = append(j.inIssuer[issuer][v.From], v.To)
		}
	}
	for _, r := range declared.reports() {
		if _, known := j.lineages[r.signer]; !known {
			j.lineages[r.signer] = declared.Lineage(r.signer)
		}
	}
	return j
}

func (j *judge) verdicts() map[string]Verdict {
	all := notices{}
	for key := range j.declared {
		if about := j.noticesAbout(key); len(about) > 0 {
			all[key] = about
		}
	}
	all.decide()
	verdicts := make(map[string]Verdict, len(all))
	for key, about := range all {
		verdicts[key] = Verdict{Notices: j.listed(all, key), Thefts: j.thefts(about)}
	}
	return verdicts
}

// noticesAbout returns the notices about a key. Those that depend only on their signer's theft are undecided.
func (j *judge) noticesAbout(key string) (about []*notice) {
	for _, d := range j.declared[key] {
		switch {
		case d.Kind != protocol.KindKeyCompromise:
		case slices.Contains(j.lineages[d.Other], key):
			about = append(about, j.bySuccessor(key, d, client.BasisLinked, everything()))
		default:
			vouching := j.bySuccessor(key, d, client.BasisVouching, j.vouchedScope(key, d))
			about = append(about, j.byOlderKey(key, d), vouching)
		}
	}
	slices.SortFunc(about, inLogOrder)
	return about
}

// inLogOrder compares notices by their logging. If one declaration counts on two bases, the basis with the
// earlier date comes last, or else the wider one.
func inLogOrder(a, b *notice) int {
	return cmp.Or(
		a.Logged.Compare(b.Logged), a.Since.Compare(b.Since), strings.Compare(a.Other, b.Other),
		strings.Compare(a.key, b.key), b.from.Compare(a.from), cmp.Compare(b.rank(), a.rank()),
	)
}

// signerEnded reports whether a notice's signer was revoked, removed or expired when the notice was logged.
func (j *judge) signerEnded(d Declaration) bool {
	ends := keyend.Ends{Revoked: keyend.JustAfter(j.declared.revoked(d.Other)), Withdrawn: j.Unpublished(d.Other)}
	return ends.At(d.Logged) != ""
}

// vouchedScope returns what a notice covers because its signer vouches for the stolen key. A successor can
// also void that key's own notices, or an owner who has lost a device could not undo those of its thief.
func (j *judge) vouchedScope(key string, d Declaration) (s scope) {
	retired := false
	for _, v := range j.vouches {
		switch {
		case v.To != d.Other:
		case keyend.Ends{Revoked: keyend.JustAfter(v.Ended)}.At(d.Logged) != "":
			retired = true
		case v.From == key:
			s.issuers = append(s.issuers, v.Issuers...)
		}
	}
	slices.Sort(s.issuers)
	s.issuers = slices.Compact(s.issuers)
	s.notices = (s.hasRecords() || !retired) && slices.Contains(j.succeeded.from(key)[1:], d.Other)
	return s
}

func (j *judge) bySuccessor(key string, d Declaration, basis string, s scope) *notice {
	n := &notice{Declaration: d, key: key, basis: basis, from: d.Since, scope: s}
	if j.revokedInTime(d.Other) {
		n.scope = j.correctable(n)
	}
	if j.signerEnded(d) || (!n.scope.hasRecords() && !n.scope.notices) {
		n.state = void
	}
	return n
}

func (j *judge) byOlderKey(key string, d Declaration) *notice {
	s := j.standings[report{key: key, signer: d.Other}]
	n := &notice{Declaration: d, key: key, basis: client.BasisOlder, from: latest(d.Since, s.began), scope: everything()}
	n.unmet = s.unmetAt(d.Logged, j.signerEnded(d))
	if n.unmet != "" {
		n.state = void
	}
	return n
}
