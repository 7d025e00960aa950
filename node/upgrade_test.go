package node_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/base/pemfile"
	"mirnode/node"
)

// releasedSentence is what the program of d074ff23 wrote into the lease, with the settings of
// newShared.
const releasedSentence = "the log node.test/mir-dev, node_key 5b1c142ebdc8f8c3, master key 271a413b, " +
	"submission open, store.merge_claims 200000"

// During a rolling upgrade, a process of the first release may lead or follow.
func TestSettingsAreComparedWithTheFirstRelease(t *testing.T) {
	s := newShared(t)
	open := func(c node.Config) (*node.Node, error) {
		return node.New(t.Context(), c, slog.New(slog.DiscardHandler))
	}
	leader, err := open(s.config)
	if err != nil {
		t.Fatal(err)
	}
	holder := func(path string) string {
		return strings.TrimSpace(s.pg.Exec("SELECT holder #>> '{" + path + "}' FROM mirnode.lease"))
	}
	// A released follower reads only this member, so it treats this leader as it treats its own kind.
	if written := holder("settings"); written != releasedSentence {
		t.Errorf("the leader wrote %q", written)
	}
	if logName := holder("shared,log"); logName != "node.test/mir-dev" {
		t.Errorf("as data, the leader announced the log %q", logName)
	}
	if err := leader.Close(); err != nil {
		t.Fatal(err)
	}

	otherKey := filepath.Join(s.dir, "other.pem")
	if err := pemfile.WriteKey(otherKey, keyOf("other.test")); err != nil {
		t.Fatal(err)
	}
	s.pg.Exec(fmt.Sprintf(`UPDATE mirnode.lease SET until = now() + interval '1 hour',
		holder = '{"name": "released", "closed": "", "address": "127.0.0.1:1", "settings": %q}'`, releasedSentence))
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

// A leader of the first release does not tell followers what it changes, so they must not answer for it.
func TestReadersAreLeftToALeaderOfTheFirstRelease(t *testing.T) {
	s := newShared(t)
	leader, followers := s.ready(s.process(0)), []*child{s.ready(s.process(1)), s.ready(s.process(2))}
	allow := s.pg.PreventTakeOver("mirnode")
	leader.end(t, os.Kill)
	s.pg.Exec(`UPDATE mirnode.lease SET until = now(), holder = holder::jsonb - 'notes'`)
	written := claim(t, "shop.test", 1)
	submit(t, followers[0], written)
	path := "/claims/" + written.ID()
	if status, body := get(t, http.DefaultClient, followers[1].url+path); !strings.Contains(body, "store.listen") {
		t.Errorf("the follower did not forward the request: %d %s", status, body)
	}

	// Once a newer process has led, the follower reads everything again and needs no leader.
	allow()
	s.pg.Await("holder->>'name' NOT LIKE '%data0' AND holder->>'closed' = '' FROM mirnode.lease")
	s.pg.PreventTakeOver("mirnode")
	if strings.Contains(s.pg.Exec("SELECT holder->>'name' FROM mirnode.lease"), "data2") {
		slices.Reverse(followers)
	}
	submit(t, followers[0], claim(t, "shop.test", 2))
	followers[0].end(t, os.Kill)
	s.awaitText(followers[1].url+path, written.KeyFingerprint)
}
