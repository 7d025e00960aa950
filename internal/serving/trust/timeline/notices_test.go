package timeline_test

import (
	"math/rand/v2"
	"testing"

	"mirnode/client"
	"mirnode/internal/testkit/testtier"
)

// theft has k1 published from day 2 to 11, and k2 from day 11 to 20. On day 12, k2 dates the theft of k1 to day 9.
func theft() *past {
	return until(400).saw("k1", 2, 11, self).saw("k2", 11, 20, self).report("k1", "k2", 9, 12)
}

func linked() *past   { return theft().link("k1", "k2") }
func vouching() *past { return theft().vouch("k1", "k2") }

// next publishes k3 from day 19 to 100.
func (p *past) next() *past { return p.saw("k3", 19, 100, self) }

func (p *past) homeRevokesSigner(on int) *past {
	p.vouches[0].Ended = day(on)
	return p
}

func TestWhichNoticeCounts(t *testing.T) {
	r := rand.New(rand.NewPCG(testtier.Seed(t), 0))
	for name, c := range map[string]struct {
		past               *past
		claims, statements int // the day from which k1 counts as stolen, or 0
	}{
		"a linked key signs":           {linked(), 9, 9},
		"a vouching key signs":         {vouching(), 0, 9},
		"a buyer signs":                {theft(), 0, 0},
		"it vouches in another issuer": {theft().vouchIn("other", "k1", "k2"), 0, 0},

		"the signer was removed before":  {linked().report("k1", "k2", 1, 21), 9, 9},
		"the signer was revoked before":  {linked().next().link("k2", "k3").revoke("k2", 11), 0, 0},
		"its home had revoked it":        {vouching().homeRevokesSigner(11), 0, 0},
		"its home revoked it later":      {vouching().homeRevokesSigner(13), 0, 9},
		"the signer was stolen before":   {linked().next().link("k2", "k3").report("k2", "k3", 11, 21), 0, 0},
		"the signer was stolen later":    {linked().next().link("k2", "k3").report("k2", "k3", 13, 21), 9, 9},
		"the signer's device was lost":   {linked().next().vouch("k2", "k3").report("k2", "k3", 11, 21), 0, 0},
		"a buyer calls the signer lost":  {linked().next().vouchIn("other", "k2", "k3").report("k2", "k3", 1, 21), 9, 9},
		"a vouching key corrects a link": {linked().next().vouch("k1", "k3").report("k1", "k3", 5, 21), 9, 5},
		"a link corrects a vouching key": {vouching().next().link("k1", "k3").report("k1", "k3", 5, 21), 5, 5},

		"revoked without a successor":     {linked().revoke("k2", 50), 0, 0},
		"revoked after more than 30 days": {linked().revoke("k2", 51), 9, 9},
		"revoked with a linked successor": {linked().next().link("k2", "k3").revoke("k2", 20).revoke("k3", 100), 9, 9},
		"revoked with a vouching one":     {linked().next().vouch("k2", "k3").revoke("k2", 20), 0, 9},
		"vouching, with a linked one":     {vouching().next().link("k2", "k3").revoke("k2", 20), 0, 9},
		"revoked with an unpublished one": {linked().link("k2", "k3").revoke("k2", 20), 0, 0},
		"revoked with another issuer's":   {vouching().next().vouchIn("other", "k2", "k3").revoke("k2", 20), 0, 0},
		"the stolen key is its successor": {linked().link("k2", "k1").revoke("k2", 20), 0, 0},
		"revoked with a disowned one": {
			linked().next().link("k2", "k3").revoke("k2", 20).saw("owner", 1, 0, self).report("k3", "owner", 19, 101), 0, 0,
		},

		"a thief reports the spare key":  {linked().only("k1", 2, 0, self).report("k2", "k1", 1, 13), 9, 9},
		"a thief vouches for the spare":  {linked().only("k1", 2, 0, self).vouch("k2", "k1").report("k2", "k1", 1, 13), 9, 9},
		"the owner answers a thief last": {vouching().vouch("k2", "k1").report("k2", "k1", 1, 10), 0, 9},
		"a linked notice's signer loses": {
			linked().next().vouch("k2", "k3").vouch("k3", "k2").report("k3", "k2", 1, 19).report("k2", "k3", 11, 21), 0, 0,
		},
	} {
		key := c.past.key("k1", r)
		if got := key.Stolen; !got.Equal(day(c.claims)) {
			t.Errorf("%s: claims count as stolen since %v, want %v", name, got, day(c.claims))
		}
		if got := key.Theft("desk").Since; !got.Equal(day(c.statements)) {
			t.Errorf("%s: statements count as stolen since %v, want %v", name, got, day(c.statements))
		}
	}
}

func TestWhatARevocationWouldCancel(t *testing.T) {
	r := rand.New(rand.NewPCG(testtier.Seed(t), 0))
	inUse := func() *past { return linked().only("k2", 11, 0, self) }
	for name, c := range map[string]struct {
		past *past
		want string
	}{
		"there is no successor":   {inUse(), client.CancelsAll},
		"a successor vouches":     {inUse().next().vouch("k2", "k3"), client.CancelsPart},
		"a successor is linked":   {inUse().next().link("k2", "k3"), ""},
		"the signer is long gone": {linked(), ""},
	} {
		if got := c.past.key("k1", r).Thefts; len(got) != 1 || got[0].RevocationCancels != c.want {
			t.Errorf("%s: got the thefts %+v, want one of which a revocation cancels %q", name, got, c.want)
		}
	}
}

func TestWhenAReportOutlastsItsSigner(t *testing.T) {
	const gone = client.UnmetSignerGone
	// The signer reports the stray key on day 12, and is removed on day 100.
	closedBy := func(today int) *past {
		return until(today).saw("owner", 2, 100, self).saw("stray", 10, 11, self).report("stray", "owner", 9, 12)
	}
	closed := func() *past { return closedBy(400) }
	kept := func(until int) *past { return closed().saw("kept", 5, until, self) }
	r := rand.New(rand.NewPCG(testtier.Seed(t), 0))
	for name, c := range map[string]struct {
		past  *past
		unmet string
	}{
		"the domain closes":           {closed(), ""},
		"only a quorum saw that":      {closed().only("owner", 2, 100, "a.test", "b.test"), ""},
		"it closes key by key":        {kept(101), ""},
		"it closes after 30 days":     {closed().only("owner", 2, 42, self), ""},
		"it closes after 29 days":     {closed().only("owner", 2, 41, self), gone},
		"a gap makes up the 30 days":  {closed().only("owner", 2, 30, self).saw("owner", 36, 44, self), gone},
		"the reported key was in use": {closed().only("stray", 10, 99, self), gone},
		"its successor was in use":    {closed().saw("next", 10, 99, self).link("stray", "next"), gone},
		"a long gap came first":       {closed().only("owner", 2, 20, self).saw("owner", 30, 100, self), gone},

		"the owner keeps a key":          {kept(0), gone},
		"the week is not over":           {closedBy(103).saw("kept", 5, 0, self), gone},
		"the owner closes later":         {kept(200), gone},
		"the owner replaces a lost key":  {kept(102).saw("next", 103, 200, self).vouch("kept", "next"), gone},
		"the remaining key is revoked":   {kept(0).revoke("kept", 50), ""},
		"the owner acts after an outage": {kept(100).saw("owner", 110, 200, self).saw("kept", 110, 0, self), gone},

		"a buyer follows at once":        {closed().saw("buyer", 100, 0, self), ""},
		"a buyer publishes the signer":   {closed().saw("buyer", 150, 0, self).saw("owner", 200, 210, self), ""},
		"a buyer publishes a former key": {kept(101).saw("kept", 200, 0, self), ""},
		"a buyer publishes the stray":    {closed().saw("stray", 200, 0, self), client.UnmetStillPublished},
		"a buyer removes it again":       {closed().saw("stray", 200, 210, self), ""},
	} {
		key := c.past.stray(r)
		if got := key.Notices[0].Unmet; got != c.unmet || key.Stolen.IsZero() == (c.unmet == "") {
			t.Errorf("%s: got the unmet condition %q and a theft since %v, want %q", name, got, key.Stolen, c.unmet)
		}
	}
	if got := closed().report("stray", "owner", 99, 99).stray(r).Stolen; !got.Equal(day(99)) {
		t.Errorf("after a late correction and a closure, the theft begins at %v, want %v", got, day(99))
	}
}
