package verdict

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"sync"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/base/refusal"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
	"mirnode/translog"
)

func rejectedReceipt(code protocol.Code, reason, hint string) client.Verdict {
	return rejected(client.Verdict{Kind: "receipt"}, code, reason, hint)
}

// receipt verifies a receipt with each key that may have signed its log.
func (j *Judge) receipt(ctx context.Context, asker netip.Addr, document []byte) (client.Verdict, error) {
	if bytes.Count(document, []byte("\n")) < 2 {
		return rejectedReceipt(protocol.InvalidSchema, "the receipt has no line breaks", refusal.LostLineEnds), nil
	}
	receipt, origin, wrong := parseReceipt(document)
	if wrong != nil {
		return rejectedReceipt(protocol.InvalidSchema, fmt.Sprintf("this is not a node's receipt: %v", wrong),
			"send the text of the receipt exactly as you received it"), nil
	}
	keys, report, err := j.logKeys(ctx, asker, origin)
	if err != nil {
		return client.Verdict{}, err
	}
	var broken error // a key did sign the checkpoint, but the proof does not lead to it
	for _, key := range keys {
		signer, err := translog.NewVerifier(origin.String(), key.Public)
		if err != nil {
			return client.Verdict{}, err
		}
		entry, checkpoint, err := receipt.Verify(signer)
		if err == nil {
			verdict := j.provenReceipt(ctx, &receipt, entry, checkpoint, foundKey(report, origin.Domain, key))
			if ends := keyend.Published(key); verdict.Result == "ACCEPT" && ends.At(j.Now()) != "" {
				return j.expiredReceipt(ctx, &receipt, origin, verdict, ends.At(entry.IngestedAt) != ""), nil
			}
			return verdict, nil
		}
		if !errors.Is(err, translog.ErrSignature) {
			broken = err
		}
	}
	if verdict, held := j.heldReceipt(ctx, &receipt, origin); held {
		return verdict, nil
	}
	switch {
	case broken != nil:
		return rejectedReceipt(protocol.InvalidSignature, fmt.Sprintf("the proof does not hold: %v", broken),
			"the receipt was changed, or the log does not hold this entry"), nil
	case mayLackKeys(report):
		return client.Verdict{}, &protocol.UnreachableError{Domain: origin.Domain, Err: report.Silence()}
	case len(keys) == 0:
		return rejectedReceipt(protocol.KeyNotFound, origin.Domain+" publishes no keys",
			"the node's key is published like any key of a domain"), nil
	}
	return rejectedReceipt(protocol.InvalidSignature,
		"the checkpoint is not signed by any key that "+origin.Domain+" publishes",
		"the receipt was changed, or the node's key has since been replaced"), nil
}

// expiredReceipt amends the verdict on a receipt whose key has expired, and whose holder can therefore
// choose its date. late says that this date follows the expiry.
func (j *Judge) expiredReceipt(
	ctx context.Context, r *translog.Receipt, origin protocol.Origin, verdict client.Verdict, late bool,
) client.Verdict {
	_, held := j.heldReceipt(ctx, r, origin)
	switch {
	case held:
		verdict.Warning = "the log's key has expired, but this node's copy of the log has the entry"
	case late:
		return rejectedReceipt(protocol.KeyExpired, "the log's key had expired before the entry was made",
			"somebody else may have the key; get a receipt from the node's present log")
	default:
		verdict.Warning = "the log's key has expired, and whoever still has it can backdate an entry"
	}
	return verdict
}

// parseReceipt parses a receipt and the origin of its log.
func parseReceipt(document []byte) (receipt translog.Receipt, origin protocol.Origin, err error) {
	if receipt, err = translog.ParseReceipt(document); err != nil {
		return receipt, origin, err
	}
	name, err := translog.NoteOrigin(receipt.Checkpoint)
	if err != nil {
		return receipt, origin, err
	}
	origin, err = protocol.ParseOrigin(name)
	return receipt, origin, err
}

// logKeys returns the keys that may have signed a log: the node's own key without a report, or the
// keys that the log's domain publishes.
func (j *Judge) logKeys(
	ctx context.Context, asker netip.Addr, origin protocol.Origin,
) ([]protocol.DomainKey, *discovery.Report, error) {
	if origin == j.Origin && j.LogKey != "" {
		_, public, err := translog.ParseVerifierKey(j.LogKey)
		if err != nil {
			return nil, nil, err
		}
		return []protocol.DomainKey{{Public: public, Fingerprint: protocol.Fingerprint(public)}}, nil, nil
	}
	report, err := j.Verifier.Keys.Report(ctx, asker, origin.Domain)
	if err != nil {
		return nil, nil, err
	}
	return report.Keys, report, nil
}

// mayLackKeys reports whether one of the domain's channels did not answer.
func mayLackKeys(report *discovery.Report) bool {
	return report != nil &&
		(report.WellKnown.Status == discovery.StatusUnreachable || report.DNS.Status == discovery.StatusUnreachable)
}

// foundKey describes how a key was found. It is nil for the node's own key, which is not looked up.
func foundKey(report *discovery.Report, domain string, key protocol.DomainKey) *client.FoundKey {
	if report == nil {
		return nil
	}
	return &client.FoundKey{
		Domain: domain, Fingerprint: key.Fingerprint, Channels: key.Channels,
		FetchedAt: report.FetchedAt, DNSSEC: report.DNS.DNSSEC,
	}
}

// provenReceipt returns the verdict on a receipt whose proof holds, which now depends on its
// cosignatures. A receipt of the local log also shows whether that log has lost entries.
func (j *Judge) provenReceipt(
	ctx context.Context, r *translog.Receipt, entry protocol.Entry, checkpoint translog.Checkpoint,
	key *client.FoundKey,
) client.Verdict {
	cosigners, _, err := checkpoint.CheckCosigners(checkpoint.CosignerVerifiers(j.cosignerKeys()))
	if err != nil {
		return rejectedReceipt(protocol.InvalidSignature, err.Error(),
			"the checkpoint was changed in transit, or the cosigner signed a different one")
	}
	if j.Origin != (protocol.Origin{}) && checkpoint.Origin == j.Origin.String() {
		if err := j.Log.RequireCheckpoint(ctx, checkpoint, "a receipt that was sent to POST /verify"); err != nil {
			j.Logger.ErrorContext(ctx, "the node's local log could not be compared with a receipt", "error", err)
		}
	}
	record := hex.EncodeToString(entry.Record[:])
	checked := []string{
		"the checkpoint is signed by the key of " + checkpoint.Origin,
		fmt.Sprintf("the entry is at index %d of the checkpoint's %d entries", r.Index, checkpoint.Size),
		"the entry commits to the record " + record,
	}
	for _, cosigner := range cosigners {
		checked = append(checked, "the checkpoint is cosigned by "+cosigner.Name)
	}
	return client.Verdict{
		Result: "ACCEPT", Kind: "receipt", Record: record, Key: key,
		Receipt: &client.ReceiptFacts{
			Origin: checkpoint.Origin, Index: r.Index, Size: checkpoint.Size,
			Root: hex.EncodeToString(checkpoint.Root[:]), Entry: r.Entry, Checked: checked,
		},
	}
}

// cosignerKeys returns the keys of known nodes, by the name under which each cosigns. It looks up
// no keys, because anybody can write names into a note.
func (j *Judge) cosignerKeys() func(name string) ed25519.PublicKey {
	byDomain := sync.OnceValue(j.nodeKeys)
	return func(name string) ed25519.PublicKey {
		origin, err := protocol.ParseOrigin(name)
		if err != nil {
			return nil
		}
		return byDomain()[origin.Domain]
	}
}

// nodeKeys returns the log keys of this node and its peers, by domain.
func (j *Judge) nodeKeys() map[string]ed25519.PublicKey {
	keys := make(map[string]ed25519.PublicKey)
	if j.Peers != nil {
		for _, document := range j.Peers.Descriptors() {
			if d, err := protocol.ParseDescriptor(document); err == nil {
				keys[d.Domain] = d.LogKey
			}
		}
	}
	if _, public, err := translog.ParseVerifierKey(j.LogKey); err == nil {
		keys[j.Origin.Domain] = public
	}
	return keys
}
