package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"

	"github.com/gin-gonic/gin"
)

// comparedAnswers bounds how many of the node's answers the limit repeats, comparedBytes their
// bytes in all.
const (
	comparedAnswers = 4096
	comparedBytes   = 64 << 20
)

// comparison compares the node with a gin handler that returns the node's own answers from memory.
// Its requests are different in each round.
type comparison struct {
	name     string
	address  string   // the node's
	requests [][]byte // whole; sent in turn, a like number in each round
	whole    string   // what each answer contains: one without it does not count
}

// compare runs comparisons one after the other.
func compare(ctx context.Context, list ...comparison) (all []Measurement, err error) {
	for _, c := range list {
		measured, err := c.run(ctx)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
		all = append(all, measured...)
	}
	return all, nil
}

func (c comparison) run(ctx context.Context) (_ []Measurement, err error) {
	answers, err := c.collect(ctx)
	if err != nil {
		return nil, err
	}
	gin.SetMode(gin.ReleaseMode)
	engine, next := gin.New(), atomic.Uint64{}
	engine.Any("/*any", func(g *gin.Context) {
		g.Data(http.StatusOK, "application/json", answers[next.Add(1)%uint64(len(answers))])
	})
	bare, stop, err := serve(ctx, engine)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, stop()) }()

	var ours, limit, p50, p99 []float64
	each := len(c.requests) / lookupRounds
	for round := range lookupRounds {
		requests := c.requests[round*each : (round+1)*each]
		for _, address := range []string{c.address, bare} {
			result, err := profiled(ctx, load{
				address: address, connections: serveConnections, total: each, want: http.StatusOK,
				request: func(i int) []byte { return requests[i] },
			}.run)
			switch {
			case err != nil:
				return nil, err
			case address == bare:
				limit = append(limit, result.rate)
			default:
				ours, p50, p99 = append(ours, result.rate), append(p50, milliseconds(result.p50)),
					append(p99, milliseconds(result.p99))
			}
		}
	}
	m := Measurement{Name: c.name, Value: median(ours), Unit: "/s"}
	return []Measurement{
		against(m, "gin, such answers from memory", median(limit)),
		{Name: "p50 of these", Value: median(p50), Unit: "ms"},
		{Name: "p99 of these", Value: median(p99), Unit: "ms"},
	}, nil
}

// collect fetches the node's answers to the first requests.
func (c comparison) collect(ctx context.Context) (answers [][]byte, err error) {
	size := 0
	for i := 0; i < min(len(c.requests), comparedAnswers) && size < comparedBytes; i++ {
		answer, err := exchange(ctx, c.address, c.requests[i])
		if err != nil {
			return nil, err
		}
		if !bytes.Contains(answer, []byte(c.whole)) {
			return nil, errors.New("the node's answer has no " + c.whole + ": " +
				string(answer[:min(len(answer), 300)]))
		}
		answers, size = append(answers, answer), size+len(answer)
	}
	return answers, nil
}
