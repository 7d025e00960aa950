package accounts

import (
	"bytes"
	"encoding/hex"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	webauthnprotocol "github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"

	"mirnode/internal/base/untrusted"
	"mirnode/store/kv"
)

const (
	// MaxPasskeys of an account.
	MaxPasskeys = 20
	// MaxPasskeyName is how long a passkey's name is at most, in characters.
	MaxPasskeyName = 60

	passkeyIDBytes   = 8
	ceremonyLifetime = 5 * time.Minute
)

// passkey is what is kept of a passkey, under its account's ID and its own.
type passkey struct {
	Name       string              `json:"name"`
	Created    time.Time           `json:"created"`
	Used       time.Time           `json:"used,omitzero"`
	Credential webauthn.Credential `json:"credential"`
}

// Passkey is a passkey as its owner sees it.
type Passkey struct {
	ID      string
	Name    string
	Created time.Time
	Used    time.Time // zero: never
}

// person is an account as the WebAuthn library asks for it.
type person struct {
	id       []byte
	owner    *account
	passkeys map[string]*passkey // by their keys in the table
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
	p := &person{id: id, owner: owner, passkeys: map[string]*passkey{}}
	return p, passkeysTable.each(a.keys, tx, id, func(key []byte, k *passkey) error {
		p.passkeys[string(key)] = k
		return nil
	})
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

func (a *Accounts) begun(options any, data *webauthn.SessionData) *Ceremony {
	id := encode(random(secretBytes))
	a.ceremonies.put(id, data, a.o.Now().Add(ceremonyLifetime))
	return &Ceremony{ID: id, Options: options}
}

var (
	errLateCeremony = refuse(Invalid, "try again",
		"this request is more than five minutes old, or has already been answered")
	errNoPasskey = refuse(Unauthenticated, "log in with an email link, and then add a passkey",
		"this node does not know this passkey")
)

// BeginPasskey asks the browser for any of its passkeys, to log in or to confirm a session.
func (a *Accounts) BeginPasskey() (*Ceremony, error) {
	options, data, err := a.party.BeginDiscoverableLogin(
		webauthn.WithUserVerification(webauthnprotocol.VerificationRequired))
	if err != nil {
		return nil, err
	}
	return a.begun(options, data), nil
}

// UsePasskey logs in by a browser's answer. With a session it confirms that one instead, whose account
// must be the passkey's.
func (a *Accounts) UsePasskey(ceremony string, answer []byte, current *Session, d Device) (*Session, error) {
	data, ok := a.ceremonies.take(ceremony, a.o.Now())
	if !ok {
		return nil, errLateCeremony
	}
	parsed, err := webauthnprotocol.ParseCredentialRequestResponseBytes(answer)
	if err != nil {
		return nil, refuse(Invalid, "", "the browser's response is not valid: %v", err)
	}
	var opened *Session
	err = a.db.Update(func(tx kv.Tx) error {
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
			return refuse(Unauthenticated, errNoPasskey.Hint, "the passkey was not accepted: %v", err)
		}
		if used.Authenticator.CloneWarning {
			return refuse(Unauthenticated, "log in with an email link, and remove this passkey",
				"somebody has a copy of this passkey")
		}
		if err := a.notePasskey(tx, who, used); err != nil {
			return err
		}
		switch {
		case current == nil:
			opened, err = a.begin(tx, who.id, who.owner, d, byPasskey)
		case !bytes.Equal(who.id, current.account):
			err = refuse(Forbidden, "use a passkey of this account", "this passkey belongs to another account")
		default:
			opened, err = a.confirm(tx, current.key, d.String(), byPasskey)
		}
		return err
	})
	return opened, err
}

func (a *Accounts) notePasskey(tx kv.Tx, who *person, used *webauthn.Credential) error {
	for key, k := range who.passkeys {
		if bytes.Equal(k.Credential.ID, used.ID) {
			k.Credential, k.Used = *used, a.o.Now().UTC()
			return passkeysTable.put(a.keys, tx, []byte(key), k)
		}
	}
	return errNoPasskey
}

// BeginNewPasskey asks the browser to make a passkey for a session's account.
func (a *Accounts) BeginNewPasskey(s *Session) (*Ceremony, error) {
	if s.Limited() {
		return nil, ErrLimited
	}
	// Without email, a person who has no passkey yet has no way to confirm the session.
	if err := a.fresh(s); err != nil && a.SendsMail() {
		return nil, err
	}
	var who *person
	err := a.db.View(func(tx kv.Tx) (err error) {
		who, err = a.person(tx, s.account)
		return err
	})
	if err != nil {
		return nil, err
	}
	if len(who.passkeys) > 0 {
		if err := a.Confirmed(s); err != nil {
			return nil, err
		}
	}
	if len(who.passkeys) >= MaxPasskeys {
		return nil, refuse(Invalid, "remove one first", "an account can have at most %d passkeys", MaxPasskeys)
	}
	options, data, err := a.party.BeginRegistration(who,
		webauthn.WithExclusions(webauthn.Credentials(who.WebAuthnCredentials()).CredentialDescriptors()))
	if err != nil {
		return nil, err
	}
	return a.begun(options, data), nil
}

// CheckPasskeyName returns the [*Refusal] that [Accounts.AddPasskey] would return for a name, or nil.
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
	data, ok := a.ceremonies.take(ceremony, a.o.Now())
	if !ok {
		return nil, errLateCeremony
	}
	parsed, err := webauthnprotocol.ParseCredentialCreationResponseBytes(answer)
	if err != nil {
		return nil, refuse(Invalid, "", "the browser's response is not valid: %v", err)
	}
	key := slices.Concat(s.account, random(passkeyIDBytes))
	k := &passkey{Name: name, Created: a.o.Now().UTC()}
	err = a.db.Update(func(tx kv.Tx) error {
		who, err := a.person(tx, s.account)
		if err != nil {
			return err
		}
		made, err := a.party.CreateCredential(who, *data, parsed)
		if err != nil {
			return refuse(Invalid, "try again, or use another device", "the passkey was not accepted: %v", err)
		}
		k.Credential = *made
		if err := passkeysTable.put(a.keys, tx, key, k); err != nil {
			return err
		}
		if err := a.record(tx, s.account, Event{Kind: EventPasskeyAdded, Device: s.Device, Detail: name}); err != nil {
			return err
		}
		confirmed, err := a.confirm(tx, s.key, s.Device, byPasskey)
		if err == nil {
			*s = *confirmed
		}
		return err
	})
	return k.shown(key), err
}

func (k *passkey) shown(key []byte) *Passkey {
	return &Passkey{
		ID: hex.EncodeToString(key[accountBytes:]), Name: untrusted.Name(k.Name), Created: k.Created, Used: k.Used,
	}
}

// Passkeys returns the passkeys of a session's account, the oldest first.
func (a *Accounts) Passkeys(s *Session) (all []Passkey, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		return passkeysTable.each(a.keys, tx, s.account, func(key []byte, k *passkey) error {
			all = append(all, *k.shown(key))
			return nil
		})
	})
	slices.SortFunc(all, func(a, b Passkey) int { return a.Created.Compare(b.Created) })
	return all, err
}

// RemovePasskey removes one. Links by mail stay as a way in.
func (a *Accounts) RemovePasskey(s *Session, id string) error {
	if err := a.Confirmed(s); err != nil {
		return err
	}
	return a.db.Update(func(tx kv.Tx) error {
		raw, err := hex.DecodeString(id)
		key := slices.Concat(s.account, raw)
		if err != nil || len(raw) != passkeyIDBytes {
			key = nil
		}
		k, err := passkeysTable.get(a.keys, tx, key)
		if err != nil {
			return err
		}
		if k == nil {
			return refuse(NotFound, "it may already have been removed; check the list again",
				"there is no such passkey")
		}
		if err := passkeysTable.remove(tx, key); err != nil {
			return err
		}
		return a.record(tx, s.account, Event{Kind: EventPasskeyRemoved, Device: s.Device, Detail: k.Name})
	})
}
