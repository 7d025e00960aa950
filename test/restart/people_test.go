package restart_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/stage/testnet"
	"mirnode/iscc"
	"mirnode/protocol"
)

// This file has what the people of the story do. Each act can be repeated if its answer is lost.

// receiver is the host of the Herald's webhook.
const receiver = "receiver.test"

// memory is what lasts from one chapter to the next outside the nodes. It is copied as JSON.
type memory struct {
	Domains    map[string]testnet.Domain
	Issuers    map[string]*issuer
	Claims     map[string]string // the IDs, by a name that is the same in every play
	Assertions map[string]string // likewise
	Files      map[string]bool
	Keys       map[string]string // the fingerprints, by name
	Erasures   []string          // the IDs of the requests
	Linked     []customer        // those who have ever linked their accounts
	Team       string            // the ID of the Herald's organisation
	Delivered  map[string]bool   // the IDs of the events that the webhook has received
}

func newMemory() *memory {
	return &memory{
		Domains: map[string]testnet.Domain{}, Issuers: map[string]*issuer{}, Claims: map[string]string{},
		Assertions: map[string]string{}, Files: map[string]bool{}, Keys: map[string]string{},
		Delivered: map[string]bool{},
	}
}

type key struct {
	ed25519.PrivateKey
	name string
}

func keyOf(name string) key {
	seed := sha256.Sum256([]byte(name))
	return key{ed25519.NewKeyFromSeed(seed[:]), name}
}

func (k key) public() ed25519.PublicKey { return k.Public().(ed25519.PublicKey) }
func (k key) fingerprint() string       { return protocol.Fingerprint(k.public()) }
func (k key) sign(text []byte) []byte   { return ed25519.Sign(k.PrivateKey, text) }

func (k key) published() testnet.Key {
	return testnet.Key{Public: protocol.EncodePublicKey(k.public()), Channels: []string{testnet.DNS}}
}

// changeDomain changes what a domain publishes. It has no website, which saves the time for TLS.
func (w *world) changeDomain(name string, change func(*testnet.Domain)) {
	domain, known := w.Domains[name]
	if !known {
		domain = testnet.Domain{TTL: 3600, Texts: map[string][]string{}, Addresses: []netip.Addr{}}
	}
	change(&domain)
	w.Domains[name] = domain
	w.must(w.names.Publish(name, domain))
}

// publishKeys replaces a domain's keys by those with the names.
func (w *world) publishKeys(domain string, names ...string) {
	w.changeDomain(domain, func(d *testnet.Domain) {
		d.Keys = nil
		for _, name := range names {
			d.Keys = append(d.Keys, keyOf(name).published())
			w.Keys["key of "+name] = keyOf(name).fingerprint()
		}
	})
}

func (w *world) timestamp() string { return w.began.Format(time.RFC3339) }

type object = map[string]any

// doer is a client of a node's public API or of its operator's.
type doer interface {
	Do(context.Context, client.Request) (*client.Answer, error)
}

var errConflict = errors.New("status 409")

// exchange sends one request. body and answer are JSON values, and may be nil.
func exchange(ctx context.Context, to doer, method, path string, body, answer any) (err error) {
	request := client.Request{Method: method, Path: path}
	if body != nil {
		if request.Body, err = json.Marshal(body); err != nil {
			return err
		}
	}
	got, err := to.Do(ctx, request)
	switch {
	case err != nil:
		return err
	case got.Status == http.StatusConflict:
		return fmt.Errorf("%w: %s", errConflict, got.Body)
	case got.Status >= http.StatusMultipleChoices:
		return fmt.Errorf("status %d: %s", got.Status, got.Body)
	case answer == nil:
		return nil
	}
	return json.Unmarshal(got.Body, answer)
}

// send is a step of one request. If a repetition conflicts, the first attempt has arrived after all.
func (w *world) send(to doer, method, path string, body, answer any) {
	w.t.Helper()
	answerLost := false
	w.step(method+" "+path, func(ctx context.Context) error {
		err := exchange(ctx, to, method, path, body, answer)
		if !errors.Is(err, errConflict) {
			answerLost = true
		} else if answerLost && answer == nil {
			return nil
		}
		return err
	})
}

// declare takes the results of a declaration's constructor.
func (m *member) declare(d protocol.Declaration, err error) {
	m.world.t.Helper()
	m.world.must(err)
	m.world.step("declare "+string(d.Kind()), func(ctx context.Context) error {
		_, err := m.public.Declare(ctx, d)
		return err
	})
}

// claim submits a claim about each user.
func (w *world) claim(at *member, domain, keyName string, users ...string) {
	for _, user := range users {
		draft := protocol.Draft{
			Type: "mir.transaction.completed", Domain: domain, Subject: protocol.Subject(domain, user),
			Timestamp: w.timestamp(),
		}
		claim, err := draft.Sign(keyOf(keyName).PrivateKey)
		w.must(err)
		w.Claims[user+" at "+domain] = claim.ID()
		w.insist("submit a claim", func(ctx context.Context) error {
			_, err := at.public.SubmitClaim(ctx, claim.Raw())
			return err
		})
	}
	w.pass(stepTakes)
}

type issuer struct {
	ID, Home, APIKey, Domain string
	Key                      string // its name
}

func (i *issuer) key() key { return keyOf(i.Key) }

func (i *issuer) signed(payload []byte) client.Signed {
	return client.Signed{Payload: string(payload), Signature: i.key().sign(payload)}
}

// desk returns the issuer's client of its home.
func (w *world) desk(i *issuer) *client.Client { return w.members[i.Home].public.WithAPIKey(i.APIKey) }

// newIssuer creates an issuer with a verified domain that publishes its key.
func (w *world) newIssuer(label string, home *member, name, domain, keyName string) *issuer {
	i := &issuer{Home: home.domain, Key: keyName}
	w.Issuers[label] = i
	w.step("create an issuer", func(ctx context.Context) error {
		created, apiKey, err := home.operator.CreateIssuer(ctx, name)
		if err == nil {
			i.ID, i.APIKey = created.ID, apiKey
		}
		return err
	})
	var fresh client.FreshAPIKey
	wanted := client.NewAPIKey{Label: "all", Scopes: []string{"write", "manage", "events", "history", "audit"}}
	w.send(w.desk(i), http.MethodPost, "/issuers/"+i.ID+"/api-keys", wanted, &fresh)
	i.APIKey = fresh.Secret
	w.addKey(i, i.key())
	w.verify(i, domain)
	return i
}

func (w *world) addKey(i *issuer, k key) {
	w.step("add a key", func(ctx context.Context) error {
		asked, err := w.desk(i).KeyChallenge(ctx, i.ID)
		if err != nil {
			return err
		}
		_, err = w.desk(i).AddKey(ctx, i.ID, client.NewKey{
			PublicKey: protocol.EncodePublicKey(k.public()), Challenge: asked.Challenge,
			Signature: k.sign([]byte(asked.Text)),
		})
		if err != nil && strings.Contains(err.Error(), "already has the key") {
			return nil // the first attempt has arrived after all
		}
		return err
	})
}

func (w *world) verify(i *issuer, domain string) {
	i.Domain = domain
	if len(w.Domains[domain].Keys) == 0 {
		w.publishKeys(domain, i.Key)
	}
	var task client.DomainTask
	w.send(w.desk(i), http.MethodPost, "/issuers/"+i.ID+"/domain", object{"domain": domain}, &task)
	w.changeDomain(domain, func(d *testnet.Domain) { d.Texts[task.Name] = append(d.Texts[task.Name], task.Value) })
	w.send(w.desk(i), http.MethodPost, "/issuers/"+i.ID+"/domain/check", nil, nil)
}

func (w *world) assert(i *issuer, file string, typ protocol.AssertionType) (id string) {
	payload := protocol.AssertionPayload{
		Artifact: sha256.Sum256([]byte(file)), Type: typ, IssuerID: i.ID, Timestamp: time.Now().UTC().Format(time.RFC3339),
	}
	var written client.Written
	w.send(w.desk(i), http.MethodPost, "/assertions", i.signed(payload.Encode()), &written)
	w.Files[file] = true
	w.Assertions[file+" by "+i.Domain] = written.Assertion.ID
	return written.Assertion.ID
}

func (w *world) revocation(i *issuer, id string) []byte {
	payload := protocol.RevocationPayload{
		Action: protocol.ActionRevoke, AssertionID: id, IssuerID: i.ID, Timestamp: time.Now().UTC().Format(time.RFC3339),
	}
	return payload.Encode()
}

// sendEvents has an issuer's home record a private event for each user.
func (w *world) sendEvents(i *issuer, users ...string) {
	desk := w.desk(i)
	var keys client.EventKeys
	w.send(desk, http.MethodPost, "/issuers/"+i.ID+"/events/key", object{"visibility": client.EventsPrivate}, &keys)
	w.changeDomain(i.Domain, func(d *testnet.Domain) { d.Texts[keys.Keys[0].Name] = []string{keys.Keys[0].Value} })
	for _, user := range users {
		event := client.Event{UserExternalID: user, Type: "transaction.completed", OccurredAt: w.timestamp()}
		w.send(desk, http.MethodPost, "/events", event, nil)
	}
}

func looksOf(file string) iscc.Code {
	hash := sha256.Sum256([]byte(file))
	code := iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits}
	for i := range code.Body {
		code.Body[i] = binary.BigEndian.Uint64(hash[8*i:])
	}
	return code
}

// receive is the Herald's webhook.
func (w *world) receive(answer http.ResponseWriter, request *http.Request) {
	var event struct {
		ID   string
		Data struct{ Challenge string }
	}
	if err := json.NewDecoder(request.Body).Decode(&event); err != nil || w.home.wire.isKilled() {
		answer.WriteHeader(http.StatusBadRequest)
		return
	}
	w.receiving.Lock()
	defer w.receiving.Unlock()
	w.Delivered[event.ID] = true
	io.WriteString(answer, event.Data.Challenge)
}
