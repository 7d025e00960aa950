package api_test

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/keypoint"
)

// keypoints returns what a signer publishes and what a reader sends for one imaginary picture.
func keypoints(seed uint64) (signed, asked string) {
	random := rand.New(rand.NewPCG(seed, 0))
	data, words := []byte{0x80, 0}, make([]uint64, 12)
	for i := range words {
		words[i] = random.Uint64()
		data = append(binary.BigEndian.AppendUint64(data, words[i]), 1, 2, 60)
	}
	return base64.RawURLEncoding.EncodeToString(data), keypoint.FormatWords(words)
}

func (p *publisher) attaches(t *testing.T, id, kind, name, data string, status int, want string) {
	t.Helper()
	expect(t, p.post(t, "/assertions/"+id+"/content-code", encoded(p.signed(object{
		"version": 1, "assertionId": id, "assertionType": kind, "attachment": name, "data": data, "issuerId": p.id,
		"timestamp": p.f.clock.Now().UTC().Format("2006-01-02T15:04:05.000Z"),
	}))), status, want)
}

// details adds a detail code and keypoints to an assertion, and returns its ID.
func (p *publisher) details(t *testing.T, id, kind string, seed uint64) string {
	t.Helper()
	expect(t, p.post(t, "/assertions/"+id+"/content-code", p.detailOf(id, detailCode(0))), 200, `"receipt"`)
	signed, _ := keypoints(seed)
	p.attaches(t, id, kind, "keypoints", signed, 200, `"receipt"`)
	return id
}

// candidates searches with keypoints, and returns the answer and an assertion's ID for each candidate.
func (f *fixture) candidates(t *testing.T, seed uint64) (found client.Similar, ids []string) {
	t.Helper()
	_, asked := keypoints(seed)
	answer := f.post(t, "/assertions/similar", encoded(object{"code": imageCode, "keypoints": asked}))
	expect(t, answer, 200, `"keypoints":12`)
	if err := json.Unmarshal(answer.Body.Bytes(), &found); err != nil {
		t.Fatal(err)
	}
	for _, m := range found.Candidates {
		ids = append(ids, m.Assertions[0].ID)
	}
	return found, ids
}

func TestAttachmentsAreNamedAndBounded(t *testing.T) {
	f := newFixture(t)
	news, other := f.publisher(t, "News"), f.publisher(t, "Other")
	const kind = "ISSUED_BY"
	id := news.asserts(t, kind, news.newFile())
	other.attaches(t, id, kind, "note", "AQID", 403, "belongs to another issuer")
	news.attaches(t, id, "DISPUTE", "note", "AQID", 400, "assertionType is not ISSUED_BY")
	news.attaches(t, id, kind, "Note", "AQID", 400, "not a name")
	news.attaches(t, id, kind, "note", strings.Repeat("A", 2732), 400, "1 to 2048 bytes")
	news.attaches(t, id, kind, "keypoints", "AQID", 400, "not 12 to 48 keypoints")
	largest := strings.Repeat("A", 2731)
	for i := range 16 {
		news.attaches(t, id, kind, fmt.Sprint("note-", i), largest, 200, `"receipt"`)
	}
	news.attaches(t, id, kind, "note-3", largest, 200, `"duplicate":true`)
	news.attaches(t, id, kind, "note", "AQID", 400, "already has 16 attachments")
	expect(t, f.post(t, "/assertions/similar", encoded(object{"code": imageCode, "keypoints": "AQID"})), 400, "128 words")
}

func TestAVideosMatchHasTheAttachmentsInForce(t *testing.T) {
	f := newFixture(t)
	news, frames := f.publisher(t, "News"), frameCodes(8)
	target, body := news.newFrames(t, frames)
	expect(t, news.post(t, target, body), 200, `"receipt"`)
	search := func(codes object) client.Match {
		t.Helper()
		var found client.Similar
		answer := f.post(t, "/assertions/similar", encoded(codes))
		if err := json.Unmarshal(answer.Body.Bytes(), &found); err != nil || len(found.Matches) != 1 {
			t.Fatalf("the search gave %s, want one match", answer.Body)
		}
		return found.Matches[0]
	}
	const kind = "NOT_ISSUED_BY"
	video := object{"frames": frames}
	first := search(video)
	id := first.Assertions[0].ID
	for _, part := range [][2]string{{"note.1", "AQ"}, {"note.0", "Ag"}, {"note.0", "Aw"}} {
		news.attaches(t, id, kind, part[0], part[1], 200, `"receipt"`)
	}
	successor := news.signed(news.payload(kind, first.ArtifactHash, "supersedes", id),
		"revocation", news.revocation(id, "SUPERSEDE"))
	expect(t, news.post(t, "/assertions/"+id+"/supersede", encoded(successor)), 201, `"receipt"`)
	news.attaches(t, search(video).Assertions[0].ID, kind, "note.1", "BA", 200, `"receipt"`)

	records := search(video).Attachments
	if got := fmt.Sprint(attachment.Read(records, "note")); got != "[[3] [4]]" || len(records) != 2 {
		t.Errorf("the match has %d attachments with %s, want the inherited [3] and the new [4]", len(records), got)
	}
	if got := search(object{"code": frames[0]}).Attachments; got != nil {
		t.Errorf("the search for a still gave the attachments %v, want none", got)
	}
}

func TestKeypointsFindOnlyWarningsThatAreInForce(t *testing.T) {
	f := newFixture(t, withholds)
	news := f.publisher(t, "News")
	news.details(t, news.asserts(t, "ISSUED_BY", news.newFile()), "ISSUED_BY", 1)
	denial := news.details(t, news.asserts(t, "NOT_ISSUED_BY", news.newFile()), "NOT_ISSUED_BY", 1)
	wantFound := func(when string, seed uint64, want ...string) {
		t.Helper()
		if found, got := f.candidates(t, seed); !slices.Equal(got, want) || len(found.Matches)+len(found.Positions) > 0 {
			t.Errorf("%s, the search gave %+v, want only the candidates %v", when, found, want)
		}
	}
	wantFound("at first", 1, denial)
	wantFound("for another picture", 2)

	news.details(t, denial, "NOT_ISSUED_BY", 2)
	wantFound("for replaced keypoints", 1)
	f.withhold(t, denial, "text", false)
	wantFound("while the denial is withheld", 2)
	if signed, _ := keypoints(2); strings.Contains(f.allRecords(t).Body.String(), signed) {
		t.Error("the log serves the keypoints of a withheld denial")
	}
	f.lift(t, denial)
	wantFound("for the new keypoints", 2, denial)
	news.revokes(t, denial, "a mistake")
	wantFound("after the revocation", 2)
}

func TestCopiedKeypointsDoNotDisplaceADomainsDenial(t *testing.T) {
	f := newFixture(t)
	const kind = "NOT_ISSUED_BY"
	for _, forger := range []*publisher{f.publisher(t, "Nobody"), f.newsroom(t, "Forger", "forger.example")} {
		for range 11 {
			forger.details(t, forger.asserts(t, kind, forger.newFile()), kind, 1)
		}
	}
	news := f.newsroom(t, "News", "news.example")
	denial := news.details(t, news.asserts(t, kind, news.newFile()), kind, 1)
	if _, got := f.candidates(t, 1); len(got) != 10 || got[1] != denial {
		t.Errorf("the candidates are %v, want ten, with %s in second place", got, denial)
	}
}

func TestEachCardOfALongSeriesIsOfferedForComparison(t *testing.T) {
	f := newFixture(t)
	news := f.newsroom(t, "News", "news.example")
	var cards []string
	for day := range uint64(43) {
		cards = append(cards, news.details(t, news.pictures(t, "ISSUED_BY", imageCode), "ISSUED_BY", day))
	}
	for _, day := range []uint64{20, 41} {
		found, got := f.candidates(t, day)
		listed := slices.ContainsFunc(found.Matches, func(m client.Match) bool { return m.Assertions[0].ID == cards[day] })
		if len(got) != 30 || got[0] != cards[day] && !listed {
			t.Errorf("the candidates for day %d are %v, want 30 that begin with %s", day, got, cards[day])
		}
		if more := found.Matches[0].More; more != 3 {
			t.Errorf("the search for day %d says that %d cards are left out, want 3", day, more)
		}
	}
}
