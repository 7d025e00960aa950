package cluster

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/discovery"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
	"mirnode/verifier"
)

func (d *demo) makeKey(context.Context) error {
	path := d.keyPath()
	key, err := demoKey(path)
	if err != nil {
		return err
	}
	d.key = key
	d.line("private key", path)
	d.line("fingerprint", protocol.Fingerprint(d.public()))
	return nil
}

func (d *demo) public() ed25519.PublicKey { return d.key.Public().(ed25519.PublicKey) }

// demoKey creates the demo domain's key, or reads that of an earlier cluster in the folder.
func demoKey(path string) (ed25519.PrivateKey, error) {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		_, key, err := ed25519.GenerateKey(rand.Reader)
		if err != nil {
			return nil, err
		}
		return key, keyfile.Write(path, key)
	}
	key, err := keyfile.Read(path)
	if err != nil {
		return nil, err
	}
	private, ok := key.(ed25519.PrivateKey)
	if !ok {
		return nil, fmt.Errorf("%s contains no private key", path)
	}
	return private, nil
}

func (d *demo) publishKey(ctx context.Context) error {
	if !d.published {
		now := time.Now().UTC().Truncate(time.Second)
		err := cluster.UpdatePublished(d.state.Dir, func(p *cluster.Published) error {
			p.Domain(demoDomain).SetKey(cluster.Key{Public: protocol.EncodePublicKey(d.public()), Created: &now,
				Channels: []protocol.Channel{protocol.DNS, protocol.WellKnown}})
			return nil
		})
		if err != nil {
			return err
		}
		if err := d.dropEarlierLookUp(ctx); err != nil {
			return err
		}
	}
	report, err := d.discoverer.Refresh(ctx, demoDomain)
	if err != nil {
		return err
	}
	ours := slices.IndexFunc(report.Keys, func(k protocol.DomainKey) bool { return d.public().Equal(k.Public) })
	if ours < 0 || !d.published && report.Agreement != discovery.Agree {
		return fmt.Errorf("DNS: %s; %s: %s", report.DNS.Detail, report.WellKnown.Where, report.WellKnown.Detail)
	}
	d.found = report.Keys[ours]
	if slices.Contains(d.found.Channels, protocol.DNS) {
		host, port, err := net.SplitHostPort(d.state.DNS)
		if err != nil {
			return err
		}
		d.line("in DNS", fmt.Sprintf("%s TXT %q", report.DNS.Where, protocol.KeyRecord(d.found.Public)))
		d.try("dig +short @%s -p %s TXT %s", host, port, report.DNS.Where)
	}
	if slices.Contains(d.found.Channels, protocol.WellKnown) {
		d.line("over HTTPS", fmt.Sprintf("%s holds %s", report.WellKnown.Where,
			amount.Count(len(report.WellKnown.Keys), "key")))
		d.try("curl --cacert %s --connect-to ::%s %s", cli.ShellQuote(d.state.CAFile), d.state.WellKnownAddress,
			report.WellKnown.Where)
	}
	return nil
}

// dropEarlierLookUp has the node forget a look-up that began before the key was published. A node with data from
// an earlier run asks the domain as it starts, and may then find the key in only one channel.
func (d *demo) dropEarlierLookUp(ctx context.Context) error {
	if !d.hadKey {
		return nil
	}
	operator, err := client.New(d.node.Operator, client.Options{HTTP: d.api, Patience: client.NoRetries})
	if err != nil {
		return err
	}
	answer, err := operator.Do(ctx, client.Request{
		Method: http.MethodPost, Path: "/admin/domains/" + demoDomain + "/forget", Body: []byte("{}"),
	})
	if err != nil {
		return err
	}
	return answer.Err()
}

func (d *demo) signClaim(context.Context) error {
	secret := make([]byte, 32)
	if _, err := rand.Read(secret); err != nil {
		return err
	}
	draft := &protocol.Draft{
		Type: "mir.transaction.completed", Domain: demoDomain, Subject: protocol.SubjectHMAC(secret, demoDomain,
			"customer-4711"),
		Timestamp: time.Now().UTC().Format(time.RFC3339), Metadata: json.RawMessage(`{"count":1,"item":"book"}`),
	}
	claim, err := draft.Sign(d.key)
	if err != nil {
		return err
	}
	d.claim = claim
	d.line("the claim", fmt.Sprintf("%s at %s, %s", draft.Type, draft.Domain, draft.Metadata))
	d.line("subject", draft.Subject)
	d.line("signed at", draft.Timestamp)
	return nil
}

func (d *demo) submit(ctx context.Context) error {
	d.line("POST", d.node.URL+"/claims")
	// A node that has just started first asks its peers where its log ends.
	var kept *client.Submitted
	err := d.await(ctx, "the node accepts no claims", func(ctx context.Context) (done bool, err error) {
		kept, err = d.at(d.node).SubmitClaim(ctx, d.claim.Raw())
		return !refused(err, http.StatusServiceUnavailable), err
	})
	if err != nil {
		return err
	}
	d.accepted = time.Now()
	d.line(cli.StatusText(http.StatusCreated), kept.ClaimID)
	d.line("key found in", cli.JoinChannels(kept.Verified.Channels))
	d.line("receipt", fmt.Sprintf("entry %d of the log %s", kept.Index, kept.Origin))
	d.result.Claim, d.entry, d.receipt = kept.ClaimID, kept.Index, []byte(kept.Receipt)
	return nil
}

// refused reports whether a node answered with this status.
func refused(err error, status int) bool {
	refusal, ok := errors.AsType[*client.Error](err)
	return ok && refusal.Status == status
}

// lookUp replaces readElsewhere in a cluster of one node.
func (d *demo) lookUp(ctx context.Context) error {
	d.line("GET", d.node.URL+"/claims/"+d.claim.ID())
	stored, err := d.at(d.node).Claim(ctx, d.claim.ID())
	if err != nil {
		return err
	}
	if err := d.check(stored); err != nil {
		return err
	}
	d.line(cli.StatusText(http.StatusOK), "the same bytes that were signed")
	return d.findBySubject(ctx, d.node)
}

// check compares a node's answer with what was submitted.
func (d *demo) check(stored *client.StoredClaim) error {
	if !bytes.Equal(stored.Claim, d.claim.Raw()) {
		return fmt.Errorf("the node returned different bytes from those that were submitted: %s", stored.Claim)
	}
	d.returned = stored.Claim
	return nil
}

func (d *demo) findBySubject(ctx context.Context, node cluster.Node) error {
	d.line("GET", node.URL+"/claims?subject="+d.claim.Subject)
	page, err := d.at(node).Claims(ctx, client.ClaimQuery{Subject: d.claim.Subject})
	if err != nil {
		return err
	}
	if len(page.Claims) != 1 || page.Claims[0].ClaimID != d.claim.ID() {
		return errors.New("the claim is not found by its subject")
	}
	d.line(cli.StatusText(http.StatusOK), amount.Count(len(page.Claims), "claim")+", the same")
	return nil
}

func (d *demo) tamper(ctx context.Context) error {
	forged := bytes.Replace(d.claim.Raw(), []byte(`"book"`), []byte(`"boot"`), 1)
	node := d.readerNode()
	d.line("POST", node.URL+"/claims")
	_, err := d.at(node).SubmitClaim(ctx, forged)
	refusal, ok := errors.AsType[*client.Error](err)
	switch {
	case err == nil:
		return errors.New("the node accepted a forged claim")
	case !ok || refusal.Code != protocol.InvalidSignature:
		return fmt.Errorf("the error is not %s: %w", protocol.InvalidSignature, err)
	}
	d.line(cli.StatusText(refusal.Status), d.paint.Red(string(refusal.Code)))
	d.line("", refusal.Message)
	return nil
}

func (d *demo) verifyOffline(ctx context.Context) error {
	verdict, err := verifier.New(verifier.StaticKeys(d.found), verifier.Options{}).Verify(ctx, d.returned,
		verifier.Policy{})
	if err != nil {
		return err
	}
	if !verdict.Accepted() {
		return fmt.Errorf("%s: %s", verdict.Code, verdict.Reason)
	}
	d.line("verdict", d.paint.Green(verdict.Result())+", without asking a node or the network")
	return nil
}
