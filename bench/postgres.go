package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"mirnode/api"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// benchPostgres does the same work on both engines, which take turns.
func benchPostgres(ctx context.Context, w *suite) (all []Measurement, err error) {
	if w.Database == "" {
		w.print("  left out: it needs --store-url")
		return nil, nil
	}
	server, err := postgres.Open(w.Database, false)
	if err != nil {
		return nil, err
	}
	defer server.Close()
	db := func(name string) kv.Shared { return server.DB(name, 0) }
	err = db("log").View(func(tx kv.Tx) error {
		if tx.Paths() != nil {
			return errors.New("the database has data: name another schema, with search_path=NAME in the URL")
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db("log").Clear(), db("index").Clear()) }()
	claims, err := w.corpus.claims(ctx, 0, w.Batch+lookupRounds*w.Requests)
	if err != nil {
		return nil, err
	}
	err = w.withEngine(ctx, "bolt", nil, func(bolt engine) error {
		return w.withEngine(ctx, "postgres", &store.SharedOptions{DB: db}, func(pg engine) (err error) {
			all, err = w.compareEngines(ctx, pg, bolt, claims)
			return err
		})
	})
	return all, err
}

// engine is a store on bbolt or PostgreSQL, and the address of its API.
type engine struct {
	*store.Store
	address string
}

func (w *suite) withEngine(
	ctx context.Context, name string, shared *store.SharedOptions, use func(engine) error,
) (err error) {
	s, err := openStoreOn(filepath.Join(w.dir, name), shared)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	address, stop, err := w.serveStore(ctx, api.Options{Store: s})
	if err != nil {
		return err
	}
	return errors.Join(use(engine{s, address}), stop())
}

// engineWork is one row of the comparison: count items, of which do takes a range.
type engineWork struct {
	name   string
	count  int
	target float64 // for the ratio of the rates; 0: processor times are compared
	do     func(ctx context.Context, e engine, from, to int) error
}

func (w *suite) compareEngines(
	ctx context.Context, pg, bolt engine, claims []*protocol.Claim,
) (all []Measurement, _ error) {
	requests := func(want int, request func(i int) []byte) func(context.Context, engine, int, int) error {
		return func(ctx context.Context, e engine, from, to int) error {
			_, err := load{
				address: e.address, connections: serveConnections, total: to - from, want: want,
				request: func(i int) []byte { return request(from + i) },
			}.run(ctx)
			return err
		}
	}
	raw, check := documents(claims), w.corpus.verifier()
	spread := func(i int) *protocol.Claim { return claims[i*(len(claims)/w.Requests)] }
	for _, work := range []engineWork{
		{"ingest in batches of 1,000", w.Batch, 0.5, func(ctx context.Context, e engine, from, to int) error {
			_, err := ingest(ctx, e.Store, check, raw[from:to])
			return err
		}},
		{"POST /claims, 64 connections", len(claims) - w.Batch, 0.6,
			requests(http.StatusCreated, func(i int) []byte { return post("/claims", raw[w.Batch+i]) })},
		{"GET /claims/{id}, processor time", w.Requests, 0,
			requests(http.StatusOK, func(i int) []byte { return get("/claims/" + spread(i).ID()) })},
		{"GET /claims?subject=, processor time", w.Requests, 0,
			requests(http.StatusOK, func(i int) []byte { return get("/claims?subject=" + spread(i).Subject) })},
	} {
		var spent [2]cost
		for round := range lookupRounds {
			for i, e := range []engine{pg, bolt} {
				turn, err := work.turn(ctx, e, round)
				if err != nil {
					return nil, fmt.Errorf("%s: %w", work.name, err)
				}
				spent[i] = cost{spent[i].elapsed + turn.elapsed, spent[i].busy + turn.busy}
			}
		}
		all = append(all, work.result(spent[0], spent[1]))
	}
	return all, nil
}

// cost is the time that passed, and that of all processors.
type cost struct{ elapsed, busy time.Duration }

// turn does one round's share of the work, and the merge of the index that it may cause. Turns are
// added up, since a median would leave the merges out.
func (work engineWork) turn(ctx context.Context, e engine, round int) (cost, error) {
	return profiled(ctx, func(ctx context.Context) (cost, error) {
		began, idle := time.Now(), idleTime()
		err := work.do(ctx, e, work.count*round/lookupRounds, work.count*(round+1)/lookupRounds)
		if err == nil {
			err = waitProcessed(ctx, e.Store)
		}
		spent := cost{elapsed: time.Since(began)}
		if spent.busy = spent.elapsed * time.Duration(runtime.NumCPU()); spent.elapsed > 20*tick { // else too coarse
			spent.busy -= idleTime() - idle
		}
		return spent, err
	})
}

func (work engineWork) result(pg, bolt cost) Measurement {
	m, count := Measurement{Name: "PostgreSQL: " + work.name}, float64(work.count)
	if work.target == 0 {
		m.Value, m.Unit = 1e6*pg.busy.Seconds()/count, "µs"
		return against(m, "bbolt", 1e6*bolt.busy.Seconds()/count, "", 0, 0)
	}
	m.Value, m.Unit = count/pg.elapsed.Seconds(), "/s"
	return against(m, "bbolt", count/bolt.elapsed.Seconds(), fmt.Sprintf("≥ %v ×", work.target), 0, work.target)
}

// tick is the unit of /proc/stat.
const tick = 10 * time.Millisecond

// idleTime returns for how long this process's processors have had nothing to do, so that the rest
// includes a database on the same machine. Where Linux's /proc/stat does not tell, they count as busy.
func idleTime() time.Duration {
	stat, _ := os.ReadFile("/proc/stat")
	var user, nice, system, idle, waiting time.Duration
	_, _ = fmt.Sscanf(string(stat), "cpu %d %d %d %d %d", &user, &nice, &system, &idle, &waiting)
	if bytes.Count(stat, []byte("\ncpu")) != runtime.NumCPU() {
		return 0
	}
	return (idle + waiting) * tick
}
