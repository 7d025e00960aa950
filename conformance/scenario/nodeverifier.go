package scenario

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"net/http"
	"net/url"
	"slices"

	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/internal/stage/testnet"
	"mirnode/protocol"
)

// nodeVerifier gets verdicts from nodes.
type nodeVerifier struct{ world *World }

// NodeVerifier gets verdicts on claims from the World's nodes, each case from one of them. The node
// is asked twice, and must answer alike: POST /verify, and POST /claims, after which a refused
// claim must not be served, and an accepted one must be served byte for byte. It publishes the keys
// of the case's domain; if the nodes do not use the suite's names, this must have been done before.
// Safe for concurrent use.
func (w *World) NodeVerifier() conformance.Verifier {
	w.prepare()
	return nodeVerifier{w}
}

// Verify implements conformance.Verifier.
func (v nodeVerifier) Verify(ctx context.Context, c *cases.Case) (found cases.Finding) {
	w := v.world
	switch {
	case c.Verdict == nil:
		return cases.Finding{Skipped: "the case asks for no verdict"}
	case len(w.Nodes) == 0:
		return cases.Finding{Skipped: "there is no node"}
	}
	started := w.Now()
	p := newPlay(w, c)
	defer func() {
		found.Exchanges, found.Duration = p.exchanges.list(), w.Now().Sub(started)
		w.secrets.clean(&found)
	}()
	if err := p.publishVerdict(c.Verdict); err != nil {
		return cases.Finding{
			Message: "publish the domain's keys: " + err.Error(), Untested: true,
			Cause: "the suite cannot publish a domain's keys",
		}
	}
	node := w.Nodes[nodeOf(c.ID, len(w.Nodes))]
	got, a, err := p.verdict(ctx, node, c.Verdict)
	if err != nil {
		return cases.Finding{Message: advised(err.Error(), err)}
	}
	input, choice := *c.Verdict, ""
	if c.Requirement.Level == cases.May { // both verdicts are allowed, but POST /claims must give the same one
		input.Expect, choice = got.verdict(), got.verdict().Choice()
	}
	if err := same("POST /verify", &input, got, a); err != nil {
		return cases.Finding{Message: err.Error()}
	}
	if want := c.Verdict.Form; got.Result == cases.Accept && got.Form != "" && want != "" && got.Form != want {
		return cases.Finding{
			Message: fmt.Sprintf("POST /verify: the %s form was signed, but the node says that it was the %s form",
				want, got.Form),
		}
	}
	if input.Options == nil { // a registry accepts claims regardless of a verifier's options
		if err := p.submission(ctx, node, &input); err != nil {
			return cases.Finding{Message: advised(err.Error(), err)}
		}
	}
	return cases.Finding{Passed: true, Choice: choice}
}

// nodeOf distributes the cases over n nodes, each always to the same one.
func nodeOf(id string, n int) int {
	h := fnv.New32a()
	_, _ = h.Write([]byte(id))
	return int(h.Sum32() % uint32(n))
}

// publishVerdict publishes the key document of the case's domain unchanged, and its valid keys in
// DNS too.
func (p *play) publishVerdict(v *cases.VerdictInput) error {
	if p.world.names() == nil || v.Domain == "" {
		return nil
	}
	d := testnet.Domain{TTL: 3600}
	if len(v.Keys) > 0 {
		d.Document = &testnet.Document{Body: string(v.Keys)}
		if document, err := protocol.ParseKeyDocument(v.Keys); err == nil {
			for _, k := range document.Keys {
				d.Keys = append(d.Keys, testnet.Key{
					Public: protocol.EncodePublicKey(k.Public), Fingerprint: k.Fingerprint,
					Channels: []string{testnet.DNS},
				})
			}
		}
	}
	return p.world.names().Publish(v.Domain, d)
}

// verdict is a node's verdict on a claim.
type verdict struct {
	Result    string
	Code      string
	ClaimID   string
	Duplicate bool   // the node had the claim already
	Form      string // the signed form; "": not in the answer
}

// verdict returns the node's verdict as an expectation.
func (j verdict) verdict() cases.Verdict {
	if j.Result == cases.Accept || j.Code == "" {
		return cases.Verdict{Result: j.Result}
	}
	return cases.Verdict{Result: j.Result, Codes: []string{j.Code}}
}

// verdict gets the verdict of POST /verify.
func (p *play) verdict(ctx context.Context, node NodeAddress, v *cases.VerdictInput) (verdict, *answer, error) {
	target := node.URL + "/verify"
	if o := v.Options; o != nil {
		query := url.Values{}
		if o.MaxAge != "" {
			query.Set("maxAge", o.MaxAge)
		}
		if o.ExpectDomain != "" {
			query.Set("expectDomain", o.ExpectDomain)
		}
		if o.NoExpiredKeys {
			query.Set("noExpiredKeys", "true")
		}
		target += "?" + query.Encode()
	}
	a, err := p.post(ctx, target, v.Bytes())
	if err != nil {
		return verdict{}, nil, err
	}
	got, err := a.verdict()
	switch {
	case a.status == http.StatusOK && err != nil:
		return got, a, fmt.Errorf("POST /verify: the answer is not readable: %w%s", err, a.lastOutput())
	case a.status == http.StatusOK && got.Result == "":
		return got, a, errors.New("POST /verify: the answer has no result" + a.lastOutput())
	case refuses(a.status):
		got.Result = cases.Reject // a node may answer with an error for a document that is no claim
	case a.status != http.StatusOK:
		return got, a, errors.New("POST /verify gave no verdict" + a.lastOutput())
	}
	return got, a, nil
}

// refuses reports whether a status refuses the content of a request, unlike those for requests that
// were not processed.
func refuses(status int) bool {
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound, http.StatusMethodNotAllowed,
		http.StatusRequestTimeout, http.StatusTooManyRequests:
		return false
	}
	return status >= 400 && status < 500
}

// same compares a node's verdict with the expected one.
func same(where string, v *cases.VerdictInput, got verdict, a *answer) error {
	want := v.Expect
	tooLarge := len(v.Bytes()) > protocol.MaxClaimBytes
	switch {
	case want.Result != got.Result:
		return fmt.Errorf("%s: should be %s, but is %s%s", where, want, got.Result, a.lastOutput())
	case tooLarge && want.Result == cases.Reject && a.status == http.StatusRequestEntityTooLarge && got.Code == "":
		return nil // refused unread because of its size
	case want.Result == cases.Reject && len(want.Codes) > 0 && !slices.Contains(want.Codes, got.Code):
		return fmt.Errorf("%s: should be %s, but is %s %s%s", where, want, got.Result, got.Code, a.lastOutput())
	}
	return nil
}

// submission sends the claim to POST /claims, and checks what the node serves afterwards.
func (p *play) submission(ctx context.Context, node NodeAddress, v *cases.VerdictInput) error {
	a, err := p.post(ctx, node.URL+"/claims", v.Bytes())
	if err != nil {
		return err
	}
	got, err := a.verdict()
	switch {
	case a.status == http.StatusCreated || a.status == http.StatusOK:
		got.Result = cases.Accept
	case refuses(a.status):
		got.Result = cases.Reject
	default:
		return errors.New("POST /claims gave no verdict" + a.lastOutput())
	}
	if err != nil {
		return fmt.Errorf("POST /claims: the answer is not readable: %w%s", err, a.lastOutput())
	}
	got.Duplicate = got.Duplicate && a.status == http.StatusOK
	if err := same("POST /claims", v, got, a); err != nil {
		return err
	}
	return p.checkStored(ctx, node, v, got)
}

// checkStored looks up a claim that was accepted or refused.
func (p *play) checkStored(ctx context.Context, node NodeAddress, v *cases.VerdictInput, got verdict) error {
	id := claimID(v.Bytes())
	if got.Result == cases.Accept && got.ClaimID != id {
		return fmt.Errorf("POST /claims: claimId should be %s, but is %s", id, got.ClaimID)
	}
	if id == "" {
		return nil
	}
	a, err := p.get(ctx, node.URL+"/claims/"+id)
	if err != nil {
		return err
	}
	holds := bytes.Contains(a.body, bytes.TrimSpace(v.Bytes()))
	switch {
	case got.Result == cases.Reject && a.status == http.StatusNotFound:
		return nil
	case got.Result == cases.Reject && a.status == http.StatusOK && !holds:
		return nil // the signature is that of another claim, which the node may have
	case got.Result == cases.Reject:
		return fmt.Errorf("GET /claims/%s: the claim was refused, and should not be found%s", id, a.lastOutput())
	case a.status != http.StatusOK:
		return fmt.Errorf("GET /claims/%s: the claim was accepted, and should be found%s", id, a.lastOutput())
	case !holds && (!got.Duplicate || !a.holdsClaim(v.Bytes())): // a node keeps the first encoding of a duplicate
		return fmt.Errorf("GET /claims/%s: the answer should contain the claim byte for byte%s", id, a.lastOutput())
	}
	return nil
}

// holdsClaim reports whether an answer has the claim that was sent, in any encoding: the signed
// bytes and the signature are the same.
func (a *answer) holdsClaim(sent []byte) bool {
	page, err := a.object()
	if err != nil {
		return false
	}
	shown, _ := page.Lookup("claim")
	kept, err := protocol.ParseClaim([]byte(shown.Literal()))
	if err != nil {
		return false
	}
	claim, err := protocol.ParseClaim(bytes.TrimSpace(sent))
	return err == nil && claim.RecordHash() == kept.RecordHash()
}

func (p *play) post(ctx context.Context, target string, body []byte) (*answer, error) {
	return p.ask(ctx, sending{
		method: http.MethodPost, url: target, header: http.Header{"Content-Type": {"application/json"}}, body: body,
	})
}

// verdict reads a node's verdict on a claim.
func (a *answer) verdict() (verdict, error) {
	if _, err := a.object(); err != nil {
		return verdict{}, err
	}
	duplicate, _ := lookUp(a.parsed, "duplicate")
	return verdict{
		Result: a.text("result"), Code: a.text("code"), ClaimID: a.text("claimId"), Form: a.text("form"),
		Duplicate: duplicate == true,
	}, nil
}

// claimID is the ID that the bytes would have as a claim, or "" if they have none.
func claimID(raw []byte) string {
	var claim struct {
		Sig *string `json:"sig"`
	}
	if json.Unmarshal(raw, &claim) != nil || claim.Sig == nil {
		return ""
	}
	return "claim_" + hashOf(*claim.Sig)
}
