package bench

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
)

// recordsOfPicture is how many records an import makes of a picture: its assertion, its code and its crops.
const recordsOfPicture = 3

// benchPictures measures a whole node that holds w.Assertions pictures: how soon after a start it answers a
// look-up by hash, and its memory once it has built all its indexes and answered w.Requests look-ups.
func benchPictures(ctx context.Context, w *suite) (_ []Measurement, err error) {
	c, err := w.federation(ctx, "pictures", 1)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	nodes, closeIdle, err := clientsOf(c)
	if err != nil {
		return nil, err
	}
	defer closeIdle()
	if err := c.Stop(0); err != nil {
		return nil, err
	}
	if err := w.storePictures(ctx, c.State().Nodes[0]); err != nil {
		return nil, err
	}
	// The first start catches up with the log, which a node that had received the pictures need not do.
	if _, _, err := timeStart(ctx, c, nodes); err != nil {
		return nil, err
	}
	if err := c.Stop(0); err != nil {
		return nil, err
	}
	began := time.Now()
	if err := errors.Join(c.Start(ctx, 0), findExact(ctx, nodes[0], w.Assertions-1)); err != nil {
		return nil, err
	}
	exact := time.Since(began)
	if err := findSimilar(ctx, nodes[0], w.Assertions-1); err != nil {
		return nil, err
	}
	name := fmt.Sprintf("a node with %d pictures: ", w.Assertions)
	all := []Measurement{
		{
			Name: name + "from the start until a look-up by hash", Value: exact.Seconds(), Unit: "s",
		},
		{Name: name + "from the start until a look-up by code", Value: time.Since(began).Seconds(), Unit: "s"},
	}
	var stored int64
	for _, file := range []string{"log.db", "index.db"} {
		info, err := os.Stat(filepath.Join(c.State().Nodes[0].DataDir, "store", file))
		if err != nil {
			return nil, err
		}
		stored += info.Size()
	}
	all = append(all, Measurement{
		Name: name + "store for each picture", Value: float64(stored) / float64(w.Assertions), Unit: "bytes",
	})
	used, err := w.memoryInUse(ctx, c.State().Nodes[0].PID, nodes[0])
	if used > 0 {
		all = append(all, memoryUse(name+"peak memory", used))
	}
	return all, err
}

// memoryInUse returns the most memory that the node has while it finishes its start and answers look-ups.
func (w *suite) memoryInUse(ctx context.Context, pid int, node *client.Client) (most int64, _ error) {
	for busy := true; busy; {
		before := processorTime(pid)
		if !wait.For(ctx, idleLook) {
			return 0, ctx.Err()
		}
		busy, most = processorTime(pid)-before >= idleLook/10, max(most, ownMemory(pid))
	}
	for i := range w.Requests {
		n := int(spread(i, "picture") % uint64(w.Assertions))
		err := findExact(ctx, node, n)
		if i%20 == 0 {
			err, most = errors.Join(err, findSimilar(ctx, node, n)), max(most, ownMemory(pid))
		}
		if err != nil {
			return 0, err
		}
	}
	return most, nil
}

func findExact(ctx context.Context, node *client.Client, n int) error {
	found, err := node.LookUp(ctx, fmt.Sprintf("%x", artifact(n)), "")
	if err == nil && len(found.Assertions) != 1 {
		return fmt.Errorf("picture %d has %d assertions, and should have one", n, len(found.Assertions))
	}
	return err
}

func findSimilar(ctx context.Context, node *client.Client, n int) error {
	found, err := node.LookUpSimilar(ctx, codesOfPicture(n)[0].String())
	if err == nil && len(found.Matches) != 1 {
		return fmt.Errorf("the code of picture %d finds %d files, and should find one", n, len(found.Matches))
	}
	return err
}

// codesOfPicture returns the nth picture's own code, and those of its crops.
func codesOfPicture(n int) []iscc.Code {
	return randomCodes(rand.New(rand.NewPCG(4, uint64(n))), 1+benchCrops) //nolint:gosec // the same in every run
}

// storePictures appends the records of w.Assertions pictures to the store of a node that is stopped.
func (w *suite) storePictures(ctx context.Context, node cluster.Node) (err error) {
	corpus, err := newAssertionCorpus(w.Assertions, w.Issuers)
	if err != nil {
		return err
	}
	s, err := openStoreOf(node)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	for _, issuer := range corpus.issuers {
		if err := appendNew(ctx, s, []store.RecordToAppend{{Record: issuer.record}}); err != nil {
			return err
		}
	}
	unverified := make([]byte, ed25519.SignatureSize) // the store checks none
	err = appendAll(ctx, s, 0, recordsOfPicture*w.Assertions, func(i int) (protocol.Record, error) {
		n := i / recordsOfPicture
		issuer, at := corpus.issuers[n%len(corpus.issuers)].record, corpus.time(n).Format(time.RFC3339)
		codes := protocol.ContentCodePayload{Artifact: artifact(n), IssuerID: issuer.ID, Timestamp: at}
		switch i % recordsOfPicture {
		case 0:
			p := payloadAbout(n, protocol.IssuedBy, issuer.ID, corpus.time(n))
			return record(protocol.NewAssertion(p.Encode(), issuer.Keys[0].Fingerprint, unverified, metadata(n, "Photo")))
		case 1:
			codes.Code = codesOfPicture(n)[0]
		default:
			codes.Further = &protocol.FurtherCodes{Crops: codesOfPicture(n)[1:]}
		}
		return record(protocol.NewContentCode(codes.Encode(), issuer.Keys[0].Fingerprint, unverified))
	})
	return errors.Join(err, s.FlushIndex(ctx))
}
