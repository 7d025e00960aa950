package assertions_test

import (
	"context"
	"encoding/base64"
	"errors"
	"slices"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// hostedIssuers returns hosted issuers over the node's store.
func (h *testHome) hostedIssuers(policy hosted.Policy) *hosted.Issuers {
	h.t.Helper()
	a, err := hosted.New(context.Background(), hosted.Options{
		Store: h.store, Directory: h.directory, DNS: emptyDNS{}, Home: home, Network: protocol.Development,
		Policy: policy, Now: h.clock.Now,
		Sign: func(d protocol.IssuerDraft) (*protocol.Issuer, error) { return d.Sign(h.nodeKey) },
	})
	must(h.t, err)
	return a
}

// register makes an issuer with a key through the hosted issuers.
func (h *testHome) register(a *hosted.Issuers) *issuer {
	h.t.Helper()
	ctx := context.Background()
	created, _, err := a.Create(ctx, "An issuer")
	must(h.t, err)
	i := &issuer{home: h, id: created.Record.ID, signer: newEd25519(h.t, 99)}
	challenge, _, err := a.Challenge(ctx, i.id)
	must(h.t, err)
	proof := i.signer.sign(protocol.PossessionText(i.id, challenge))
	_, err = a.AddKey(ctx, i.id, "Ed25519", base64.StdEncoding.EncodeToString(i.signer.key.Public), challenge,
		base64.StdEncoding.EncodeToString(proof))
	must(h.t, err)
	return i
}

// TestWritesByStatus checks each status with each write.
func TestWritesByStatus(t *testing.T) {
	type attempt func(s *assertions.Service, i *issuer, old [32]byte) error
	ctx := context.Background()
	create := func(typ protocol.AssertionType) attempt {
		return func(s *assertions.Service, i *issuer, _ [32]byte) error {
			_, err := s.Create(ctx, i.caller(), i.submission(i.payload(typ, artifact(0))))
			return err
		}
	}
	supersede := func(typ protocol.AssertionType) attempt {
		return func(s *assertions.Service, i *issuer, old [32]byte) error {
			p := i.payload(typ, artifact(0))
			p.Supersedes = protocol.AssertionID(old)
			_, err := s.Supersede(ctx, i.caller(), old, i.revocation(old, protocol.ActionSupersede), i.submission(p))
			return err
		}
	}
	attempts := map[string]attempt{
		"create": create(protocol.Intent), "deny": create(protocol.NotIssuedBy),
		"supersede": supersede(protocol.IssuedBy), "supersede by a denial": supersede(protocol.NotIssuedBy),
		"edit": func(s *assertions.Service, i *issuer, old [32]byte) error {
			_, err := s.Edit(ctx, i.caller(), old, assertions.Patch{
				DisplayName: assertions.Change[string]{Set: true, Value: "x"},
			})
			return err
		},
		"revoke": func(s *assertions.Service, i *issuer, old [32]byte) error {
			_, err := s.Revoke(ctx, i.caller(), old, i.revocation(old, protocol.ActionRevoke))
			return err
		},
	}
	all := []string{"create", "deny", "supersede", "supersede by a denial", "edit", "revoke"}
	for _, c := range []struct {
		name   string
		status protocol.IssuerStatus
		plan   string
		may    []string
		kind   refusal.Kind
	}{
		{"VERIFIED", protocol.IssuerVerified, "paid", all, 0},
		{"UNVERIFIED", protocol.IssuerUnverified, "paid", all, 0},
		{"RESTRICTED", protocol.IssuerRestricted, "paid", []string{"deny", "supersede by a denial", "revoke"},
			refusal.Forbidden},
		{"SUSPENDED", protocol.IssuerSuspended, "paid", []string{"revoke"}, refusal.Forbidden},
		{"no plan", protocol.IssuerUnverified, "", []string{"edit", "revoke"}, refusal.PaymentRequired},
	} {
		for name, try := range attempts {
			t.Run(c.name+"/"+name, func(t *testing.T) {
				h := newTestHome(t)
				a := h.hostedIssuers(hosted.Policy{RequirePlan: true})
				s, i := h.serviceWith(a), h.register(a)
				must(t, a.SetPlan(ctx, i.id, "paid", time.Time{}))
				made, err := s.Create(ctx, i.caller(), i.submission(i.payload(protocol.IssuedBy, artifact(0))))
				must(t, err)
				h.clock.advance(time.Second)
				must(t, a.SetPlan(ctx, i.id, c.plan, time.Time{}))
				h.setBadge(a, i.id, c.status)

				err = try(s, i, made.State.IDHash)
				if slices.Contains(c.may, name) {
					must(t, err)
					return
				}
				var refused *refusal.Error
				if !errors.As(err, &refused) || refused.Kind != c.kind || refused.Hint == "" {
					t.Errorf("the write gives %v, want a refusal of the kind %v with a hint", err, c.kind)
				}
				if got := h.lookup(artifact(0)); len(got.Assertions) != 1 || got.Assertions[0].Revoked {
					t.Errorf("a refused call left %+v", got)
				}
			})
		}
	}
}

// setBadge sets the issuer's status as the operator does, or VERIFIED by a record, since no
// operator can set it.
func (h *testHome) setBadge(a *hosted.Issuers, id string, status protocol.IssuerStatus) {
	h.t.Helper()
	ctx := context.Background()
	switch status {
	case protocol.IssuerUnverified:
	case protocol.IssuerVerified:
		record, _, err := h.store.Issuer(ctx, id)
		must(h.t, err)
		d := record.Draft()
		d.Status, d.VerifiedBy, d.VerifiedAt, d.Sequence = status, protocol.ByActivity, h.clock.Now(), d.Sequence+1
		d.Issued = h.clock.Now()
		next, err := d.Sign(h.nodeKey)
		must(h.t, err)
		appendRecord(h, next)
	default:
		_, err := a.SetStatus(ctx, id, status, "under review")
		must(h.t, err)
	}
	record, _, err := h.store.Issuer(ctx, id)
	if must(h.t, err); record.Status != status {
		h.t.Fatalf("the badge is %s", record.Status)
	}
}

// TestKeyRevokedWhileAWriteWaits revokes the key after the write was checked, while it waits for
// the issuer's record.
func TestKeyRevokedWhileAWriteWaits(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer(newEd25519(t, 203), newEd25519(t, 204))
	s := h.serviceWith(revoking{permissions{}, one})
	_, err := s.Create(context.Background(), one.caller(), one.submission(one.payload(protocol.IssuedBy, artifact(0))))
	wantRefusal(t, err, refusal.Invalid, "KEY_EXPIRED")
	if n := len(h.lookup(artifact(0)).Assertions); n != 0 {
		t.Errorf("%d assertions", n)
	}
}

// revoking revokes the issuer's first key in LockRecord.
type revoking struct {
	permissions
	issuer *issuer
}

func (r revoking) LockRecord(context.Context, string) (func(), error) {
	r.issuer.draft.Keys[0].RevokedAt = r.issuer.home.clock.Now()
	r.issuer.publish()
	return func() {}, nil
}
