package cluster

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/google/renameio/v2"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/internal/command/demopictures"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/signing"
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

// drawPictures writes the pictures into the cluster's folder.
func (d *demo) drawPictures() error {
	if err := os.MkdirAll(d.picturePath(examplesFolder), 0o700); err != nil {
		return err
	}
	files := map[string][]byte{}
	files[originalFile], files[recaptionedFile] = demopictures.Photo()
	files[fakeFile], files[forwardedFile] = demopictures.Fake()
	for name, content := range files {
		if err := renameio.WriteFile(d.picturePath(name), content, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// signPicture makes an assertion about a picture, and publishes the picture's codes.
func (d *demo) signPicture(
	ctx context.Context, issuer demoPublisher, name string, kind protocol.AssertionType, text string,
) (signedPicture, error) {
	picture, err := d.assert(ctx, issuer, name, pictureType, kind, text)
	if err == nil {
		picture.code, err = d.publishCodes(ctx, issuer, d.picturePath(name), picture)
	}
	return picture, err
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

// publishCodes publishes the codes by which copies of a picture are found and compared, and returns
// the code of the whole picture.
func (d *demo) publishCodes(
	ctx context.Context, issuer demoPublisher, path string, picture signedPicture,
) (iscc.Code, error) {
	file, codes := scan.NewFile(path, pictureType), signing.Codes{}
	plan := signing.Plan{MediaType: pictureType, Type: picture.kind, Consent: demoConsent}
	for _, family := range plan.Wanted() {
		if err := codes.Make(ctx, file, family); err != nil {
			return iscc.Code{}, err
		}
	}
	if err := d.addCodes(ctx, issuer, picture, plan, codes); err != nil {
		return iscc.Code{}, err
	}
	return file.Code(ctx)
}

// demoConsent publishes everything, because the demo's files are public.
var demoConsent = signing.Consent{Copies: true, Detail: true, Recordings: true}

// addCodes sends all records of a plan. The home does not log those of an earlier run again.
func (d *demo) addCodes(
	ctx context.Context, issuer demoPublisher, file signedPicture, plan signing.Plan, codes signing.Codes,
) error {
	statement := signing.Statement{ID: file.assertion, Issuer: issuer.ID, Hash: hex.EncodeToString(file.hash[:]), Type: file.kind}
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
