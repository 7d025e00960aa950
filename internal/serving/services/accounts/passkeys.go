package accounts

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	webauthnprotocol "github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/untrusted"
	"mirnode/store/kv"
)

const (
	// MaxPasskeys of an account.
	MaxPasskeys = 20
	// MaxPasskeyName is how long a passkey's name is at most, in characters.
	MaxPasskeyName = 60

	maxWithReported  = 2 * MaxPasskeys // so that each reported passkey can be replaced
	passkeyIDBytes   = 8
	ceremonyLifetime = 5 * time.Minute
)

// passkey is what is kept of a passkey, under its account's ID and its own.
type passkey struct {
	Name       string              `json:"name"`
	Created    time.Time           `json:"created"`
	Used       time.Time           `json:"used,omitzero"`
	Credential webauthn.Credential `json:"credential"`
	Origin     origin              `json:"origin,omitzero"` // of the session that added it
}

// Passkey is a passkey as its owner sees it.
type Passkey struct {
	ID      string
	Name    string
	Created time.Time
	Used    time.Time // zero: never
	// Reported is when it was reported as lost, or zero. Removal is when that report removes it, and
	// is zero after an objection.
	Reported time.Time
	Removal  time.Time
}

// person is an account as the WebAuthn library asks for it.
type person struct {
	id       []byte
	owner    *account
	passkeys map[string]*passkey // by their IDs
	reports  *reports
}

func (p *person) WebAuthnID() []byte          { return p.id }
func (p *person) WebAuthnName() string        { return p.owner.Email }
func (p *person) WebAuthnDisplayName() string { return p.owner.Email }
func (p *person) WebAuthnCredentials() (all []webauthn.Credential) {
	for _, k := range p.passkeys {
		all = append(all, k.Credential)
	}
	return all
}

// followBackupFlag gives the passkey of an answer the answer's Backup Eligible flag, because the library
// refuses a flag that has changed. Providers do change it when they begin to synchronise a passkey, and
// no rule of this node depends on it. The change is stored only if the answer's signature is valid. It
// returns errNoPasskey if the person has no such passkey.
func (p *person) followBackupFlag(answer *webauthnprotocol.ParsedCredentialAssertionData) error {
	for _, k := range p.passkeys {
		if bytes.Equal(k.Credential.ID, answer.RawID) {
			k.Credential.Flags.BackupEligible = answer.Response.AuthenticatorData.Flags.HasBackupEligible()
			return nil
		}
	}
	return errNoPasskey
}

func (a *Accounts) person(tx kv.Tx, id []byte) (*person, error) {
	owner, err := accountsTable.get(a.keys, tx, id)
	if err == nil && owner == nil {
		err = errNoPasskey
	}
	if err != nil {
		return nil, err
	}
	open, err := a.reportsOf(tx, id)
	if err != nil {
		return nil, err
	}
	p := &person{id: id, owner: owner, passkeys: map[string]*passkey{}, reports: open}
	return p, passkeysTable.each(a.keys, tx, id, func(key []byte, k *passkey) error {
		if id := hex.EncodeToString(key[accountBytes:]); !open.hasRemoved(id, a.o.Now()) {
			p.passkeys[id] = k
		}
		return nil
	})
}

// personOf reads a session's account with its passkeys.
func (a *Accounts) personOf(s *Session) (who *person, _ error) {
	err := a.db.View(func(tx kv.Tx) (err error) {
		who, err = a.person(tx, s.account)
		return err
	})
	if errors.Is(err, errNoPasskey) {
		return nil, errNoSession
	}
	return who, err
}

// hasPasskey reports whether a passkey protects the account from its mailbox. A reported passkey still
// does, even if a restore has lost everything but the report, and so does an unfinished reset.
func (p *person) hasPasskey(now time.Time) bool {
	isOpen := func(r report) bool { return !p.reports.hasRemoved(r.Passkey, now) }
	return len(p.passkeys) > 0 || p.reports.Reset != nil || slices.ContainsFunc(p.reports.Passkeys, isOpen)
}

// passkeyKey returns the key in passkeysTable for an ID that the node has made.
func passkeyKey(account []byte, id string) []byte {
	raw, _ := hex.DecodeString(id)
	return slices.Concat(account, raw)
}

// CheckURL returns the error with which [Open] would refuse a value of Options.URL, or nil.
func CheckURL(origin string) error {
	_, err := newRelyingParty(origin)
	return err
}

// newRelyingParty returns the relying party for an origin. Its ID is the exact host: a passkey for
// node.example.org is of no use to example.org.
func newRelyingParty(origin string) (*webauthn.WebAuthn, error) {
	u, err := url.Parse(origin)
	if err != nil {
		return nil, err
	}
	timeout := webauthn.TimeoutConfig{Enforce: true, Timeout: ceremonyLifetime, TimeoutUVD: ceremonyLifetime}
	return webauthn.New(&webauthn.Config{
		RPID: u.Hostname(), RPDisplayName: u.Hostname(), RPOrigins: []string{origin},
		AttestationPreference: webauthnprotocol.PreferNoAttestation,
		AuthenticatorSelection: webauthnprotocol.AuthenticatorSelection{
			RequireResidentKey: webauthnprotocol.ResidentKeyRequired(),
			ResidentKey:        webauthnprotocol.ResidentKeyRequirementRequired,
			UserVerification:   webauthnprotocol.VerificationRequired,
		},
		Timeouts: webauthn.TimeoutsConfig{Login: timeout, Registration: timeout},
	})
}

// Ceremony is one use of a passkey, or the making of one, between the question to the browser and its
// answer.
type Ceremony struct {
	ID      string // to send back with the answer
	Options any    // for navigator.credentials, as JSON
}

// ceremonyName binds a ceremony to the ID of the session that may finish it, or to none for "".
func ceremonyName(session, id string) string { return session + "/" + id }

func (a *Accounts) begun(session string, options any, data *webauthn.SessionData) *Ceremony {
	id := encode(random(secretBytes))
	a.ceremonies.put(ceremonyName(session, id), data, a.o.Now().Add(ceremonyLifetime))
	return &Ceremony{ID: id, Options: options}
}

const logInByMail = "log in with an email link, and then add a passkey"

var (
	errLateCeremony = refusal.New(refusal.Invalid, "try again",
		"this request is more than five minutes old, or has already been answered")
	errNoPasskey     = refusal.New(refusal.Unauthenticated, logInByMail, "this node does not know this passkey")
	errNoSuchPasskey = refusal.New(refusal.NotFound, "it may already have been removed; check the list again",
		"there is no such passkey")
)

// BeginPasskey asks the browser for any of its passkeys, to log in or to confirm a session.
func (a *Accounts) BeginPasskey() (*Ceremony, error) {
	options, data, err := a.party.BeginDiscoverableLogin(
		webauthn.WithUserVerification(webauthnprotocol.VerificationRequired))
	if err != nil {
		return nil, err
	}
	return a.begun("", options, data), nil
}

// UsePasskey logs in by a browser's answer. With a session it confirms that one instead, whose account
// must be the passkey's. A passkey that was reported as lost is refused.
func (a *Accounts) UsePasskey(ceremony string, answer []byte, current *Session, d Device) (*Session, error) {
	var opened *Session
	err := a.withPasskey(ceremony, answer, func(tx kv.Tx, who *person, id string) (err error) {
		shown := proof{by: byPasskey, passkey: id, origin: who.passkeys[id].origin()}
		switch {
		case !who.reports.reported(id).IsZero():
			err = errReported
		case current == nil:
			opened, err = a.begin(tx, who.id, who.owner, d, shown)
		case !bytes.Equal(who.id, current.account):
			err = refusal.New(refusal.Forbidden, "use a passkey of this account",
				"this passkey belongs to another account")
		default:
			opened, err = a.confirm(tx, current.key, d.String(), shown)
		}
		return err
	})
	return opened, err
}

// withPasskey verifies a browser's answer, and passes the passkey's owner and ID to use, in one
// transaction.
func (a *Accounts) withPasskey(ceremony string, answer []byte, use func(kv.Tx, *person, string) error) error {
	data, ok := a.ceremonies.take(ceremonyName("", ceremony), a.o.Now())
	if !ok {
		return errLateCeremony
	}
	parsed, err := webauthnprotocol.ParseCredentialRequestResponseBytes(answer)
	if err != nil {
		return refusal.New(refusal.Invalid, "", "the browser's response is not valid: %v", err)
	}
	return a.db.Update(func(tx kv.Tx) error {
		var who *person
		find := func(_, handle []byte) (webauthn.User, error) {
			if len(handle) != accountBytes {
				return nil, errNoPasskey
			}
			var err error
			if who, err = a.person(tx, handle); err == nil {
				err = who.followBackupFlag(parsed)
			}
			return who, err
		}
		_, used, err := a.party.ValidatePasskeyLogin(find, *data, parsed)
		if errors.Is(err, errNoPasskey) {
			return errNoPasskey
		}
		if err != nil {
			return refusal.New(refusal.Unauthenticated, logInByMail, "the passkey was not accepted: %v", err)
		}
		if used.Authenticator.CloneWarning {
			return refusal.New(refusal.Unauthenticated, "log in with an email link, and remove this passkey",
				"somebody has a copy of this passkey")
		}
		id, err := a.notePasskey(tx, who, used)
		if err != nil {
			return err
		}
		return use(tx, who, id)
	})
}

// notePasskey stores the use of a passkey, and returns its ID.
func (a *Accounts) notePasskey(tx kv.Tx, who *person, used *webauthn.Credential) (string, error) {
	for id, k := range who.passkeys {
		if bytes.Equal(k.Credential.ID, used.ID) {
			k.Credential, k.Used = *used, a.o.Now().UTC()
			return id, passkeysTable.put(a.keys, tx, passkeyKey(who.id, id), k)
		}
	}
	return "", errNoPasskey
}

// BeginNewPasskey asks the browser to make a passkey for a session's account.
func (a *Accounts) BeginNewPasskey(s *Session) (*Ceremony, error) {
	if err := a.controlsAccount(s); err != nil {
		return nil, err
	}
	who, err := a.personOf(s)
	if err != nil {
		return nil, err
	}
	if err := a.mayAddPasskey(s, who); err != nil {
		return nil, err
	}
	var working webauthn.Credentials // a device that has a reported passkey must be able to replace it
	for id, k := range who.passkeys {
		if who.reports.reported(id).IsZero() {
			working = append(working, k.Credential)
		}
	}
	if len(working) >= MaxPasskeys || len(who.passkeys) >= maxWithReported {
		return nil, refusal.New(refusal.Invalid, "remove one first",
			"an account can have at most %d passkeys", MaxPasskeys)
	}
	options, data, err := a.party.BeginRegistration(who, webauthn.WithExclusions(working.CredentialDescriptors()))
	if err != nil {
		return nil, err
	}
	return a.begun(s.ID, options, data), nil
}

// mayAddPasskey refuses a session that lacks the confirmation for a new passkey.
func (a *Accounts) mayAddPasskey(s *Session, who *person) error {
	switch {
	case who.awaitsChoiceOf(s):
		return nil
	case who.hasPasskey(a.o.Now()):
		return a.Confirmed(s)
	case a.SendsMail():
		return a.fresh(s)
	}
	return nil // without email or a passkey, nothing could confirm the session
}

// CheckPasskeyName returns the refusal that [Accounts.AddPasskey] would return for a name, or nil.
// Call it before [Accounts.BeginNewPasskey]: a device keeps a new passkey even if the node refuses it.
func CheckPasskeyName(name string) error { return checkName(strings.TrimSpace(name), MaxPasskeyName) }

// AddPasskey keeps the passkey that a browser made, under a name for its owner. That confirms the
// session, which has a new token then.
func (a *Accounts) AddPasskey(s *Session, ceremony, name string, answer []byte) (*Passkey, error) {
	if name = strings.TrimSpace(name); name == "" {
		name = s.Device
	}
	if err := CheckPasskeyName(name); err != nil {
		return nil, err
	}
	data, ok := a.ceremonies.take(ceremonyName(s.ID, ceremony), a.o.Now())
	if !ok {
		return nil, errLateCeremony
	}
	parsed, err := webauthnprotocol.ParseCredentialCreationResponseBytes(answer)
	if err != nil {
		return nil, refusal.New(refusal.Invalid, "", "the browser's response is not valid: %v", err)
	}
	id := hex.EncodeToString(random(passkeyIDBytes))
	k := &passkey{Name: name, Created: a.o.Now().UTC(), Origin: s.origin}
	err = a.db.Update(func(tx kv.Tx) error {
		who, err := a.person(tx, s.account)
		if err != nil {
			return err
		}
		made, err := a.party.CreateCredential(who, *data, parsed)
		if err != nil {
			return refusal.New(refusal.Invalid, "try again, or use another device",
				"the passkey was not accepted: %v", err)
		}
		k.Credential = *made
		if !who.hasPasskey(a.o.Now()) {
			k.Origin = k.Origin.with(origin{Session: s.began()})
		}
		if err := a.finishReset(tx, who); err != nil {
			return err
		}
		if err := passkeysTable.put(a.keys, tx, passkeyKey(s.account, id), k); err != nil {
			return err
		}
		if err := a.record(tx, s.account, Event{Kind: EventPasskeyAdded, Device: s.Device, Detail: name}); err != nil {
			return err
		}
		alert := passkeyAdded.about(passkeyDetails(id, k, s.Device)...)
		if err := a.alertPerson(tx, who.id, who.owner, alert); err != nil {
			return err
		}
		confirmed, err := a.confirm(tx, s.key, s.Device, proof{by: byPasskey, passkey: id, origin: k.origin()})
		if err == nil {
			*s = *confirmed
		}
		return err
	})
	return k.shown(id), err
}

func (k *passkey) shown(id string) *Passkey {
	return &Passkey{ID: id, Name: untrusted.Name(k.Name), Created: k.Created, Used: k.Used}
}

// shownPasskeys returns the person's passkeys, the oldest first.
func (p *person) shownPasskeys() (all []Passkey) {
	for id, k := range p.passkeys {
		shown := k.shown(id)
		shown.Reported = p.reports.reported(id)
		shown.Removal = p.reports.removal(id)
		all = append(all, *shown)
	}
	slices.SortFunc(all, func(a, b Passkey) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.ID, b.ID))
	})
	return all
}

// Passkeys returns the passkeys of a session's account, the oldest first.
func (a *Accounts) Passkeys(s *Session) ([]Passkey, error) {
	who, err := a.personOf(s)
	if errors.Is(err, errNoSession) {
		return nil, nil // a deleted account has none
	}
	if err != nil {
		return nil, err
	}
	return who.shownPasskeys(), nil
}

// RemovePasskey removes one. Links by mail stay as a way in.
func (a *Accounts) RemovePasskey(s *Session, id string) error {
	if err := a.confirmedForAccount(s); err != nil {
		return err
	}
	id = strings.ToLower(id)
	return a.db.Update(func(tx kv.Tx) error {
		who, err := a.person(tx, s.account)
		if err != nil {
			return err
		}
		if who.passkeys[id] == nil {
			return errNoSuchPasskey
		}
		return a.removePasskey(tx, s.account, id, s.Device)
	})
}

// removePasskey removes a passkey and its report, and tells its owner. The device is "" if the node
// acts by itself.
func (a *Accounts) removePasskey(tx kv.Tx, account []byte, id, device string) error {
	if err := a.closeReport(tx, account, id); err != nil {
		return err
	}
	key := passkeyKey(account, id)
	k, err := passkeysTable.get(a.keys, tx, key)
	if k == nil || err != nil {
		return err
	}
	owner, err := accountsTable.get(a.keys, tx, account)
	if owner == nil || err != nil {
		return err
	}
	return errors.Join(
		passkeysTable.remove(tx, key),
		a.record(tx, account, Event{Kind: EventPasskeyRemoved, Device: device, Detail: k.Name}),
		a.alertPerson(tx, account, owner, passkeyRemoved.about(passkeyDetails(id, k, device)...)))
}
