package assertion

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"mirnode/client"
	"mirnode/cmd/mir/internal/archive"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// This file finds an assertion that the home has accepted, although its answer never arrived, or although
// the run that made it was interrupted.

// sendAssertion sends a new assertion, and returns the home's answer. If that is lost, it asks the home
// whether the assertion is there.
func (signer *assertionSigner) sendAssertion(path string, request any, id string) (*client.Written, []byte, error) {
	written, raw, err := cli.Send[client.Written](signer.home, http.MethodPost, path, request)
	if !cli.AnswerLost(err) {
		return written, raw, err
	}
	once := archive.Impatient(signer.home)
	proven, record, missing := askAssertion(once, id)
	if missing != nil {
		return nil, nil, err
	}
	// The same request gets the first answer again, which has the link that the home's operator chose.
	if written, raw, err := cli.Send[client.Written](once, http.MethodPost, path, request); err == nil {
		return written, raw, nil
	}
	signer.home.Wrote()
	written = writtenFrom(proven, fmt.Sprintf("%s?hash=%x", once.Base.JoinPath("assertions"), record.Payload.Artifact))
	raw, err = strictjson.Marshal(written)
	return written, raw, err
}

// repeatError is the refusal of an assertion that an earlier run has made.
type repeatError struct {
	error
	fault *cli.Fault // inside the error
	id    string     // of the earlier assertion
}

// Unwrap returns the refusal.
func (e repeatError) Unwrap() error { return e.error }

// explainRefusal returns the error for a refused assertion. If the refusal names an active one that
// differs only in its time, it saves that one's receipt, and advises nothing else.
func (signer *assertionSigner) explainRefusal(err error, payload *protocol.AssertionPayload) error {
	err = withCommands(err)
	fault, ok := errors.AsType[*cli.Fault](err)
	if !ok || fault.Refusal == nil || fault.Refusal.Temporary() {
		return err
	}
	named := assertionIDPattern.FindAllString(fault.Message, -1)
	if len(named) == 0 {
		return err
	}
	id := named[len(named)-1]
	proven, record, missing := askAssertion(signer.home, id)
	if missing != nil || proven.Assertion.Revoked || record.KeyFingerprint != signer.fingerprint {
		return err
	}
	same := *payload
	same.Timestamp = record.Payload.Timestamp
	if !bytes.Equal(same.Encode(), record.Payload.Encode()) {
		return err
	}
	fault.Hint = "You have already signed the same statement, and it is active."
	file := signer.receiptFile(id)
	if !cli.Exists(file) {
		file = signer.keepReceipt(id, proven.Raw)
	}
	if file != "" {
		fault.Hint += " Its receipt is in " + file + "."
	}
	return repeatError{error: err, fault: fault, id: id}
}

// noteMissingCodes adds to a repeat's hint which codes the earlier assertion lacks. It publishes none, because the
// signer may have left them out on purpose. consent says which codes this run asks for, given those that are published.
func (signer *assertionSigner) noteMissingCodes(
	earlier repeatError, kind protocol.AssertionType, a *artifact, consent func(signing.Plan) signing.Consent,
) {
	if a.remote {
		return
	}
	statement := signing.Statement{ID: earlier.id, Issuer: signer.id.IssuerID, Hash: a.hash, Type: kind}
	published, err := archive.PublishedFor(signer.cmd, signer.home, statement)
	if err != nil || published == nil { // the home does not say
		return
	}
	plan := signing.Plan{MediaType: a.mime, Type: kind, Published: published}
	plan.Consent = consent(plan)
	var nouns []string
	var mostDetailed signing.Family
	made := signing.Codes{}
	for _, family := range plan.Wanted() {
		if !family.IsDetailed() && published.Has(family) { // only detailed codes come in several parts
			continue
		}
		err := made.Make(signer.cmd.Context(), a.scan(signer.cmd), family)
		if err == nil && len(plan.Missing(made, family)) > 0 {
			nouns = append(nouns, familyWords[family].noun)
			mostDetailed = family
		}
	}
	if len(nouns) > 0 {
		earlier.fault.Hint += fmt.Sprintf(" It still lacks the file's %s, so readers may not find or compare copies. "+
			"To publish what is missing, run: %s", strings.Join(nouns, ", "), archive.CodesCommand(signer.cmd, a.path, mostDetailed))
	}
}
