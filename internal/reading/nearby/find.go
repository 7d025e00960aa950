package nearby

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/protocol"
	"mirnode/verifier"
)

// Find finds a domain's node as peers do (docs/spec/peers.md, "Descriptors"). The domain chooses the
// address, so the node's client connects only to the addresses that the settings allow.
func Find(ctx context.Context, domain string, settings discovery.Config) (Node, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*Timeout)
	defer cancel()
	peers, err := discovery.NewPeerClient(settings, discovery.PeerOptions{HeaderTimeout: Timeout})
	if err != nil {
		return Node{}, err
	}
	keys, err := discovery.New(settings)
	if err != nil {
		return Node{}, err
	}
	defer keys.Close() //nolint:errcheck // nothing was written
	places, failed := peers.NodeURLs(ctx, domain)
	for _, place := range places {
		descriptor, err := readDescriptor(ctx, peers, place)
		if err == nil {
			err = checkDescriptor(ctx, descriptor, domain, keys)
		}
		if err == nil {
			return nodeAt(descriptor.URL, http.Client{Transport: guarded{peers}, Timeout: Timeout})
		}
		failed = cmp.Or(failed, fmt.Errorf("%s: %w", place, err))
	}
	peers.CloseIdleConnections()
	return Node{}, fmt.Errorf("cannot find the node of %s: %w", domain, failed)
}

// StatusError is the HTTP status with which a server has answered instead of sending a node's descriptor.
type StatusError int

// Error names the status.
func (e StatusError) Error() string {
	return fmt.Sprintf("it answered %d %s", int(e), http.StatusText(int(e)))
}

func readDescriptor(ctx context.Context, peers *discovery.PeerClient, place string) (*protocol.Descriptor, error) {
	body, status, err := peers.Document(ctx, place)
	switch {
	case err != nil:
		return nil, errors.New(discovery.Explain(err))
	case status != http.StatusOK:
		return nil, StatusError(status)
	}
	return protocol.ParseDescriptor(body)
}

func checkDescriptor(ctx context.Context, d *protocol.Descriptor, domain string, keys *discovery.Discoverer) error {
	switch {
	case !strings.EqualFold(d.Domain, domain):
		return fmt.Errorf("it describes the node of another domain, %s", d.Domain)
	case !d.Valid(time.Now()):
		return errors.New("the descriptor has expired or is not valid yet")
	}
	verdict, err := verifier.New(keys, verifier.Options{}).VerifyStatement(ctx, d)
	if err == nil && !verdict.Accepted() {
		return fmt.Errorf("the domain has not signed the descriptor: %s", verdict.Reason)
	}
	return err
}

// guarded sends requests under the rules for other people's addresses.
type guarded struct{ peers *discovery.PeerClient }

// RoundTrip implements [http.RoundTripper].
func (g guarded) RoundTrip(r *http.Request) (*http.Response, error) {
	return g.peers.Do(r, client.MaxAnswerBytes)
}
