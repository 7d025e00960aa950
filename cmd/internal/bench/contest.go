package bench

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os"
	"runtime"
	"slices"
	"time"
)

// contender is one of two systems that do the same work in turns.
type contender struct {
	name    string
	address string // of its HTTP API, if it has one
	// ingest takes claims in without HTTP. It is nil if no work needs it.
	ingest func(ctx context.Context, documents [][]byte) error
	// settle waits for the work that the system has put off, such as a flush. It may be nil.
	settle func(context.Context) error
	issuer *remoteIssuer // nil if no work needs it
}

// step does the items [from, to) of some work.
type step func(ctx context.Context, c *contender, from, to int) error

// work is one row of a contest.
type work struct {
	name  string
	count int // of its items
	do    step
	busy  bool // processor times are compared instead of rates
}

// contest has two systems do the same work. They take turns, and each goes first in every second
// round, so that other load on the machine slows both down alike.
type contest struct {
	ours, theirs *contender
	rounds       int
}

// run returns a measurement for each work.
func (c contest) run(ctx context.Context, list ...work) (all []Measurement, _ error) {
	for _, w := range list {
		var spent [2]cost
		for round := range c.rounds {
			for _, side := range turnsOf(round) {
				who := []*contender{c.ours, c.theirs}[side]
				turn, err := w.turn(ctx, who, w.count*round/c.rounds, w.count*(round+1)/c.rounds)
				if err != nil {
					return nil, fmt.Errorf("%s, at %s: %w", w.name, who.name, err)
				}
				spent[side].elapsed += turn.elapsed
				spent[side].busy += turn.busy
			}
		}
		all = append(all, w.result(spent[0], c.theirs.name, spent[1]))
	}
	return all, nil
}

// turnsOf returns the order in which our side (0) and theirs (1) go in a round.
func turnsOf(round int) [2]int { return [2]int{round % 2, 1 - round%2} }

// cost is the time that passed, and the time for which the processors were busy.
type cost struct{ elapsed, busy time.Duration }

// turn does a share of the work, and whatever the system puts off meanwhile. Turns are added up,
// since a median would leave the flushes out.
func (w work) turn(ctx context.Context, c *contender, from, to int) (cost, error) {
	if from == to {
		return cost{}, nil
	}
	return profiled(ctx, func(ctx context.Context) (cost, error) {
		began, idle := time.Now(), idleTime()
		err := w.do(ctx, c, from, to)
		if err == nil && c.settle != nil {
			err = c.settle(ctx)
		}
		spent := cost{elapsed: time.Since(began)}
		if spent.busy = spent.elapsed * time.Duration(runtime.NumCPU()); spent.elapsed > 20*tick { // else too coarse
			spent.busy -= idleTime() - idle
		}
		return spent, err
	})
}

func (w work) result(ours cost, other string, theirs cost) Measurement {
	m, count := Measurement{Name: w.name}, float64(w.count)
	if w.busy {
		m.Value, m.Unit = 1e6*ours.busy.Seconds()/count, "µs"
		return against(m, other, 1e6*theirs.busy.Seconds()/count)
	}
	m.Value, m.Unit = count/ours.elapsed.Seconds(), "/s"
	return against(m, other, count/theirs.elapsed.Seconds())
}

// ingesting is the step that hands these documents to a system's ingest.
func ingesting(documents [][]byte) step {
	return func(ctx context.Context, c *contender, from, to int) error { return c.ingest(ctx, documents[from:to]) }
}

// submitting is the step that sends each of these documents to POST /claims.
func submitting(documents [][]byte) step {
	return requesting(http.StatusCreated, "", func(i int) []byte { return post("/claims", documents[i]) })
}

// finding is the step that asks for claims under these paths. Each answer must have a claim.
func finding(path func(i int) string) step {
	return requesting(http.StatusOK, `"claimId":"claim_`, func(i int) []byte { return get(path(i)) })
}

// requesting is the step that sends a request for each item. Each answer must have the status and
// contain the text.
func requesting(status int, text string, request func(i int) []byte) step {
	wanted := []byte(text)
	return func(ctx context.Context, c *contender, from, to int) error {
		_, err := load{
			address: c.address, connections: serveConnections, total: to - from, want: status,
			request: func(i int) []byte { return request(from + i) },
			whole:   func(_ int, answer []byte) bool { return bytes.Contains(answer, wanted) },
		}.run(ctx)
		return err
	}
}

// submittingBatches is the step that sends these documents to POST /claims/batch, without asking
// for receipts. Each of them must be new.
func submittingBatches(documents [][]byte) step {
	return func(ctx context.Context, c *contender, from, to int) error {
		batches := slices.Collect(slices.Chunk(documents[from:to], ingestBatch))
		_, err := load{
			address: c.address, connections: ingestClients, total: len(batches), want: http.StatusOK,
			request: func(i int) []byte {
				array := slices.Concat([]byte("["), bytes.Join(batches[i], []byte(",")), []byte("]"))
				return post("/claims/batch?receipts=false", array)
			},
			whole: func(i int, answer []byte) bool {
				return bytes.Count(answer, []byte(`"status":201`)) == len(batches[i])
			},
		}.run(ctx)
		return err
	}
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
