package bench

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	restartRounds = 5
	// Before the starts that are measured, a node runs until it has written nothing for quietFor times
	// Options.Interval, and then for runIn times that interval.
	quietFor, runIn = 10, 50
	// settlesWithin bounds the wait for the end of those writes.
	settlesWithin = 20 * time.Minute
	// keptFor is how long kept data is used again. After a day, all its domains are due for a check.
	keptFor = 20 * time.Hour
)

// benchRestart measures the start of a whole node that holds Options.Held claims and is the home of ten
// times Options.Issuers issuers with verified domains. Another build takes turns with this one.
func benchRestart(ctx context.Context, w *suite) (_ []Measurement, err error) {
	issuers, builds := scaleFactor*w.Issuers, w.givenBuilds()
	nodes := make([]*cluster.Cluster, len(builds))
	for i, b := range builds {
		if nodes[i], err = w.establishedNode(ctx, b, issuers); err != nil {
			return nil, fmt.Errorf("preparing %s: %w", b.name, err)
		}
		defer func() { err = errors.Join(err, nodes[i].Close()) }()
	}
	sides := make([][]Measurement, len(builds))
	values := [2]map[string][]float64{{}, {}} // by side, and by the name of the measurement
	for round := range restartRounds {
		for _, side := range turnsOf(round) {
			if side >= len(builds) {
				continue
			}
			if sides[side], err = startAndStop(ctx, nodes[side]); err != nil {
				return nil, fmt.Errorf("starting %s: %w", builds[side].name, err)
			}
			for _, m := range sides[side] {
				values[side][m.Name] = append(values[side][m.Name], m.Value)
			}
		}
	}
	for side, measured := range sides {
		for i, m := range measured {
			name := fmt.Sprintf("%d claims and %d issuers: %s", w.size, issuers, m.Name)
			measured[i] = Measurement{Name: name, Value: median(values[side][m.Name]), Unit: m.Unit}
		}
	}
	return w.beside(sides), nil
}

// establishedNode returns a stopped node that has caught up with its claims and issuers.
func (w *suite) establishedNode(ctx context.Context, b build, issuers int) (*cluster.Cluster, error) {
	dir := filepath.Join(cmp.Or(w.Keep, w.dir), fmt.Sprintf("restart-%s-%d-%d", b.folder, w.size, issuers))
	marker := filepath.Join(dir, "filled")
	kept, err := keepOrRemove(dir, marker)
	if err != nil {
		return nil, err
	}
	c, err := cluster.Start(ctx, cluster.Options{
		Dir: dir, Nodes: 1, Idle: []int{0}, Program: b.program, Flags: func(int) []string { return keysForAnHour() },
	})
	if err != nil {
		return nil, err
	}
	err = cluster.UpdatePublished(dir, w.corpus.publish)
	if err == nil && !kept {
		err = w.fillEstablished(ctx, c.State().Nodes[0], issuers)
	}
	if err == nil && !kept {
		err = os.WriteFile(marker, nil, 0o600)
	}
	if err == nil {
		err = w.settle(ctx, c)
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// keepOrRemove removes a folder of data, unless its marker says that it was filled recently.
func keepOrRemove(dir, marker string) (kept bool, _ error) {
	if filled, err := os.Stat(marker); err == nil && time.Since(filled.ModTime()) < keptFor {
		return true, nil
	}
	return false, os.RemoveAll(dir)
}

// settle runs a node until it has saved all that it derives from a newly filled store.
func (w *suite) settle(ctx context.Context, c *cluster.Cluster) error {
	if err := c.Start(ctx, 0); err != nil {
		return err
	}
	if err := w.awaitQuiet(ctx, c.State().Nodes[0].DataDir); err != nil {
		return err
	}
	wait.For(ctx, runIn*w.Interval)
	return c.Stop(0)
}

// awaitQuiet waits until a node has stopped writing to its data. It mostly waits for the disk meanwhile,
// so its processor time would not show the end of that work.
func (w *suite) awaitQuiet(ctx context.Context, data string) error {
	quiet := quietFor * w.Interval
	for began := time.Now(); wait.For(ctx, quiet) && time.Since(lastWrite(data)) < quiet; {
		if time.Since(began) > settlesWithin {
			return fmt.Errorf("the node is still writing after %v", settlesWithin)
		}
	}
	return nil
}

// lastWrite returns when a node last wrote to its log or its feed.
func lastWrite(data string) (last time.Time) {
	for _, name := range []string{"store/log.db", "feed.db"} {
		if info, err := os.Stat(filepath.Join(data, name)); err == nil && info.ModTime().After(last) {
			last = info.ModTime()
		}
	}
	return last
}

// startAndStop measures a start.
func startAndStop(ctx context.Context, c *cluster.Cluster) ([]Measurement, error) {
	nodes, closeIdle, err := clientsOf(c)
	if err != nil {
		return nil, err
	}
	defer closeIdle()
	measured, untilReady, err := timeStart(ctx, c, nodes)
	if err != nil {
		return nil, err
	}
	if pid := c.State().Nodes[0].PID; untilReady > 0 {
		measured = append(measured,
			Measurement{Name: "processor time until ready", Value: untilReady.Seconds(), Unit: "s"},
			Measurement{Name: "processor time until idle", Value: processorTime(pid).Seconds(), Unit: "s"},
			memoryUse("memory when idle", ownMemory(pid)))
	}
	address := strings.TrimPrefix(c.State().Nodes[0].URL, "http://")
	page, err := exchange(ctx, address, get("/domains/"+establishedDomain(0), "Accept: text/html"))
	if err != nil {
		return nil, err
	}
	if !strings.Contains(string(page), "The newsroom of city 0") {
		return nil, errors.New("the node does not show the first issuer at its domain")
	}
	return measured, c.Stop(0)
}

// establishedDomain returns the domain of an issuer. Numbered domains would be one typing error apart,
// so that every issuer had dozens of namesakes.
func establishedDomain(i int) string {
	hash := sha256.Sum256([]byte(strconv.Itoa(i)))
	return fmt.Sprintf("%x.test", hash[:6])
}

// fillEstablished fills the store of a node that has never run.
func (w *suite) fillEstablished(ctx context.Context, node cluster.Node, issuers int) (err error) {
	s, err := openStoreOf(node)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	if _, err := addVerifiedIssuers(ctx, s, node, issuers); err != nil {
		return err
	}
	if _, err := (filler{corpus: w.corpus, subject: fiveEach}).fill(ctx, s, 0, w.size); err != nil {
		return err
	}
	w.print("  %d claims and %d issuers built", w.size, issuers)
	return s.FlushIndex(ctx)
}

// addVerifiedIssuers also writes their private documents and the results of the node's checks of their
// domains, in the stored form. Earlier releases would take hours, because they check one domain a second.
func addVerifiedIssuers(ctx context.Context, s *store.Store, node cluster.Node, count int) ([]corpusIssuer, error) {
	key, err := pemfile.ReadPrivateKey(node.KeyFile)
	if err != nil {
		return nil, err
	}
	corpus, err := newAssertionCorpus(1, count)
	if err != nil {
		return nil, err
	}
	now := time.Now().UTC().Truncate(time.Second)
	document, err := json.Marshal(map[string]any{
		"version": 1, "created": now, "domain": map[string]any{"checked": now, "asked": now},
	})
	if err != nil {
		return nil, err
	}
	documents := make([]store.StateValue, count)
	checks := make([]store.StateValue, count)
	err = appendAll(ctx, s, 0, count, func(i int) (protocol.Record, error) {
		draft := corpus.issuers[i].record.Draft()
		draft.Home = node.Domain
		draft.Sequence = 1
		draft.Issued, draft.VerifiedAt = now, now
		draft.VerifiedBy = protocol.ByDomain
		draft.Domain, draft.DomainNonce = establishedDomain(i), strings.Repeat("5a", 16)
		issuer, err := draft.Sign(key)
		if err != nil {
			return nil, err
		}
		corpus.issuers[i].record = issuer
		keys := []string{issuer.Keys[0].Fingerprint}
		check, err := json.Marshal(map[string]any{
			"home": issuer.Home, "name": issuer.Name, "domain": issuer.Domain, "nonce": issuer.DomainNonce,
			"verifiedAt": now, "since": now, "seen": now, "asked": now,
			"sequence": 1, "latest": 1, "keys": keys, "anchors": keys,
		})
		documents[i] = store.StateValue{Space: "accounts", Key: issuer.ID, Value: document}
		checks[i] = store.StateValue{Space: "issuers", Key: issuer.ID, Value: check}
		return issuer, err
	})
	for part := range slices.Chunk(slices.Concat(documents, checks), store.MaxBatch) {
		if err == nil {
			err = s.PutStates(ctx, part)
		}
	}
	return corpus.issuers, err
}
