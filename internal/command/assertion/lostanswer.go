package assertion

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"time"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/internal/format/strictjson"
	"mirnode/protocol"
	"mirnode/translog"
)

// This file finds an assertion that the home has accepted, although its answer never arrived.

// recoveryTimeout bounds each request after a lost answer, when the command has waited long enough.
const recoveryTimeout = 10 * time.Second

// sendAssertion sends a new assertion, and returns the home's answer. If that is lost, it asks the home
// whether the assertion is there.
func (signer *assertionSigner) sendAssertion(path string, request any, id string) (*client.Written, []byte, error) {
	written, raw, err := cli.Send[client.Written](signer.home, http.MethodPost, path, request)
	if !cli.AnswerLost(err) {
		return written, raw, err
	}
	sender := *signer.home.HTTP
	sender.Timeout = recoveryTimeout
	once := *signer.home
	once.HTTP = &sender
	once.Patience = 0
	proven, record, missing := askAssertion(&once, id)
	if missing != nil {
		return nil, nil, err
	}
	// The same request gets the first answer again, which has the link that the home's operator chose.
	if written, raw, err := cli.Send[client.Written](&once, http.MethodPost, path, request); err == nil {
		return written, raw, nil
	}
	signer.home.Wrote()
	written = &client.Written{
		Assertion: proven.Assertion, Receipt: proven.Proof.Receipt,
		Lookup: fmt.Sprintf("%s?hash=%x", once.Base.JoinPath("assertions"), record.Payload.Artifact),
	}
	if receipt, err := translog.ParseReceipt([]byte(written.Receipt)); err == nil {
		written.Index = receipt.Index
		written.Origin, _ = translog.NoteOrigin(receipt.Checkpoint) // a bad receipt fails when it is verified
	}
	raw, err = strictjson.Marshal(written)
	return written, raw, err
}

// unfinishedError is the refusal of an assertion that an earlier run has made without saving a receipt.
type unfinishedError struct {
	error
	id string // of the earlier assertion
}

// Unwrap returns the refusal.
func (e unfinishedError) Unwrap() error { return e.error }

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
		err = unfinishedError{err, id}
		file = signer.keepReceipt(id, proven.Raw)
	}
	if file != "" {
		fault.Hint += " Its receipt is in " + file + "."
	}
	return err
}
