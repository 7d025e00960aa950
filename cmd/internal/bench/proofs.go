package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

const (
	provedLogs = 3
	// writeRounds is the number of parts in which each log is written, with the two sides taking turns.
	writeRounds  = 4
	proofSamples = 200
)

// benchProofs measures the verifiable index with w.Assertions assertions in three logs. The logs are
// three epochs of one node, which indexes and proves them as it does the logs of others.
func benchProofs(ctx context.Context, w *suite) (all []Measurement, err error) {
	corpus, err := newAssertionCorpus(w.Assertions, w.Issuers)
	if err != nil {
		return nil, err
	}
	var indexed, plain time.Duration
	for epoch := 1; epoch <= provedLogs; epoch++ {
		with, without, err := w.writeLog(ctx, corpus, epoch)
		if err != nil {
			return nil, err
		}
		indexed, plain = indexed+with, plain+without
		w.print("  %d of %d logs built", epoch, provedLogs)
	}
	count := float64(corpus.count)
	writes := Measurement{
		Name:  fmt.Sprintf("assertions appended and indexed, %d", corpus.count),
		Value: count / indexed.Seconds(), Unit: "/s",
	}
	all = append(all, against(writes, "without the index", count/plain.Seconds()))
	loading, err := w.loadIndex(ctx)
	if err != nil {
		return nil, err
	}
	err = w.withNode(ctx, "proofs-indexed", func(node *wholeNode) error {
		asked := assertionNode{corpus: corpus, address: node.address}
		measured, err := asked.measureProofs(ctx, w.Requests)
		all = slices.Concat(all, loading, measured)
		return err
	}, fmt.Sprint("origin.epoch=", provedLogs))
	return all, err
}

// loadIndex measures the time and the memory that the index alone needs at a start.
func (w *suite) loadIndex(ctx context.Context) (_ []Measurement, err error) {
	over, options, err := w.openEpoch("indexed", provedLogs)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, over.Close()) }()
	before, start := heapBytes(), time.Now()
	index, stop, err := runIndex(ctx, options)
	if err != nil {
		return nil, err
	}
	defer stop()
	for len(index.Heads(ctx, nil).Heads) < provedLogs {
		if !wait.For(ctx, time.Millisecond) {
			return nil, ctx.Err()
		}
	}
	took := time.Since(start)
	return []Measurement{
		{Name: "from a start until the index proves all logs", Value: took.Seconds(), Unit: "s"},
		{Name: "memory of the index", Value: max(heapBytes()-before, 1) / 1e6, Unit: "MB"},
	}, nil
}

func heapBytes() float64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // pools give up their buffers only in the second collection
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc)
}

// openEpoch opens one of the two stores with the log of an epoch, and returns the options of its index.
func (w *suite) openEpoch(name string, epoch int) (*store.Store, logindex.Options, error) {
	origin := benchOrigin()
	origin.Epoch = epoch
	signer, err := translog.NewSigner(origin.String(), nodeKey())
	if err != nil {
		return nil, logindex.Options{}, err
	}
	dir := w.storeDir("proofs-" + name)
	opened, err := store.Open(dir, store.Options{
		Log: &store.LogOptions{Origin: origin, Signer: signer, SignedFile: dir + ".signed"},
	})
	return opened, logindex.Options{Store: opened, Origin: origin, Signer: signer, Folder: dir}, err
}

func runIndex(ctx context.Context, o logindex.Options) (_ *logindex.Service, stop func(), err error) {
	index, err := logindex.New(o)
	if err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { index.Run(ctx) })
	return index, func() {
		cancel()
		running.Wait()
		_ = index.Close() // it cannot fail
	}, nil
}

// writeLog appends a third of the assertions to a store with an index and to one without, and returns
// how long each took. A turn ends when the store has flushed and the index has caught up.
func (w *suite) writeLog(ctx context.Context, c *assertionCorpus, epoch int) (with, without time.Duration, err error) {
	indexed, options, err := w.openEpoch("indexed", epoch)
	if err != nil {
		return 0, 0, err
	}
	defer func() { err = errors.Join(err, indexed.Close()) }()
	plain, _, err := w.openEpoch("plain", epoch)
	if err != nil {
		return 0, 0, err
	}
	defer func() { err = errors.Join(err, plain.Close()) }()
	index, stop, err := runIndex(ctx, options)
	if err != nil {
		return 0, 0, err
	}
	defer stop()
	if err := index.Sync(ctx); err != nil { // reading the earlier logs is part of a start
		return 0, 0, err
	}
	write := func(to *store.Store, index *logindex.Service, took *time.Duration, part int) error {
		from, until := c.count*part/(provedLogs*writeRounds), c.count*(part+1)/(provedLogs*writeRounds)
		if part == 0 {
			issuer := func(i int) (protocol.Record, error) { return c.issuers[i].record, nil }
			if err := appendAll(ctx, to, 0, len(c.issuers), issuer); err != nil {
				return err
			}
		}
		start := time.Now()
		defer func() { *took += time.Since(start) }()
		return errors.Join(
			appendAll(ctx, to, from, until, func(n int) (protocol.Record, error) { return record(c.assertion(n)) }),
			appendAll(ctx, to, from, until, c.later), index.Sync(ctx), waitProcessed(ctx, to))
	}
	for part := (epoch - 1) * writeRounds; part < epoch*writeRounds && err == nil; part++ {
		err = errors.Join(write(indexed, index, &with, part), write(plain, nil, &without, part))
	}
	return with, without, err
}

// measureProofs measures the size of proofs, and compares proved look-ups with plain ones.
func (d *assertionNode) measureProofs(ctx context.Context, requests int) (all []Measurement, err error) {
	known := d.uniform(1)
	for _, kind := range []struct {
		name   string
		choose func() int
	}{
		{"a file with assertions", known},
		{"a file with nothing on record", func() int { return known() + d.corpus.artifacts() }},
	} {
		proving := func(int) string { return fmt.Sprintf("/assertions?hash=%x&prove=true", artifact(kind.choose())) }
		size, whole, err := d.proofBytes(ctx, gets(proofSamples, proving))
		if err != nil {
			return nil, err
		}
		var rates [2][]float64
		for range lookupRounds {
			for side, round := range [][][]byte{gets(requests, proving), d.lookups(requests, kind.choose)} {
				result, err := profiled(ctx, load{
					address: d.address, connections: serveConnections, total: requests, want: http.StatusOK,
					request: func(i int) []byte { return round[i] },
				}.run)
				if err != nil {
					return nil, err
				}
				rates[side] = append(rates[side], result.rate)
			}
		}
		lookups := Measurement{Name: "proved look-ups in three logs, " + kind.name, Value: median(rates[0]), Unit: "/s"}
		all = append(all, against(lookups, "plain look-ups", median(rates[1])), Measurement{
			Name: "proof of the file's presence or absence in one log, median", Value: size, Unit: "bytes",
		})
		if whole > size {
			all = append(all, Measurement{
				Name: "the same with the proofs about its assertions and their issuers", Value: whole, Unit: "bytes",
			})
		}
	}
	return all, nil
}

// proofBytes returns the median, over some answers, of the most JSON that one log has in the answer,
// without the records. ofFile counts the head and the file's own path, and whole counts all paths.
func (d *assertionNode) proofBytes(ctx context.Context, requests [][]byte) (ofFile, whole float64, _ error) {
	ofFiles, wholes := make([]float64, len(requests)), make([]float64, len(requests))
	for i, request := range requests {
		body, err := exchange(ctx, d.address, request)
		if err != nil {
			return 0, 0, err
		}
		var answer client.ProvedLookup
		err = json.Unmarshal(body, &answer)
		if err != nil || answer.Index == nil || len(answer.Index.Logs) != provedLogs {
			return 0, 0, fmt.Errorf("the answer has no proof for %d logs: %.300s", provedLogs, body)
		}
		for _, log := range answer.Index.Logs {
			if log.Unproved != "" {
				return 0, 0, fmt.Errorf("the log %s is not proved: %s", log.Origin, log.Unproved)
			}
			wholes[i] = max(wholes[i], jsonBytes(log))
			log.Keys = slices.DeleteFunc(log.Keys, func(k client.IndexKey) bool { return k.Space != "artifact" })
			ofFiles[i] = max(ofFiles[i], jsonBytes(log))
		}
	}
	return median(ofFiles), median(wholes), nil
}

func jsonBytes(log client.IndexedLog) float64 {
	text, _ := json.Marshal(log) // it was read from JSON
	return float64(len(text))
}
