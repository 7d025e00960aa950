package scenario

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"golang.org/x/sync/semaphore"
)

// issuerStep makes an issuer with one signing key: ${i1.id}, ${i1.apiKey}, ${i1.name}, and the
// parts of its key. Without an operator's listener it is the issuer that the suite was given, with
// one key for all cases; a case then has one issuer at most.
type issuerStep struct {
	// The name by which later steps refer to the issuer.
	As string `json:"as"`
	// The issuer's display name. The default is derived from the case's ID.
	Name string `json:"name"`
	// The algorithm of the issuer's key. The default is Ed25519.
	Algorithm string `json:"algorithm"`
	// The number of the issuer's home node. The default is the first node.
	Node int `json:"node"`
	// Creates the issuer without registering a key.
	Keyless bool `json:"keyless"`
}

// issuer is an issuer of a case.
type issuer struct {
	home       int // the node's number
	id, apiKey string
	key        *keypair      // nil: none is registered
	peerIssuer *hostedIssuer // its home is a peer of the suite's; nil: a node
}

// makeIssuer creates an issuer at a node and registers a key for it. If the suite was given an
// issuer, it uses that one instead.
func makeIssuer(ctx context.Context, p *play, s *issuerStep) error {
	home := max(s.Node, 1)
	if home > len(p.world.Nodes) {
		return fmt.Errorf("there is no node %d", home)
	}
	name := cmp.Or(s.Name, "Conformance "+p.unique+" "+s.As)
	who := &issuer{home: home}
	given := p.world.Nodes[home-1].Operator == ""
	var err error
	if given {
		name, err = p.givenIssuer(ctx, who)
	} else {
		err = p.newIssuer(ctx, who, name)
	}
	if err != nil {
		return err
	}
	o := &object{text: who.id, held: who, parts: map[string]string{}}
	if !s.Keyless {
		if who.key, err = p.issuerKey(ctx, who, cmp.Or(s.Algorithm, algorithmEd25519), given); err != nil {
			return err
		}
		o.parts = who.key.parts()
	}
	o.parts["id"], o.parts["apiKey"], o.parts["name"], o.parts["home"] = who.id, who.apiKey, name, strconv.Itoa(home)
	return p.make(s.As, o)
}

// newIssuer creates one through the operator's listener.
func (p *play) newIssuer(ctx context.Context, who *issuer, name string) error {
	body := members{}.text("name", name)
	made, err := p.mustRequest(ctx, apiRequest{
		operator: true, node: who.home, path: "/admin/issuers", body: body, want: http.StatusOK,
	})
	if err != nil {
		return err
	}
	who.id, who.apiKey = made.text("issuer.id"), made.text("apiKey")
	if who.id == "" || who.apiKey == "" {
		return errors.New("the operator's answer lacks the issuer's id or apiKey")
	}
	return nil
}

// givenIssuer returns the issuer that the suite was given, unless somebody really uses it.
func (p *play) givenIssuer(ctx context.Context, who *issuer) (name string, err error) {
	identity := p.world.Issuer
	if identity == nil {
		return "", errors.New("there is no operator to create an issuer, and no issuer was given")
	}
	for _, v := range p.vars {
		if o, ok := v.(*object); ok {
			if other, ok := o.held.(*issuer); ok && other.id == identity.ID {
				return "", errors.New("the case needs two issuers, but only one was given: it should need the operator")
			}
		}
	}
	if err := p.world.given.lock.Acquire(ctx, 1); err != nil {
		return "", fmt.Errorf("wait for the issuer that was given: %w", err)
	}
	p.cleanups = append(p.cleanups, func() { p.world.given.lock.Release(1) })
	who.id, who.apiKey = identity.ID, identity.APIKey
	return p.readGivenIssuer(ctx, who.home)
}

// givenIssuer is what cases share of the given issuer: its keys by algorithm, since the number of
// an issuer's keys is limited, and a lock, since its writes are limited for all cases together.
// Safe for concurrent use.
type givenIssuer struct {
	lock *semaphore.Weighted // held by the case that uses the issuer; it also guards keys
	keys map[string]*keypair
}

// issuerKey registers a key of the issuer. The given issuer has one key for each algorithm, used by
// all cases.
func (p *play) issuerKey(ctx context.Context, who *issuer, algorithm string, given bool) (*keypair, error) {
	if !given {
		return p.registerKey(ctx, who, algorithm)
	}
	keys := p.world.given.keys // this case holds the lock
	if key := keys[algorithm]; key != nil {
		return key, nil
	}
	key, err := p.registerKey(ctx, who, algorithm)
	if err != nil {
		return nil, err
	}
	keys[algorithm] = key
	return key, nil
}

// registerKey makes a key and proves its possession by signing the node's challenge.
func (p *play) registerKey(ctx context.Context, who *issuer, algorithm string) (*keypair, error) {
	key, err := newKeypair(algorithm)
	if err != nil {
		return nil, err
	}
	path := "/issuers/" + who.id + "/keys"
	given, err := p.mustRequest(ctx, apiRequest{
		node: who.home, path: path + "/challenge", apiKey: who.apiKey, want: http.StatusOK,
	})
	if err != nil {
		return nil, err
	}
	challenge := given.text("challenge")
	raw, err := key.sign([]byte("mir-key-possession:1:" + who.id + ":" + challenge))
	if err != nil {
		return nil, err
	}
	signature, err := encodeSignature(raw, nil)
	if err != nil {
		return nil, err
	}
	body := members{}.text("publicKey", key.parts()["spki"]).text("challenge", challenge).text("signature", signature)
	_, err = p.mustRequest(ctx, apiRequest{
		node: who.home, path: path, apiKey: who.apiKey, body: body, want: http.StatusCreated,
	})
	return key, err
}

// apiRequest is a request that a verb needs, and that the case is not about.
type apiRequest struct {
	operator bool   // to the operator's listener
	node     int    // from 1
	method   string // "": POST
	path     string
	apiKey   string
	body     members
	want     int // the expected status
}

// mustRequest sends a request that must succeed with a JSON answer.
func (p *play) mustRequest(ctx context.Context, a apiRequest) (*answer, error) {
	node := p.world.Nodes[a.node-1]
	base := node.URL
	if a.operator {
		base = node.Operator
	}
	method := cmp.Or(a.method, http.MethodPost)
	header := http.Header{}
	var body []byte
	if method != http.MethodGet {
		var err error
		if body, err = a.body.write(layoutWritten); err != nil {
			return nil, err
		}
		header.Set("Content-Type", "application/json")
	}
	if a.apiKey != "" {
		header.Set("x-api-key", a.apiKey)
	}
	sent := sending{method: method, url: base + a.path, header: header, body: body}
	got, err := p.ask(ctx, sent)
	if err != nil {
		return nil, err
	}
	if got.status != a.want {
		return nil, fmt.Errorf(
			"%s %s, which the case needs in order to continue, should be answered with %d%s", method, a.path,
			a.want, got.lastOutput())
	}
	if _, err := got.object(); err != nil {
		return nil, fmt.Errorf("%s %s: %w%s", method, a.path, err, got.lastOutput())
	}
	p.revokeLater(ctx, node, sent, got)
	return got, nil
}

// issuer returns the issuer that a step names.
func (p *play) issuer(name string) (*issuer, error) {
	if o, ok := p.vars[name].(*object); ok {
		if who, ok := o.held.(*issuer); ok {
			return who, nil
		}
	}
	return nil, fmt.Errorf("there is no issuer called %q", name)
}
