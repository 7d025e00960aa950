package clients_test

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/iscc"
	"mirnode/protocol"
)

// TestFaultsOfAProxy puts our own clients behind a proxy that answers in the node's place, or that
// changes the node's answer. None of them may report a success that the node has not given.
func TestFaultsOfAProxy(t *testing.T) {
	testtier.Scenario(t)
	nodes := clustertest.Start(t, cluster.Options{Accounts: true})
	for name, test := range map[string]func(*testing.T, *shop){
		"go":         testGoMethods,
		"javascript": testJavaScriptMethods,
		"commands":   testCommands,
		"programs":   testManualsPrograms,
	} {
		t.Run(name, func(t *testing.T) { test(t, openShop(t, nodes.In(t), name+".test")) })
	}
}

// shop is an issuer with a verified domain, whose home signs its public events. Its one key signs both
// claims and assertions.
type shop struct {
	*issuer
	nodes  *clustertest.Cluster
	domain string
	key    ed25519.PrivateKey
}

func openShop(t *testing.T, nodes *clustertest.Cluster, domain string) *shop {
	t.Helper()
	made, apiKey, err := nodes.Operator(0).CreateIssuer(t.Context(), "Shop at "+domain)
	nodes.Must(err)
	scopes := []string{"manage", "write", "lookup", "claims", "events", "history", "audit"}
	fresh, err := nodes.Client(0).WithAPIKey(apiKey).NewAPIKey(t.Context(), made.ID, client.NewAPIKey{Label: "all", Scopes: scopes})
	nodes.Must(err)
	owner := &issuer{t: t, home: nodes.Client(0).WithAPIKey(fresh.Secret), id: made.ID, apiKey: fresh.Secret}
	s := &shop{owner, nodes, domain, newKey(t)}
	_, err = s.home.AddKey(t.Context(), s.id, s.possession(s.key))
	nodes.Must(err)
	s.verifyDomain(nodes, domain)
	var events client.EventKeys
	nodes.Must(json.Unmarshal(s.post("/issuers/"+s.id+"/events/key", []byte(`{"visibility":"public","newSecret":true}`), http.StatusOK), &events))
	eventKey, _, err := protocol.ParseKeyRecord(events.Keys[0].Value)
	nodes.Must(err)
	s.publish(eventKey)
	s.publish(s.key.Public().(ed25519.PublicKey))
	return s
}

// publish adds a key to the shop's domain, and has the node drop the keys that it has found there so far.
func (s *shop) publish(key ed25519.PublicKey) {
	s.t.Helper()
	s.nodes.Publish(s.domain, key)
	answer, err := s.nodes.Operator(0).Do(s.t.Context(), client.Request{
		Method: http.MethodPost, Path: "/admin/domains/" + s.domain + "/forget", Body: []byte("{}"),
	})
	if err != nil || answer.Status != http.StatusOK {
		s.t.Fatalf("forgetting the keys of %s gives %+v, %v, want status 200", s.domain, answer, err)
	}
}

func newKey(t *testing.T) ed25519.PrivateKey {
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// possession returns the request that registers a key.
func (s *shop) possession(key ed25519.PrivateKey) client.NewKey {
	challenge, err := s.home.KeyChallenge(s.t.Context(), s.id)
	s.nodes.Must(err)
	return client.NewKey{
		PublicKey: protocol.EncodePublicKey(key.Public().(ed25519.PublicKey)), Challenge: challenge.Challenge,
		Signature: ed25519.Sign(key, []byte(challenge.Text)),
	}
}

func (s *shop) claim(user string, key ed25519.PrivateKey) *protocol.Claim {
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: s.domain, Subject: protocol.Subject(s.domain, user), Timestamp: now(),
	}
	claim, err := draft.Sign(key)
	s.nodes.Must(err)
	return claim
}

func (s *shop) signed(payload []byte) client.Signed {
	return client.Signed{Payload: string(payload), Signature: ed25519.Sign(s.key, payload)}
}

func (s *shop) pem(key ed25519.PrivateKey) string {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	s.nodes.Must(err)
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
}

// receiver starts a server that accepts webhooks, and returns its URL.
func (s *shop) receiver() string {
	certificate, err := s.nodes.Certificate(s.domain)
	s.nodes.Must(err)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var event struct{ Data struct{ Challenge string } }
		_ = json.NewDecoder(r.Body).Decode(&event)
		fmt.Fprint(w, event.Data.Challenge)
	}))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{*certificate}}
	server.StartTLS()
	s.t.Cleanup(server.Close)
	return strings.Replace(server.URL, "127.0.0.1", s.domain, 1)
}

// A method is a call that succeeds at the node.
type method struct {
	name string
	// also names the special faults that the method must notice, and with a minus sign the common ones
	// that it cannot.
	also string
	call func(*client.Client, *client.Operator) error
}

// faults returns the names of the faults that must make a method fail.
func (m method) faults() []string {
	names := slices.Sorted(maps.Keys(commonFaults))
	for name := range strings.FieldsSeq(m.also) {
		if excused, ok := strings.CutPrefix(name, "-"); ok {
			names = slices.DeleteFunc(names, func(name string) bool { return name == excused })
		} else {
			names = append(names, name)
		}
	}
	return names
}

// testGoMethods calls every method of package client, first at the node and then behind each fault.
func testGoMethods(t *testing.T, s *shop) {
	public, private := newProxy(t, s.nodes.Node(0).URL), newProxy(t, s.nodes.Node(0).Operator)
	behind := func(fault string, m method) error {
		c, err := client.New(public.url+"/"+fault, client.Options{APIKey: s.apiKey, Patience: client.NoRetries})
		o, wrong := client.NewOperator(private.url+"/"+fault, client.Options{Patience: client.NoRetries})
		s.nodes.Must(err, wrong)
		return m.call(c, o)
	}
	// These promise no check, or send nothing.
	tested := []string{"Do", "Operator.Do", "Log", "Mirror", "WithAPIKey", "InRun"}
	for _, m := range goMethods(t, s, public, private) {
		tested = append(tested, m.name)
		if err := behind("none", m); err != nil {
			t.Errorf("%s refused the node's own answer: %v", m.name, err)
			continue
		}
		for _, fault := range m.faults() {
			err := behind(fault, m)
			switch {
			case err == nil:
				t.Errorf("%s succeeded behind the fault %q, want an error", m.name, fault)
			case fault == "502" || fault == "prefix" || errors.Is(err, io.ErrUnexpectedEOF):
			case !errors.Is(err, client.ErrAnswer):
				t.Errorf("%s behind the fault %q failed with %v, want ErrAnswer", m.name, fault, err)
			}
		}
	}
	for prefix, of := range map[string]any{"": new(client.Client), "Operator.": new(client.Operator)} {
		for m := range reflect.TypeOf(of).Methods() {
			if !slices.Contains(tested, prefix+m.Name) {
				t.Errorf("the method %s%s is not tested behind a proxy: add it to goMethods", prefix, m.Name)
			}
		}
	}
	if leaks := public.leaks.Load(); leaks > 0 {
		t.Errorf("%d requests took the API key to the log-in page, want none", leaks)
	}
}

// goMethods returns the calls in an order in which each finds what it needs. Where they pass hex in
// upper case, the node answers in lower case.
func goMethods(t *testing.T, s *shop, public, private *proxy) []method {
	type (
		C = *client.Client
		O = *client.Operator
	)
	ctx := t.Context()
	upper := func(id string) string {
		prefix, digits, _ := strings.Cut(id, "_")
		return prefix + "_" + strings.ToUpper(digits)
	}
	claim, listed := s.claim("one", s.key), s.claim("two", s.key)
	record := fmt.Sprintf("%x", claim.RecordHash())
	person := client.Person{Subject: claim.Subject}
	event := client.Event{UserExternalID: "4711", Type: "transaction.completed", OccurredAt: now()}

	file := [32]byte{0xab, 0xcd}
	hash := fmt.Sprintf("%X", file)
	const code = "ISCC:EED4CTA5YHOJOSVXQKMD7A5YN6KG4TA5YHOJOSVXMGMDXA5YF6KG5QY"
	parsedCode, err := iscc.Parse(code)
	s.nodes.Must(err)
	contentCode := s.signed((&protocol.ContentCodePayload{Artifact: file, Code: parsedCode, IssuerID: s.id, Timestamp: now()}).Encode())
	assertion := func(supersedes string) (client.NewAssertion, string) {
		draft := protocol.AssertionPayload{
			Artifact: file, Type: protocol.IssuedBy, IssuerID: s.id, Timestamp: now(), Supersedes: supersedes,
		}
		payload, err := protocol.ParsePayload(draft.Encode())
		s.nodes.Must(err)
		return client.NewAssertion{Signed: s.signed(draft.Encode())}, payload.ID()
	}
	ending := func(action protocol.RevocationAction, id string) client.Signed {
		return s.signed((&protocol.RevocationPayload{Action: action, AssertionID: id, IssuerID: s.id, Timestamp: now()}).Encode())
	}
	first, firstID := assertion("")
	second, secondID := assertion(firstID)
	supersession, revocation := ending(protocol.ActionSupersede, firstID), ending(protocol.ActionRevoke, secondID)

	wrongRun := client.NewRunID()
	for n := range byte(2) {
		draft := protocol.AssertionPayload{Artifact: [32]byte{n}, Type: protocol.IssuedBy, IssuerID: s.id, Timestamp: now()}
		s.nodes.Must(only(s.home.InRun(wrongRun, "").Assert(ctx, client.NewAssertion{Signed: s.signed(draft.Encode())})))
	}

	spare := newKey(t)
	fingerprint := protocol.Fingerprint(spare.Public().(ed25519.PublicKey))
	possession := s.possession(spare)
	erasure, err := protocol.ErasureRequestDraft{
		Domain: s.domain, Network: protocol.Development, Claims: []string{listed.ID()}, Issued: time.Now(),
	}.Sign(s.key)
	s.nodes.Must(err)
	apiKey := func(label string) string {
		made, err := s.home.NewAPIKey(ctx, s.id, client.NewAPIKey{Label: label})
		s.nodes.Must(err)
		return made.Key.ID
	}
	rotated, replaced, revoked := apiKey("rotated"), apiKey("replaced"), apiKey("revoked")
	receiver := s.receiver()
	var webhook string

	// These answers would need a person, a peer or a conflict. The node writes the same types.
	const link, eventID, runID = "link_0123456789abcdef", "claim_0123456789abcdef", "run_0123456789abcdef"
	public.played = map[string]any{
		"DELETE /links/" + link:  client.Ended{ID: link},
		"GET /events/" + eventID: client.PrivateEvent{ClaimID: eventID},
		"POST /issuers/" + s.id + "/events/runs/" + runID + "/undo":           client.EventRun{ID: runID},
		"GET /issuers/" + s.id + "/conflicts":                                 client.ConflictPage{},
		"POST /issuers/" + s.id + "/attention/dismiss":                        client.Attention{},
		"POST /issuers/" + s.id + "/key-requests/" + fingerprint + "/approve": client.TeamKey{Fingerprint: fingerprint},
	}
	private.played = map[string]any{
		"POST /admin/peers/peer.test/retry":  client.PeerOrder{Asked: "peer.test"},
		"POST /admin/accounts/acc_1/suspend": client.SuspendedIssuers{},
	}

	all := client.Filter{}
	ofShop := client.Filter{Issuer: s.id}
	ndjson := url.Values{"format": {"ndjson"}}
	return []method{
		{"Node", "", func(c C, _ O) error { return only(c.Node(ctx)) }},
		{"Health", "", func(c C, _ O) error { return c.Health(ctx) }},
		{"Ready", "", func(c C, _ O) error { return only(c.Ready(ctx)) }},
		{"Peers", "", func(c C, _ O) error { return only(c.Peers(ctx)) }},
		{"Coverage", "", func(c C, _ O) error { return only(c.Coverage(ctx)) }},
		{"Publication", "", func(c C, _ O) error { return only(c.Publication(ctx)) }},
		{"DomainKeys", "", func(c C, _ O) error { return only(c.DomainKeys(ctx, strings.ToUpper(s.domain), "")) }},

		{"SubmitClaim", otherID, func(c C, _ O) error { return only(c.SubmitClaim(ctx, claim.Raw())) }},
		{"SubmitClaims", otherID, func(c C, _ O) error {
			return results(c.SubmitClaims(ctx, slices.Values([][]byte{claim.Raw(), listed.Raw()}), client.SubmitOptions{}))
		}},
		{"SendEvents", "", func(c C, _ O) error {
			return results(c.SendEvents(ctx, slices.Values([]client.Event{event}), client.SubmitOptions{}))
		}},
		{"SendEvent", "", func(c C, _ O) error { return only(c.SendEvent(ctx, event)) }},
		{"Claim", otherID, func(c C, _ O) error { return only(c.Claim(ctx, upper(claim.ID()))) }},
		{"FreshClaim", otherID, func(c C, _ O) error { return only(c.FreshClaim(ctx, claim.ID(), s.domain)) }},
		{"Claims", otherID, func(c C, _ O) error { return only(c.Claims(ctx, client.ClaimQuery{Subject: claim.Subject})) }},
		{"AllClaims", sameCursor, func(c C, _ O) error {
			return drain(c.AllClaims(ctx, client.ClaimQuery{Domain: s.domain, Limit: 1}))
		}},
		{"PrivateEvent", otherID, func(c C, _ O) error { return only(c.PrivateEvent(ctx, eventID)) }},
		{"EventRuns", otherID, func(c C, _ O) error { return only(c.EventRuns(ctx, s.id)) }},
		{"UndoEvents", otherID, func(c C, _ O) error { return only(c.UndoEvents(ctx, s.id, runID)) }},
		{"Verify", otherID, func(c C, _ O) error { return only(c.Verify(ctx, claim.Raw(), client.VerifyOptions{})) }},
		{"Receipt", "", func(c C, _ O) error { return only(c.Receipt(ctx, claim.ID())) }},
		{"Receipt", otherID, func(c C, _ O) error { return only(c.Receipt(ctx, record)) }},
		{"Records", otherID, func(c C, _ O) error { return only(c.Records(ctx, []string{record})) }},
		{"Logs", "", func(c C, _ O) error { return only(c.Logs(ctx, "")) }},
		{"Forks", "", func(c C, _ O) error { return only(c.Forks(ctx)) }},
		{"IndexHeads", "", func(c C, _ O) error { return only(c.IndexHeads(ctx)) }},
		{"IndexFaults", "", func(c C, _ O) error { return only(c.IndexFaults(ctx)) }},

		{"Assert", otherID, func(c C, _ O) error { return only(c.Assert(ctx, first)) }},
		{"Runs", otherID, func(c C, _ O) error { return only(c.Runs(ctx, s.id, client.AssertionsRun, 1, "")) }},
		{"AllRuns", otherID, func(c C, _ O) error { return drain(c.AllRuns(ctx, s.id, client.AssertionsRun)) }},
		{"Run", otherID, func(c C, _ O) error { return only(c.Run(ctx, s.id, wrongRun, 1, "")) }},
		{"UndoRun", otherID, func(c C, _ O) error {
			return only(c.UndoRun(ctx, s.id, wrongRun, func(id string) (client.Signed, error) {
				return ending(protocol.ActionRevoke, id), nil
			}))
		}},
		{"AddContentCode", otherID, func(c C, _ O) error { return only(c.AddContentCode(ctx, firstID, contentCode)) }},
		{"EditAssertion", otherID, func(c C, _ O) error {
			return only(c.EditAssertion(ctx, firstID, map[string]any{"displayName": "Boots"}))
		}},
		{"Assertion", otherID, func(c C, _ O) error { return only(c.Assertion(ctx, upper(firstID))) }},
		{"AssertionIndexProof", otherID, func(c C, _ O) error { return only(c.AssertionIndexProof(ctx, firstID)) }},
		{"LookUp", otherID, func(c C, _ O) error { return only(c.LookUp(ctx, hash, "")) }},
		{"LookUpFiltered", otherID, func(c C, _ O) error { return only(c.LookUpFiltered(ctx, hash, ofShop, "")) }},
		{"LookUpProved", otherID, func(c C, _ O) error { return only(c.LookUpProved(ctx, hash, all)) }},
		{"LookUpMany", otherID, func(c C, _ O) error { return only(c.LookUpMany(ctx, []string{hash, record, hash})) }},
		{"LookUpManyFiltered", otherID, func(c C, _ O) error { return only(c.LookUpManyFiltered(ctx, []string{hash}, ofShop)) }},
		{"LookUpAll", otherID, func(c C, _ O) error { return drain(c.LookUpAll(ctx, slices.Values([]string{hash}), all)) }},
		{"LookUpAlike", "", func(c C, _ O) error { return only(c.LookUpAlike(ctx, client.Codes{Code: code}, all, "")) }},
		{"LookUpSimilar", "", func(c C, _ O) error { return only(c.LookUpSimilar(ctx, code)) }},
		{"LookUpSimilarFiltered", "", func(c C, _ O) error { return only(c.LookUpSimilarFiltered(ctx, code, ofShop, "")) }},
		{"Changes", "", func(c C, _ O) error { return only(c.Changes(ctx, "")) }},
		{"SupersedeAssertion", otherID, func(c C, _ O) error { return only(c.SupersedeAssertion(ctx, firstID, supersession, second)) }},
		{"RevokeAssertion", otherID, func(c C, _ O) error { return only(c.RevokeAssertion(ctx, secondID, revocation)) }},

		{"Issuer", otherID, func(c C, _ O) error { return only(c.Issuer(ctx, s.id)) }},
		{"IssuerAssertions", otherID, func(c C, _ O) error { return only(c.IssuerAssertions(ctx, s.id, 1, "")) }},
		{"AllIssuerAssertions", otherID + " " + sameCursor, func(c C, _ O) error { return drain(c.AllIssuerAssertions(ctx, s.id)) }},
		{"IssuerAlerts", "", func(c C, _ O) error { return only(c.IssuerAlerts(ctx, s.id, "now")) }},
		{"RenameIssuer", otherID, func(c C, _ O) error { return only(c.RenameIssuer(ctx, s.id, "Boots & Sons")) }},
		{"AddKey", otherID, func(c C, _ O) error { return only(c.AddKey(ctx, s.id, possession)) }},
		{"KeyChallenge", "", func(c C, _ O) error { return only(c.KeyChallenge(ctx, s.id)) }},
		{"TeamKeys", "", func(c C, _ O) error { return only(c.TeamKeys(ctx, s.id)) }},
		{"ApproveKey", otherID, func(c C, _ O) error { return only(c.ApproveKey(ctx, s.id, fingerprint)) }},
		{"RevokeKey", otherID, func(c C, _ O) error { return only(c.RevokeKey(ctx, s.id, strings.ToUpper(fingerprint), time.Time{})) }},
		{"OwnAPIKey", "", func(c C, _ O) error { return only(c.OwnAPIKey(ctx)) }},
		{"APIKeys", "", func(c C, _ O) error { return only(c.APIKeys(ctx, s.id)) }},
		{"NewAPIKey", "", func(c C, _ O) error { return only(c.NewAPIKey(ctx, s.id, client.NewAPIKey{Label: "new"})) }},
		{"RotateAPIKey", "", func(c C, _ O) error { return only(c.RotateAPIKey(ctx, s.id, rotated)) }},
		{"ReplaceAPIKey", "", func(c C, _ O) error { return only(c.ReplaceAPIKey(ctx, s.id, replaced, time.Hour)) }},
		{"RevokeAPIKey", otherID, func(c C, _ O) error { return c.RevokeAPIKey(ctx, s.id, revoked) }},
		{"Usage", "", func(c C, _ O) error { return only(c.Usage(ctx, s.id)) }},
		{"Attention", "", func(c C, _ O) error { return only(c.Attention(ctx, s.id)) }},
		{"Conflicts", "", func(c C, _ O) error { return only(c.Conflicts(ctx, s.id, "item", "")) }},
		{"Dismiss", "", func(c C, _ O) error { return only(c.Dismiss(ctx, s.id, "item", "0")) }},

		{"History", otherID, func(c C, _ O) error { return only(c.History(ctx, person)) }},
		{"History", "", func(c C, _ O) error { return only(c.History(ctx, client.Person{User: event.UserExternalID})) }},
		{"Invite", otherID, func(c C, _ O) error { return only(c.Invite(ctx, person)) }},
		{"LinkStatus", otherID, func(c C, _ O) error { return only(c.LinkStatus(ctx, person)) }},
		{"PartnerLinks", "", func(c C, _ O) error { return only(c.PartnerLinks(ctx, "")) }},
		{"AllPartnerLinks", "", func(c C, _ O) error { return drain(c.AllPartnerLinks(ctx)) }},
		{"Unlink", otherID, func(c C, _ O) error { return only(c.Unlink(ctx, person)) }},
		{"EndLink", otherID, func(c C, _ O) error { return c.EndLink(ctx, link) }},

		{"TestFeed", "", func(c C, _ O) error { return only(c.TestFeed(ctx)) }},
		{"Watch", "-" + cut, func(c C, _ O) error { // a feed may end anywhere, and is then resumed
			for _, err := range c.Watch(ctx, client.FeedQuery{Cursor: "0"}) {
				return err
			}
			return ctx.Err()
		}},
		{"WatchedKeys", "", func(c C, _ O) error { return only(c.WatchedKeys(ctx)) }},
		{"Acknowledge", "", func(c C, _ O) error { return only(c.Acknowledge(ctx, fingerprint)) }},
		{"AddWebhook", "", func(c C, _ O) error {
			added, err := c.AddWebhook(ctx, receiver, nil, true)
			if err == nil {
				webhook = added.ID
			}
			return err
		}},
		{"Webhooks", "", func(c C, _ O) error { return only(c.Webhooks(ctx)) }},
		{"EnableWebhook", otherID, func(c C, _ O) error { return only(c.EnableWebhook(ctx, webhook)) }},
		{"RemoveWebhook", otherID, func(c C, _ O) error { return c.RemoveWebhook(ctx, webhook) }},
		{"AuditRows", "no-query", func(c C, _ O) error { return readAll(c.AuditRows(ctx, ndjson)) }},
		{"AccessLog", "", func(c C, _ O) error { return drain(c.AccessLog(ctx, client.AccessLogQuery{Action: "POST /resolve"})) }},
		{"Stream", "no-query headers-only", func(c C, _ O) error {
			return readAll(c.Stream(ctx, client.Request{Path: "/audit/events?format=csv"}))
		}},

		{"Declare", otherID, func(c C, _ O) error { return only(c.Declare(ctx, erasure)) }},
		{"Declarations", "", func(c C, _ O) error { return only(c.Declarations(ctx, erasure.Kind(), s.domain, "")) }},
		{"Erasure", otherID, func(c C, _ O) error { return only(c.Erasure(ctx, erasure.ID(), false)) }},
		{"EraseEvents", "", func(c C, _ O) error {
			return only(c.EraseEvents(ctx, s.id, client.ErasureOrder{User: event.UserExternalID}))
		}},
		{"Erase", "", func(c C, _ O) error { return only(c.Erase(ctx, client.Person{User: "4712"})) }},
		{"StartDomain", "", func(c C, _ O) error { return only(c.StartDomain(ctx, s.id, "next."+s.domain)) }},
		{"CheckDomain", "", func(c C, _ O) error { return only(c.CheckDomain(ctx, s.id)) }},

		{"Operator.Status", "", func(_ C, o O) error { return only(o.Status(ctx)) }},
		{"Operator.Metrics", "-" + cut, func(_ C, o O) error { return only(o.Metrics(ctx)) }},
		{"Operator.AuditRows", "no-query", func(_ C, o O) error { return readAll(o.AuditRows(ctx, ndjson)) }},
		{"Operator.PublishAuditRoot", "", func(_ C, o O) error { return only(o.PublishAuditRoot(ctx)) }},
		{"Operator.Block", "", func(_ C, o O) error { return only(o.Block(ctx, "spam.test", client.BlockOrder{Reason: "spam"})) }},
		{"Operator.Unblock", "", func(_ C, o O) error { return only(o.Unblock(ctx, "spam.test", "a mistake")) }},
		{"Operator.RetryPeer", "", func(_ C, o O) error { return o.RetryPeer(ctx, "peer.test") }},
		{"Operator.SuspendAccount", "", func(_ C, o O) error { return only(o.SuspendAccount(ctx, "acc_1", "spam")) }},
		{"Operator.CreateIssuer", "", func(_ C, o O) error {
			_, _, err := o.CreateIssuer(ctx, "Another")
			return err
		}},
	}
}

func only(_ any, err error) error { return err }

func readAll(body io.ReadCloser, err error) error {
	if err != nil {
		return err
	}
	defer body.Close()
	return only(io.Copy(io.Discard, body))
}

func drain[T any](items iter.Seq2[T, error]) error {
	for _, err := range items {
		if err != nil {
			return err
		}
	}
	return nil
}

// results returns the first error of a batch, or of one of its documents.
func results(batch iter.Seq2[*client.BatchResult, error]) error {
	for result, err := range batch {
		if err != nil {
			return err
		}
		if err := result.Err(); err != nil {
			return err
		}
	}
	return nil
}

// testJavaScriptMethods does the same for the class Client, with the same faults.
func testJavaScriptMethods(t *testing.T, s *shop) {
	p := newProxy(t, s.nodes.Node(0).URL)
	settings, err := json.Marshal(map[string]any{
		"url": p.url, "apiKey": s.apiKey, "issuerId": s.id, "domain": s.domain, "pem": s.pem(s.key),
		"faults": method{}.faults(), "otherID": otherID,
	})
	s.nodes.Must(err)
	if failures := run(t, ".", settings, "node", filepath.Join("testdata", "faults.mjs")); failures != "" {
		t.Error(failures)
	}
	if leaks := p.leaks.Load(); leaks > 0 {
		t.Errorf("%d requests took the API key to the log-in page, want none", leaks)
	}
}
