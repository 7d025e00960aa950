package cluster

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/signing"
	"mirnode/internal/stage/demopictures"
	"mirnode/iscc"
	"mirnode/protocol"
)

// The demo's pictures, by their paths in the cluster's folder. Every node's front page offers those
// in examplesFolder, with their names as captions.
const (
	examplesFolder  = "examples"
	originalFile    = examplesFolder + "/1-original-photo.jpg"
	forwardedFile   = examplesFolder + "/2-forwarded-fake.jpg"
	recaptionedFile = examplesFolder + "/3-recaptioned-photo.jpg"
	fakeFile        = "fake.jpg"

	pictureType = "image/jpeg"
)

// signedPicture is a picture about which the demo's issuer has an active assertion.
type signedPicture struct {
	hash      [32]byte
	code      iscc.Code
	assertion string // its ID
	kind      protocol.AssertionType
}

func (d *demo) picturePath(name string) string { return filepath.Join(d.state.Dir, name) }

// drawnPicture is a picture that the demo's issuer is going to sign.
type drawnPicture struct {
	name  string // its path in the cluster's folder
	plan  signing.Plan
	codes signing.Codes // by which copies of it are found and compared
	whole iscc.Code     // of the whole picture
}

// drawExamples writes the pictures and videos into the cluster's folder, and makes their codes. That
// is half of the demo's work, so the three subjects are drawn side by side.
func (d *demo) drawExamples(ctx context.Context) (fake, photo drawnPicture, _ error) {
	if err := os.MkdirAll(d.picturePath(examplesFolder), 0o700); err != nil {
		return fake, photo, err
	}
	var failed [3]error
	var all sync.WaitGroup
	all.Go(func() {
		fake, failed[0] = d.drawPicture(ctx, demopictures.Fake, fakeFile, forwardedFile, protocol.NotIssuedBy)
	})
	all.Go(func() {
		photo, failed[1] = d.drawPicture(ctx, demopictures.Photo, originalFile, recaptionedFile, protocol.IssuedBy)
	})
	all.Go(func() { d.clip, failed[2] = d.drawClip() })
	all.Wait()
	return fake, photo, errors.Join(failed[:]...)
}

// drawPicture writes a picture and a copy of it, and makes the codes for a statement about the first.
func (d *demo) drawPicture(
	ctx context.Context, draw func() (original, copied []byte), name, copyName string, kind protocol.AssertionType,
) (picture drawnPicture, err error) {
	original, copied := draw()
	for path, content := range map[string][]byte{name: original, copyName: copied} {
		if err := atomicfile.WriteFile(d.picturePath(path), content, 0o600); err != nil {
			return picture, err
		}
	}
	picture = drawnPicture{
		name: name, plan: signing.Plan{MediaType: pictureType, Type: kind, Consent: demoConsent},
		codes: signing.Codes{},
	}
	file := scan.NewFile(d.picturePath(name), pictureType)
	for _, family := range picture.plan.Wanted() {
		if err := picture.codes.Make(ctx, file, family); err != nil {
			return picture, err
		}
	}
	picture.whole, err = file.Code(ctx)
	return picture, err
}

// signPicture makes an assertion about a picture, and publishes the picture's codes.
func (d *demo) signPicture(
	ctx context.Context, issuer demoPublisher, drawn drawnPicture, text string,
) (signedPicture, error) {
	picture, err := d.assert(ctx, issuer, drawn.name, pictureType, drawn.plan.Type, text)
	if err != nil {
		return picture, err
	}
	picture.code = drawn.whole
	return picture, d.addCodes(ctx, issuer, picture, drawn.plan, drawn.codes)
}

// assert makes an assertion about a file, unless an earlier run has made it. The result has no code.
func (d *demo) assert(
	ctx context.Context, issuer demoPublisher, name, mediaType string, kind protocol.AssertionType, text string,
) (picture signedPicture, err error) {
	content, err := os.ReadFile(d.picturePath(name))
	if err != nil {
		return picture, err
	}
	picture.hash = sha256.Sum256(content)
	picture.kind = kind
	known, err := d.at(d.node).LookUp(ctx, hex.EncodeToString(picture.hash[:]), "")
	if err != nil {
		return picture, err
	}
	earlier := slices.IndexFunc(known.Assertions, func(a client.Assertion) bool {
		return a.Issuer.ID == issuer.ID && a.Type == kind && !a.Revoked
	})
	if earlier >= 0 {
		picture.assertion = known.Assertions[earlier].ID
		d.line("on record", picture.assertion)
	} else {
		payload := protocol.AssertionPayload{
			Artifact: picture.hash, Type: kind, IssuerID: issuer.ID, Context: text, MimeType: mediaType,
			Timestamp: time.Now().UTC().Format(cli.AnswerTime),
		}
		written, err := d.home(issuer).Assert(ctx, client.NewAssertion{Signed: d.sign(payload.Encode())})
		if err != nil {
			return picture, err
		}
		picture.assertion = written.Assertion.ID
		d.line(cli.StatusText(http.StatusCreated), picture.assertion)
	}
	return picture, nil
}

// demoConsent publishes everything, because the demo's files are public.
var demoConsent = signing.Consent{Copies: true, Detail: true, Recordings: true}

// addCodes sends all records of a plan. The home does not log those of an earlier run again.
func (d *demo) addCodes(
	ctx context.Context, issuer demoPublisher, file signedPicture, plan signing.Plan, codes signing.Codes,
) error {
	statement := signing.Statement{
		ID: file.assertion, Issuer: issuer.ID, Hash: hex.EncodeToString(file.hash[:]), Type: file.kind,
	}
	for _, family := range plan.Wanted() {
		for _, record := range plan.Missing(codes, family) {
			payload, _, err := record.Payload(statement, time.Now(), nil)
			if err != nil {
				return err
			}
			if _, err := d.home(issuer).AddContentCode(ctx, file.assertion, d.sign(payload)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *demo) sign(payload []byte) client.Signed {
	return client.Signed{Payload: string(payload), Signature: ed25519.Sign(d.key, payload)}
}

// awaitCodes waits until the reader's node can find and compare copies of a picture.
func (d *demo) awaitCodes(ctx context.Context, picture signedPicture) error {
	node := d.readerNode()
	return d.await(ctx, node.Domain+" does not find copies of a picture", func(ctx context.Context) (bool, error) {
		found, err := d.at(node).LookUpSimilar(ctx, picture.code.String())
		if err != nil {
			return false, err
		}
		return slices.ContainsFunc(found.Matches, func(m client.Match) bool {
			return m.ArtifactHash == hex.EncodeToString(picture.hash[:]) && m.Detail != ""
		}), nil
	})
}
