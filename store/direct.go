package store

import (
	"bytes"
	"cmp"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/indexkey"
)

// This file applies direct revocations, which any node may have logged.

// DirectJudge decides which direct revocations count. Its methods are called as Options.MayEnd is.
type DirectJudge interface {
	// Judge decides about a revocation that the store holds, given its entries and when it arrived here.
	Judge(a *AssertionState, r *protocol.DirectRevocation, positions []LogPosition, arrived time.Time) DirectVerdict
	// Undecided reports whether the quarantine has a revocation of an active assertion that may be valid.
	Undecided(a *AssertionState) bool
}

// DirectVerdict is the decision about a direct revocation. At most one of its flags is set. Without any,
// the revocation is passed over.
type DirectVerdict struct {
	Counts    bool // it ends the assertion
	Reported  bool // it does not, but answers show it
	Undecided bool // it may have been logged before its key ended

	BelievedAt time.Time // when it was logged
	DatedBy    string    // the domain of the only node whose log lets it count, or ""
}

// judgedDirect is a direct revocation with its verdict. The zero value stands for none.
type judgedDirect struct {
	*protocol.DirectRevocation
	verdict DirectVerdict
}

// first returns the one of two revocations that was signed first. Several logs have each, so that is the
// only order which is the same at every node.
func (d judgedDirect) first(other judgedDirect) judgedDirect {
	if d.DirectRevocation != nil && cmp.Or(d.Time.Compare(other.Time), bytes.Compare(d.Raw(), other.Raw())) < 0 {
		return d
	}
	return other
}

func (d judgedDirect) state() *RevocationState {
	if d.DirectRevocation == nil {
		return nil
	}
	return &RevocationState{
		Raw: d.Raw(), At: d.Time.Truncate(time.Millisecond), Action: d.Action, RecordHash: d.RecordHash(),
		KeyFingerprint: []byte(d.KeyFingerprint), Direct: true,
		BelievedAt: d.verdict.BelievedAt, DatedBy: d.verdict.DatedBy,
	}
}

// directs has the first direct revocation of an assertion that counts, and the first that is reported.
type directs struct{ counting, reported judgedDirect }

// addDirect judges a direct revocation, if it is about the assertion that is loaded.
func (r *reader) addDirect(found *directs, held *envelope.Decoded) error {
	direct, err := protocol.ParseDirectRevocation(bytes.Clone(held.Raw))
	if err != nil {
		return r.store.db.Corrupt(held.Seq, err)
	}
	if direct.AssertionHash() != r.record.IDHash || direct.AssertedBy != string(r.facts.Issuer) {
		return nil
	}
	judged := judgedDirect{direct, DirectVerdict{Counts: true, BelievedAt: direct.Time}}
	if judge := r.store.options.Direct; judge != nil {
		arrived := held.IngestedAt // complete replaces it by the time in the local log
		if err := r.store.complete(held, r.db); err != nil {
			return err
		}
		judged.verdict = judge.Judge(&r.state, direct, held.Positions, arrived)
	}
	switch {
	case judged.verdict.Counts:
		found.counting = found.counting.first(judged)
	case judged.verdict.Reported:
		found.reported = found.reported.first(judged)
	case judged.verdict.Undecided:
		r.state.Undecided = true
	}
	return nil
}

// noteUndecided completes Undecided, once the revocations of the assertion that is loaded are known.
func (r *reader) noteUndecided() {
	if judge := r.store.options.Direct; judge != nil {
		r.state.Undecided = r.state.Revocation == nil && (r.state.Undecided || judge.Undecided(&r.state))
	}
}

// applyDirects adds its direct revocations to the assertion that is loaded. If the issuer has moved, the
// successor has the issuer's new ID.
func (r *reader) applyDirects(found directs) error {
	r.state.direct = found.counting.state()
	r.state.reportedDirect = found.reported.state()
	direct := found.counting.DirectRevocation
	if direct == nil || direct.Action != protocol.ActionSupersede || direct.IssuerID == direct.AssertedBy {
		return nil
	}
	r.state.SupersededBy = nil
	var succeeded envelope.Order
	r.indexKeys.Start(indexkey.Key{IndexKey: r.store.indexKeys.AmendedBy(&r.record.IDHash, []byte(direct.IssuerID))}, false)
	for range maxEndings {
		e, found := r.indexKeys.Next()
		if !found {
			break
		}
		if err := r.at(e.At.Seq(), &r.other); err != nil {
			return err
		}
		other := &r.other
		if other.Erased || other.Kind != protocol.KindAssertion {
			continue
		}
		var f envelope.AssertionFacts
		if err := f.Read(other); err != nil {
			return r.store.db.Corrupt(other.Seq, err)
		}
		if f.Supersedes == r.record.IDHash && string(f.Issuer) == direct.IssuerID && f.Artifact == r.facts.Artifact &&
			(r.state.SupersededBy == nil || other.Order().Before(succeeded)) {
			succeeded, r.successor, r.state.SupersededBy = other.Order(), other.IDHash, &r.successor
		}
	}
	return nil
}
