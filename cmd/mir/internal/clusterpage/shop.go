package clusterpage

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

// shopDomain signs the visitor's claims. It is a domain of its own, so that removing its key does
// not affect the demo's newsroom.
const shopDomain = "bookshop.test"

// cachePoll is how often a node is asked whether its cache has the change of a key.
const cachePoll = 100 * time.Millisecond

// shop is the signer on the page. It is safe for concurrent use.
type shop struct {
	dir     string
	keyFile string
	key     ed25519.PrivateKey
	public  string
	subject string       // of its one customer
	orders  atomic.Int64 // numbers the claims, so that two of the same second differ
}

// openShop creates the shop's key unless the folder has one, and publishes it.
func openShop(dir string) (*shop, error) {
	s := &shop{dir: dir, keyFile: filepath.Join(dir, shopDomain+".pem")}
	_, fresh, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	if err := pemfile.WriteKey(s.keyFile, fresh); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	if s.key, err = pemfile.ReadPrivateKey(s.keyFile); err != nil {
		return nil, err
	}
	s.public = protocol.EncodePublicKey(s.key.Public().(ed25519.PublicKey))
	s.subject = protocol.SubjectHMAC([]byte(rand.Text()), shopDomain, "customer-4711")
	return s, s.publish(true)
}

// publish puts the shop's key into DNS and mir.json, or removes it from both.
func (s *shop) publish(wanted bool) error {
	both := []protocol.Channel{protocol.DNS, protocol.WellKnown}
	err := cluster.UpdatePublished(s.dir, func(p *cluster.Published) error {
		if !wanted {
			return p.Domain(shopDomain).RemoveKeys(s.public, both)
		}
		p.Domain(shopDomain).SetKey(cluster.Key{Public: s.public, Channels: both})
		return nil
	})
	if errors.Is(err, cluster.ErrNotPublished) {
		return nil
	}
	return err
}

// channels returns where the key is published now, which a command may have changed.
func (s *shop) channels() ([]protocol.Channel, error) {
	published, err := cluster.ReadPublished(s.dir)
	if err != nil {
		return nil, err
	}
	for _, key := range published.Domain(shopDomain).Keys {
		if key.Public == s.public {
			return key.Channels, nil
		}
	}
	return nil, nil
}

// sign is POST /sign. It returns the text of a new claim, which no node has seen.
func (p *Page) sign(*http.Request) (any, error) {
	draft := &protocol.Draft{
		Type: "mir.transaction.completed", Domain: shopDomain, Subject: p.shop.subject,
		Timestamp: time.Now().UTC().Format(time.RFC3339),
		Metadata:  fmt.Appendf(nil, `{"item":"book","order":%d}`, p.shop.orders.Add(1)),
	}
	claim, err := draft.Sign(p.shop.key)
	if err != nil {
		return nil, err
	}
	return string(claim.Raw()), nil
}

// changeKey is POST /key. It returns once the nodes' caches have the change, so that the visitor's
// next claim does not depend on how quickly they press the button.
func (p *Page) changeKey(r *http.Request) (any, error) {
	var body struct{ Published bool }
	if err := readBody(r, &body); err != nil {
		return nil, err
	}
	if err := p.shop.publish(body.Published); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), actTimeout)
	defer cancel()
	var all sync.WaitGroup
	for _, node := range p.cluster.State().Nodes {
		all.Go(func() { p.awaitKey(ctx, node, body.Published) })
	}
	all.Wait()
	return struct{}{}, nil
}

// awaitKey waits until a node finds the shop's key, or no longer finds it. It gives up on a node that
// does not answer.
func (p *Page) awaitKey(ctx context.Context, node cluster.Node, published bool) {
	isOurs := func(key client.DomainKey) bool { return key.Public == p.shop.public }
	for {
		var report client.KeyReport
		if !p.askForKeys(ctx, node).into(&report) {
			return
		}
		if slices.ContainsFunc(report.Keys, isOurs) == published || !wait.For(ctx, cachePoll) {
			return
		}
	}
}
