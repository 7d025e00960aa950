package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
)

// partner is an issuer that has verified a domain at its home node.
type partner struct {
	id, domain string
	home       *client.Client // it sends apiKey
	apiKey     string
	names      string // the folder of the servers that publish the domain
}

// newPartner creates an issuer through a node's API, and verifies its domain.
func newPartner(
	ctx context.Context, operator *client.Operator, home *client.Client, names, domain string,
) (*partner, error) {
	issuer, apiKey, err := operator.CreateIssuer(ctx, "Shop")
	if err != nil {
		return nil, err
	}
	p := &partner{id: issuer.ID, domain: domain, home: home.WithAPIKey(apiKey), apiKey: apiKey, names: names}
	return p, p.verifyDomain(ctx)
}

// verifyDomain publishes the token of the partner's domain, and has its home check it.
func (p *partner) verifyDomain(ctx context.Context) error {
	task, err := p.home.StartDomain(ctx, p.id, p.domain)
	if err != nil {
		return err
	}
	if err := p.publish(task.Name, task.Value); err != nil {
		return err
	}
	check, err := p.home.CheckDomain(ctx, p.id)
	if err == nil && !check.Verified {
		err = fmt.Errorf("the domain is not verified: %s", check.Detail)
	}
	return err
}

// publish adds a TXT record to the partner's domain.
func (p *partner) publish(name, value string) error {
	return cluster.UpdatePublished(p.names, func(published *cluster.Published) error {
		published.Domain(p.domain).SetText(name, value)
		return nil
	})
}

// keyFor returns a new API key with these scopes.
func (p *partner) keyFor(ctx context.Context, scopes ...string) (string, error) {
	key, err := p.home.NewAPIKey(ctx, p.id, client.NewAPIKey{Label: "benchmark", Scopes: scopes})
	if err != nil {
		return "", err
	}
	return key.Secret, nil
}

// A partner always chooses a visibility, because builds differ in their default.
const (
	privateEvents = "private"
	publicEvents  = "public"
)

// enableEvents has the home create a key for the partner's events, publishes the key, and waits
// until the home has found it.
func (p *partner) enableEvents(ctx context.Context, visibility string) error {
	key, err := p.eventKey(ctx, http.MethodPost, fmt.Appendf(nil, `{"visibility":%q}`, visibility))
	if err != nil {
		return err
	}
	if err := p.publish(key.Name, key.Value); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, spreadPatience)
	defer cancel()
	for wait.For(ctx, idleLook) {
		if key, err = p.eventKey(ctx, http.MethodGet, nil); err != nil || key.State == "published" {
			return err
		}
	}
	return fmt.Errorf("the node does not find the key for events: %w", ctx.Err())
}

func (p *partner) eventKey(ctx context.Context, method string, body []byte) (*client.EventKey, error) {
	answer, err := p.home.Do(ctx, client.Request{Method: method, Path: "/issuers/" + p.id + "/events/key", Body: body})
	if err != nil {
		return nil, err
	}
	var listed client.EventKeys
	if json.Unmarshal(answer.Body, &listed) != nil || len(listed.Keys) == 0 {
		return nil, fmt.Errorf("the node has no key for events: %.300s", answer.Body)
	}
	return &listed.Keys[0], nil
}
