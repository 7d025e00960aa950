package assertions_test

import (
	"encoding/binary"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/testkit/testtier"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
)

// issuerWithDomain returns a new issuer that has verified a domain, a second later than the last one.
func (h *testHome) issuerWithDomain(domain string) *issuer {
	h.t.Helper()
	return h.issuer().verifies(domain)
}

func (i *issuer) verifies(domain string) *issuer {
	h, d := i.home, &i.draft
	h.t.Helper()
	h.clock.advance(time.Second)
	d.Status, d.VerifiedBy, d.VerifiedAt = protocol.IssuerVerified, protocol.ByDomain, h.clock.Now()
	d.Domain, d.DomainNonce = domain, d.Nonce
	i.publish()
	h.directory.Confirmed(i.id, domain, d.DomainNonce, h.clock.Now())
	return i
}

// crowd returns n new issuers. They verify the domains that the format gives, unless it is empty.
func (h *testHome) crowd(n int, format string) (all []*issuer) {
	h.t.Helper()
	for i := range n {
		if format == "" {
			all = append(all, h.issuer())
		} else {
			all = append(all, h.issuerWithDomain(fmt.Sprintf(format, i)))
		}
	}
	return all
}

// unchecked stands in for a signature, which the store does not verify.
var unchecked = make([]byte, 64)

// says adds an assertion to the home's batch, and returns its ID.
func (i *issuer) says(typ protocol.AssertionType, file [32]byte, context string) string {
	p := i.payload(typ, file)
	p.Context = context
	signed := p.Encode()
	a, err := protocol.NewAssertion(signed, i.signer.key.Fingerprint, unchecked, nil)
	must(i.home.t, err)
	i.home.batch = append(i.home.batch, a)
	return a.ID()
}

// codes adds a content code to the home's batch.
func (i *issuer) codes(file [32]byte, code iscc.Code) {
	p := protocol.ContentCodePayload{Artifact: file, Code: code, IssuerID: i.id, Timestamp: millis(i.home.clock.Now())}
	c, err := protocol.NewContentCode(p.Encode(), i.signer.key.Fingerprint, unchecked)
	must(i.home.t, err)
	i.home.batch = append(i.home.batch, c)
}

// looksOf returns a content code for a file. Those of different files are not similar.
func looksOf(file [32]byte) iscc.Code {
	code := iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits}
	for i := range code.Body {
		code.Body[i] = binary.BigEndian.Uint64(file[8*i:])
	}
	return code
}

func (h *testHome) filtered(file [32]byte, f client.Filter, cursor string) *client.Lookup {
	h.t.Helper()
	b, err := h.service.AppendLookup(h.t.Context(), nil, file, f, cursor)
	must(h.t, err)
	return decode[*client.Lookup](h.t, b)
}

func (h *testHome) similar(code iscc.Code, f client.Filter, cursor string) *client.Similar {
	h.t.Helper()
	b, err := h.service.AppendSimilar(h.t.Context(), nil, code, f, cursor)
	must(h.t, err)
	return decode[*client.Similar](h.t, b)
}

func idsOf(all []client.Assertion) (ids []string) {
	for _, a := range all {
		ids = append(ids, a.ID)
	}
	return ids
}

// Whatever unverified issuers, subdomains and later-verified domains add, an earlier domain-verified
// denial stays in the first answer: alone, in a full batch and by content code.
func TestAnEarlierDenialStaysInTheFirstAnswer(t *testing.T) {
	testtier.Scenario(t)
	h := newTestHome(t)
	crowds := [][]*issuer{h.crowd(60, "s%d.cheap.test"), h.crowd(3, "s%d.herald.test")} // both verified earlier
	victims := []*issuer{h.issuerWithDomain("herald.test"), h.issuerWithDomain("news.post.test")}
	crowds = append(crowds, h.crowd(60, ""), h.crowd(assertions.MaxShown+5, "later%d.test"),
		append(h.crowd(3, "s%d.post.test"), h.issuerWithDomain("post.test")))
	batch, round := make([][32]byte, assertions.MaxBatch), 0
	for i := range batch {
		batch[i] = artifact(-1 - i)
	}
	rapid.Check(t, func(r *rapid.T) {
		round++
		file := artifact(round)
		code, victim := looksOf(file), rapid.SampledFrom(victims).Draw(r, "victim")
		far := code
		far.Body[0] ^= 0xff
		denial := victim.says(protocol.NotIssuedBy, file, "")
		victim.codes(file, far)
		h.flush()
		h.clock.advance(time.Second)
		total := 1
		for _, crowd := range crowds {
			n := rapid.SampledFrom([]int{0, 1, 12, 55, len(crowd)}).Draw(r, "issuers")
			types := rapid.SliceOfNDistinct(rapid.SampledFrom(protocol.AssertionTypes()[:3]), 1, 2, rapid.ID).Draw(r, "types")
			context := strings.Repeat("ü", rapid.SampledFrom([]int{0, 500}).Draw(r, "context"))
			for k, i := range crowd[:min(n, len(crowd))] {
				for _, typ := range types {
					i.says(typ, file, context)
					total++
				}
				if k <= assertions.MaxSimilar {
					i.codes(file, code)
				}
			}
		}
		h.flush()

		batch[0] = file
		many, err := h.service.LookupBatch(t.Context(), batch)
		must(t, err)
		one, err := h.service.Lookup(t.Context(), file, client.Filter{}, "")
		must(t, err)
		for _, a := range []*client.Lookup{one, many[one.ArtifactHash]} {
			if !slices.Contains(idsOf(a.Assertions), denial) || len(a.Assertions)+a.More != total {
				r.Fatalf("%d of %d are shown and %d more announced, and the denial is at %d", len(a.Assertions), total,
					a.More, slices.Index(idsOf(a.Assertions), denial))
			}
		}
		alike, err := h.service.Similar(t.Context(), code)
		must(t, err)
		if !slices.ContainsFunc(alike.Matches, func(m client.Match) bool { return m.Assertions[0].ID == denial }) {
			r.Fatalf("the denial is not among the %d similar files", len(alike.Matches))
		}
		if answer := h.similar(code, client.Filter{}, ""); !reflect.DeepEqual(alike, answer) {
			r.Fatalf("Similar(%s) = %+v, want the value of its answer, %+v", code, alike, answer)
		}
	})
}

func TestTheOrderOfACrowdedAnswer(t *testing.T) {
	h := newTestHome(t)
	file := artifact(0)
	suspended, old := h.issuer(), h.issuerWithDomain("old.test")
	sub, young := h.issuerWithDomain("www.old.test"), h.issuerWithDomain("young.test")
	younger, nobody := h.issuerWithDomain("younger.test"), h.issuer()
	last := suspended.says(protocol.NotIssuedBy, file, "")
	want := []string{
		old.says(protocol.IssuedBy, file, ""), young.says(protocol.NotIssuedBy, file, ""),
		younger.says(protocol.NotIssuedBy, file, ""), sub.says(protocol.LicensedTo, file, ""),
		nobody.says(protocol.NotIssuedBy, file, ""),
	}
	h.flush()
	for _, i := range []*issuer{suspended, old} { // which does not lower a domain's rank
		i.draft.Status = protocol.IssuerSuspended
		i.publish()
	}
	newest := slices.Concat([]string{last}, want)
	slices.Reverse(newest)
	if got := idsOf(h.filtered(file, client.Filter{}, "").Assertions); !slices.Equal(got, newest) {
		t.Errorf("an answer that has everything is not newest first:\n%v\n%v", got, newest)
	}

	for _, i := range h.crowd(60, "") {
		i.says(protocol.Method, file, "")
	}
	h.flush()
	h.compareValues(file)
	first := h.filtered(file, client.Filter{}, "")
	if got := idsOf(first.Assertions)[:len(want)]; !slices.Equal(got, want) || first.More != 16 {
		t.Errorf("%d more are announced after\n%v, want\n%v", first.More, got, want)
	}
	rest := h.filtered(file, client.Filter{}, first.Cursor)
	if got := idsOf(rest.Assertions); len(got) != 16 || got[15] != last || rest.Truncated || !rest.Conflicts {
		t.Errorf("the second page has %v, and should end with %s", got, last)
	}
}

func TestAssertionsRankByTheDomainOfTheirTime(t *testing.T) {
	h := newTestHome(t)
	file, late, moved := artifact(0), h.issuer(), h.issuerWithDomain("first.test")
	early := late.says(protocol.NotIssuedBy, file, "")
	ofFirst := moved.says(protocol.IssuedBy, file, "")
	h.flush()
	late.verifies("late.test")
	moved.verifies("second.test")
	for _, i := range h.crowd(55, "") {
		i.says(protocol.NotIssuedBy, file, "")
	}
	h.flush()
	if got := idsOf(h.filtered(file, client.Filter{}, "").Assertions)[:2]; !slices.Equal(got, []string{ofFirst, early}) {
		t.Errorf("the answer begins with %v, want %s and %s", got, ofFirst, early)
	}
	for domain, want := range map[string][]string{"first.test": {ofFirst}, "second.test": nil, "late.test": {early}} {
		if got := idsOf(h.filtered(file, client.Filter{Domain: domain}, "").Assertions); !slices.Equal(got, want) {
			t.Errorf("%s selects %v, want %v", domain, got, want)
		}
	}
}

func TestTheCursorMissesNothingWhileRanksChange(t *testing.T) {
	h := newTestHome(t)
	file, crowd := artifact(0), h.crowd(100, "")
	unseen := map[string]bool{}
	for _, i := range crowd {
		for _, typ := range protocol.AssertionTypes()[:5] {
			unseen[i.says(typ, file, "")] = true
		}
	}
	h.flush()
	for cursor, pages := "", 0; ; pages++ {
		page := h.filtered(file, client.Filter{}, cursor)
		for _, a := range page.Assertions {
			delete(unseen, a.ID)
		}
		if cursor = page.Cursor; cursor == "" || pages > 4 {
			break
		}
		shown := crowd[len(crowd)-1-pages]
		shown.draft.Status = protocol.IssuerSuspended
		shown.publish()
		h.issuer().mustCreate(protocol.NotIssuedBy, file)
	}
	if len(unseen) > 0 {
		t.Errorf("%d assertions were never shown", len(unseen))
	}
}

func TestFiltersAreExact(t *testing.T) {
	h := newTestHome(t)
	file, nobody := artifact(0), h.issuer()
	code := looksOf(file)
	crowd := h.crowd(55, "s%d.herald.test")
	herald := h.issuerWithDomain("herald.test")
	ids := map[*issuer]string{}
	for _, i := range append(crowd, herald, nobody) {
		ids[i] = i.says(protocol.IssuedBy, file, "")
		i.codes(file, code)
	}
	crowd[0].says(protocol.Dispute, file, "")
	h.flush()
	for f, want := range map[client.Filter][]string{
		{Domain: "Herald.test"}:                    {ids[herald]},
		{Domain: "s54.herald.test"}:                {ids[crowd[54]]},
		{Issuer: nobody.id}:                        {ids[nobody]},
		{Domain: "herald.test", Issuer: nobody.id}: nil,
		{Domain: "heraid.test"}:                    nil,
	} {
		b, err := h.service.AppendBatch(t.Context(), nil, [][32]byte{artifact(1), file}, f)
		must(t, err)
		one := h.filtered(file, f, "")
		for _, a := range []*client.Lookup{one, decode[struct{ Results map[string]*client.Lookup }](t, b).Results[one.ArtifactHash]} {
			if got := idsOf(a.Assertions); !slices.Equal(got, want) || a.Truncated || !a.Conflicts {
				t.Errorf("%+v selects %v, want %v; conflicts: %t", f, got, want, a.Conflicts)
			}
		}
		var alike []string
		for _, m := range h.similar(code, f, "").Matches {
			alike = append(alike, idsOf(m.Assertions)...)
		}
		if !slices.Equal(alike, want) {
			t.Errorf("%+v selects %v by code, want %v", f, alike, want)
		}
	}

	cursor := h.filtered(file, client.Filter{}, "").Cursor
	for word, f := range map[string]client.Filter{
		"domain": {Domain: "https://herald.test"}, "issuer": {Issuer: "herald"}, "cursor": {Domain: "herald.test"},
	} {
		_, err := h.service.AppendLookup(t.Context(), nil, file, f, cursor)
		wantRefusal(t, err, refusal.Invalid, word)
	}
}

// The denial's code is the farthest and the oldest of more than are examined.
func TestNoNumberOfCodesHidesADenial(t *testing.T) {
	testtier.Scenario(t)
	h := newTestHome(t)
	code, herald := looksOf(artifact(0)), h.issuerWithDomain("herald.test")
	far := code
	far.Body[0] ^= 0xff
	denial := herald.says(protocol.NotIssuedBy, artifact(0), "")
	herald.codes(artifact(0), far)
	total := 1
	for _, i := range h.crowd(210, "") {
		for range 5 {
			i.says(protocol.NotIssuedBy, artifact(total), "")
			i.codes(artifact(total), code)
			total++
		}
	}
	h.flush()
	page, seen := h.similar(code, client.Filter{}, ""), map[string]bool{}
	if got := page.Matches[0].Assertions[0].ID; got != denial {
		t.Errorf("the first match has %s", got)
	}
	for ; ; page = h.similar(code, client.Filter{}, page.Cursor) {
		for _, m := range page.Matches {
			seen[m.ArtifactHash] = true
		}
		if len(seen)+page.More != total || page.Truncated != (page.More > 0) {
			t.Fatalf("%d of %d were shown, and %d more are announced", len(seen), total, page.More)
		}
		if !page.Truncated {
			break
		}
	}
}

// fill lets each issuer assert until the home refuses, and returns the last refusal.
func fill(crowd []*issuer, file [32]byte) (refusal error) {
	for _, i := range crowd {
		for _, typ := range protocol.AssertionTypes() {
			if _, err := i.create(i.payload(typ, file)); err != nil {
				refusal = err
				break
			}
		}
	}
	return refusal
}

func TestOthersCannotTakeTheRoomOfAVerifiedDomain(t *testing.T) {
	h := newTestHome(t)
	file := artifact(0)
	count := func() int {
		n, err := h.store.CountArtifact(t.Context(), file, home, store.MaxKeptOfHome)
		must(t, err)
		return n
	}
	crowdTo := func(n int) {
		one := h.issuer()
		for k := range n - count() {
			one.says(protocol.Method, file, fmt.Sprint(k))
		}
		h.flush()
	}
	crowdTo(590)
	wantRefusal(t, fill(h.crowd(3, ""), file), refusal.Invalid, "600", "verified a domain")
	wantRefusal(t, fill(h.crowd(6, "s%d.herald.test"), file), refusal.Invalid, "a subdomain of herald.test", "32")
	must(t, fill([]*issuer{h.issuerWithDomain("herald.test"), h.issuerWithDomain("news.post.test")}, file))
	if n := count(); n != 600+32+16 {
		t.Errorf("the home has %d assertions about the file", n)
	}

	crowdTo(store.MaxOfHome) // as an older version allowed
	must(t, fill(h.crowd(1, "late%d.test"), file))

	crowdTo(store.MaxKeptOfHome / 2)
	last := h.issuerWithDomain("last.test")
	wantRefusal(t, fill([]*issuer{last}, file), refusal.Invalid, "first NOT_ISSUED_BY")
	last.mustCreate(protocol.NotIssuedBy, file)
}
