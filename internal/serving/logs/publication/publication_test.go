package publication_test

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/logs/publication"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

var (
	origin = protocol.Origin{Domain: "home.test", Network: protocol.Production, Epoch: 1}
	key    = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
)

// remote is what a peer says about a log of five entries.
type remote struct {
	entries uint64
	serves  bool   // the last record
	row     string // the members of the log's row in GET /peers; "" for no row
	lacks   []int  // the indexes of earlier records that it does not return
	hangs   bool
	runs    string        // its software, as it names it
	from    time.Duration // it refuses connections until then
	takes   time.Duration // to send each record
}

// federation is a node's store, registry and client.
type federation struct {
	remotes  map[string]remote
	cosigned uint64
	kinds    map[uint64]protocol.Kind // of the entries that are not claims
	grown    atomic.Uint64            // entries after the first five
	began    time.Time
	requests atomic.Int64
	output   bytes.Buffer
}

func watch(t *testing.T, remotes map[string]remote) (*publication.Watcher, *federation) {
	return watchCosigned(t, remotes, 0)
}

// watchCosigned starts a watcher after a run in which peers have cosigned some entries.
func watchCosigned(t *testing.T, remotes map[string]remote, cosigned uint64) (*publication.Watcher, *federation) {
	f := &federation{remotes: remotes, cosigned: cosigned, began: time.Now()}
	verifier, err := translog.NewVerifier(origin.String(), key.Public().(ed25519.PublicKey))
	if err != nil {
		t.Fatal(err)
	}
	w := publication.New(publication.Options{
		Origin: origin, Key: verifier, Store: f, Registry: f, Client: f, Logger: slog.New(slog.NewTextHandler(&f.output, nil)),
	})
	go func() { _ = w.Run(t.Context()) }()
	return w, f
}

func (f *federation) LogStatus(string) (status store.LogStatus, _ bool) {
	status.Size = 5 + f.grown.Load()
	status.Cosigned.Size = f.cosigned
	return status, true
}

// Entries returns entries whose records' hashes begin with their indexes.
func (f *federation) Entries(_ context.Context, _ string, start, end uint64) (entries []protocol.Entry, _ error) {
	for index := start; index < end; index++ {
		entries = append(entries, protocol.Entry{
			Kind: cmp.Or(f.kinds[index], protocol.KindClaim), Record: [32]byte{byte(index)},
		})
	}
	return entries, nil
}

func (*federation) Admitted() []peers.Peer { return nil }

func (*federation) Peer(domain string) (peers.Peer, bool) { return peers.Peer{Domain: domain}, true }

func (f *federation) Named() (names []string) {
	for domain := range f.remotes {
		if domain != "stranger.test" {
			names = append(names, domain)
		}
	}
	return names
}

func (f *federation) Status() (list []peers.Status) {
	for domain := range f.remotes {
		list = append(list, peers.Status{Domain: domain, Admitted: true})
	}
	return list
}

func (f *federation) Get(ctx context.Context, p peers.Peer, path string, _ int64) ([]byte, error) {
	f.requests.Add(1)
	r := f.remotes[p.Domain]
	switch {
	case r.hangs:
		<-ctx.Done()
		return nil, ctx.Err()
	case time.Since(f.began) < r.from:
		return nil, errors.New("no connection")
	case path == "/peers" && r.row == "":
		return []byte(`{"peers":[]}`), nil
	case path == "/peers":
		return []byte(`{"peers":[{"domain":"home.test","origin":"` + origin.String() + `",` + r.row + `}]}`), nil
	case r.entries == 0:
		return nil, &peers.StatusError{Code: 404}
	}
	signer, err := translog.NewSigner(origin.String(), key)
	if err != nil {
		return nil, err
	}
	checkpoint, err := translog.SignCheckpoint(signer, r.entries, translog.Hash{1})
	return checkpoint.Note, err
}

func (f *federation) Software(domain string) string { return f.remotes[domain].runs }

func (f *federation) Post(
	ctx context.Context, p peers.Peer, _, _ string, body []byte, _ int64,
) (lines []byte, _ error) {
	var request struct{ Records []string }
	err := json.Unmarshal(body, &request)
	if !wait.For(ctx, time.Duration(len(request.Records))*f.remotes[p.Domain].takes) {
		return nil, ctx.Err()
	}
	for _, record := range request.Records {
		index, _ := strconv.ParseInt(record[:2], 16, 0)
		if r := f.remotes[p.Domain]; r.serves && !slices.Contains(r.lacks, int(index)) {
			lines = fmt.Appendln(lines, `{"body":"{}"}`)
		} else {
			lines = fmt.Appendln(lines, `{"missing":true}`)
		}
	}
	return lines, err
}

func TestWhatCountsAsPublished(t *testing.T) {
	type all = map[string]remote
	complete := remote{entries: 5, serves: true}
	const complains = `"admitted":true,"settledSize":5,"complaint":"it sent invalid data"`
	for name, c := range map[string]struct {
		remotes all
		want    string // the state and the reasons
	}{
		"no peers":                    {nil, "no-peers"},
		"one of three has it":         {all{"a.test": {hangs: true}, "b.test": {}, "c.test": complete}, "published"},
		"the last record is left out": {all{"a.test": {entries: 5, row: `"admitted":true,"settledSize":5`}}, "published"},
		"the last record is refused": {
			all{"a.test": {entries: 5, row: `"admitted":true,"settledSize":5,"refused":1`}},
			"unpublished a.test has not accepted entry 4 of this node's log.",
		},
		"an earlier record is refused": {
			all{"a.test": {entries: 5, serves: true, lacks: []int{2}, row: `"admitted":true,"settledSize":5,"refused":1`}},
			"unpublished a.test has not accepted entry 2 of this node's log.",
		},
		"an older node has refused it": {
			all{"a.test": {entries: 5, row: `"admitted":true,"settledSize":5,"complaint":"entry 4 is refused"`}},
			"unpublished a.test says about home.test: “entry 4 is refused”.",
		},
		"a complaint of a node that does not count refusals": {
			all{"a.test": {entries: 5, row: complains, runs: "mirnode/0.6.0 30da71a"}},
			"unpublished a.test says about home.test: “it sent invalid data”.",
		},
		"an old complaint, and the last record is left out": {
			all{"a.test": {entries: 5, row: complains, runs: "mirnode/0.7.0+20261229150000.1a2b3c4d 1a2b3c4"}}, "published",
		},
		"an old complaint of version 0.10, which comes after 0.7": {
			all{"a.test": {entries: 5, row: complains, runs: "mirnode/0.10.0 1a2b3c4"}}, "published",
		},
		"the record is in quarantine": {
			all{"a.test": {entries: 5, row: `"admitted":true,"settledSize":5,"quarantined":1`}},
			"unpublished a.test has not accepted entry 4 of this node's log.",
		},
		"a relay has brought only the entries": {
			all{"a.test": {entries: 5}}, "unpublished a.test has not added home.test as a peer.",
		},
		"one refuses it, and another has it": {
			all{"a.test": {entries: 5, row: `"admitted":true,"settledSize":5,"refused":1`}, "b.test": complete}, "published",
		},
		"entries without their records": {
			all{"a.test": {entries: 5, row: `"admitted":true,"settledSize":2`}},
			"unpublished a.test has not fetched the newest records yet.",
		},
		"it has given up on the record for now": {
			all{"a.test": {entries: 5, row: `"admitted":true,"settledSize":5,"missing":1`}},
			"unpublished a.test has not fetched the newest records yet.",
		},
		"the peer cannot connect": {
			all{"a.test": {entries: 4, serves: true, row: `"admitted":true,"lastError":"its certificate has expired"`}},
			"unpublished a.test says about home.test: “its certificate has expired”.",
		},
		"only a stranger has it": {
			all{"a.test": {}, "stranger.test": complete}, "unpublished a.test has not added home.test as a peer.",
		},
		"the peer hangs": {all{"a.test": {hangs: true}}, "unpublished a.test could not be asked (it did not answer in time)."},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, _ := watch(t, c.remotes)
				p := w.Await(t.Context())
				if got := strings.Join(append([]string{p.State}, p.Reasons...), " "); got != c.want {
					t.Errorf("got %q, want %q", got, c.want)
				}
			})
		})
	}
}

func TestAnOutageIsLoggedOnceAndAnIdleNodeSendsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, f := watch(t, map[string]remote{"a.test": {entries: 5, serves: true, from: 10 * time.Minute}})
		time.Sleep(11 * time.Minute)
		before := f.requests.Load()
		time.Sleep(time.Hour)
		if state, more := w.Await(t.Context()).State, f.requests.Load()-before; state != client.PublicationDone || more > 0 {
			t.Errorf("got %s after %d more requests, want published after none", state, more)
		}
		if got := f.output.String(); strings.Count(got, "\n") != 2 || !strings.Contains(got, "published again") {
			t.Errorf("got the output\n%swant one line for the outage and one for its end", got)
		}
	})
}

func TestManyQuestionsCauseFewRequests(t *testing.T) {
	for name, peer := range map[string]remote{"behind": {entries: 4}, "down": {from: time.Hour}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, f := watch(t, map[string]remote{"a.test": peer})
				var clients sync.WaitGroup
				for range 100 {
					clients.Go(func() {
						for time.Since(f.began) < time.Minute {
							w.Await(t.Context())
						}
					})
				}
				clients.Wait()
				if got := f.requests.Load(); got > 200 {
					t.Errorf("the peer got %d requests in a minute, want at most 200", got)
				}
			})
		})
	}
}

func TestARefusalDoesNotHoldUpLaterRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		peer := remote{entries: 6, serves: true, lacks: []int{4}, row: `"admitted":true,"settledSize":6,"refused":1`}
		w, f := watch(t, map[string]remote{"a.test": peer})
		for range 2 {
			if got := w.Await(t.Context()).State; got != client.PublicationFailed {
				t.Errorf("the refused record is %s, want unpublished", got)
			}
		}
		f.grown.Add(1)
		if got := w.Await(t.Context()).State; got != client.PublicationDone {
			t.Errorf("the next record is %s, want published", got)
		}
	})
}

// A peer that has ever refused a record is believed only if it returns all the later ones.
func TestPeersAreAskedOnlyForPublicRecords(t *testing.T) {
	for _, kind := range []protocol.Kind{protocol.KindAuditRoot, protocol.KindIndexRoot, protocol.KindPrivateClaim} {
		for want, lacks := range map[string][]int{
			"published": {1, 4},
			"unpublished a.test has not accepted entry 3 of this node's log.": {1, 3, 4},
		} {
			synctest.Test(t, func(t *testing.T) {
				peer := remote{entries: 5, serves: true, lacks: lacks, row: `"admitted":true,"settledSize":5,"refused":1`}
				w, f := watch(t, map[string]remote{"a.test": peer})
				f.kinds = map[uint64]protocol.Kind{1: kind, 4: kind}
				p := w.Await(t.Context())
				if got := strings.Join(append([]string{p.State}, p.Reasons...), " "); got != want {
					t.Errorf("with two entries of the kind %s, and a peer without %v, got %q, want %q", kind, lacks, got, want)
				}
			})
		}
	}
}

func TestManyRecordsAreConfirmedOverASlowLink(t *testing.T) {
	for want, lacks := range map[string][]int{client.PublicationDone: nil, client.PublicationFailed: {150}} {
		synctest.Test(t, func(t *testing.T) {
			peer := remote{entries: 205, serves: true, lacks: lacks, takes: time.Second / 2}
			w, f := watch(t, map[string]remote{"a.test": peer})
			f.grown.Add(200)
			time.Sleep(20 * time.Minute)
			if got := w.Status(); got.State != want {
				t.Errorf("if the peer lacks the records %v, got %+v, want %s", lacks, got, want)
			}
		})
	}
}

func TestCosignedRecordsAfterAStart(t *testing.T) {
	for want, peer := range map[string]remote{
		client.PublicationDone:   {from: time.Hour},
		client.PublicationFailed: {entries: 5, row: `"admitted":true,"settledSize":5,"refused":1`},
	} {
		synctest.Test(t, func(t *testing.T) {
			w, _ := watchCosigned(t, map[string]remote{"a.test": peer}, 5)
			if got := w.Await(t.Context()).State; got != want {
				t.Errorf("with the peer %+v, the log is %s, want %s", peer, got, want)
			}
		})
	}
}
