package federation_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/media/keypoint"
	"mirnode/iscc"
	"mirnode/protocol"
)

// attachDetail publishes and returns a detail code whose cells all have one value.
func (i *crowdIssuer) attachDetail(id string, cell byte) []byte {
	i.w.t.Helper()
	p := protocol.DetailCodePayload{
		AssertionID: id, IssuerID: i.id, Time: time.Now(),
		Code: append([]byte{40, 30, 0x84, 0x9a, 20, 20}, bytes.Repeat([]byte{cell}, 40*30)...),
	}
	_, err := i.home.AddContentCode(i.w.t.Context(), id, i.signed(p.Encode()))
	i.w.Must(err)
	return p.Code
}

// attachKeypoints adds random keypoints to a denial, and returns the words that a reader would send.
func (i *crowdIssuer) attachKeypoints(id string, seed uint64) string {
	i.w.t.Helper()
	p := protocol.AttachmentPayload{
		AssertionID: id, AssertionType: protocol.NotIssuedBy, IssuerID: i.id, Time: time.Now(),
		Name: keypoint.Attachment, Data: []byte{0x80, 0},
	}
	random, words := rand.New(rand.NewPCG(seed, 0)), make([]uint64, 12)
	for n := range words {
		words[n] = random.Uint64()
		p.Data = append(binary.BigEndian.AppendUint64(p.Data, words[n]), 1, 2, 60)
	}
	_, err := i.home.AddContentCode(i.w.t.Context(), id, i.signed(p.Encode()))
	i.w.Must(err)
	return keypoint.FormatWords(words)
}

// awaitCandidates waits until the second node offers so many candidates for some words.
func (w *world) awaitCandidates(words string, want int) {
	w.t.Helper()
	codes := client.Codes{Code: looksOf(fileOf(w, "collage")).String(), Keypoints: words}
	w.Await("the keypoints are searched", func(ctx context.Context) error {
		found, err := w.Client(1).LookUpAlike(ctx, codes, client.Filter{}, "")
		if err == nil && len(found.Candidates) != want {
			return fmt.Errorf("got %d candidates, want %d", len(found.Candidates), want)
		}
		return err
	})
}

// awaitDetail waits until a node's search for a content code gives a match with a detail code.
func (w *world) awaitDetail(node int, looks iscc.Code, want []byte) {
	w.t.Helper()
	w.Await(w.Node(node).Name+" has the detail code", func(ctx context.Context) error {
		found, err := w.Client(node).LookUpSimilar(ctx, looks.String())
		if err == nil && !slices.ContainsFunc(found.Matches, func(m client.Match) bool {
			record, err := protocol.ParseDetailCode([]byte(m.Detail))
			return err == nil && bytes.Equal(record.Code, want)
		}) {
			return fmt.Errorf("none of %d matches has it", len(found.Matches))
		}
		return err
	})
}

// detailsHeld returns how many detail codes of an assertion a node holds.
func (w *world) detailsHeld(node int, id string) int {
	w.t.Helper()
	page, err := w.Client(node).Declarations(w.t.Context(), protocol.KindDetailCode, id, "")
	w.Must(err)
	return len(page.Declarations)
}

func theHomeAttachesADetailCode(w *world) {
	news, fake := w.newNewsroom("almanac.test"), fileOf(w, "fake")
	denial := news.deny(fake, looksOf(fake))
	genuine := news.attachDetail(denial, 1)
	news.withAnotherKey().attachDetail(denial, 2)
	for node := range 2 {
		w.Await("both detail codes are held", func(context.Context) error {
			if held := w.detailsHeld(node, denial); held != 2 {
				return fmt.Errorf("node %d holds %d", node, held)
			}
			return nil
		})
		w.awaitDetail(node, looksOf(fake), genuine)
	}
}

// reword supersedes a denial by one with another context, and returns the successor's ID.
func (i *crowdIssuer) reword(id string, file [32]byte, text string) string {
	i.w.t.Helper()
	now := time.Now().UTC().Format("2006-01-02T15:04:05.000Z")
	ending := protocol.RevocationPayload{Action: protocol.ActionSupersede, AssertionID: id, IssuerID: i.id, Timestamp: now}
	successor := protocol.AssertionPayload{
		Artifact: file, Type: protocol.NotIssuedBy, IssuerID: i.id, Timestamp: now, Context: text, Supersedes: id,
	}
	written, err := i.home.SupersedeAssertion(i.w.t.Context(), id, i.signed(ending.Encode()),
		client.NewAssertion{Signed: i.signed(successor.Encode())})
	i.w.Must(err)
	i.w.Await("the second node has the successor", func(ctx context.Context) error {
		_, err := i.w.Client(1).Assertion(ctx, written.Assertion.ID)
		return err
	})
	return written.Assertion.ID
}

func aSuccessorInheritsTheDetailCode(w *world) {
	news, fake := w.newNewsroom("bulletin.test"), fileOf(w, "fake")
	denial := news.deny(fake, looksOf(fake))
	genuine := news.attachDetail(denial, 1)
	home := news.withAnotherKey()
	home.attachDetail(denial, 2) // the home's code does not count for a successor either
	ownWords, homesWords := news.attachKeypoints(denial, 1), home.attachKeypoints(denial, 2)
	for _, text := range []string{"This is a fake.", "This is a fake, and the police know."} {
		denial = news.reword(denial, fake, text)
		w.awaitDetail(1, looksOf(fake), genuine)
		w.awaitCandidates(ownWords, 1)
		w.awaitCandidates(homesWords, 0)
	}
	w.awaitDetail(1, looksOf(fake), news.attachDetail(denial, 3))
}
