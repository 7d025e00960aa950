package node_test

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/base/pemfile"
	"mirnode/node"
)

// releasedShared is what a leader of 0.11 announces with the settings of newShared.
const releasedShared = `{"log": "node.test/mir-dev", "nodeKey": "5b1c142ebdc8f8c3", "masterKey": "271a413b",
	"submission": "open", "mergeClaims": "200000"}`

// During a rolling upgrade, a process of an earlier release may lead or follow.
func TestSettingsAreComparedWithAnEarlierRelease(t *testing.T) {
	s := newShared(t)
	open := func(c node.Config) (*node.Node, error) {
		return node.New(t.Context(), c, slog.New(slog.DiscardHandler))
	}
	leader, err := open(s.config)
	if err != nil {
		t.Fatal(err)
	}
	s.pg.Await("holder::jsonb->'shared' = '" + releasedShared + "'::jsonb FROM mirnode.lease")
	if err := leader.Close(); err != nil {
		t.Fatal(err)
	}

	otherKey := filepath.Join(s.dir, "other.pem")
	if err := pemfile.WriteKey(otherKey, keyOf("other.test")); err != nil {
		t.Fatal(err)
	}
	s.pg.Exec(fmt.Sprintf(`UPDATE mirnode.lease SET until = now() + interval '1 hour',
		holder = '{"name": "released", "closed": "", "address": "127.0.0.1:1", "shared": %s}'`, releasedShared))
	for want, change := range map[string]func(*node.Config){
		"the log node.test/mir-dev where this one has the log node.test/mir-dev/2:": func(c *node.Config) {
			c.Origin.Epoch = 2
		},
		"node_key 5b1c142ebdc8f8c3 where this one has node_key ": func(c *node.Config) {
			c.NodeKey = otherKey
		},
		"submission open where this one has submission partners:": func(c *node.Config) {
			c.Submission = "partners"
		},
		"store.merge_claims 200000 where this one has store.merge_claims 1000:": func(c *node.Config) {
			c.Store.MergeClaims = 1000
		},
		"master key 271a413b where this one has master key 3985dac9:": func(c *node.Config) {
			c.Accounts.KeyFile = writeFile(t, "other", strings.Repeat("cd", 32))
		},
	} {
		differing := s.config
		change(&differing)
		if _, err := open(differing); !strings.Contains(textOf(err), "must not differ, and the leader has "+want) {
			t.Errorf("want a refusal with %q, got %v", want, err)
		}
	}
	follower, err := open(s.config)
	if err != nil {
		t.Fatal("a process with the same settings:", err)
	}
	if err := follower.Close(); err != nil {
		t.Error(err)
	}
}
