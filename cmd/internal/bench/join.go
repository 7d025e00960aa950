package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
	"mirnode/store"
)

// This file measures a new node that names a home, beside a new node of another build.

const (
	joinedHome, newcomer = 0, 1
	// These are multiples of Options.Interval: a minute and half a minute by default.
	domainsWithin, idleWatch = 200, 100
	// deniedByEach is how many files each issuer of join-denials denies.
	deniedByEach = 140
	// filesAtOnce is how many files can share a commit while a home is filled.
	filesAtOnce = 512
)

// homeData describes what a home holds before a new node joins it.
type homeData struct {
	issuers, files int
	sign           func(issuer *corpusIssuer, file int) ([]protocol.Record, error)
}

// joining is a cluster whose home is running, and whose newcomer has never run.
type joining struct {
	*cluster.Cluster
	build
	issuers []corpusIssuer
}

// benchJoinDomains measures how many of the domains of Options.Issuers issuers a new node confirms in
// a minute, and how long it takes for all of them.
func benchJoinDomains(ctx context.Context, w *suite) ([]Measurement, error) {
	name := fmt.Sprintf("a new node and %d issuers: ", w.Issuers)
	return w.join(ctx, "join-domains", homeData{issuers: w.Issuers}, func(j joining) ([]Measurement, error) {
		began, within := time.Now(), max(domainsWithin*w.Interval, statusAge)
		if err := j.Start(ctx, newcomer); err != nil {
			return nil, err
		}
		left, err := j.awaitDomains(ctx, began.Add(within))
		took, known := time.Since(began), float64(w.Issuers-left)
		return []Measurement{
			{Name: fmt.Sprintf("%sdomains confirmed within %v", name, within), Value: known, Unit: "domains"},
			{Name: name + "time for each 1,000 domains", Value: 1_000 * took.Seconds() / max(known, 1), Unit: "s"},
		}, err
	})
}

// benchJoinDenials measures how much a node does by itself once it has caught up with the denials of a
// tenth of Options.Issuers issuers.
func benchJoinDenials(ctx context.Context, w *suite) ([]Measurement, error) {
	issuers := max(w.Issuers/scaleFactor, 1)
	data := homeData{issuers: issuers, files: deniedByEach * issuers, sign: signedDenial}
	name := fmt.Sprintf("a new node and %d denials with codes: ", data.files)
	return w.join(ctx, "join-denials", data, func(j joining) ([]Measurement, error) {
		if _, err := catchUpWith(ctx, j.Cluster, joinedHome, newcomer); err != nil {
			return nil, err
		}
		if err := awaitChanges(ctx, j.State().Nodes[newcomer], data.files); err != nil {
			return nil, err
		}
		pid := j.State().Nodes[newcomer].PID
		wait.For(ctx, idleWatch*w.Interval) // for the work that the last changes have caused
		began, before := time.Now(), processorTime(pid)
		wait.For(ctx, idleWatch*w.Interval)
		if before == 0 {
			return nil, ctx.Err()
		}
		used := 100 * max(processorTime(pid)-before, tick).Seconds() / time.Since(began).Seconds()
		return []Measurement{
			{Name: name + "processor use when idle", Value: used, Unit: "%"},
			memoryUse(name+"memory when idle", ownMemory(pid)),
		}, ctx.Err()
	})
}

// benchJoinPictures measures a new node and a mirror that catch up with Options.Missed signed pictures, of
// a tenth of Options.Issuers issuers. Both are compared with the other build's node.
func benchJoinPictures(ctx context.Context, w *suite) ([]Measurement, error) {
	data := homeData{issuers: max(w.Issuers/scaleFactor, 1), files: w.Missed, sign: signedPicture}
	name := fmt.Sprintf(" and %d pictures: ", data.files)
	return w.join(ctx, "join-pictures", data, func(j joining) ([]Measurement, error) {
		node, err := catchUpWith(ctx, j.Cluster, joinedHome, newcomer)
		if err != nil {
			return nil, err
		}
		mirror := node
		if j.build == w.builds()[0] {
			if err := j.Stop(newcomer); err != nil {
				return nil, err
			}
			if mirror, err = j.runMirror(ctx, "mirror", "", watchCatchUp); err != nil {
				return nil, err
			}
		}
		return append(node.costs("a new node"+name), mirror.costs("a mirror"+name)...), nil
	})
}

// join fills a home for each build, and measures a new node of that build.
func (w *suite) join(
	ctx context.Context, folder string, data homeData, measure func(joining) ([]Measurement, error),
) ([]Measurement, error) {
	var sides [][]Measurement
	for _, b := range w.givenBuilds() {
		j, err := w.startHome(ctx, filepath.Join(w.dir, folder+"-"+b.folder), b, data)
		if err != nil {
			return nil, fmt.Errorf("preparing %s: %w", b.name, err)
		}
		w.print("  a node of %s joins", b.name)
		measured, err := measure(j)
		if err = errors.Join(err, j.Close()); err != nil {
			return nil, fmt.Errorf("measuring %s: %w", b.name, err)
		}
		sides = append(sides, measured)
	}
	return w.beside(sides), nil
}

// startHome returns once the home has derived all that it needs from its filled store.
func (w *suite) startHome(ctx context.Context, dir string, b build, data homeData) (j joining, err error) {
	j.build = b
	j.Cluster, err = cluster.Start(ctx, cluster.Options{
		Dir: dir, Nodes: 2, Idle: []int{joinedHome, newcomer}, Program: b.program,
		Flags: func(int) []string { // as by default, the nodes poll every ten seconds and do not gossip
			return append(keysForAnHour(), "--limits-domain-mb-per-day=0", "--peers-poll-every=10s",
				"--gossip-listen=", "--gossip-advertise=", "--gossip-keys=")
		},
	})
	if err != nil {
		return j, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, j.Close())
		}
	}()
	if j.issuers, err = fillHome(ctx, j.State().Nodes[joinedHome], data); err != nil {
		return j, err
	}
	err = cluster.UpdatePublished(dir, func(p *cluster.Published) error {
		for _, issuer := range j.issuers {
			r := issuer.record
			publishKey(p, r.Domain, issuer.key)
			p.Domain(r.Domain).SetText(protocol.VerifyLabel+r.Domain, protocol.DomainToken(r.ID, r.Domain, r.DomainNonce))
		}
		return nil
	})
	if err != nil {
		return j, err
	}
	if err := j.Start(ctx, joinedHome); err != nil {
		return j, err
	}
	_, err = awaitIdle(ctx, j.State().Nodes[joinedHome].PID)
	return j, err
}

// fillHome fills the store of a node that has never run, and returns its issuers.
func fillHome(ctx context.Context, node cluster.Node, data homeData) (issuers []corpusIssuer, err error) {
	s, err := openStoreOf(node)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	if issuers, err = addVerifiedIssuers(ctx, s, node, data.issuers); err != nil {
		return nil, err
	}
	group, filling := errgroup.WithContext(ctx)
	group.SetLimit(filesAtOnce)
	for n := 0; n < data.files && filling.Err() == nil; n++ {
		group.Go(func() error {
			records, err := data.sign(&issuers[n%len(issuers)], n)
			if err != nil {
				return err
			}
			batch := make([]store.RecordToAppend, len(records))
			for i, r := range records {
				batch[i].Record = r
			}
			return appendNew(filling, s, batch)
		})
	}
	return issuers, errors.Join(group.Wait(), s.FlushIndex(ctx))
}

// awaitDomains waits until the newcomer shows every issuer as verified, or until the deadline. It
// returns how many issuers are left.
func (j joining) awaitDomains(ctx context.Context, deadline time.Time) (int, error) {
	node, err := client.New(j.State().Nodes[newcomer].URL, client.Options{Patience: client.NoRetries})
	if err != nil {
		return 0, err
	}
	verified := func(issuer corpusIssuer) bool {
		shown, err := node.Issuer(ctx, issuer.record.ID) // it fails until the record has arrived
		return err == nil && shown.Issuer.Verified
	}
	left := slices.Clone(j.issuers)
	for len(left) > 0 && time.Now().Before(deadline) {
		if verified(left[0]) {
			left = left[1:]
		} else if !wait.For(ctx, catchUpLook) {
			return 0, ctx.Err()
		}
	}
	return len(slices.DeleteFunc(left, verified)), nil
}

// awaitChanges reads a node's list of changes until it has had so many files.
func awaitChanges(ctx context.Context, at cluster.Node, files int) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpPatience)
	defer cancel()
	node, err := client.New(at.URL, client.Options{Patience: client.NoRetries})
	if err != nil {
		return err
	}
	listed := make(map[string]bool)
	for cursor := ""; len(listed) < files; {
		page, err := node.Changes(ctx, cursor)
		if err != nil {
			return fmt.Errorf("the list of changes has had %d of %d files: %w", len(listed), files, err)
		}
		for _, file := range page.Files {
			listed[file] = true
		}
		if cursor = page.Cursor; len(page.Files) == 0 {
			wait.For(ctx, catchUpLook)
		}
	}
	return nil
}
