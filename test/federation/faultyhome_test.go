package federation_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/conformance/peer"
	"mirnode/internal/stage/testnet"
	"mirnode/protocol"
)

// faultyDomain is the node of another implementation, which signs and logs records without checking them.
const faultyDomain = "faulty.test"

// faultyHome is a federation of two nodes that name that node. A mirror of the two gets its log relayed.
type faultyHome struct {
	*world

	names *testnet.Network
	log   *peer.Peer
	began time.Time
	// intercept sees each request for bodies, and reports whether it has answered. It may be unset.
	intercept atomic.Pointer[func(w http.ResponseWriter, r *http.Request, hashes string) bool]
}

func startFaultyHome(t *testing.T) *faultyHome {
	t.Helper()
	names, err := testnet.Start(testnet.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = names.Close() })
	peers, err := peer.Start(names, []peer.Plan{{Domain: faultyDomain}}, peer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	h := &faultyHome{names: names, log: peers.Get(faultyDomain), began: time.Now()}
	names.Handle(faultyDomain, h)
	h.world = startWorld(t, cluster.Options{Nodes: 2, Network: names, Flags: func(i int) []string {
		other := fmt.Sprintf("node%d.test", 2-i)
		return []string{"--peers-domains=" + other + "," + faultyDomain, "--log-requests=none"}
	}})
	return h
}

func (h *faultyHome) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if intercept := h.intercept.Load(); intercept != nil && r.URL.Path == "/records/fetch" {
		hashes, _ := io.ReadAll(r.Body) // the peer answers a broken request with nothing
		if (*intercept)(w, r, string(hashes)) {
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(hashes))
	}
	h.log.ServeHTTP(w, r)
}

// append logs records, which then all have a later time than the earlier ones.
func (h *faultyHome) append(records ...peer.Record) {
	h.t.Helper()
	h.Must(h.log.Append(nextMillisecond(), records...))
}

// coverageAt returns what a node says about its copy of the log, once it has processed all entries.
func (h *faultyHome) coverageAt(ctx context.Context, node *client.Client) (client.CoveredLog, error) {
	details, err := node.Coverage(ctx)
	if err != nil {
		return client.CoveredLog{}, err
	}
	at := slices.IndexFunc(details.Logs, func(l client.CoveredLog) bool { return l.Origin == h.log.Origin() })
	if at < 0 || details.Logs[at].Size != uint64(h.log.Size()) {
		return client.CoveredLog{}, fmt.Errorf("the log has %d entries, and the node %s", h.log.Size(), asJSON(details))
	}
	return details.Logs[at], nil
}

// awaitLog waits until the nodes have processed the log, and give this reason for lacking records, or none.
func (h *faultyHome) awaitLog(reason string, nodes ...*client.Client) {
	h.t.Helper()
	for _, node := range nodes {
		h.Await(fmt.Sprintf("the log is processed, with the reason %q", reason), func(ctx context.Context) error {
			covered, err := h.coverageAt(ctx, node)
			if err == nil && covered.Reason != reason {
				err = fmt.Errorf("it is %s", asJSON(covered))
			}
			return err
		})
	}
}

// rawObject is a JSON object that nothing has checked. Its values are objects, lists of the type []any, or
// whatever encoding/json can write.
type rawObject map[string]any

// twice is the value of a member that is written twice.
type twice struct{ value any }

// asPayload is an object that is written as a string, like everything that an issuer signs.
type asPayload struct{ rawObject }

// encodeValue writes a value in canonical form, as far as it has one.
func encodeValue(value any) string {
	var parts []string
	switch value := value.(type) {
	case rawObject:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			member := value[name]
			if repeated, ok := member.(twice); ok {
				member = repeated.value
				parts = append(parts, encodeValue(name)+":"+encodeValue(member))
			}
			parts = append(parts, encodeValue(name)+":"+encodeValue(member))
		}
		return "{" + strings.Join(parts, ",") + "}"
	case []any:
		for _, element := range value {
			parts = append(parts, encodeValue(element))
		}
		return "[" + strings.Join(parts, ",") + "]"
	case asPayload:
		return encodeValue(encodeValue(value.rawObject))
	case time.Time:
		return encodeValue(millisecondsOf(value))
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		panic(err)
	}
	return strings.NewReplacer("\n", "", `\u2028`, "\u2028").Replace(text.String())
}

func millisecondsOf(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// unsigned is a record before it is signed.
type unsigned struct {
	kind    protocol.Kind
	members rawObject // without keyFingerprint and sig
	key     issuerKey
	// message returns the bytes to sign. If it is nil, they are the payload, or else the whole record.
	message func(members rawObject) string
}

// sign signs a record, whatever its members are.
func (u unsigned) sign() peer.Record {
	members := maps.Clone(u.members)
	members["keyFingerprint"] = u.key.fingerprint()
	message := encodeValue(members)
	if payload, ok := members["payload"].(asPayload); ok {
		message = encodeValue(payload.rawObject)
	}
	if u.message != nil {
		message = u.message(members)
	}
	members["sig"] = signatureOf(u.key, message)
	body := []byte(encodeValue(members))
	if record, err := peer.NewRecord(string(u.kind), body); err == nil {
		return record
	}
	return peer.FormlessRecord(string(u.kind), body)
}

func signatureOf(key issuerKey, message string) string {
	return base64.RawURLEncoding.EncodeToString(ed25519.Sign(key.PrivateKey, []byte(message)))
}

// ofNode returns a statement of the faulty node.
func (h *faultyHome) ofNode(kind protocol.Kind, members rawObject) unsigned {
	members["network"] = "development"
	return unsigned{kind: kind, members: members, key: issuerKey{h.log.Key()}}
}

// guest is an issuer of the faulty node. Its domain publishes its token and its first key.
type guest struct {
	home              *faultyHome
	id, nonce, domain string
	keys              []issuerKey
	sequence          int // of its last record
}

func (h *faultyHome) newGuest(name string) *guest {
	h.t.Helper()
	g := &guest{home: h, nonce: hashOfFile(name)[:32], domain: name + ".test"}
	g.id = protocol.IssuerID(faultyDomain, g.nonce)
	g.keys = []issuerKey{newIssuerKey(name), newIssuerKey(name + " spare")}
	g.publish()
	return g
}

// publish has the issuer's domain publish its first key and its token, and the tokens of other issuers.
func (g *guest) publish(others ...*guest) {
	g.home.t.Helper()
	var tokens []string
	for _, holder := range append(others, g) {
		tokens = append(tokens, protocol.DomainToken(holder.id, g.domain, holder.nonce))
	}
	g.home.Must(g.home.names.Publish(g.domain, testnet.Domain{
		TTL:   3600,
		Keys:  []testnet.Key{{Public: g.keys[0].encoded(), Fingerprint: g.keys[0].fingerprint()}},
		Texts: map[string][]string{protocol.VerifyLabel + g.domain: tokens},
	}))
}

func (k issuerKey) encoded() string { return protocol.EncodePublicKey(k.public()) }

// record returns the issuer's next record.
func (g *guest) record() unsigned {
	g.sequence++
	var keys []any
	for _, key := range g.keys {
		keys = append(keys, rawObject{
			"algorithm": protocol.Ed25519, "created": g.home.began, "fingerprint": key.fingerprint(),
			"pub": key.encoded(),
		})
	}
	return g.home.ofNode(protocol.KindIssuer, rawObject{
		"mirIssuer": 1, "id": g.id, "home": faultyDomain, "nonce": g.nonce, "name": "The issuer at " + g.domain,
		"status": "VERIFIED", "verifiedBy": "domain", "verifiedAt": g.home.began, "domain": g.domain,
		"domainNonce": g.nonce, "keys": keys, "sequence": g.sequence, "issuedAt": time.Now(),
	})
}

// signed returns a record with a payload of the issuer. The record's version is in the member tag.
func (g *guest) signed(kind protocol.Kind, tag string, payload rawObject) unsigned {
	maps.Copy(payload, rawObject{"version": 1, "issuerId": g.id, "timestamp": time.Now()})
	return unsigned{kind: kind, members: rawObject{tag: 1, "payload": asPayload{payload}}, key: g.keys[0]}
}

// denial returns the issuer's statement that a file is not theirs.
func (g *guest) denial(file string) unsigned {
	payload := rawObject{"artifactHash": hashOfFile(file), "type": protocol.NotIssuedBy}
	return g.signed(protocol.KindAssertion, "mirAssertion", payload)
}

// claim returns a claim of the issuer's domain.
func (g *guest) claim() unsigned {
	return unsigned{kind: protocol.KindClaim, key: g.keys[0], members: rawObject{
		"mir": 1, "type": "mir.transaction.completed", "domain": g.domain, "subject": customerOf(g.domain),
		"timestamp": time.Now(), "metadata": rawObject{"order": fmt.Sprint("o-", g.home.made.Add(1))},
	}}
}
