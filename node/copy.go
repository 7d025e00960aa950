package node

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"mirnode/discovery"
	"mirnode/internal/serving/logs/sole"
	"mirnode/internal/serving/view"
)

// lockSignedFile keeps a second process with the same settings away from origin.signed_file and the
// revocations beside it. The default file is named after the data folder, which has its own lock.
// Processes on PostgreSQL take no lock, because they may have the same settings.
func (n *Node) lockSignedFile() error {
	path := n.config.Origin.SignedFile
	if path == "" || n.config.Store.URL != "" {
		return nil
	}
	_ = os.MkdirAll(filepath.Dir(path), 0o700) // if this fails, so does the next step
	lock := flock.New(path, flock.SetFlag(os.O_RDWR|os.O_CREATE))
	// After an error the node runs without the lock. If the file cannot be opened, the store
	// reports why.
	if locked, err := lock.TryLock(); err == nil && !locked {
		return fmt.Errorf("origin.signed_file: %s is locked by another process: stop that node, or give each "+
			"process its own file. To rehearse a restore, start the copy with --inspect", path)
	}
	n.signedLock = lock
	return nil
}

// signedNotePause is the wait before the node looks again for its first checkpoint in origin.signed_file.
const signedNotePause = time.Minute

// openSignedNote keeps the note by which a later start recognises a copy of the data folder. A node that stops soon
// after its first checkpoint writes the note then.
func (p *parts) openSignedNote(context.Context) (view.Part, error) {
	const failure = "data_dir cannot be marked, so the node may not notice when a copy of it is put back"
	opened := p.federation.Confirmed()
	step := func(context.Context) (time.Duration, error) {
		if settled, err := p.config.NoteSigned(); err != nil || !settled {
			return signedNotePause, err
		}
		return view.Idle, nil
	}
	stop := func() error {
		select {
		case <-opened:
		default:
			return nil
		}
		if p.dataIsMissing() { // the note must not be about other files
			return nil
		}
		if _, err := p.config.NoteSigned(); err != nil {
			p.logger.Warn(failure, "error", err)
		}
		return nil
	}
	return view.Part{Jobs: []view.Job{{Failure: failure, Step: step, After: opened}}, Close: stop}, nil
}

// openGuard prepares the check that this process is not a copy of a running node. [parts.work] runs it.
func (p *parts) openGuard(context.Context) (view.Part, error) {
	c := p.config
	c.MayContact = nil // the challenge is the only request that a waiting copy sends
	lookups, err := c.DiscoveryConfig(p.logger)
	if err != nil {
		return view.Part{}, err
	}
	source, err := c.PeerSource()
	if err != nil {
		return view.Part{}, err
	}
	outside, err := discovery.NewPeerClient(lookups, discovery.PeerOptions{Source: source})
	if err != nil {
		return view.Part{}, err
	}
	options := sole.Options{
		Key: p.key, Address: strings.TrimRight(c.OwnURL(), "/"), Fetch: sole.Through(outside),
		Inspect: c.Inspect, Restored: p.restored(), Continues: p.sharing.continues,
		Now: p.now, Logger: p.logger.With("package", "sole"),
	}
	if p.key != nil && !p.sharing.follows() {
		options.Store = p.store
		options.Origin = c.LogOrigin().String()
	}
	return view.Part{}, p.guard.Open(options)
}

// relearning is the store's hook for entries of the local log that a peer returns. Either another
// process is writing the log, or the data is an older copy.
func (p *parts) relearning(ctx context.Context) error {
	if err := p.guard.MayRecover(ctx); err != nil {
		return err
	}
	return p.rolledBack(ctx)
}

// watchCertificates keeps the certificate current until ctx ends.
func (n *Node) watchCertificates(ctx context.Context) {
	if p, onFiles := n.backend.(*parts); onFiles && n.config.TLS.ACME != "" && !p.awaitOrdering(ctx) {
		return
	}
	n.certificates.Watch(ctx)
}

// awaitOrdering waits until the node may order a certificate, and returns false if ctx ends first. A
// waiting copy needs a certificate in order to answer its own challenge, but its orders would fail and
// use up the original's attempts until the public name leads here. The challenge's handshake shows that.
func (p *parts) awaitOrdering(ctx context.Context) bool {
	for !p.guard.Waiting() || !p.certificates.Requested() {
		select {
		case <-p.guard.Active():
			return true
		case <-ctx.Done():
			return false
		case <-time.After(time.Second):
		}
	}
	return true
}
