package client_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/translog"
)

// fake serves a handler in a node's place.
func fake(t *testing.T, o client.Options, handler http.HandlerFunc) *client.Client {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return connect(t, server.URL, o)
}

func connect(t *testing.T, url string, o client.Options) *client.Client {
	t.Helper()
	c, err := client.New(url, o)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestNewRefusesWhatIsNoNode(t *testing.T) {
	for _, url := range []string{"", "node.example", "ftp://node.example", "https://", "https://a:secret@node.example",
		"https://node.example?x=1", "https://node.example#x", ":", "a:secret@node.example:1"} {
		if _, err := client.New(url, client.Options{}); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("New(%q) = %v, want an error without the password", url, err)
		}
	}
	for _, address := range []string{"127.0.0.1:1", "localhost:8080", "[::1]:8080"} {
		if _, err := client.New(address, client.Options{}); err == nil || !strings.Contains(err.Error(), "write http://"+address) {
			t.Errorf("New(%q) = %v, want an error that suggests http://", address, err)
		}
	}
}

// TestErrors reads refusals: a node's, and those of what may stand before it.
func TestErrors(t *testing.T) {
	for _, test := range []struct {
		name   string
		status int
		body   string
		want   client.Error
	}{
		{"a rejection", 400, `{"error":"no","hint":"mend it","code":"INVALID_SIGNATURE"}`,
			client.Error{Message: "no", Hint: "mend it", Code: protocol.InvalidSignature}},
		{"an erasure", 410, `{"error":"gone","hint":"h","reason":"asked for","erasedAt":"2026-01-02T03:04:05Z"}`,
			client.Error{Message: "gone", Hint: "h", Reason: "asked for", ErasedAt: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)}},
		{"busy", 503, `{"error":"busy","hint":"later"}`, client.Error{Message: "busy", Hint: "later"}},
		{"a proxy", 502, `<html>`, client.Error{Message: "the node answered 502 Bad Gateway"}},
	} {
		c := fake(t, client.Options{Patience: client.NoRetries}, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", "7")
			w.Header().Set("X-Request-Id", "42")
			w.WriteHeader(test.status)
			fmt.Fprint(w, test.body)
		})
		_, err := c.Node(t.Context())
		got, ok := errors.AsType[*client.Error](err)
		test.want.Status, test.want.RetryAfter, test.want.RequestID = test.status, 7*time.Second, "42"
		if !ok || *got != test.want || got.Temporary() != (test.status >= 500) || !strings.Contains(err.Error(), got.Message) {
			t.Errorf("%s: %#v, want %#v", test.name, err, test.want)
		}
	}
}

func TestAGatewaysRefusalIsNotTheNodes(t *testing.T) {
	for _, status := range []int{http.StatusMultipleChoices, 400, 401, 403, 404, 410, 451} {
		for _, body := range []string{"", "<title>One moment</title>", `[]`, `{"message":"no"}`, `{"error":"Forbidden"}`} {
			err := (&client.Answer{Status: status, Body: []byte(body)}).Err()
			foreign, ok := errors.AsType[*client.ForeignError](err)
			if !ok || foreign.Status != status || !errors.Is(err, client.ErrAnswer) || errors.As(err, new(*client.Error)) {
				t.Errorf("status %d with %q is %#v, want a ForeignError", status, body, err)
			}
		}
	}
}

func TestAnswersAreBounded(t *testing.T) {
	c := fake(t, client.Options{}, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/node" {
			fmt.Fprint(w, `{"domain":7}`)
			return
		}
		fmt.Fprint(w, strings.Repeat("x", translog.MaxNoteBytes+1))
	})
	if _, err := c.Log().Checkpoint(t.Context()); !errors.Is(err, client.ErrAnswer) {
		t.Errorf("a large checkpoint: %v", err)
	}
	if _, err := c.Node(t.Context()); !errors.Is(err, client.ErrAnswer) {
		t.Errorf("another form: %v", err)
	}
}

// TestOtherJSONIsNoEntry covers the one method of Log that decodes. test/clients has the table for
// the methods of Client and Operator.
func TestOtherJSONIsNoEntry(t *testing.T) {
	c := fake(t, client.Options{}, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"hello":1}`) })
	if _, err := c.Log().Entries(t.Context(), 0, 0); !errors.Is(err, client.ErrAnswer) {
		t.Errorf("Entries = %v, want ErrAnswer", err)
	}
}

// TestKeyStaysWithItsNode redirects requests to another host.
func TestKeyStaysWithItsNode(t *testing.T) {
	var shown atomic.Value
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		shown.Store("key " + r.Header.Get("x-api-key"))
		fmt.Fprint(w, `{"status":"ok"}`)
	}))
	defer other.Close()
	c := fake(t, client.Options{APIKey: "secret"}, func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, other.URL, http.StatusTemporaryRedirect)
	})
	if err := c.Health(t.Context()); err == nil || !strings.Contains(err.Error(), other.URL) || shown.Load() != nil {
		t.Errorf("with a key: %v, the other host saw %v", err, shown.Load())
	}
	if err := c.WithAPIKey("").Health(t.Context()); err != nil || shown.Load() != "key " {
		t.Errorf("without: %v, the other host saw %v", err, shown.Load())
	}
}

func TestARedirectNeverTurnsAWriteIntoARead(t *testing.T) {
	for status, keepsMethod := range map[int]bool{301: false, 302: false, 303: false, 307: true, 308: true} {
		c := fake(t, client.Options{}, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/moved" {
				http.Redirect(w, r, "/moved", status)
				return
			}
			fmt.Fprint(w, r.Method)
		})
		for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete} {
			answer, err := c.Do(t.Context(), client.Request{Method: method, Path: "/claims"})
			if err != nil {
				t.Fatal(err)
			}
			got, want := fmt.Sprint(answer.Err()), "it points to /moved"
			if keepsMethod || method == http.MethodGet {
				got, want = string(answer.Body), method
			}
			if !strings.Contains(got, want) {
				t.Errorf("%s with a %d redirect gave %q, want %q", method, status, got, want)
			}
		}
	}
}

// TestBusyClaimsAreSentAgain has a node take one claim of a batch at a time, which takes longer than the
// client's patience for one of them.
func TestBusyClaimsAreSentAgain(t *testing.T) {
	var requests atomic.Int32
	signed := []*protocol.Claim{signClaim("1"), signClaim("2"), signClaim("3")}
	c := fake(t, client.Options{Patience: time.Second}, func(w http.ResponseWriter, _ *http.Request) {
		n := requests.Add(1)
		refused := strings.Repeat(`,{"status":429,"error":"e","hint":"h"}`, int(3-n))
		fmt.Fprintf(w, `{"results":[{"index":0,"status":201,"claimId":%q}%s]}`, signed[n-1].ID(), refused)
	})
	var got []string
	claims := [][]byte{signed[0].Raw(), []byte("}{"), signed[1].Raw(), signed[2].Raw()}
	for result, err := range c.SubmitClaims(t.Context(), slices.Values(claims), client.SubmitOptions{}) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprintf("%d %d %s", result.Index, result.Status, result.ClaimID))
	}
	want := []string{"0 201 " + signed[0].ID(), "1 400 ", "2 201 " + signed[1].ID(), "3 201 " + signed[2].ID()}
	if !slices.Equal(got, want) || requests.Load() != 3 {
		t.Errorf("got %q after %d requests, want %q", got, requests.Load(), want)
	}
}

// TestRoutes calls what the examples do not.
func TestRoutes(t *testing.T) {
	ctx := t.Context()
	c := connect(t, nodeURL+"/", client.Options{})
	operator, err := client.NewOperator(operatorURL, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	claim := signClaim("routes")
	kept, err := c.SubmitClaim(ctx, claim.Raw())
	if err != nil {
		t.Fatal(err)
	}
	issuer, apiKey, err := operator.CreateIssuer(ctx, "Routes")
	if err != nil {
		t.Fatal(err)
	}
	own := c.WithAPIKey(apiKey)
	key, err := own.NewAPIKey(ctx, issuer.ID, client.NewAPIKey{Label: "one", Scopes: []string{"lookup"}})
	if err != nil {
		t.Fatal(err)
	}
	nothing := strings.Repeat("0", 64)
	good := func(_ any, err error) error { return err }
	for name, call := range map[string]func() error{
		"Health": func() error { return c.Health(ctx) },
		"Ready": func() error {
			ready, err := c.Ready(ctx)
			if err == nil && !ready.Ready {
				err = errors.New(ready.Error)
			}
			return err
		},
		"Claim": func() error {
			stored, err := c.Claim(ctx, claim.ID())
			if err == nil && (string(stored.Claim) != string(claim.Raw()) || stored.Positions[0].Index != kept.Index) {
				err = fmt.Errorf("got %+v", stored)
			}
			return err
		},
		"FreshClaim": func() error { return good(c.FreshClaim(ctx, claim.ID(), "shop.test")) },
		"AllClaims": func() error {
			if _, err := c.SubmitClaim(ctx, signClaim("another").Raw()); err != nil {
				return err
			}
			count := 0
			for _, err := range c.AllClaims(ctx, client.ClaimQuery{Domain: "shop.test", Limit: 1, After: time.Now().Add(-time.Hour)}) {
				if err != nil {
					return err
				}
				count++
			}
			if count < 2 {
				return fmt.Errorf("%d claims", count)
			}
			return nil
		},
		"Verify": func() error {
			verdict, err := c.Verify(ctx, claim.Raw(), client.VerifyOptions{MaxAge: time.Hour, ExpectDomain: "other.test"})
			if err == nil && verdict.Code != protocol.DomainMismatch {
				err = fmt.Errorf("got %+v", verdict)
			}
			return err
		},
		"DomainKeys": func() error { return good(c.DomainKeys(ctx, "shop.test", "")) },
		"Receipt":    func() error { return good(c.Receipt(ctx, claim.ID())) },
		"Logs":       func() error { return good(c.Logs(ctx, "")) },
		"Forks":      func() error { return good(c.Forks(ctx)) },
		"Peers":      func() error { return good(c.Peers(ctx)) },
		"Entries and Records": func() error {
			entries, err := c.Mirror(kept.Origin).Entries(ctx, kept.Index, kept.Index+1)
			if err != nil {
				return err
			}
			records, err := c.Records(ctx, []string{fmt.Sprintf("%x", entries[0].Record), nothing})
			if err == nil && (records[0].Body != string(claim.Raw()) || !records[1].Missing) {
				err = fmt.Errorf("got %+v", records)
			}
			return err
		},
		"a tile that has grown": func() error {
			for _, read := range []func() ([]byte, error){
				func() ([]byte, error) { return c.Log().ReadTile(ctx, translog.Tile{Width: 1}) },
				func() ([]byte, error) { return c.Log().ReadEntries(ctx, translog.Tile{Width: 1}) },
			} {
				if data, err := read(); err != nil || len(data) == 0 {
					return fmt.Errorf("%d bytes, %w", len(data), err)
				}
			}
			return nil
		},
		"LookUpMany": func() error {
			hashes := []string{nothing}
			for n := range client.MaxHashes {
				hashes = append(hashes, fmt.Sprintf("%064x", n+1))
			}
			found, err := own.LookUpMany(ctx, hashes)
			if _, ok := found[nothing]; err == nil && (!ok || len(found) != len(hashes)) {
				err = fmt.Errorf("got %+v", found)
			}
			return err
		},
		"LookUpAll without an API key": func() error {
			hashes := []string{strings.Repeat("A", 64), nothing}
			var got []string
			for found, err := range c.LookUpAll(ctx, slices.Values(hashes), client.Filter{}) {
				if err != nil {
					return err
				}
				got = append(got, strings.ToUpper(found.ArtifactHash))
			}
			if !slices.Equal(got, hashes) {
				return fmt.Errorf("got answers about %q", got)
			}
			return nil
		},
		"an API key from a file": func() error { return good(c.WithAPIKey(apiKey + "\r\n").OwnAPIKey(ctx)) },
		"Issuer":                 func() error { return good(c.Issuer(ctx, issuer.ID)) },
		"IssuerAssertions":       func() error { return good(c.IssuerAssertions(ctx, issuer.ID, 7, "")) },
		"StartDomain":            func() error { return good(own.StartDomain(ctx, issuer.ID, "shop.test")) },
		"APIKeys":                func() error { return good(own.APIKeys(ctx, issuer.ID)) },
		"OwnAPIKey":              func() error { return good(own.OwnAPIKey(ctx)) },
		"Operator.Metrics":       func() error { return good(operator.Metrics(ctx)) },
		"Operator.Status":        func() error { return good(operator.Status(ctx)) },
	} {
		if err := call(); err != nil {
			t.Errorf("%s: the call gives %v, want no error", name, err)
		}
	}
	fresh, err := own.RotateAPIKey(ctx, issuer.ID, key.Key.ID)
	if err != nil {
		t.Fatal(err)
	}
	if err := own.RevokeAPIKey(ctx, issuer.ID, fresh.Key.ID); err != nil {
		t.Error(err)
	}
	for name, err := range map[string]error{
		"no ID":        good(c.Claim(ctx, "..")),
		"a peer":       operator.RetryPeer(ctx, "nobody.test"),
		"a revoked ID": own.RevokeAPIKey(ctx, issuer.ID, fresh.Key.ID),
	} {
		if refusal, ok := errors.AsType[*client.Error](err); !ok || refusal.Hint == "" {
			t.Errorf("%s: the call gives %v, want a refusal with a hint", name, err)
		}
	}
}
