package issuers_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
)

// called verifies a domain for a new issuer of another home.
func (c *chronicle) called(name string, n int, domain string) *protocol.Issuer {
	d := draft("home.test", n, domain)
	d.Name = name
	return c.verify(d)
}

// rename logs the next record of an issuer, which its home dates as given.
func (c *chronicle) rename(r *protocol.Issuer, name string, issued time.Time) *protocol.Issuer {
	d := r.Draft()
	d.Name, d.Sequence, d.Issued = name, d.Sequence+1, issued
	return c.log(d)
}

// now returns the place of a record that is logged at this moment.
func (c *chronicle) now() (l issuers.Logged) {
	c.set(func() {
		c.arrivals = append(c.arrivals, nil)
		l = issuers.Logged{Seq: uint64(len(c.arrivals) - 1), At: time.Now(), SeenAt: time.Now()}
	})
	return l
}

// warns checks what a reader is told about a record of an issuer. "" means that there is no caution.
func (c *chronicle) warns(r *protocol.Issuer, l issuers.Logged, want string) {
	c.t.Helper()
	state := stateOf(c.t, c.d, r.ID)
	a := client.Assertion{NameWhenLogged: state.NameWhenLogged(l)}
	if err := json.Unmarshal(state.JSON, &a.Issuer); err != nil {
		c.t.Fatal(err)
	}
	if v := a.Issuer.Verification; v != nil {
		v.Recent = false // see TestANewDomainIsPointedOutForThirtyDays
	}
	got := words.Cautions(&a)
	if want == "" && len(got) > 0 || !strings.Contains(fmt.Sprint(got), want) {
		c.t.Errorf("the cautions about %s are %q, want %q", r.Domain, got, want)
	}
}

func TestARenameGainsNoPrecedence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		aged := c.called("Gardening", 1, "aged.test")
		time.Sleep(3 * aDay)
		herald := c.called("The Herald", 2, "herald.test")
		time.Sleep(3 * aDay)
		honest := c.now()

		aged = c.rename(aged, "THE HERA1D", aged.Issued) // its home dates the rename back
		forged := c.now()
		for range 2 {
			c.warns(aged, forged, "aged.test is not herald.test, which has used the same name since")
			c.warns(herald, forged, "")
			c.restart()
		}
		if got := stateOf(t, c.d, aged.ID).NameWhenLogged(honest); got != "Gardening" {
			t.Errorf("the name before the rename is %q", got)
		}

		// Neither a new spelling nor a time in which its home withholds the name costs the precedence.
		herald = c.rename(herald, "The  herald", time.Now())
		herald = c.rename(herald, herald.ID, time.Now())
		if names := stateOf(t, c.d, herald.ID).FormerNames(); names != nil {
			t.Errorf("a withheld name is shown: %v", names)
		}
		herald = c.rename(herald, "The  herald", time.Now())
		c.warns(herald, c.now(), "")
		if names := stateOf(t, c.d, herald.ID).FormerNames(); len(names) != 1 || names[0].Name != "The Herald" {
			t.Errorf("the earlier names are %v", names)
		}
	})
}

func TestDroppingANameKeepsItsWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		herald := c.called("The Herald", 1, "herald.test")
		copycat := c.called("The Herald", 2, "copycat.test")
		forged := c.now()
		time.Sleep(time.Minute)
		copycat = c.rename(copycat, "Gardening", time.Now())
		c.warns(copycat, forged, "copycat.test is not herald.test, but it signed this statement under the same name")
		c.warns(copycat, c.now(), "")
		c.warns(herald, c.now(), "")
	})
}

func TestAnAbandonedNameStillCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		herald := c.called("The Herald", 1, "herald.test")
		time.Sleep(31 * aDay)
		herald = c.rename(herald, "A Brief Name", time.Now())
		herald = c.rename(herald, "Herald Media", time.Now())
		c.restart()
		c.warns(c.called("The Herald", 2, "successor.test"), c.now(), "herald.test used the same name until")
		c.warns(c.called("A Brief Name", 3, "brief.test"), c.now(), "") // a moment reserves nothing
		c.warns(herald, c.now(), "")
	})
}

func TestANewDomainIsPointedOutForThirtyDays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		herald := c.called("The Herald", 1, "herald.test")
		for _, step := range []struct {
			wait time.Duration
			want string
		}{{29 * aDay, "[herald.test has been verified for less than 30 days, since 1 January 2000.]"}, {aDay, "[]"}} {
			time.Sleep(step.wait)
			issuer := stateOf(t, c.d, herald.ID).Describe()
			if got := fmt.Sprint(words.IssuerCautions(&issuer)); got != step.want {
				t.Errorf("the cautions are %s, want %s", got, step.want)
			}
		}
	})
}

func TestANameWithAnAddedWordGetsACaution(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		herald := c.called("The Daily Herald", 1, "herald.test")
		online := c.called("Daily Herald Online", 2, "evil.test")
		c.warns(online, c.now(), "evil.test is not herald.test, which was verified earlier, on 1 January 2000. "+
			"Both use much the same name.")
		c.warns(herald, c.now(), "")
	})
}
