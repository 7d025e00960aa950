package clients_test

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/reader"
)

// runJobsInGo is the [runner] for packages client and reader.
func runJobsInGo(t *testing.T, s *shop, jobs []job) (results []any) {
	for _, j := range jobs {
		result, err := doInGo(t, s, j)
		if err != nil {
			t.Logf("%s: %v", j.Name, err)
			result = map[string]any{"failed": "no answer"}
		}
		if refusal, refused := errors.AsType[*client.Error](err); refused {
			result = map[string]any{"failed": refusal.Status}
		}
		if errors.Is(err, client.ErrKept) {
			result = map[string]any{"failed": "kept"}
		}
		results = append(results, result)
	}
	return results
}

func doInGo(t *testing.T, s *shop, j job) (any, error) {
	ctx := t.Context()
	if j.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(j.Timeout)*time.Millisecond)
		defer cancel()
	}
	options := client.Options{APIKey: s.apiKey}
	if j.Once {
		options.Patience = client.NoRetries
	}
	c, err := client.New(j.URL, options)
	s.nodes.Must(err)
	c = c.InRun(j.Run, "")

	switch j.Call {
	case "sendEvent":
		return c.SendEvent(ctx, argumentOf[client.Event](t, j))
	case "sendEvents":
		return collect(c.SendEvents(ctx, slices.Values(argumentOf[[]client.Event](t, j)), client.SubmitOptions{}))
	case "history":
		return c.History(ctx, argumentOf[client.Person](t, j))
	case "runs":
		return collect(c.AllRuns(ctx, client.OwnIssuer, client.EventsRun))
	case "undoRun":
		return c.UndoRun(ctx, client.OwnIssuer, argumentOf[string](t, j), nil)
	case "invite":
		return c.Invite(ctx, argumentOf[client.Person](t, j))
	case "linkStatus":
		return c.LinkStatus(ctx, argumentOf[client.Person](t, j))
	case "unlink":
		return c.Unlink(ctx, argumentOf[client.Person](t, j))
	case "erase":
		return c.Erase(ctx, argumentOf[client.Person](t, j))
	case "accessLog":
		return collect(c.AccessLog(ctx, argumentOf[client.AccessLogQuery](t, j)))
	case "submitClaim":
		return c.SubmitClaim(ctx, []byte(argumentOf[string](t, j)))
	case "claim":
		return c.Claim(ctx, argumentOf[string](t, j))
	case "claims":
		return collect(c.AllClaims(ctx, argumentOf[client.ClaimQuery](t, j)))
	case "submitClaims":
		var claims [][]byte
		for _, claim := range argumentOf[[]string](t, j) {
			claims = append(claims, []byte(claim))
		}
		return collect(c.SubmitClaims(ctx, slices.Values(claims), client.SubmitOptions{}))
	case "lookUp":
		return c.LookUp(ctx, argumentOf[string](t, j), "")
	case "lookUpMany":
		return collect(c.LookUpAll(ctx, slices.Values(argumentOf[[]string](t, j)), client.Filter{}))
	case "checkHashes":
		nodes, err := reader.New(j.URL, reader.Options{NoKeyLookup: true})
		s.nodes.Must(err)
		return collect(nodes.CheckHashes(ctx, slices.Values(argumentOf[[]string](t, j))))
	}
	t.Fatalf("Go has no call for the job %q: add one to package client, and a case to doInGo", j.Call)
	return nil, nil
}

// argumentOf decodes a job's argument.
func argumentOf[T any](t *testing.T, j job) (argument T) {
	t.Helper()
	encoded, err := json.Marshal(j.With)
	if err == nil {
		err = json.Unmarshal(encoded, &argument)
	}
	if err != nil {
		t.Fatalf("%s: the argument is not a %T: %v", j.Name, argument, err)
	}
	return argument
}

// collect returns the items of a sequence, or its error.
func collect[T any](items iter.Seq2[T, error]) (list []T, _ error) {
	for item, err := range items {
		if err != nil {
			return nil, err
		}
		list = append(list, item)
	}
	return list, nil
}
