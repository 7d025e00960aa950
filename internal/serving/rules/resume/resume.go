// Package resume takes up the work that records had caused when the node stopped.
//
// A new record often leaves something to do: a claim's key has to be observed, and an issuer's domain
// has to be checked. That work waits in memory, for milliseconds as a rule, and for days if the node's
// clock is wrong. Saving each task would slow every record down. The node instead saves one bookmark:
// the last record and the last check of a domain up to which all such work is done and on disk.
//
// At each start, the node repeats the later checks, and asks again for the work of the later records.
// It does the same after the observer has had to drop something. Work that was already done costs a
// look-up and changes nothing. A store without a bookmark is read from its beginning.
package resume

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/services/observer"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// space and bookmarkKey name the bookmark in the store's state.
	space, bookmarkKey = "resume", "bookmark"
	// stepEvery is the time between two attempts to move the bookmark.
	stepEvery = 5 * time.Second
	// pageRecords is how many records are read at a time.
	pageRecords = 4_096
)

// Options are what the job needs. All are required.
type Options struct {
	Store    *store.Store
	Node     string // this node's domain
	Keys     observer.Keys
	Observer *observer.Observer
	Issuers  *issuers.Directory
	// Save writes what the node's parts have found out, and have only in memory so far.
	Save func(context.Context) error
}

// bookmark says up to where all work is done. Its JSON is a stored format.
type bookmark struct {
	Record uint64 `json:"record"` // see store.Record.Seq
	Check  uint64 `json:"check"`  // see [issuers.Directory.Progress]
}

// resumer is the state of the job, which alone uses it.
type resumer struct {
	Options
	bookmark bookmark
	// The records after read and up to end are still to be read.
	read, end uint64
	// candidate is from the previous step, so the store's hooks have seen its records by now.
	candidate bookmark
	dropped   int64 // the observer's count when the reading began
	domains   domains
}

// Open reads the bookmark, and returns the leader's part. The error is the store's.
func Open(o Options) (view.Part, error) {
	saved, err := o.Store.State(space)
	if err != nil {
		return view.Part{}, fmt.Errorf("reading where the node's work had got to: %w", err)
	}
	r := &resumer{Options: o}
	if json.Unmarshal(saved[bookmarkKey], &r.bookmark) != nil {
		r.bookmark = bookmark{}
	}
	r.bookmark.Record = min(r.bookmark.Record, o.Store.Stats().LastSeq)
	r.candidate = r.bookmark
	r.rewind()
	job := view.Job{Failure: "cannot take up or save the node's outstanding work yet", Step: view.Every(stepEvery, r.step)}
	return view.Part{Jobs: []view.Job{job}}, nil
}

// rewind has everything after the bookmark done again.
func (r *resumer) rewind() {
	r.Issuers.RepeatAfter(r.bookmark.Check)
	r.read, r.end = r.bookmark.Record, r.Store.Stats().LastSeq
	r.dropped = r.Observer.Stats().Dropped
	r.domains = domains{keys: r.Keys, observer: r.Observer, began: time.Now(), seen: map[string]bool{}}
}

func (r *resumer) step(ctx context.Context) error {
	for r.read < r.end {
		if err := r.readPage(ctx); err != nil {
			return err
		}
		r.domains.lookUpNew(ctx)
	}
	r.domains.retrySilent(ctx)
	return r.moveBookmark(ctx)
}

// readPage asks for the work of the next records. It does not parse claims, which are most of them.
func (r *resumer) readPage(ctx context.Context) error {
	limit := int(min(pageRecords, r.end-r.read))
	records, last, err := r.Store.Follow(ctx, r.read, limit, func(kind protocol.Kind, domain []byte) bool {
		if kind == protocol.KindClaim {
			r.domains.add(strings.ToLower(string(domain)))
		}
		return causesWork[kind]
	})
	if err != nil {
		return err
	}
	for i := range records {
		if err := r.redo(ctx, &records[i]); err != nil && !store.RecordDamaged(err) {
			return err
		}
	}
	r.read = last
	return nil
}

// causesWork has the kinds that redo needs.
var causesWork = map[protocol.Kind]bool{
	protocol.KindObservation: true, protocol.KindKeySuccession: true, protocol.KindKeyCompromise: true,
	protocol.KindErasureRequest: true, protocol.KindIssuer: true, protocol.KindPredecessor: true,
	protocol.KindDomainChange: true,
}

func (r *resumer) redo(ctx context.Context, held *store.Record) error {
	record, _ := protocol.ParseRecord(held.Kind, held.Raw) // it was parsed when it arrived
	switch record := record.(type) {
	case *protocol.KeySuccession:
		r.domains.add(record.Domain)
	case *protocol.KeyCompromise:
		r.domains.add(record.Domain)
	case *protocol.ErasureRequest:
		r.domains.add(record.Domain)
	case *protocol.Issuer:
		return r.checkIssuer(ctx, record)
	case *protocol.Observation:
		r.Issuers.Learned(record)
		return r.compareNotes(ctx, record)
	case *protocol.Predecessor, *protocol.DomainChange:
		r.Issuers.Learned(record)
	}
	return nil
}

// checkIssuer has an issuer's domain checked if the saved check is older than its latest record.
func (r *resumer) checkIssuer(ctx context.Context, record *protocol.Issuer) error {
	latest, _, err := r.Store.Issuer(ctx, record.ID)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	r.Issuers.Learned(latest)
	if record.Domain != latest.Domain && slices.Contains(r.Issuers.Holders(record.Domain), record.ID) {
		r.domains.add(record.Domain) // no check leads to a domain that the issuer has left
	}
	return nil
}

// compareNotes looks at a domain again if another node has logged news about it, because this node may
// have seen the same. A stranger's log cannot make the node observe a domain that it does not know.
func (r *resumer) compareNotes(ctx context.Context, o *protocol.Observation) error {
	if o.Observer == r.Node || r.domains.seen[o.Domain] {
		return nil
	}
	return r.Store.Observed(ctx, o.Domain, "", []string{r.Node}, func(*protocol.Observation) bool {
		r.domains.add(o.Domain)
		return false
	})
}

// moveBookmark saves the bookmark if no work is outstanding. A check of an issuer's domain makes work
// for the observer, so the directory is asked first.
func (r *resumer) moveBookmark(ctx context.Context) error {
	done := r.candidate
	checked, checksDone := r.Issuers.Progress()
	r.candidate = bookmark{Record: r.Store.Stats().LastSeq, Check: checked}
	idle := checksDone && r.Observer.Idle() && len(r.domains.silent) == 0
	if done == r.bookmark || !idle {
		return nil
	}
	if r.Observer.Stats().Dropped != r.dropped {
		r.rewind()
		return nil
	}
	// A stop also leaves the others idle, but without their work being done.
	if err := cmp.Or(ctx.Err(), r.Save(ctx)); err != nil {
		return err
	}
	value, err := json.Marshal(done)
	if err != nil {
		return err
	}
	if err := r.Store.PutState(ctx, space, bookmarkKey, value); err != nil {
		return err
	}
	r.bookmark = done
	return nil
}
