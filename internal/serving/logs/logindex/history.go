package logindex

import (
	"context"
	"slices"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// This file adds an issuer's earlier records to a proof. A reader needs them to recognise an earlier token,
// and to be sure under which domain an assertion was logged.

// history is what one log has about an issuer.
type history struct {
	records []vindex.Item // in log order
	latest  *protocol.Issuer
}

// settlingTime is how long after a verification an assertion's own timestamp may still seem to precede it.
const settlingTime = 2 * (protocol.AssertionSkew + protocol.AssertionSlack)

// addHistory adds the first record with each earlier token. If the proof is about any assertion, it also
// adds the other records, except where the latest one says it all.
func (p *prover) addHistory(ctx context.Context, h history) (err error) {
	latest := h.latest
	earlier := make([]*protocol.Issuer, len(h.records)-1)
	moved := slices.Contains(p.moved, latest.ID)
	plain := latest.Domain != "" && !moved && !p.hasEarlierLog(latest.Home) // one domain, in one log
	for i := range earlier {
		if earlier[i], err = p.issuerRecord(ctx, h.records[i]); err != nil {
			return err
		}
		plain = plain && earlier[i] != nil && (earlier[i].Domain == "" || earlier[i].Domain == latest.Domain)
	}
	needed := slices.ContainsFunc(p.names, func(name vindex.Name) bool { return name.Space == vindex.Assertion })
	if plain && p.assertionsFollow(latest.Home, h.records[len(earlier)].Index) {
		needed = false
	}
	nonces := []string{"", latest.DomainNonce}
	for i, record := range earlier {
		if record == nil || record.Sequence == 1 && record.Domain == "" { // readers assume such a first record
			continue
		}
		implied := plain && record.Issued.After(latest.VerifiedAt.Add(settlingTime))
		if slices.Contains(nonces, record.DomainNonce) && (!needed || implied) {
			continue
		}
		nonces = append(nonces, record.DomainNonce)
		if _, err := p.addRecord(ctx, h.records[i], maxBodyBytes); err != nil {
			return err
		}
	}
	return nil
}

// assertionsFollow reports whether the proof is about a file, and a home has logged nothing about that file
// before a position.
func (p *prover) assertionsFollow(home string, index uint64) bool {
	precedes := func(key client.IndexKey) bool {
		return key.Space == string(vindex.Artifact) && len(key.Items) > 0 && (key.Earlier != nil || key.Items[0].Index < index)
	}
	for i, l := range p.logs {
		if l.origin.Domain == home && slices.ContainsFunc(p.proof.Logs[i].Keys, precedes) {
			return false
		}
	}
	return p.query.Artifact != ""
}

// hasEarlierLog reports whether a home has had several logs, which may name different domains.
func (p *prover) hasEarlierLog(home string) bool {
	return slices.ContainsFunc(p.logs, func(l provedLog) bool { return l.origin.Domain == home && l.origin.Epoch > 1 })
}

// issuerRecord returns an issuer's record, or nil if the node cannot show it.
func (p *prover) issuerRecord(ctx context.Context, item vindex.Item) (*protocol.Issuer, error) {
	if record, known := p.issuers.Get(item.Record); known {
		return record, nil
	}
	held, _, err := p.read(ctx, item)
	if held == nil {
		return nil, err
	}
	return p.parseIssuer(held)
}
