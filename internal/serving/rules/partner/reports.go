package partner

import (
	"cmp"
	"context"
	"encoding/hex"
	"net/netip"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/protocol"
)

// Report says that a key does not speak for an issuer's domain.
type Report struct {
	Fingerprint string
	Since       time.Time // zero for the present
}

// ReportKey signs a compromise notice with the issuer's key for events, which never leaves the node, and
// logs it. The notice is checked, charged and refused like one that the domain submits itself.
func (e *Events) ReportKey(
	ctx context.Context, asker netip.Addr, issuer string, report Report,
) (*client.Declaration, error) {
	if e.Declarations == nil {
		return nil, refusal.ErrNoHome
	}
	domain, err := e.Domain(ctx, issuer)
	if err != nil {
		return nil, err
	}
	if _, _, err := e.Service.Check(ctx, issuer, domain, e.lookUpFor(asker)); err != nil {
		return nil, err
	}
	now := e.Declarations.Now()
	notice, err := e.Service.SignNotice(issuer, protocol.KeyCompromiseDraft{
		Domain: domain, Network: e.Declarations.Network, Compromised: report.Fingerprint,
		Since: cmp.Or(report.Since, now), Issued: now,
	})
	if err != nil {
		return nil, err
	}
	logged, err := e.Declarations.Receive(ctx, notice.Kind(), notice.Raw(), e.Intake.AdmitDeclaration)
	if err != nil {
		return nil, err
	}
	answer := &client.Declaration{
		Kind: notice.Kind(), RecordHash: hex.EncodeToString(logged.Record.RecordHash[:]), Body: string(notice.Raw()),
		Duplicate: logged.Duplicate,
	}
	for _, p := range logged.Record.Positions {
		answer.Logs = append(answer.Logs, client.LogPosition{Log: p.Origin, Index: p.Index, IngestedAt: p.IngestedAt})
	}
	return answer, nil
}
