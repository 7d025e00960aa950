package node

import (
	"context"
	"errors"

	"mirnode/api"
	"mirnode/internal/serving/logs/sole"
	"mirnode/store"
)

var errUnreadable = errors.New("this process cannot read its store")

// trafficChecks returns the conditions of /readyz?for=traffic. Each is about this process alone. A fault
// that all processes share, such as a silent peer, would make a load balancer drop them all.
func (p *parts) trafficChecks() []api.Check {
	checks := []api.Check{
		{Name: "process", Ready: p.checkRunning},
		{Name: "store", Ready: p.checkReadable},
	}
	if p.config.IsMirror() {
		return append(checks, api.Check{Name: "coverage", Ready: p.checkCaughtUp})
	}
	checks = append(checks,
		api.Check{Name: "copy", Ready: p.checkOriginal},
		api.Check{Name: "signed_file", Ready: p.revoking.journal.Ready})
	if p.sharing.follows() {
		checks = append(checks, p.sharing.contact.check())
	}
	return checks
}

func (p *parts) checkRunning(context.Context) error {
	if p.stopBegan.Load() != nil {
		return errors.New("this process is stopping")
	}
	return nil
}

// checkReadable passes for a store that only refuses writes. On a database, the process has just read it.
func (p *parts) checkReadable(context.Context) error {
	if err := p.store.Ready(); errors.Is(err, store.ErrClosed) || errors.Is(err, store.ErrIndexing) {
		return errUnreadable
	}
	return nil
}

func (p *parts) checkCaughtUp(context.Context) error {
	if p.mirroring.catchUp.CatchingUp() {
		return errors.New("the mirror is still catching up")
	}
	return nil
}

// checkOriginal fails if the process is a copy, or may be one. A follower is a copy if its leader is.
func (p *parts) checkOriginal(context.Context) error {
	if err := p.guard.Ready(); err != nil || !p.sharing.follows() {
		return err
	}
	switch waits, err := sole.Waits(p.store); {
	case err != nil:
		return errUnreadable
	case waits:
		return errors.New("the leader has met another process with this node's key, so this is a waiting copy")
	}
	return nil
}
