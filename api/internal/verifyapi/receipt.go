package verifyapi

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/textfile"
	"mirnode/protocol"
	"mirnode/translog"
)

// receiptPrefix is the beginning of every receipt (C2SP tlog-proof).
var receiptPrefix = []byte("c2sp.org/tlog-proof@")

// holdsReceipt reports whether a document is a receipt. An editor may have added a byte order mark
// or white space.
func holdsReceipt(document []byte) bool {
	document = textfile.Decode(document[:min(len(document), 256)])
	return bytes.HasPrefix(bytes.TrimSpace(document), receiptPrefix)
}

// verdictOnReceipt verifies a receipt with the keys that the domain of its log publishes.
func (a *API) verdictOnReceipt(c *gin.Context, document []byte) (client.Verdict, error) {
	answer := client.Verdict{Result: "REJECT", Kind: "receipt"}
	receipt, origin, refusal := readReceipt(document)
	if bytes.Count(document, []byte("\n")) < 2 {
		return refused(answer, protocol.InvalidSchema, "the receipt has no line ends", wire.LostLineEnds), nil
	}
	if refusal != "" {
		return refused(answer, protocol.InvalidSchema, refusal,
			"send the text of the receipt exactly as it was answered"), nil
	}
	keys, report, err := a.logKeys(c, origin)
	if err != nil {
		return answer, err
	}
	for i := range keys {
		v, err := translog.NewVerifier(origin.String(), keys[i].Public)
		if err != nil {
			return answer, err
		}
		entry, status, err := receipt.Verify(v)
		var cosigners []translog.Cosignature
		if err == nil {
			var wrong error
			if cosigners, _, wrong = status.CheckCosigners(status.CosignerVerifiers(a.cosignerKeys())); wrong != nil {
				return refused(answer, protocol.InvalidSignature, wrong.Error(),
					"the checkpoint was changed on its way, or the cosigner signed another one"), nil
			}
		}
		switch {
		case err == nil:
			if status.Origin == a.LogOrigin {
				if err := a.Store.RequireCheckpoint(c.Request.Context(), status,
					"a receipt that was sent to POST /verify"); err != nil {
					a.Logger.ErrorContext(c.Request.Context(),
						"the node's local log could not be compared with a receipt", "error", err)
				}
			}
			answer = acceptedReceipt(answer, &receipt, entry, status, report.foundKey(origin.Domain, keys[i]))
			for _, c := range cosigners {
				answer.Receipt.Checked = append(answer.Receipt.Checked, "the checkpoint is cosigned by "+c.Name)
			}
			return answer, nil
		case !errors.Is(err, translog.ErrSignature): // otherwise another key may have signed it
			answer = refused(answer, protocol.InvalidSignature, "the proof does not hold: "+err.Error(),
				"the receipt was changed, or the log does not hold this entry")
		}
	}
	switch {
	case answer.Code != "":
		return answer, nil
	case report.incomplete():
		return answer, &protocol.UnreachableError{Domain: origin.Domain, Err: report.Silence()}
	case len(keys) == 0:
		return refused(answer, protocol.KeyNotFound, origin.Domain+" publishes no keys",
			"the node's key is published like any key of a domain"), nil
	}
	return refused(answer, protocol.InvalidSignature, "the checkpoint is not signed by any key that "+origin.Domain+
		" publishes", "the receipt was changed, or the node's key was replaced since"), nil
}

// cosignerKeys returns the keys of known nodes, this one and its peers, by the name under which
// each cosigns. It looks up no keys: anybody can write names into a note.
func (a *API) cosignerKeys() func(name string) ed25519.PublicKey {
	var keys map[string]ed25519.PublicKey // by domain; nil until the first call
	return func(name string) ed25519.PublicKey {
		if keys == nil {
			keys = a.nodeKeys()
		}
		origin, err := protocol.ParseOrigin(name)
		if err != nil {
			return nil
		}
		return keys[origin.Domain]
	}
}

func (a *API) nodeKeys() map[string]ed25519.PublicKey {
	keys := make(map[string]ed25519.PublicKey)
	if a.Nodes != nil {
		for _, document := range a.Nodes.Descriptors() {
			if d, err := protocol.ParseDescriptor(document); err == nil {
				keys[d.Domain] = d.LogKey
			}
		}
	}
	if _, public, err := translog.ParseVerifierKey(a.LogKey); err == nil {
		keys[a.Origin.Domain] = public
	}
	return keys
}

// readReceipt parses a receipt and the origin of its log. refusal is set where it is not valid.
func readReceipt(document []byte) (receipt translog.Receipt, origin protocol.Origin, refusal string) {
	receipt, err := translog.ParseReceipt(document)
	var name string
	if err == nil {
		name, err = translog.NoteOrigin(receipt.Checkpoint)
	}
	if err == nil {
		origin, err = protocol.ParseOrigin(name)
	}
	if err != nil {
		refusal = "this is not a receipt of a node: " + err.Error()
	}
	return receipt, origin, refusal
}

func acceptedReceipt(
	answer client.Verdict, r *translog.Receipt, entry protocol.Entry, status translog.Checkpoint, key *client.FoundKey,
) client.Verdict {
	answer.Result, answer.Record, answer.Key = "ACCEPT", hex.EncodeToString(entry.Record[:]), key
	answer.Receipt = &client.ReceiptFacts{Origin: status.Origin, Index: r.Index, Size: status.Size,
		Root: hex.EncodeToString(status.Root[:]), Entry: r.Entry, Checked: []string{
			"the checkpoint is signed by the key of " + status.Origin,
			fmt.Sprintf("the entry is at index %d of the checkpoint's %d entries", r.Index, status.Size),
			"the entry commits to the record " + answer.Record,
		}}
	return answer
}

// refused turns an answer into a rejection.
func refused(v client.Verdict, code protocol.Code, reason, hint string) client.Verdict {
	v.Result, v.Code, v.Error, v.Hint = "REJECT", code, reason, hint
	return v
}

// keyReport is the report on the domain of a log; its Report is nil for the node's own.
type keyReport struct{ *discovery.Report }

// logKeys returns the keys that may have signed a log: the node's own, or those that the domain
// publishes.
func (a *API) logKeys(c *gin.Context, origin protocol.Origin) ([]protocol.DomainKey, keyReport, error) {
	if name := origin.String(); name == a.LogOrigin && a.LogKey != "" {
		_, public, err := translog.ParseVerifierKey(a.LogKey)
		if err != nil {
			return nil, keyReport{}, err
		}
		return []protocol.DomainKey{{Public: public, Fingerprint: protocol.Fingerprint(public)}}, keyReport{}, nil
	}
	report, err := a.ReportOn(c, origin.Domain)
	if err != nil {
		return nil, keyReport{}, err
	}
	return report.Keys, keyReport{report}, nil
}

// incomplete reports whether the domain may have keys that were not found, because a channel did
// not answer.
func (r keyReport) incomplete() bool {
	return r.Report != nil && (r.WellKnown.Status == discovery.StatusUnreachable ||
		r.DNS.Status == discovery.StatusUnreachable)
}

// foundKey describes how a key was found. It is nil for the node's own key, which is not looked up.
func (r keyReport) foundKey(domain string, key protocol.DomainKey) *client.FoundKey {
	if r.Report == nil {
		return nil
	}
	return &client.FoundKey{
		Domain: domain, Fingerprint: key.Fingerprint, Channels: key.Channels,
		FetchedAt: r.FetchedAt, DNSSEC: r.DNS.DNSSEC,
	}
}

// statementKinds are the kinds of nodes' statements, each with a text that only it contains.
// Statements are canonical JSON, so that the text is always written like this.
var statementKinds = []struct {
	kind   protocol.Kind
	prefix []byte
}{
	{protocol.KindObservation, []byte(`"mirObservation":1`)},
	{protocol.KindErasure, []byte(`"mirErasure":1`)},
	{protocol.KindDescriptor, []byte(`"mirNode":1`)},
	{protocol.KindIssuer, []byte(`"mirIssuer":1`)},
	{protocol.KindMetadata, []byte(`"mirAssertionMetadata":1`)},
}

// asStatement parses a node's statement. It returns nil for other documents.
func asStatement(document []byte) (protocol.Statement, error) {
	for _, s := range statementKinds {
		if !bytes.Contains(document, s.prefix) {
			continue
		}
		record, err := protocol.ParseRecord(s.kind, document)
		if err != nil {
			return nil, err
		}
		statement, ok := record.(protocol.Statement)
		if !ok {
			return nil, fmt.Errorf("a record of the kind %s is no statement", s.kind)
		}
		return statement, nil
	}
	return nil, nil
}

// verdictOnStatement verifies a node's statement.
func (a *API) verdictOnStatement(c *gin.Context, s protocol.Statement) (client.Verdict, error) {
	ctx := c.Request.Context()
	domain, fingerprint := s.Signer()
	slots, err := a.Claims.SemaphoreFor(domain, fingerprint, a.Wire.ClientKey(c))
	if err != nil {
		return client.Verdict{}, err
	}
	if err := slots.Acquire(ctx); err != nil {
		return client.Verdict{}, err
	}
	defer slots.Release()
	verdict, err := a.Statements.VerifyStatement(ctx, s)
	a.Metrics.CountVerdict(verdict, err)
	if err != nil {
		return client.Verdict{}, err
	}
	answer, record := answerTo(verdict), s.RecordHash()
	answer.Kind, answer.Record = string(s.Kind()), hex.EncodeToString(record[:])
	return answer, nil
}
