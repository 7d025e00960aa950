package peers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mirnode/internal/base/contain"
	"mirnode/protocol"
)

// located is the verified descriptor of a relayed log's node.
type located struct {
	descriptor *protocol.Descriptor
	until      time.Time // when it is read again
}

// NodeOf returns the node that writes a domain's mirrored log, for requests with a [Client]. That is an
// admitted peer, or the node of a relayed log, which does not become a peer by this. The latter's
// descriptor is read and verified when needed, and kept for Options.RefreshEvery. Failures are not
// remembered, so the caller must limit its attempts.
//
// The error is ErrUnknown, without any request, if the domain is blocked or its log is not followed.
// Other errors are short, printable texts without local details.
func (r *Registry) NodeOf(ctx context.Context, domain string) (Peer, error) {
	if p, known := r.KnownNodeOf(domain); known {
		return p, nil
	}
	r.mu.Lock()
	l, followed := r.relayedLog(domain)
	r.mu.Unlock()
	if !followed {
		return Peer{}, ErrUnknown
	}
	d, err := contain.Value(r.o.Logger, func() (*protocol.Descriptor, error) { return r.locate(ctx, l.RelayedLog) })
	if err != nil {
		return Peer{}, errors.New(clip(err.Error()))
	}
	r.keepLocated(d)
	return l.nodeAt(d), nil
}

// KnownNodeOf returns an admitted peer, or the node of a relayed log that NodeOf has found lately. It
// sends no request.
func (r *Registry) KnownNodeOf(domain string) (Peer, bool) {
	if p, admitted := r.Peer(domain); admitted {
		return p, true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	l, followed := r.relayedLog(domain)
	now := r.o.Now()
	if !followed || !now.Before(l.node.until) || !r.inForce(l.node.descriptor, now) {
		return Peer{}, false
	}
	return l.nodeAt(l.node.descriptor), true
}

func (l *relayed) nodeAt(d *protocol.Descriptor) Peer {
	return Peer{Domain: d.Domain, Origin: l.Origin, URL: d.URL, LogKey: l.Key, Verifier: l.verifier, Descriptor: d}
}

// locate finds the descriptor of a relayed log's node. The error is that of the best URL.
func (r *Registry) locate(ctx context.Context, log RelayedLog) (*protocol.Descriptor, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	failure := errors.New("there is no URL to read its descriptor from")
	for i, address := range r.addresses(ctx, &source{domain: log.Origin.Domain}) {
		d, err := r.fetch(ctx, address)
		if err == nil {
			err = r.checkLocated(ctx, d, log)
		}
		if err == nil {
			return d, nil
		}
		if i == 0 {
			failure = err
		}
	}
	return nil, failure
}

// checkLocated returns why a descriptor does not lead to the node of a log, or nil.
func (r *Registry) checkLocated(ctx context.Context, d *protocol.Descriptor, log RelayedLog) error {
	if d.Origin != log.Origin || !d.LogKey.Equal(log.Key) {
		return fmt.Errorf("its descriptor names another log or key (%s)", d.Origin)
	}
	if !r.inForce(d, r.o.Now()) {
		return errors.New("its descriptor has expired, is dated in the future, or has a revoked key")
	}
	verdict, err := r.o.Verifier.VerifyStatement(ctx, d)
	if err != nil {
		return errors.New("its domain's keys cannot be looked up now")
	}
	if !verdict.Accepted() {
		return fmt.Errorf("its descriptor is refused: %s", verdict.Reason)
	}
	return nil
}

// keepLocated remembers a descriptor, unless its log has been replaced meanwhile.
func (r *Registry) keepLocated(d *protocol.Descriptor) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if l := r.relayed[d.Domain]; l.Origin == d.Origin {
		l.node = located{d, r.o.Now().Add(r.spread())}
		r.relayed[d.Domain] = l
	}
}
