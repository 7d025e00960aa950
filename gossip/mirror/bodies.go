package mirror

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
)

// wanted is a record whose body is not held.
type wanted struct {
	hash [32]byte
	kind protocol.Kind // as the log's entry states it
}

// found is what peers returned for a wanted record.
type found struct {
	record  protocol.Record // nil while no peer returned the body
	refusal *protocol.Error // the entry commits to this body, but it is no valid record
	// answered is set when a peer answered about the record, with or without a body.
	answered bool
	erased   *store.ErasedError // the log's own origin erased it
}

// done reports whether no other peer need be asked.
func (f *found) done() bool { return f.record != nil || f.refusal != nil }

// bodyLine is a line of the answer to POST /records/fetch.
type bodyLine struct {
	Record  string  `json:"record"`
	Kind    string  `json:"kind"`
	Body    *string `json:"body"`
	Missing bool    `json:"missing"`
	Erased  *struct {
		Reason string    `json:"reason"`
		At     time.Time `json:"at"`
	} `json:"erased"`
}

// A body from a relay may have up to encodingFactor times the bytes of the canonical form, and
// encodingMargin more.
const (
	encodingFactor = 3
	encodingMargin = 256
)

// maxFetches bounds the requests to one peer for one batch of bodies. An honest peer splits its
// answer only past 8 MiB.
const maxFetches = 8

// fetch asks one peer for the bodies that are not done yet and stores its answers in all. Valid
// bodies count even if others are invalid; the error is then an *InvalidDataError all the same. An
// answer of "missing" is no error.
func (m *Mirror) fetch(ctx context.Context, p peers.Peer, origin protocol.Origin, want []wanted, all []found) error {
	open := make([]int, 0, len(want)) // still to be asked for: indexes in want
	for i := range want {
		if !all[i].done() {
			open = append(open, i)
		}
	}
	var invalid error
	for range maxFetches {
		if len(open) == 0 {
			return invalid
		}
		answered, err := m.fetchOnce(ctx, p, origin, want, all, open)
		if invalid == nil && isInvalidData(err) {
			invalid = err
		}
		if isInterruption(err) {
			return cmp.Or(invalid, err)
		}
		if err != nil && answered == 0 {
			return err
		}
		open = open[answered:]
	}
	if len(open) > 0 && invalid == nil {
		invalid = invalidData(p.Domain, "it returns a few bodies at a time: %d requests did not return %d",
			maxFetches, len(want))
	}
	return invalid
}

// fetchOnce sends one request for the open records. It returns how many of them were answered,
// counted from the first, even if the answer was interrupted.
func (m *Mirror) fetchOnce(
	ctx context.Context, p peers.Peer, origin protocol.Origin, want []wanted, all []found, open []int,
) (int, error) {
	body := append(make([]byte, 0, 16+67*len(open)), `{"records":[`...)
	for n, i := range open {
		if n > 0 {
			body = append(body, ',')
		}
		body = append(hex.AppendEncode(append(body, '"'), want[i].hash[:]), '"')
	}
	body = append(body, "]}"...)
	data, err := m.post(ctx, p, "/records/fetch", "application/json", body, maxBodiesBytes)
	data = usableLines(data, err)
	if err != nil {
		err = fmt.Errorf("reading bodies at %s: %w", p.Domain, err)
	}
	var invalid error
	answered := 0
	for len(data) > 0 {
		line, rest, _ := bytes.Cut(data, []byte{'\n'})
		data = rest
		if answered == len(open) {
			return answered, invalidData(p.Domain, "it returned more than the %d bodies asked for", len(open))
		}
		i := open[answered]
		err := m.readBody(p, origin, want[i], line, &all[i])
		if err != nil && invalid == nil {
			invalid = err
		}
		answered++
	}
	if answered == 0 && err == nil {
		return 0, invalidData(p.Domain, "it answered a request for %d bodies with nothing", len(open))
	}
	return answered, cmp.Or(invalid, err)
}

// readBody reads one line of an answer into f. The error is an *InvalidDataError.
func (m *Mirror) readBody(p peers.Peer, origin protocol.Origin, want wanted, line []byte, f *found) error {
	f.answered = true
	if body, ok := plainBody(line, want); ok && len(line) <= maxBodyLine {
		return m.takeBody(p, origin, want, want.kind, body, f)
	}
	var got bodyLine
	if len(line) > maxBodyLine || strictjson.UnmarshalKnown(line, &got) != nil {
		return invalidData(p.Domain, "a line of its bodies is malformed")
	}
	if got.Record != hex.EncodeToString(want.hash[:]) {
		return invalidData(p.Domain, "it returned a different record from the requested %x", want.hash[:8])
	}
	switch {
	case got.Erased != nil:
		if p.Domain == origin.Domain && !store.HomeLogOnly(want.kind) { // these kinds are never erased
			f.erased = &store.ErasedError{Reason: clipReason(got.Erased.Reason), At: got.Erased.At}
		}
		return nil
	case got.Missing:
		return nil
	case got.Body == nil:
		return invalidData(p.Domain, "a line of its bodies is empty")
	}
	return m.takeBody(p, origin, want, protocol.Kind(got.Kind), []byte(*got.Body), f)
}

// takeBody is readBody for a line that has a body, of the stated kind.
func (m *Mirror) takeBody(
	p peers.Peer, origin protocol.Origin, want wanted, stated protocol.Kind, body []byte, f *found,
) error {
	record, refusal := readRecord(want, stated, body)
	if record == nil && refusal == nil {
		return invalidData(p.Domain, "the body that it returned for %x has a different hash", want.hash[:8])
	}
	if record != nil && p.Domain != origin.Domain && origin.Domain != m.own.Origin.Domain && isPadded(record) {
		return nil // ask the origin, which may have this encoding
	}
	f.record, f.refusal = record, refusal
	if record != nil && stated != want.kind {
		return invalidData(p.Domain, "it returned the %s %x as a record of another kind", want.kind, want.hash[:8])
	}
	return nil
}

// readRecord parses a body and checks that its hash is the wanted one. A refusal means that the log
// commits to these very bytes and that they are no record of the entry's kind. If both results are
// nil, the body is another one.
//
// stated is the kind that the peer gives. It counts only if the record proves it: then the log
// names the record under a wrong kind. A document of one kind never parses as another.
func readRecord(want wanted, stated protocol.Kind, body []byte) (protocol.Record, *protocol.Error) {
	record, err := protocol.ParseRecord(want.kind, body)
	if err == nil && record.RecordHash() == want.hash {
		return record, nil
	}
	refusal, ok := errors.AsType[*protocol.Error](err)
	if ok && sha256.Sum256(body) == want.hash {
		return nil, refusal
	}
	if other, err := protocol.ParseRecord(stated, body); err == nil && stated != want.kind &&
		other.RecordHash() == want.hash {
		return nil, &protocol.Error{
			Code: protocol.InvalidSchema, Message: fmt.Sprintf("the log names a %s as a %s", stated, want.kind),
		}
	}
	return nil, nil
}

// isPadded reports whether a record's encoding is much larger than it need be. An entry does not
// commit to the encoding of a claim, so that a relay could choose a costly one: escaped text (three
// times the size) and white space are accepted, and no more. The origin's own encoding counts, as a
// client sent it.
func isPadded(record protocol.Record) bool {
	// other kinds have one encoding; the form lacks sig, which takes 95 bytes
	form, ok := record.(*protocol.Claim)
	return ok && len(record.Raw()) > encodingFactor*len(form.Canonical())+encodingMargin
}

// clipReason bounds an origin's reason for an erasure.
func clipReason(s string) string {
	if len(s) > store.MaxReasonBytes {
		s = s[:store.MaxReasonBytes]
	}
	if s == "" {
		s = "erased at its origin"
	}
	return s
}

// sources returns the peers to ask for bodies of one log, best first. It is called from several
// goroutines of one pull.
func (m *Mirror) sources(first peers.Peer, origin protocol.Origin) []peers.Peer {
	var list []peers.Peer
	seen := map[string]bool{m.own.Origin.Domain: true, "": true}
	add := func(p peers.Peer) {
		if !seen[p.Domain] {
			seen[p.Domain] = true
			list = append(list, p)
		}
	}
	add(first)
	if home, ok := m.registry.Peer(origin.Domain); ok {
		add(home)
	}
	all := m.registry.Admitted()
	start := 0
	if len(all) > 0 {
		start = int(uint64(m.now().UnixNano()/int64(time.Second)) % uint64(len(all))) // rotate the other peers
	}
	for i := range all {
		if len(list) > maxSources {
			break
		}
		add(all[(start+i)%len(all)])
	}
	return list
}

// gather asks one peer after the other until each body is found or all were asked. It skips the
// peers in bad and adds those that fail. The error says that no peer answered for some body; all
// holds what was found even then.
func (m *Mirror) gather(
	ctx context.Context, list []peers.Peer, bad *badPeers, origin protocol.Origin, want []wanted, all []found,
) error {
	var failed error
	for _, p := range list {
		if err := bad.of(p.Domain); err != nil {
			failed = err
			continue
		}
		err := m.fetch(ctx, p, origin, want, all)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			m.noteInvalid(err)
			bad.add(p.Domain, err)
			failed = err
		}
		if open := lacking(all); open == 0 {
			return nil
		}
	}
	for i := range all {
		if !all[i].answered && !all[i].done() {
			if failed == nil {
				failed = ErrBehind
			}
			return failed
		}
	}
	return nil
}

func lacking(all []found) (n int) {
	for i := range all {
		if !all[i].done() {
			n++
		}
	}
	return n
}
