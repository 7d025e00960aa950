// Package accounts keeps the accounts of people who log in at this node. An account exists at one
// node only, although it can link shops at other nodes.
//
// # What is stored
//
// The only personal datum is the account's e-mail address. It stands in accounts.db, sealed under a
// key that is kept outside the data folder. An address is found by a keyed hash of it. Tokens
// (links, sessions, codes of devices) have 256 random bits and are stored as their SHA-256. So a copy
// of the data folder reads nothing and lets nobody in. Who loses the key loses the accounts, not what
// was signed: see docs/guides/manage-accounts.md.
//
// # Logging in
//
// By link: [Accounts.RequestLink] mails a link, [Accounts.UseLink] opens a session. A link is good
// for one use within ten minutes, in the browser that asked for it and on the device where it runs.
// Used elsewhere, it is spent, remembered as an [Event] of the account, and its owner is told by mail.
//
// By code: the same email has a short code for [Accounts.UseCode], which opens a limited session.
//
// By invitation: [Accounts.InviteByLink] returns a link that the operator passes on. It works once in
// any browser, and can only create an account, whose owner then adds a passkey.
//
// By reset: [Accounts.Reset] returns such a link for an account that exists, and ends all other access.
// reports.go has the rules for lost passkeys, and solddomain.go those for a mailbox with a new owner.
//
// # Mail
//
// Links and invitations wait in memory, and are retried for about as long as a link is valid. Security
// alerts wait in a sealed outbox in the database until the mail server accepts them.
// [Accounts.MailStatus] reports failures of either kind.
//
// # API
//
// [Open] returns [Accounts], which is safe for concurrent use. A refusal is the node's answer to a
// caller; other errors are faults.
package accounts

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/go-webauthn/webauthn/webauthn"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/store/kv"
)

// Signup says who may make an account.
type Signup string

// The values of Signup.
const (
	SignupClosed  Signup = "closed"  // nobody; who has an account logs in as ever
	SignupInvited Signup = "invited" // whom the operator, or the owner of an organisation, invited
	SignupOpen    Signup = "open"    // everybody who reads mail at the address
)

const (
	// LinkLifetime is how long a link is good.
	LinkLifetime = 10 * time.Minute
	// InvitationLifetime is how long an invitation is good.
	InvitationLifetime = 14 * 24 * time.Hour
	// IdleLifetime ends a session that was not used for so long.
	IdleLifetime = 14 * 24 * time.Hour
	// SessionLifetime ends a session, however much it was used.
	SessionLifetime = 90 * 24 * time.Hour
	// FreshLifetime is how long after a log-in or a confirmation sensitive actions are allowed.
	FreshLifetime = 10 * time.Minute
)

// Options are for Open. All are required but for those with a default.
type Options struct {
	Path    string // of accounts.db, which is created if it is missing
	DB      kv.DB  // used in place of that file; may be nil
	KeyFile string // of the master key, which is created with a new accounts.db
	Signup  Signup // default SignupClosed
	// URL is the origin at which people reach the pages, as in https://node.example. Links lead there.
	URL    string
	Mailer Mailer // default: none, so people sign up with [Accounts.InviteByLink] and log in with passkeys
	// MaySend is asked before each mail, and an error postpones the mail. It may be nil.
	MaySend func(context.Context) error
	Logger  *slog.Logger     // default: none
	Now     func() time.Time // default time.Now
	// Revocations records what is revoked or deleted, so that a restore cannot undo it; may be nil.
	Revocations *restore.Journal
	// Node is this node's domain, which link codes name; may be empty.
	Node string
	// LinksChanged is called when there may be new [Accounts.LinkNotices]. It must not block; may be nil.
	LinksChanged func()
	// PayForAccount is called before an uninvited sign-up, which its error prevents. It must not block;
	// may be nil.
	PayForAccount func() error
	// SoldDomains returns the domains of an organisation's issuers that show a sign of a new owner, each
	// with the time at which its record went missing. It must not block or use the accounts; may be nil.
	SoldDomains func(organisation string) map[string]time.Time
	// SeenBeforeSale returns when the node last found the record of such a domain before it went missing,
	// or the zero time. It must not block or use the accounts; may be nil.
	SeenBeforeSale func(organisation, domain string) time.Time
}

// Accounts are the accounts of a node.
type Accounts struct {
	o       Options
	keys    *keys
	db      kv.DB
	courier *courier
	queue   *mailQueue
	outbox  *outbox
	mails   *mailBudgets
	party   *webauthn.WebAuthn
	// ceremonies of passkeys that wait for the browser's answer
	ceremonies *pending[*webauthn.SessionData]
	// programs that wait to be allowed, by the hash of their own code and by the one to type
	clients, codes *pending[*client]
	wrongCodes     *pending[int] // typed lately, for each account
	swept          time.Time     // when expired links were last removed
	offersSwept    time.Time     // and offers of subjects
}

// Open opens the accounts. Errors: a *KeyError if the master key is missing or another one, and those
// of the files.
func Open(o Options) (*Accounts, error) {
	if o.Signup == "" {
		o.Signup = SignupClosed
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	party, err := newRelyingParty(o.URL)
	if err != nil {
		return nil, fmt.Errorf("passkeys for %s: %w", o.URL, err)
	}
	db := o.DB
	if db == nil {
		db, err = openFile(o.Path, lockTimeout)
	}
	if err != nil {
		return nil, fmt.Errorf("open the accounts: %w", err)
	}
	a := &Accounts{
		o: o, db: db, party: party, mails: newMailBudgets(), ceremonies: newPending[*webauthn.SessionData](),
		clients: newPending[*client](), codes: newPending[*client](), wrongCodes: newPending[int](),
	}
	if err := a.prepare(); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	if a.outbox, err = openOutbox(db, a.keys); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	a.db = a.journalled(db)
	if a.courier, err = openCourier(&a.o, a.db, a.keys); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	a.queue = newMailQueue(a.courier)
	if a.SendsMail() {
		a.courier.start(a.runOutbox)
	}
	return a, nil
}

// URL returns the origin at which people reach the pages.
func (a *Accounts) URL() string { return a.o.URL }

// host names the node in mails.
func (a *Accounts) host() string { return a.party.Config.RPID }

// Signup says who may make an account.
func (a *Accounts) Signup() Signup { return a.o.Signup }

// Close spends a few seconds at most on the mails that are due, and closes the file. Alerts that were
// not sent stay in it for the next start.
func (a *Accounts) Close() error {
	a.queue.close()
	a.courier.close()
	return a.db.Close()
}

// DB returns the file, for backups. It must only be read.
func (a *Accounts) DB() kv.DB {
	if journalled, ok := a.db.(journalledDB); ok {
		return journalled.DB
	}
	return a.db
}
