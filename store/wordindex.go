package store

import (
	"context"
	"slices"
	"strings"
	"sync"

	"mirnode/internal/base/mapped"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/media/sound"
	"mirnode/protocol"
)

// wordIndex finds the attachments of one family by their words. It has those of the statements that warn:
// denials, disputes and labels. The attachments of an archive are read only when a content code has led
// to their file. Each search first adds the attachments that came since the last.
type wordIndex struct {
	sync.RWMutex // guards index
	index        familyIndex
	terms        []string // select the attachments

	reading sync.Mutex // is held while a page is added, and guards upTo
	upTo    []uint64   // for each term, the sequence up to which the index is complete
}

// familyIndex knows the format and the scores of one family of attachments.
type familyIndex interface {
	// addData leaves out malformed data, which another home may have logged.
	addData(label wordLabel, data []byte)
	Search(words []uint64, found func(label wordLabel, score int))
	KeepIn(folder *mapped.Folder)
	Arrange()
	Clear()
}

type keypointIndex struct{ keypoint.Index[wordLabel] }

func (x *keypointIndex) addData(label wordLabel, data []byte) {
	if set, err := keypoint.Parse(data); err == nil {
		x.Add(label, set)
	}
}

type soundIndex struct{ sound.Index[wordLabel] }

func (x *soundIndex) addData(label wordLabel, data []byte) {
	if part, err := sound.ParsePart(data); err == nil {
		x.Add(label, part)
	}
}

func (x *codeIndex) openWords(folder *mapped.Folder) {
	x.keypoints.open(new(keypointIndex), folder, keypoint.Attachment)
	var parts []string
	for number := range sound.MostParts {
		parts = append(parts, attachment.Name(sound.Attachment, number))
	}
	x.sound.open(new(soundIndex), folder, parts...)
}

func (x *wordIndex) open(index familyIndex, folder *mapped.Folder, names ...string) {
	x.index = index
	x.index.KeepIn(folder)
	for _, name := range names {
		for _, kind := range attachment.SearchedTypes() {
			x.terms = append(x.terms, name+":"+strings.ToLower(string(kind)))
		}
	}
	x.upTo = make([]uint64, len(x.terms))
}

type wordLabel struct {
	seq       uint64
	assertion [32]byte
	issuer    [len("issuer_") + 32]byte
}

// NearKeypoints is an attachment whose picture or sound may share a part with a reader's.
type NearKeypoints struct {
	Seq       uint64   // of the attachment; see Record.Seq
	Assertion [32]byte // the hash in the ID of its assertion
	Issuer    string
	Score     int // higher is better, from 1 to 576
}

// SearchKeypoints returns the attachments of denials, disputes and labels in which several keypoints
// have a word near one of these. It reads only the index, so the caller must check that each is still
// held and counts. One that was mended may come twice.
func (s *Store) SearchKeypoints(ctx context.Context, words []uint64) (found []NearKeypoints, _ error) {
	return s.searchWords(ctx, &s.codes.keypoints, words)
}

// SearchSound returns the parts of the sound codes of denials, disputes and labels that have a mark near
// one of these. As with [Store.SearchKeypoints], the caller must check that each is held and counts.
func (s *Store) SearchSound(ctx context.Context, marks []uint64) ([]NearKeypoints, error) {
	return s.searchWords(ctx, &s.codes.sound, marks)
}

func (s *Store) searchWords(ctx context.Context, x *wordIndex, words []uint64) (found []NearKeypoints, _ error) {
	if err := s.catchUpWords(ctx, x); err != nil {
		return nil, err
	}
	x.RLock()
	defer x.RUnlock()
	if s.stopping() { // Close may have emptied the index, and finding nothing would be a wrong answer
		return nil, ErrClosed
	}
	x.index.Search(words, func(label wordLabel, score int) {
		found = append(found, NearKeypoints{label.seq, label.assertion, string(label.issuer[:]), score})
	})
	return found, nil
}

// catchUpWords adds the attachments that the index lacks. It works a page at a time, so that
// neither Close nor a search whose context has ended has to wait for all of them.
func (s *Store) catchUpWords(ctx context.Context, x *wordIndex) (err error) {
	last := s.counts.lastSeq.Load()
	for term := range x.terms {
		for done := false; !done; {
			if done, err = s.addWords(ctx, x, term, last); err != nil {
				return err
			}
		}
	}
	return nil
}

// addWords adds the next page of one term, and reports whether that has reached the sequence last.
func (s *Store) addWords(ctx context.Context, x *wordIndex, term int, last uint64) (done bool, _ error) {
	x.reading.Lock()
	defer x.reading.Unlock()
	if x.upTo[term] >= last {
		return true, nil
	}
	page, err := s.Declarations(ctx, protocol.KindAttachment, x.terms[term], x.upTo[term], MaxLimit)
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

func (x *wordIndex) add(seq uint64, d protocol.Declaration) {
	a, _ := d.(*protocol.Attachment)
	label := wordLabel{seq: seq, assertion: a.AssertionHash()}
	copy(label.issuer[:], a.IssuerID)
	x.index.addData(label, a.Data)
}

// addMended adds a declaration that is being mended, since the index may have gone past it.
func (x *wordIndex) addMended(seq uint64, d protocol.Declaration) {
	isIndexed := func(term string) bool { return slices.Contains(x.terms, term) }
	if d.Kind() == protocol.KindAttachment && slices.ContainsFunc(d.Terms(), isIndexed) {
		x.Lock()
		defer x.Unlock()
		x.add(seq, d)
	}
}

func (x *wordIndex) close() {
	x.Lock()
	defer x.Unlock()
	x.index.Clear()
}
