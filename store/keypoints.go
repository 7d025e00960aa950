package store

import (
	"context"
	"slices"
	"sync"

	"mirnode/internal/format/keypoint"
	"mirnode/protocol"
)

// indexedTerms select the keypoints of the statements that warn: denials, disputes and labels. The
// keypoints of an archive are read only when a content code has led to their picture.
var indexedTerms = [...]string{"keypoints:not_issued_by", "keypoints:dispute", "keypoints:method", "keypoints:intent"}

// keypointIndex is built from the attachments. Each search first adds those that came since the last.
type keypointIndex struct {
	sync.RWMutex // guards index
	index        keypoint.Index[keypointLabel]

	reading sync.Mutex                // is held while a page is added, and guards upTo
	upTo    [len(indexedTerms)]uint64 // for each term, the sequence up to which the index is complete
}

type keypointLabel struct {
	seq       uint64
	assertion [32]byte
	issuer    [len("issuer_") + 32]byte
}

// NearKeypoints is an attachment whose picture may share a part with a reader's.
type NearKeypoints struct {
	Seq       uint64   // of the attachment; see Record.Seq
	Assertion [32]byte // the hash in the ID of its assertion
	Issuer    string
	Score     int // higher is better, from 4 to 576
}

// SearchKeypoints returns the attachments of denials, disputes and labels in which several keypoints
// have a word near one of these. It reads only the index, so the caller must check that each is still
// held and counts. One that was mended may come twice.
func (s *Store) SearchKeypoints(ctx context.Context, words []uint64) (found []NearKeypoints, _ error) {
	if err := s.catchUpKeypoints(ctx); err != nil {
		return nil, err
	}
	x := &s.codes.keypoints
	x.RLock()
	defer x.RUnlock()
	if s.stopping() { // Close may have emptied the index, and finding nothing would be a wrong answer
		return nil, ErrClosed
	}
	x.index.Search(words, func(label keypointLabel, score int) {
		found = append(found, NearKeypoints{label.seq, label.assertion, string(label.issuer[:]), score})
	})
	return found, nil
}

// catchUpKeypoints adds the attachments that the index lacks. It works a page at a time, so that
// neither Close nor a search whose context has ended has to wait for all of them.
func (s *Store) catchUpKeypoints(ctx context.Context) (err error) {
	last := s.counts.lastSeq.Load()
	for term := range indexedTerms {
		for done := false; !done; {
			if done, err = s.addKeypoints(ctx, term, last); err != nil {
				return err
			}
		}
	}
	return nil
}

// addKeypoints adds the next page of one term, and reports whether that has reached the sequence last.
func (s *Store) addKeypoints(ctx context.Context, term int, last uint64) (done bool, _ error) {
	x := &s.codes.keypoints
	x.reading.Lock()
	defer x.reading.Unlock()
	if x.upTo[term] >= last {
		return true, nil
	}
	page, err := s.Declarations(ctx, protocol.KindAttachment, indexedTerms[term], x.upTo[term], MaxLimit)
	if err != nil {
		return false, err
	}
	if len(page) == 0 {
		x.upTo[term] = last
		return true, nil
	}
	x.Lock()
	defer x.Unlock()
	if s.stopping() {
		return false, ErrClosed
	}
	for _, d := range page {
		x.add(d.Seq, d.Declaration)
		x.upTo[term] = d.Seq
	}
	x.index.Arrange()
	return false, nil
}

// add adds an attachment. Another home may have logged malformed keypoints, which are left out.
func (x *keypointIndex) add(seq uint64, d protocol.Declaration) {
	a, _ := d.(*protocol.Attachment)
	if set, err := keypoint.Parse(a.Data); err == nil {
		label := keypointLabel{seq: seq, assertion: a.AssertionHash()}
		copy(label.issuer[:], a.IssuerID)
		x.index.Add(label, set)
	}
}

// addMended adds a declaration that is being mended, since the index may have gone past it.
func (x *keypointIndex) addMended(seq uint64, d protocol.Declaration) {
	isIndexed := func(term string) bool { return slices.Contains(indexedTerms[:], term) }
	if d.Kind() == protocol.KindAttachment && slices.ContainsFunc(d.Terms(), isIndexed) {
		x.Lock()
		defer x.Unlock()
		x.add(seq, d)
	}
}

func (x *keypointIndex) close() {
	x.Lock()
	defer x.Unlock()
	x.index.Clear()
}
