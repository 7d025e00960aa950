package accounts

import (
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// Scope is what a program may do for an account. A browser's session has no scopes and may do all.
type Scope string

// The scopes of programs. None of them reaches keys, passkeys, sessions or the account's deletion.
const (
	ScopeAccount Scope = "account" // see the account, and log this program out
)

// Scopes lists them.
var Scopes = []Scope{ScopeAccount}

const (
	// ClientLifetime is how long a person has to allow a program.
	ClientLifetime = 10 * time.Minute
	// PollInterval is how long a program waits between two questions.
	PollInterval = 5 * time.Second

	maxClientName = 80
	// maxWrongCodes ends a session's guesses for ClientLifetime.
	maxWrongCodes = 10
	// codeLetters have no vowels, so that no code is a word, and none that look alike (RFC 8628
	// section 6.1).
	codeLetters = "BCDFGHJKLMNPQRSTVWXZ"
	codeLength  = 8
)

// client is a program that asks to act for an account.
type client struct {
	mu       sync.Mutex
	name     string
	scopes   []Scope
	code     string
	asked    time.Time // last
	slowness time.Duration
	denied   bool
	token    string // set once it is allowed
}

// Client is a program that asks, as the person sees it who decides.
type Client struct {
	Name   string // as it calls itself
	Scopes []Scope
}

// ClientCodes are for a program that asks.
type ClientCodes struct {
	Device  string // secret: the program asks with it until it is allowed
	User    string // for the person to type, as in WDJB-MJHT
	Expires time.Time
}

// ClientState is why a program has no token yet (RFC 8628 section 3.5).
type ClientState string

// The states, as the errors of OAuth 2.0.
const (
	ClientPending ClientState = "authorization_pending"
	ClientTooFast ClientState = "slow_down"
	ClientDenied  ClientState = "access_denied"
	ClientExpired ClientState = "expired_token"
)

// AskAsClient begins the way of a program that a person shall allow to act for an account: RFC 8628,
// but without an address that has the code in it. The person types the code, and so notices who asks.
func (a *Accounts) AskAsClient(name string, scopes []Scope) (*ClientCodes, error) {
	name = strings.TrimSpace(name)
	if name == "" || utf8.RuneCountInString(name) > maxClientName {
		return nil, refusal.New(refusal.Invalid, `use a name such as "mir on a laptop"`,
			"a program needs a name of at most %d characters",
			maxClientName)
	}
	if err := checkName(name, maxClientName); err != nil {
		return nil, err
	}
	for _, s := range scopes {
		if !slices.Contains(Scopes, s) {
			return nil, refusal.New(refusal.Invalid, "", "there is no scope %q", s)
		}
	}
	if len(scopes) == 0 {
		scopes = []Scope{ScopeAccount}
	}
	expires := a.o.Now().Add(ClientLifetime)
	codes := &ClientCodes{Device: encode(random(secretBytes)), User: newCode(), Expires: expires.UTC()}
	c := &client{name: name, scopes: slices.Clone(scopes), code: codes.User}
	a.clients.put(string(hashOf([]byte(codes.Device))), c, expires)
	a.codes.put(codes.User, c, expires)
	return codes, nil
}

func notPrintable(r rune) bool { return !unicode.IsPrint(r) }

func newCode() string {
	const fair = 256 / len(codeLetters) * len(codeLetters) // higher bytes would favour the first letters
	var code []byte
	for len(code) < codeLength+1 {
		if len(code) == codeLength/2 {
			code = append(code, '-')
		}
		if b := int(random(1)[0]); b < fair {
			code = append(code, codeLetters[b%len(codeLetters)])
		}
	}
	return string(code)
}

// readCode returns a code as people type it: in any case, with or without the hyphen.
func readCode(typed string) string {
	letters := strings.Map(func(r rune) rune {
		if r = unicode.ToUpper(r); strings.ContainsRune(codeLetters, r) {
			return r
		}
		return -1
	}, typed)
	if len(letters) != codeLength {
		return ""
	}
	return letters[:codeLength/2] + "-" + letters[codeLength/2:]
}

// ClientOf returns the program that shows a code.
func (a *Accounts) ClientOf(s *Session, code string) (*Client, error) {
	c, err := a.findClient(s, code)
	if err != nil {
		return nil, err
	}
	return &Client{Name: c.name, Scopes: c.scopes}, nil
}

func (a *Accounts) findClient(s *Session, code string) (*client, error) {
	now := a.o.Now()
	wrong, _ := a.wrongCodes.get(string(s.account), now)
	if wrong >= maxWrongCodes {
		return nil, refusal.Wait(ClientLifetime, "too many wrong codes")
	}
	c, ok := a.codes.get(readCode(code), now)
	if !ok {
		a.wrongCodes.put(string(s.account), wrong+1, now.Add(ClientLifetime))
		return nil, refusal.New(refusal.NotFound,
			"check the code that the program shows; a code expires after ten minutes",
			"no program is waiting with this code")
	}
	return c, nil
}

// DecideClient allows a program, or denies it. It needs a confirmation ([Accounts.Confirmed]).
func (a *Accounts) DecideClient(s *Session, code string, allow bool) error {
	c, err := a.findClient(s, code)
	if err != nil {
		return err
	}
	if err := a.confirmedForAccount(s); allow && err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, ok := a.codes.take(c.code, a.o.Now()); !ok {
		return refusal.New(refusal.NotFound, "ask the program for a new code", "this code has already been used")
	}
	if c.denied = !allow; c.denied {
		return nil
	}
	return a.db.Update(func(tx kv.Tx) error {
		now := a.o.Now().UTC()
		key := slices.Concat(s.account, random(sessionBytes))
		opened := &session{Created: now, Used: now, Device: c.name, Scopes: c.scopes, Origin: s.origin}
		c.token = clientPrefix + opened.rotate(key, now)
		if err := sessionsTable.put(a.keys, tx, key, opened); err != nil {
			return err
		}
		return a.record(tx, s.account, Event{Kind: EventClient, Device: s.Device, Detail: c.name})
	})
}

// clientPrefix is that of programs' tokens, so that people and scanners of secrets know them.
const clientPrefix = "mir_session_"

// ClientToken returns a program's token, once it is allowed, and once only. Until then it returns why
// there is none.
func (a *Accounts) ClientToken(device string) (token string, _ ClientState) {
	now := a.o.Now()
	name := string(hashOf([]byte(device)))
	c, ok := a.clients.get(name, now)
	if !ok {
		return "", ClientExpired
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	early := now.Sub(c.asked) < PollInterval+c.slowness-time.Second
	c.asked = now
	switch {
	case c.denied:
		a.clients.take(name, now)
		return "", ClientDenied
	case c.token != "":
		a.clients.take(name, now)
		return c.token, ""
	case early:
		c.slowness += PollInterval // RFC 8628 section 3.5
		return "", ClientTooFast
	}
	return "", ClientPending
}
