package peers

import (
	"context"
	"crypto/ed25519"
	"errors"
	"slices"
	"time"

	"mirnode/internal/base/contain"
	"mirnode/protocol"
	"mirnode/verifier"
)

// logKey is a peer's log and the key of its checkpoints.
type logKey struct {
	origin protocol.Origin
	key    ed25519.PublicKey
}

// ErrStale is returned for a descriptor that is older than the known one.
var ErrStale = errors.New("a newer descriptor of this domain is known")

// errKnown means that the descriptor is the known one.
var errKnown = errors.New("this descriptor is known")

// Observe checks a descriptor from any source and admits it. It is the only way into the registry.
// It returns nil if the descriptor is the known one, before or after the call. Other errors:
// *protocol.Error if it is invalid or not signed by its domain, *Refusal if it is not admitted,
// ErrStale, and *protocol.UnreachableError or the context's if its key cannot be looked up. from
// names the source in the log.
func (r *Registry) Observe(ctx context.Context, document []byte, from string) error {
	d, err := r.parse(document)
	if err != nil {
		return err
	}
	_, err = r.observe(ctx, d, from, nil)
	return err
}

// parse parses another node's descriptor. A panic is returned as a bug.
func (r *Registry) parse(document []byte) (*protocol.Descriptor, error) {
	return contain.Value(r.o.Logger, func() (*protocol.Descriptor, error) { return protocol.ParseDescriptor(document) })
}

// verify verifies a descriptor's signature. A panic is returned as a bug.
func (r *Registry) verify(ctx context.Context, d *protocol.Descriptor) (verifier.Verdict, error) {
	return contain.Value(r.o.Logger, func() (verifier.Verdict, error) { return r.o.Verifier.VerifyStatement(ctx, d) })
}

// observe implements Observe. address is the named address that has it, or nil. asked reports
// whether the domain's key was looked up.
func (r *Registry) observe(
	ctx context.Context, d *protocol.Descriptor, from string, address *source,
) (asked bool, err error) {
	if err := r.begin(d, address); err != nil {
		if errors.Is(err, errKnown) {
			return false, nil
		}
		r.refused(d.Domain, err)
		return false, err
	}
	defer r.end(d.Domain)
	verdict, err := r.verify(ctx, d)
	if err != nil {
		return true, err
	}
	if !verdict.Accepted() {
		err := &protocol.Error{Code: verdict.Code, Message: verdict.Reason, Hint: verdict.Hint}
		r.refused(d.Domain, err)
		return true, err
	}
	if err := r.take(d, address); err != nil {
		return true, err
	}
	r.o.Logger.Info("learned a peer's descriptor", "peer", d.Domain, "origin", d.Origin.String(), "url", d.URL,
		"sequence", d.Sequence, "from", from)
	return true, r.save(ctx, d.Domain)
}

// begin does the checks that cost no look-up, and marks the domain as being verified.
func (r *Registry) begin(d *protocol.Descriptor, address *source) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.acceptable(d, address); err != nil {
		return err
	}
	if r.checking[d.Domain] {
		return ErrStale // another descriptor is being verified; the next round decides
	}
	r.checking[d.Domain] = true
	return nil
}

func (r *Registry) end(domain string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.checking, domain)
}

// acceptable returns why a descriptor is refused, without verifying its signature. The caller holds
// mu.
func (r *Registry) acceptable(d *protocol.Descriptor, address *source) error {
	if d.Network() != r.o.Network {
		return refuse("it is a node of the network %s, but this node is in %s", d.Network(), r.o.Network)
	}
	e := r.entries[d.Domain]
	if err := r.policy(d.Domain); err != nil && (address == nil || d.Domain == r.o.Domain || r.blocked(d.Domain)) {
		return err
	}
	if e != nil && e.descriptor != nil {
		switch old := e.descriptor; {
		case old.RecordHash() == d.RecordHash():
			r.nameAt(address, e) // the operator may have named it since
			return errKnown
		case d.Sequence == old.Sequence && !newer(d, old, r.o.Now()) && !newer(old, d, r.o.Now()):
			return refuse("it published two different descriptors with the sequence number %d", d.Sequence)
		case !newer(d, old, r.o.Now()):
			return ErrStale
		case d.Origin.Epoch < old.Origin.Epoch:
			return refuse("it went back from the log %s to %s", old.Origin, d.Origin)
		case d.Origin == old.Origin && !d.LogKey.Equal(old.LogKey):
			// Two histories under two keys would make no fork proof.
			return refuse("it names a different key for the log %s: its disk may not be mounted, and a node that "+
				"really has a new key must start its next log", d.Origin)
		}
		if err := e.checkNextLog(d.Origin, r.o.Now()); err != nil {
			return err
		}
	}
	switch now := r.o.Now(); {
	case !now.Before(d.ExpiresAt):
		return refuse("its descriptor expired on %s", d.ExpiresAt.Format(time.RFC3339))
	case !d.Valid(now):
		return refuse("its descriptor is dated in the future, on %s: check both clocks", d.Issued.Format(time.RFC3339))
	case address != nil:
		return nil
	}
	return r.checkQuota(d.Domain)
}

// maxSequenceAhead is how far in the future a sequence number may lie, read as Unix time.
const maxSequenceAhead = 10 * time.Minute

func inFuture(sequence uint64, now time.Time) bool {
	return sequence > uint64(now.Add(maxSequenceAhead).Unix())
}

// newer reports whether a descriptor follows another one of its domain: by its sequence number,
// which nodes take from their clock (see Self). A node whose clock once ran ahead, and which lost
// data since, continues at or below the number that its peers know. So where one of the two numbers
// lies in the future, the time of issue decides. That time may be wrong too, so the descriptor of a
// later log needs only a higher number or a later time.
func newer(d, old *protocol.Descriptor, now time.Time) bool {
	if d.Origin.Epoch > old.Origin.Epoch {
		return d.Sequence > old.Sequence || d.Issued.After(old.Issued)
	}
	if d.Origin.Epoch < old.Origin.Epoch {
		return !newer(old, d, now)
	}
	if inFuture(max(d.Sequence, old.Sequence), now) && !d.Issued.Equal(old.Issued) {
		return d.Issued.After(old.Issued)
	}
	return d.Sequence > old.Sequence
}

// take stores a verified descriptor, unless it is no longer acceptable.
func (r *Registry) take(d *protocol.Descriptor, address *source) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.acceptable(d, address); err != nil {
		return err
	}
	e := r.entry(d.Domain)
	r.nameAt(address, e)
	r.noteDescriptor(d)
	if e.descriptor != nil {
		e.previous = e.descriptor.RecordHash()
		for range min(d.Origin.Epoch-e.descriptor.Origin.Epoch, MaxRaises) {
			e.raises = append(e.raises, r.o.Now())
		}
		e.raises = e.raises[max(0, len(e.raises)-MaxRaises):]
	}
	e.descriptor, e.refusal, e.dirty = d, "", true
	e.logs = slices.DeleteFunc(e.logs, func(l logKey) bool { return l.origin == d.Origin })
	e.logs = append([]logKey{{d.Origin, d.LogKey}}, e.logs...)
	e.logs = e.logs[:min(len(e.logs), MaxEpochs)]
	r.addSource(e)
	r.updateAdmitted()
	return nil
}

// checkNextLog returns why a peer's next log is refused. Each log needs a mirror for good, so their
// number a day is bounded. Logs that were begun unseen count too, spread over the days since the known
// descriptor was issued.
func (e *entry) checkNextLog(to protocol.Origin, now time.Time) error {
	from := e.descriptor.Origin
	if to.Epoch == from.Epoch {
		return nil
	}
	days := max(1, int(now.Sub(e.descriptor.Issued)/RaiseWindow))
	raises := (to.Epoch - from.Epoch + days - 1) / days
	for _, at := range e.raises {
		if now.Sub(at) < RaiseWindow {
			raises++
		}
	}
	if raises > MaxRaises {
		return refuse("with %s it would have started %d logs within a day, but this node accepts only %d",
			to, raises, MaxRaises)
	}
	return nil
}

// firstEpoch is the oldest epoch of the peer's logs that is considered.
func (e *entry) firstEpoch() int {
	first := e.descriptor.Origin.Epoch
	for _, l := range e.logs {
		first = min(first, l.origin.Epoch)
	}
	return max(1, first-MaxEarlier)
}

// allLogs returns the peer's logs, the current one first. Earlier epochs without a known descriptor
// are assumed to have the current key; if they have another, package past finds it.
func (e *entry) allLogs() []logKey {
	list := slices.Clone(e.logs)
	present := e.descriptor.Origin
	for epoch := present.Epoch - 1; epoch >= e.firstEpoch() && len(list) < MaxEpochs; epoch-- {
		origin := present
		origin.Epoch = epoch
		if !slices.ContainsFunc(list, func(l logKey) bool { return l.origin == origin }) {
			list = append(list, logKey{origin, e.descriptor.LogKey})
		}
	}
	return list
}

// refused records why a descriptor was refused, if the registry has its domain.
func (r *Registry) refused(domain string, err error) {
	var refusal *Refusal
	var verdict *protocol.Error
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.entries[domain]
	if e == nil || !errors.As(err, &refusal) && !errors.As(err, &verdict) {
		return
	}
	e.refusal = clip(err.Error())
	if verdict != nil {
		e.refusal = clip("its descriptor is not signed by its domain: " + verdict.Message)
	}
}

// KnownDescriptor reports whether a hash is that of the domain's descriptor or its previous one.
func (r *Registry) KnownDescriptor(domain string, hash [32]byte) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.entries[domain]
	if e == nil || e.descriptor == nil || r.policy(domain) != nil {
		return false
	}
	return e.descriptor.RecordHash() == hash || e.previous == hash && hash != [32]byte{}
}
