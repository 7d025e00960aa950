package accounts

import (
	"bytes"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/untrusted"
	"mirnode/store/kv"
)

// Role is what a member may do in an organisation.
type Role string

// The roles. Each may do what the ones behind it may.
const (
	RoleOwner  Role = "owner"  // its members, its name, its end
	RoleAdmin  Role = "admin"  // its issuers with their keys and domains
	RoleMember Role = "member" // use its issuers
)

var roles = []Role{RoleOwner, RoleAdmin, RoleMember}

const (
	// MaxOrganisations is how many an account may be in.
	MaxOrganisations = 50
	// MaxMembers is how many an organisation has at most, with those who are invited.
	MaxMembers = 200
	// MaxOrganisationName is the longest name, in characters.
	MaxOrganisationName = 60

	organisationPrefix = "org_"
	organisationBytes  = 16
)

// organisation is what is kept of one, under its ID. Its members' accounts name it too.
type organisation struct {
	Name    string      `json:"name"`
	Created time.Time   `json:"created"`
	Members []member    `json:"members"`
	Invited []invitedTo `json:"invited,omitempty"`
	// Bars has the start of the latest bar of which the members were told, by its domain.
	Bars map[string]time.Time `json:"bars,omitempty"`
}

type member struct {
	Account []byte    `json:"account"`
	Role    Role      `json:"role"`
	Since   time.Time `json:"since"`
}

// Organisation is a group of people who share issuers.
type Organisation struct {
	ID      string // org_ and 32 hex digits
	Name    string
	Created time.Time
	Role    Role // of who asks; "": only invited
	// Members and Invited are those of Organisation alone, not of lists.
	Members []Member
	Invited []Invitation
}

// Member is a person in an organisation, as the other members see it.
type Member struct {
	Account string
	Email   string
	Role    Role
	Since   time.Time
	You     bool
}

// Invitation is one that waits for its answer.
type Invitation struct {
	Email   string
	Role    Role
	Expires time.Time
}

func (o *organisation) shown(id []byte, role Role) *Organisation {
	return &Organisation{
		ID: organisationID(id), Name: untrusted.Name(o.Name), Created: o.Created, Role: role,
	}
}

// role returns the role of an account; "" if it is no member.
func (o *organisation) role(account []byte) Role {
	if at := o.member(account); at >= 0 {
		return o.Members[at].Role
	}
	return ""
}

func (o *organisation) member(account []byte) int {
	return slices.IndexFunc(o.Members, func(m member) bool { return bytes.Equal(m.Account, account) })
}

// hasOtherOwner reports whether somebody else than an account owns the organisation.
func (o *organisation) hasOtherOwner(account []byte) bool {
	return slices.ContainsFunc(o.Members, func(m member) bool { return m.Role == RoleOwner && !bytes.Equal(m.Account, account) })
}

func organisationID(id []byte) string { return organisationPrefix + hex.EncodeToString(id) }

// readOrganisationID returns nil for what is no ID.
func readOrganisationID(id string) []byte {
	text, ok := strings.CutPrefix(id, organisationPrefix)
	raw, err := hex.DecodeString(text)
	if !ok || err != nil || len(raw) != organisationBytes {
		return nil
	}
	return raw
}

// errNoOrganisation is the answer to strangers too: they do not learn what there is.
var errNoOrganisation = refusal.New(refusal.NotFound, "GET /orgs lists yours",
	"you are not a member of this organisation")

// NewOrganisation makes an organisation, whose owner is the session's.
func (a *Accounts) NewOrganisation(s *Session, name string) (made *Organisation, _ error) {
	name, err := checkOrganisationName(name)
	if err != nil {
		return nil, err
	}
	err = a.db.Update(func(tx kv.Tx) error {
		if err := a.refuseCustomer(tx, s.account); err != nil {
			return err
		}
		id, now := random(organisationBytes), a.o.Now().UTC()
		o := &organisation{Name: name, Created: now, Members: []member{{s.account, RoleOwner, now}}}
		if err := a.enter(tx, s.account, id); err != nil {
			return err
		}
		made = o.shown(id, RoleOwner)
		return errors.Join(organisationsTable.put(a.keys, tx, id, o),
			a.record(tx, s.account, Event{Kind: EventJoined, Device: s.Device, Detail: name}))
	})
	return made, err
}

// enter notes in an account that it is in an organisation, and leave that it is no more.
func (a *Accounts) enter(tx kv.Tx, account, id []byte) error {
	owner, err := accountsTable.get(a.keys, tx, account)
	switch {
	case err != nil:
		return err
	case owner == nil:
		return errNoSession
	case len(owner.Organisations) >= MaxOrganisations:
		return refusal.New(refusal.Invalid, "leave one first",
			"a person can be in at most %d organisations", MaxOrganisations)
	}
	owner.Organisations = append(owner.Organisations, id)
	owner.Customer = false // an organisation's invitation would have admitted them in full
	return accountsTable.put(a.keys, tx, account, owner)
}

func (a *Accounts) leave(tx kv.Tx, account, id []byte) error {
	owner, err := accountsTable.get(a.keys, tx, account)
	if err != nil || owner == nil {
		return err
	}
	waits := func(n *KeyNote) bool { return n.Request != nil && n.Owner == accountID(account) }
	if _, err := a.removeNotes(tx, id, waits); err != nil {
		return err
	}
	owner.Organisations = slices.DeleteFunc(owner.Organisations, func(o []byte) bool { return bytes.Equal(o, id) })
	return accountsTable.put(a.keys, tx, account, owner)
}

// Organisations returns those that a session's account is in, and those that it is invited to, by
// name.
func (a *Accounts) Organisations(s *Session) (in, invited []Organisation, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		owner, err := accountsTable.get(a.keys, tx, s.account)
		if err != nil || owner == nil {
			return errors.Join(err, errNoSession)
		}
		ids := owner.Organisations
		asked, err := invitationsTable.get(a.keys, tx, a.keys.addressKey(owner.Email))
		if err == nil && asked != nil {
			ids = slices.Concat(ids, asked.Organisations)
		}
		for at, id := range ids {
			if slices.ContainsFunc(ids[:at], func(earlier []byte) bool { return bytes.Equal(earlier, id) }) {
				continue // a member still has an invitation to another form of the address
			}
			o, err := organisationsTable.get(a.keys, tx, id)
			if err != nil {
				return err
			}
			if o == nil {
				continue
			}
			if role := o.role(s.account); role != "" {
				in = append(in, *o.shown(id, role))
			} else if o.invitation(owner.Email, a.o.Now()) >= 0 {
				invited = append(invited, *o.shown(id, ""))
			}
		}
		return err
	})
	byName := func(a, b Organisation) int { return strings.Compare(a.Name, b.Name) }
	slices.SortFunc(in, byName)
	slices.SortFunc(invited, byName)
	return in, invited, err
}

// Organisation returns one that a session's account is in, with its members.
func (a *Accounts) Organisation(s *Session, id string) (shown *Organisation, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		raw, o, err := a.organisationOf(tx, s, id, RoleMember)
		if err != nil {
			return err
		}
		shown = o.shown(raw, o.role(s.account))
		for _, m := range o.Members {
			who, err := accountsTable.get(a.keys, tx, m.Account)
			if err != nil {
				return err
			}
			if who != nil {
				shown.Members = append(shown.Members,
					Member{accountID(m.Account), who.Email, m.Role, m.Since, bytes.Equal(m.Account, s.account)})
			}
		}
		for _, i := range o.Invited {
			if a.o.Now().Before(i.Expires) {
				shown.Invited = append(shown.Invited, Invitation{i.Email, i.grants(), i.Expires})
			}
		}
		return nil
	})
	return shown, err
}

// organisationOf returns an organisation in which the session's account has a role or a higher one.
func (a *Accounts) organisationOf(tx kv.Tx, s *Session, id string, need Role) (raw []byte, _ *organisation, _ error) {
	if s.Limited() {
		return nil, nil, ErrLimited
	}
	raw = readOrganisationID(id)
	if raw == nil {
		return nil, nil, errNoOrganisation
	}
	o, err := organisationsTable.get(a.keys, tx, raw)
	if err != nil {
		return nil, nil, err
	}
	if o == nil || o.role(s.account) == "" {
		return nil, nil, errNoOrganisation
	}
	if err := a.refuseSold(tx, s, raw); err != nil {
		return nil, nil, err
	}
	if slices.Index(roles, o.role(s.account)) > slices.Index(roles, need) {
		return nil, nil, refusal.New(refusal.Forbidden, "ask an owner",
			"you are %s of %s, but this requires the role %s",
			o.role(s.account), untrusted.Name(o.Name), need)
	}
	return raw, o, nil
}

// RoleIn returns the role that a session's account has in an organisation; "" if it has none.
func (a *Accounts) RoleIn(s *Session, id string) (role Role, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		_, o, err := a.organisationOf(tx, s, id, RoleMember)
		if err == nil {
			role = o.role(s.account)
		}
		return err
	})
	if errors.Is(err, errNoOrganisation) {
		return "", nil
	}
	return role, err
}

// RenameOrganisation gives it another name.
func (a *Accounts) RenameOrganisation(s *Session, id, name string) error {
	name, err := checkOrganisationName(name)
	if err != nil {
		return err
	}
	return a.db.Update(func(tx kv.Tx) error {
		raw, o, err := a.organisationOf(tx, s, id, RoleOwner)
		if err != nil {
			return err
		}
		o.Name = name
		return organisationsTable.put(a.keys, tx, raw, o)
	})
}

// DeleteOrganisation removes an organisation. The caller has released its issuers.
func (a *Accounts) DeleteOrganisation(s *Session, id string) error {
	if err := a.Confirmed(s); err != nil {
		return err
	}
	return a.db.Update(func(tx kv.Tx) error {
		raw, o, err := a.organisationOf(tx, s, id, RoleOwner)
		if err != nil {
			return err
		}
		for _, m := range o.Members {
			err = errors.Join(err, a.leave(tx, m.Account, raw),
				a.record(tx, m.Account, Event{Kind: EventLeft, Device: s.deviceFor(m.Account), Detail: o.Name}))
		}
		return errors.Join(err, a.endOrganisation(tx, raw, o))
	})
}

func (a *Accounts) endOrganisation(tx kv.Tx, id []byte, o *organisation) error {
	_, err := a.removeNotes(tx, id, func(*KeyNote) bool { return true })
	for _, i := range o.Invited {
		err = errors.Join(err, a.uninvite(tx, i.Email, id))
	}
	return errors.Join(err, organisationsTable.remove(tx, id))
}
