// Package market plays shops and their customers in a cluster, through the nodes' public API. The
// demo, the benchmarks and the tests use it. Its functions wait for DNS, mail and peers until their
// context ends, so give them a deadline.
//
// This package may change in any release, because it is not one of the promised packages that
// docs/reference/versions.md lists.
package market

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
)

const pollEvery = 50 * time.Millisecond

// Shop is an issuer with a verified domain, whose home signs its events. It can be saved as JSON.
type Shop struct {
	Domain string `json:"domain"`
	ID     string `json:"id"`
	APIKey string `json:"apiKey"`

	Home *client.Client `json:"-"` // sends the API key
}

// Open connects the shop to its home, and sets it up there unless an earlier call has. dir is the
// cluster's folder, and visibility is [client.EventsPublic] or [client.EventsPrivate].
func (s *Shop) Open(ctx context.Context, dir string, home cluster.Node, visibility string) (err error) {
	if s.Home, err = client.New(home.URL, client.Options{APIKey: s.APIKey, Patience: client.NoRetries}); err != nil {
		return err
	}
	if s.ID != "" {
		if check, err := s.Home.CheckDomain(ctx, s.ID); err == nil && check.Verified {
			return nil
		}
	}
	if err := s.create(ctx, home); err != nil {
		return err
	}
	task, err := s.Home.StartDomain(ctx, s.ID, s.Domain)
	if err != nil {
		return err
	}
	if err := s.publish(dir, task.Name, task.Value); err != nil {
		return err
	}
	if _, err := s.Home.CheckDomain(ctx, s.ID); err != nil {
		return err
	}
	var keys client.EventKeys
	choice := map[string]string{"visibility": visibility}
	if err := s.Send(ctx, http.MethodPost, "/issuers/"+s.ID+"/events/key", choice, &keys); err != nil {
		return err
	}
	if keys.SecretState == client.SecretNeeded { // an earlier shop at this domain has left public claims
		err := s.Send(ctx, http.MethodPost, "/issuers/"+s.ID+"/events/key", map[string]bool{"newSecret": true}, &keys)
		if err != nil {
			return err
		}
	}
	return s.publish(dir, keys.Keys[0].Name, keys.Keys[0].Value)
}

func (s *Shop) create(ctx context.Context, home cluster.Node) error {
	operator, err := client.NewOperator(home.Operator, client.Options{Patience: client.NoRetries})
	if err != nil {
		return err
	}
	err = await(ctx, func() error { // a node that has just started writes nothing yet
		issuer, apiKey, err := operator.CreateIssuer(ctx, "The shop at "+s.Domain)
		if err == nil {
			s.ID = issuer.ID
			s.Home = s.Home.WithAPIKey(apiKey)
		}
		return err
	})
	if err != nil {
		return err
	}
	fresh, err := s.Home.NewAPIKey(ctx, s.ID,
		client.NewAPIKey{Label: "server", Scopes: []string{"manage", "events", "history", "audit"}})
	if err != nil {
		return err
	}
	s.APIKey = fresh.Secret
	s.Home = s.Home.WithAPIKey(s.APIKey)
	return nil
}

func (s *Shop) publish(dir, name, value string) error {
	return cluster.UpdatePublished(dir, func(p *cluster.Published) error {
		p.Domain(s.Domain).SetText(name, value)
		return nil
	})
}

// Sell records that a user has completed a transaction on each of the last days.
func (s *Shop) Sell(ctx context.Context, user string, days int) error {
	for day := range days {
		event := client.Event{
			UserExternalID: user, Type: "transaction.completed",
			OccurredAt: time.Now().UTC().AddDate(0, 0, -day-1).Format(time.RFC3339),
		}
		// The home may not have found the key in DNS yet.
		if err := await(ctx, func() error { return s.Send(ctx, http.MethodPost, "/events", event, nil) }); err != nil {
			return err
		}
	}
	return nil
}

// AwaitHistory returns a user's history once no node is missing from it. In a new cluster, the home
// first has to confirm the other shops' domains.
func (s *Shop) AwaitHistory(ctx context.Context, user string) (h *client.History, _ error) {
	err := await(ctx, func() (err error) {
		h, err = s.Home.History(ctx, client.Person{User: user})
		if err == nil && len(h.Unanswered) > 0 {
			return fmt.Errorf("the history lacks the part of %s: %s", h.Unanswered[0].Node, h.Unanswered[0].Why)
		}
		return err
	})
	return h, err
}

// Send sends a request with the shop's API key. body and answer are JSON values, and may be nil.
func (s *Shop) Send(ctx context.Context, method, path string, body, answer any) error {
	return send(ctx, s.Home, client.Request{Method: method, Path: path}, body, answer)
}

func send(ctx context.Context, node *client.Client, r client.Request, body, answer any) (err error) {
	if body != nil {
		if r.Body, err = json.Marshal(body); err != nil {
			return err
		}
	}
	got, err := node.Do(ctx, r)
	switch {
	case err != nil:
		return err
	case got.Status >= http.StatusMultipleChoices:
		return fmt.Errorf("%s %s: status %d: %s", r.Method, r.Path, got.Status, got.Body)
	case answer == nil:
		return nil
	}
	return json.Unmarshal(got.Body, answer)
}

// await repeats a step until it succeeds or the context ends.
func await(ctx context.Context, step func() error) error {
	for pause := pollEvery; ; pause += pause / 8 {
		err := step()
		if err == nil {
			return nil
		}
		if !wait.For(ctx, pause) {
			return errors.Join(err, ctx.Err())
		}
	}
}
