package node_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/internal/testkit/clustertest"
)

const trafficProbe = "/readyz?for=traffic"

func TestNeitherPeersNorDNSTakeANodeOutOfTraffic(t *testing.T) {
	t.Parallel()
	c := newTestNetwork(t).config
	c.Peers.Domains = []string{"peer.test"}
	c.Discovery.Resolvers = []string{"tcp://" + clustertest.ClosedAddress(t)}
	o := &operated{t: t, url: runCopy(t, c).URL()}
	o.answers(503, "GET", "/readyz", "", `"log","ok":false`, `"resolver","ok":false`)
	o.answers(200, "GET", trafficProbe, "", `"ready":true`)
	o.answers(400, "GET", "/readyz?for=readers", "", "for=traffic")
}

func TestOnlyAnUnreadableDatabaseTakesProcessesOutOfTraffic(t *testing.T) {
	s := newShared(t)
	processes := []*child{s.ready(s.process(0)), s.ready(s.process(1))}
	s.pg.Set("synchronous_standby_names", "")
	for _, p := range processes {
		s.awaitText(p.url+"/readyz", `"ready":false`)
		s.mir("health", p.url+trafficProbe)
	}
	s.pg.Kill()
	for _, p := range processes {
		s.awaitText(p.url+trafficProbe, "cannot read its store")
	}
}

func TestALostStandbyLeavesAProcessInTraffic(t *testing.T) {
	s := newShared(t)
	s.ready(s.process(0))
	follower := s.ready(s.process(1))
	s.pg.KillStandby()
	s.awaitText(follower.url+"/readyz", "standby")
	s.mir("health", follower.url+trafficProbe)
}

func TestAFollowerThatCannotReachItsLeaderAsksForNoTraffic(t *testing.T) {
	s := newShared(t)
	leader := s.run(t)
	s.ready(&child{url: leader.URL()})
	// The follower reads an address that leads nowhere, as the leader's loopback does from another machine.
	s.pg.Exec(fmt.Sprintf(`CREATE FUNCTION mislead() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			NEW.holder = NEW.holder::jsonb || '{"address": "%s"}'; RETURN NEW; END $$;
		CREATE TRIGGER mislead BEFORE UPDATE ON mirnode.lease FOR EACH ROW EXECUTE FUNCTION mislead()`,
		clustertest.ClosedAddress(t)))
	s.config.DataDir = t.TempDir()
	var logged atomic.Bool
	began := time.Now()
	follower := s.runWatched(t, func(line string) {
		if strings.Contains(line, "cannot reach the node's leader") {
			logged.Store(true)
		}
	})
	s.awaitText(follower.URL()+trafficProbe, "store.listen")
	if took := time.Since(began); took < 10*time.Second {
		t.Errorf("the probe failed after %v, want at least ten seconds", took)
	}
	s.awaitText(follower.URL()+"/readyz", "store.listen")
	s.await("the follower logs the cause", logged.Load)
	if err := leader.stop(); err != nil {
		t.Fatal(err)
	}
	s.awaitText(follower.URL()+trafficProbe, `"ready":true`)
}

func TestAProxyInFrontOfTheNode(t *testing.T) {
	for _, c := range []struct {
		name, header    string
		trusted, warned bool
	}{
		{"an untrusted proxy", "X-Forwarded-For", false, true},
		{"a trusted proxy", "X-Forwarded-For", true, false},
		{"no proxy", "X-Other", false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			network := newTestNetwork(t)
			network.config.Limits.ReadPerSecond, network.config.Limits.ReadBurst = 1, 2
			if c.trusted {
				network.config.TrustedProxies = []string{"127.0.0.1"}
			}
			var logged atomic.Bool
			n := network.runWatched(t, func(line string) {
				if strings.Contains(line, "trusted_proxies") {
					logged.Store(true)
				}
			})
			o := &operated{t: t, url: n.URL(), operator: n.Operator()}
			o.until("a request runs into the limit", func() bool {
				status, _, _ := o.send("GET", "/node", "", c.header, "192.0.2.1")
				return status == http.StatusTooManyRequests
			})
			if shown := strings.Contains(o.mir("status"), "trusted_proxies"); shown != c.warned || logged.Load() != c.warned {
				t.Errorf("trusted_proxies is in the status: %t, in the log: %t; want %t", shown, logged.Load(), c.warned)
			}
			if idle := n.PublicServer().IdleTimeout; (idle > 10*time.Minute) != c.trusted {
				t.Errorf("idle connections last %v, want more than ten minutes only behind a trusted proxy", idle)
			}
		})
	}
}
