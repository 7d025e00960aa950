package walk_test

import (
	"encoding/base64"
	"testing"
	"time"

	"mirnode/internal/testkit/testtier"
)

// memberlistSettings turns memberlist on if the seed is even. With an odd seed, such as the default,
// the nodes gossip only over HTTPS, as they do after `mir setup`.
func (m *member) memberlistSettings() map[string]any {
	if testtier.Seed(m.t)%2 == 1 {
		return nil
	}
	key := base64.StdEncoding.EncodeToString([]byte("the key that all the nodes share"))
	return map[string]any{
		"gossip.listen": m.address.String() + ":7946",
		"gossip.keys":   m.write(m.dir+"/gossip.key", []byte(key)),
	}
}

func TestTheSeedChoosesMemberlist(t *testing.T) {
	testtier.Scenario(t)
	for seed, want := range map[string]string{"1": "off", "2": "member"} {
		t.Run(seed, func(t *testing.T) {
			t.Setenv(testtier.SeedVariable, seed)
			playWithEnding(t, "founders 2", func(w *world) {
				time.Sleep(onePoll)
				list, err := w.member("a").public.Peers(w.t.Context())
				w.must(err)
				if len(list.Peers) != 1 || list.Peers[0].Hints != want {
					w.t.Errorf("with the seed %s, the peers of a are %+v, want one with the hints %q", seed, list.Peers, want)
				}
			})
		})
	}
}
