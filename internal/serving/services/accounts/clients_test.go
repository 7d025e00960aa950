package accounts_test

import (
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

// TestPrograms lets a program act for an account, and denies another.
func TestPrograms(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	s := n.logsIn("anna@example.org", accounts.NewNonce(), firefox)
	codes, err := n.AskAsClient("mir on a laptop", nil)
	if err != nil {
		t.Fatal(err)
	}
	if token, state := n.ClientToken(codes.Device); token != "" || state != accounts.ClientPending {
		t.Errorf("ClientToken() = %q, %s, want no token while the request is pending", token, state)
	}
	if _, state := n.ClientToken(codes.Device); state != accounts.ClientTooFast {
		t.Errorf("at once again: %s", state)
	}
	typed := strings.ToLower(strings.ReplaceAll(codes.User, "-", " "))
	if c, err := n.ClientOf(s, typed); err != nil || c.Name != "mir on a laptop" || len(c.Scopes) != 1 {
		t.Errorf("ClientOf() = %+v, %v, want the program's name and its one scope", c, err)
	}
	n.wait(time.Minute)
	if err := n.DecideClient(s, typed, true); err != nil {
		t.Fatal(err)
	}
	if err := n.DecideClient(s, typed, true); !isRefused(err, refusal.NotFound) {
		t.Errorf("a second time: %v", err)
	}
	token, _ := n.ClientToken(codes.Device)
	program, err := n.Session(token)
	if err != nil || program.Account != s.Account || len(program.Scopes) != 1 {
		t.Fatalf("the program's session is %+v, %v, want the person's account with one scope", program, err)
	}
	if _, state := n.ClientToken(codes.Device); state != accounts.ClientExpired {
		t.Errorf("the token can be fetched twice: %s", state)
	}
	if _, err := n.Session(strings.TrimPrefix(token, "mir_session_")); !isRefused(err, refusal.Unauthenticated) {
		t.Errorf("a program's token as a cookie: %v", err)
	}
	if err := n.Confirmed(program); !isRefused(err, refusal.Unconfirmed) {
		t.Errorf("a program does sensitive things: %v", err)
	}

	denied, err := n.AskAsClient("another", nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.DecideClient(s, denied.User, false); err != nil {
		t.Error(err)
	}
	if _, state := n.ClientToken(denied.Device); state != accounts.ClientDenied {
		t.Errorf("denied: %s", state)
	}
	late, err := n.AskAsClient("late", nil)
	if err != nil {
		t.Fatal(err)
	}
	n.wait(accounts.ClientLifetime)
	if _, state := n.ClientToken(late.Device); state != accounts.ClientExpired {
		t.Errorf("late: %s", state)
	}
	var wrong error
	for guesses := 0; !isRefused(wrong, refusal.TooMany); guesses++ {
		if _, wrong = n.ClientOf(s, "BBBB-BBBB"); guesses > 10 {
			t.Fatal("guessing goes on: ", wrong)
		}
	}
	for _, name := range []string{"", strings.Repeat("x", 81), "a\x1b[31mb", "a\nb"} {
		if _, err := n.AskAsClient(name, nil); !isRefused(err, refusal.Invalid) {
			t.Errorf("%q: AskAsClient() = %v, want it refused as invalid", name, err)
		}
	}
	if _, err := n.AskAsClient("x", []accounts.Scope{"everything"}); !isRefused(err, refusal.Invalid) {
		t.Error(err)
	}
}
