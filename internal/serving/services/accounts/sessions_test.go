package accounts_test

import (
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

// TestSessions follows a session's token through rotations to its end.
func TestSessions(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	s := n.logsIn("anna@example.org", accounts.NewNonce(), firefox)
	first := s.Token
	n.wait(25 * time.Hour)
	s, err := n.Session(first)
	if err != nil || s.Token == "" || s.Token == first {
		t.Fatalf("after a day: %+v, %v", s, err)
	}
	if late, err := n.Session(first); err != nil || late.Token != "" {
		t.Errorf("a request in flight: %+v, %v", late, err)
	}
	n.wait(2 * time.Minute)
	if _, err := n.Session(first); !isRefused(err, refusal.Unauthenticated) {
		t.Errorf("the old token: %v", err)
	}
	token := s.Token
	n.wait(accounts.IdleLifetime - time.Hour)
	if s, err = n.Session(token); err != nil {
		t.Fatal("used in time: ", err)
	}
	token = s.Token
	n.wait(accounts.IdleLifetime)
	if _, err := n.Session(token); !isRefused(err, refusal.Unauthenticated) {
		t.Errorf("an idle session: %v", err)
	}
	for _, token := range []string{"", "x", token + "x", accounts.NewNonce()} {
		if _, err := n.Session(token); !isRefused(err, refusal.Unauthenticated) {
			t.Errorf("Session(%q) = %v, want it refused as unauthenticated", token, err)
		}
	}
}

// TestASessionEndsHoweverMuchItIsUsed uses one every day.
func TestASessionEndsHoweverMuchItIsUsed(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	token, days := n.logsIn("anna@example.org", accounts.NewNonce(), firefox).Token, 0
	for {
		n.wait(24 * time.Hour)
		s, err := n.Session(token)
		if isRefused(err, refusal.Unauthenticated) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		token = s.Token
		days++
	}
	if days != 89 {
		t.Errorf("it lived %d days", days)
	}
	n.logsIn("anna@example.org", accounts.NewNonce(), firefox)
	if found, err := n.Find("anna@example.org"); err != nil || found.Sessions != 1 {
		t.Errorf("after a new log-in: %+v, %v", found, err)
	}
}

// TestEndingSessions ends one, another person's, and all.
func TestEndingSessions(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	one, two := n.logsIn("anna@example.org", accounts.NewNonce(), firefox), n.logsIn("anna@example.org", accounts.NewNonce(), phone)
	ben := n.logsIn("ben@example.org", accounts.NewNonce(), firefox)
	all, err := n.Sessions(one)
	if err != nil || len(all) != 2 || all[0].Current == all[1].Current {
		t.Fatalf("Sessions() = %+v, %v, want two, of which one is the current one", all, err)
	}
	if err := n.EndSession(one, ben.ID); !isRefused(err, refusal.NotFound) {
		t.Errorf("another person's: %v", err)
	}
	if err := n.EndSession(one, two.ID); err != nil {
		t.Error(err)
	}
	if _, err := n.Session(two.Token); !isRefused(err, refusal.Unauthenticated) {
		t.Errorf("it goes on: %v", err)
	}
	if err := n.EndAllSessions(one); err != nil {
		t.Error(err)
	}
	if _, err := n.Session(one.Token); !isRefused(err, refusal.Unauthenticated) {
		t.Errorf("it goes on: %v", err)
	}
	if _, err := n.Session(ben.Token); err != nil {
		t.Error("another person is logged out: ", err)
	}
}

func TestAnAccountHasAtMostAHundredSessions(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	var sessions []*accounts.Session
	for range 101 {
		sessions = append(sessions, n.logsIn("anna@example.org", accounts.NewNonce(), firefox))
		n.wait(5 * time.Minute)
	}
	if _, err := n.Session(sessions[0].Token); err == nil {
		t.Error("the oldest of 101 sessions still works, want it ended")
	}
	if _, err := n.Session(sessions[1].Token); err != nil {
		t.Errorf("the second oldest session gave %v, want it to work", err)
	}
}
