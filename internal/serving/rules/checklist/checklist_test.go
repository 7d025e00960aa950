package checklist_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/protocol"
)

func TestOf(t *testing.T) {
	hour := func(n int) time.Time { return time.Date(2026, 3, 1, n, 0, 0, 0, time.UTC) }
	key := func(name, owner, anchor string, created int) client.TeamKey {
		return client.TeamKey{
			Fingerprint: name, Public: name, Owner: owner, Anchor: anchor, Created: hour(created),
			Algorithm: protocol.Ed25519, State: client.TeamKeyActive,
		}
	}
	lost := func(k client.TeamKey) client.TeamKey {
		k.State, k.CompromisedAt, k.RevokedAt = client.TeamKeyRevoked, hour(5), hour(7)
		return k
	}
	left := func(k client.TeamKey) client.TeamKey {
		k.State, k.RevokedAt = client.TeamKeyRevoked, hour(7)
		return k
	}
	const home, domain, endorsed = client.AnchorHome, client.AnchorDomain, client.AnchorEndorsement
	es256 := key("own", "anna", home, 1)
	es256.Algorithm = protocol.ES256
	addedHere := key("new", "anna", home, 2)
	addedHere.Session = "phone"
	type keys = []client.TeamKey

	for _, c := range []struct {
		name         string
		pending      bool
		keys         keys
		endorsements []string
		want         string // the steps, the records, and the keys at risk
	}{
		{"no key", true, nil, nil, "now later unneeded unneeded [missing token] []"},
		{"both records at once", true, keys{key("own", "anna", home, 1)}, nil,
			"finished now unneeded unneeded [missing token missing mir-key=own] []"},
		{"the key's record was forgotten", false, keys{key("own", "anna", home, 1)}, nil,
			"finished now unneeded unneeded [found token missing mir-key=own] []"},
		{"a key that DNS cannot publish", false, keys{es256}, nil, "finished now unneeded unneeded [found token] []"},
		{"done", false, keys{key("own", "anna", domain, 1)}, nil,
			"finished finished unneeded unneeded [found token found mir-key=own] []"},
		{"another domain", true, keys{key("own", "anna", domain, 1)}, nil,
			"finished now unneeded unneeded [missing token missing mir-key=own] []"},
		{"a colleague's key is published", false, keys{key("ben", "ben", domain, 1), key("own", "anna", home, 2)}, nil,
			"finished finished now unneeded [found token found mir-key=ben] []"},
		{"only her own earlier key is published", false, keys{key("old", "anna", domain, 1), addedHere}, nil,
			"finished now unneeded unneeded [found token missing mir-key=new found mir-key=old] []"},
		{"the holder of the published key has left", false,
			keys{left(key("old", "", domain, 1)), key("own", "anna", endorsed, 2), key("ben", "ben", endorsed, 3)},
			[]string{"old own", "old ben"},
			"finished now unneeded later [found token missing mir-key=own remove mir-key=old] [ben]"},
		{"the holder of an endorsed key has left", false,
			keys{key("own", "anna", domain, 1), left(key("ben", "ben", endorsed, 2)), key("cleo", "cleo", endorsed, 3)},
			[]string{"own ben", "ben cleo"}, "finished finished unneeded finished [found token found mir-key=own] []"},
		{"the published key is lost", false,
			keys{lost(key("old", "anna", domain, 1)), key("ben", "ben", endorsed, 2), key("new", "anna", home, 8)},
			[]string{"old ben"},
			"finished now unneeded later [found token missing mir-key=new remove mir-key=old] [ben]"},
		{"a thief's key is not suggested", false, keys{lost(key("old", "anna", domain, 1)), key("thief", "anna", endorsed, 6)},
			[]string{"old thief"}, "finished now unneeded unneeded [found token remove mir-key=old] []"},
		{"the record is replaced", false,
			keys{lost(key("old", "anna", home, 1)), key("ben", "ben", home, 2), key("new", "anna", domain, 8)},
			[]string{"old ben"}, "finished finished unneeded now [found token found mir-key=new] [ben]"},
		{"endorsed again before the old record goes", false,
			keys{lost(key("old", "anna", domain, 1)), key("ben", "ben", endorsed, 2), key("cleo", "cleo", endorsed, 3), key("new", "anna", domain, 8)},
			[]string{"old ben", "ben cleo", "new ben"},
			"finished now unneeded finished [found token remove mir-key=old found mir-key=new] []"},
	} {
		l := checklist.Of(checklist.Input{
			Keys: c.keys, Domain: "news.example", Token: "token", Verified: !c.pending,
			Account: "anna", Session: "phone", Manages: true,
			Endorsed: func(by, key string) bool { return slices.Contains(c.endorsements, by+" "+key) },
		})
		var records, atRisk []string
		for _, r := range l.Records {
			records = append(records, r.Status+" "+r.Value)
		}
		for _, k := range l.AtRisk {
			atRisk = append(atRisk, k.Fingerprint)
		}
		if got := fmt.Sprintf("%s %s %s %s %v %v", l.Key, l.DNS, l.Endorsement, l.Colleagues, records, atRisk); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", c.name, got, c.want)
		}
	}
}
