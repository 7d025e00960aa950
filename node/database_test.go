package node_test

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"mirnode/node"
	"mirnode/translog"
)

// refused returns why a node with the current settings does not start.
func (s *shared) refused() string {
	s.t.Helper()
	_, err := node.New(s.t.Context(), s.config, slog.New(slog.DiscardHandler))
	if err == nil {
		s.t.Fatal("the node started")
	}
	return err.Error()
}

// Behind a PgBouncer that ignored search_path, the first release created its tables in "public".
func TestTablesInPublicAreNotAbandoned(t *testing.T) {
	s := newShared(t)
	pooler := s.pg.Pooler("pool_mode = session\nignore_startup_parameters = search_path")
	var receipts []translog.Receipt
	serve := func(url string) {
		s.config.Store.URL = url
		n := s.run(t)
		running := s.ready(&child{url: n.URL()})
		receipts = append(receipts, submit(t, running, claim(t, "shop.test", len(receipts))))
		s.holds(running.url, receipts)
		_ = n.stop()
	}
	serve(pooler + "&search_path=public")
	for _, url := range []string{pooler, s.pg.URL("mirnode")} {
		s.config.Store.URL = url
		if why := s.refused(); !strings.Contains(why, "search_path=public") {
			t.Error(why)
		}
	}

	// Another node may have its own schema in the same database.
	own := s.config
	s.config.Domain, s.config.DataDir, s.config.Store.URL = "shop.test", t.TempDir(), s.pg.URL("other")
	_ = s.run(t).stop()
	s.config = own

	s.pg.Exec(`CREATE SCHEMA mirnode; ALTER TABLE public.keys SET SCHEMA mirnode;
		ALTER TABLE public.locks SET SCHEMA mirnode; ALTER TABLE public.lease SET SCHEMA mirnode;
		ALTER TABLE public.version SET SCHEMA mirnode`)
	serve(pooler)
}

func TestNamedReplicaDoesNotPreventTheStart(t *testing.T) {
	s := newShared(t)
	s.pg.Set("synchronous_standby_names", "")
	s.pg.Exec("SELECT pg_create_physical_replication_slot('archive', true)")
	s.config.Store.NeverPromoted = "walreceiver"
	if why := s.refused(); !strings.Contains(why, `the slot "archive"`) || strings.Contains(why, "walreceiver") {
		t.Error(why)
	}
	p := s.ready(s.process(0, "MIR_STORE_NEVER_PROMOTED=walreceiver,archive"))
	submit(t, p, claim(t, "shop.test", 0))
}

func TestReadersAreAnsweredAfterAPromotion(t *testing.T) {
	s := newShared(t)
	both := []*child{s.ready(s.process(0)), s.ready(s.process(1))}
	kept := claim(t, "shop.test", 1)
	submit(t, both[0], kept)
	s.pg.PromoteRunning()
	leader, follower := both[0], both[1]
	for _, question := range [][2]string{
		{"/readyz", "standby does not confirm"},
		{"/claims/" + kept.ID(), kept.Subject},
		{"/assertions?hash=" + strings.Repeat("ab", 32), `"assertions":[]`},
	} {
		path, want := question[0], question[1]
		s.awaitText(follower.url+path, want)
		// A leader whose commit was under way answers only until it steps down, as the guide says.
		s.await("the leader answers "+path+", or has stepped down", func() bool {
			_, body := get(t, http.DefaultClient, leader.url+path)
			return strings.Contains(body, want) || strings.Contains(body, "cannot open the node's data")
		})
	}
	s.pg.AddStandby()
	s.await("a claim is taken", func() bool {
		status, _, _ := post(t, both[1].url+"/claims", claim(t, "shop.test", 2).Raw())
		return status/100 == 2
	})
}
