package issuers_test

import (
	"testing"
	"testing/synctest"

	"mirnode/internal/serving/services/issuers"
)

// The leader saves an ended sighting before it removes the check, and the issuer's next record can
// reach a follower before, between or after the two.
func TestAFollowerEndsASightingOnce(t *testing.T) {
	for recordAt := range 3 {
		synctest.Test(t, func(t *testing.T) {
			c := newChronicle(t)
			r := c.verify(draft("home.test", 1, "herald.test"))
			follower, err := issuers.New(issuers.Options{
				Store: c, DNS: c, Keys: c, Home: ownDomain, AskLeader: func(string) {},
			})
			if err != nil {
				t.Fatal(err)
			}
			c.removeTokens("herald.test")
			r = c.log(withDomain(r, ""))
			past, err := c.State("issuer-domains")
			if err != nil {
				t.Fatal(err)
			}
			for i, step := range []func(){
				func() { follower.Follow("issuer-domains", r.ID, past[r.ID]) },
				func() { follower.Follow("issuers", r.ID, nil) },
				func() {},
			} {
				if i == recordAt {
					follower.Learned(r)
				}
				step()
			}
			want, got := stateOf(t, c.d, r.ID).Past, stateOf(t, follower, r.ID).Past
			if len(want) != 1 || len(got) != 1 || !got[0].End.Equal(want[0].End) {
				t.Errorf("with the record at step %d, the follower has %+v and the leader %+v", recordAt, got, want)
			}
		})
	}
}
