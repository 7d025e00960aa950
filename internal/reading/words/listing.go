package words

import (
	"cmp"
	"encoding/base64"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file lists every statement of an answer, for the part of a page that says how we know.

// inListOrder returns the statements about the exact file, or else those about similar files. Those with
// a sentence come first. The rest follow by their match, their standing and their age.
func (w wording) inListOrder(exact bool) []*position.Said {
	first := w.withSentence()
	rest := slices.DeleteFunc(slices.Clone(w.Listed), func(s *position.Said) bool { return slices.Contains(first, s) })
	group := func(s *position.Said) int {
		switch {
		case s.Match.Weak():
			return 2
		case s.Assertion.Revoked:
			return 1
		}
		return 0
	}
	slices.SortStableFunc(rest, func(x, y *position.Said) int {
		a, b := x.Assertion, y.Assertion
		_, sinceA := held(a)
		_, sinceB := held(b)
		return cmp.Or(group(x)-group(y), Rank(a)-Rank(b), sinceA.Compare(sinceB), b.CreatedAt.Compare(a.CreatedAt))
	})
	return slices.DeleteFunc(slices.Concat(first, rest), func(s *position.Said) bool {
		return exact != (s.Match == position.MatchExact)
	})
}

func (w wording) listStatements(r *Reading) {
	for _, s := range w.inListOrder(true) {
		r.Statements = append(r.Statements, w.statementOf(s))
		if slices.Contains(w.Shown, s) || r.State == Withheld && r.Named == 0 {
			r.Named++
		}
	}
}

// statementOf describes a statement for the list below the headline. It avoids repeating a quotation
// or a note about a new domain that the headline already has.
func (w wording) statementOf(s *position.Said) Statement {
	listed := w.statement(s.Assertion, w.node)
	listed.Cautions = w.cautionsAbout(s)
	listed.Quoted = slices.Contains(w.Shown, s) && !s.Assertion.Revoked && w.quotesOf(s) != nil
	sameDomain := func(other *position.Said) bool { return other.Domain == s.Domain }
	if note := w.recentNote(s); note != nil && !slices.ContainsFunc(w.withSentence(), sameDomain) {
		listed.Facts = append(listed.Facts, Fact{w.text("fact.recent"), note.String()})
	}
	return listed
}

func (w wording) listAlike(r *Reading) (all []Likeness) {
	for _, s := range w.inListOrder(false) {
		like := Likeness{
			Statement: w.statementOf(s), Hash: s.File, Weak: s.Match.Weak(), Detail: detailOf(s.Found),
			Match: string(s.Match), Mirrored: s.Mirrored,
		}
		like.Plain = like.Statement
		how := w.howAlike(w.Evidence.Similar, s.Found)
		switch {
		case s.Tracks.Frames.Outcome == client.ComparedUnknown:
			how = w.text("tracks.frames.unknown") + " " + how
		case s.Found.Compared == client.ComparedUnknown:
			how = w.text("like.compared.unknown") + " " + how
		case s.Match == position.MatchRelated && !w.Linked:
			how = w.caveatOfMatch(s) + " " + how
		}
		how = strings.Join(append(w.trackFindings(s), how), " ")
		like.Facts = append(like.Facts, Fact{w.text("like.how"), how})
		if !isWithheld(s.Assertion) {
			like.Says = append(w.sentenceOf(s, ""), like.Says[len(w.says(s.Assertion)):]...) // the scope stays
		}
		all = append(all, like)
		switch added := slices.Index(w.Shown, s) > 0; {
		case added && s.Denies():
			r.Denials = append(r.Denials, like)
		case added && s.Claims():
			r.Publications = append(r.Publications, like)
		}
	}
	return all
}

// detailOf returns a match's detail code in base64url, or "".
func detailOf(m *client.Match) string {
	if m.Detail == "" {
		return ""
	}
	record, err := protocol.ParseDetailCode([]byte(m.Detail))
	if err != nil {
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(record.Code)
}
