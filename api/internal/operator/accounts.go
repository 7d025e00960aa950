package operator

import (
	"context"
	"net/http"
	"slices"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

// withAccounts refuses the request on a node without accounts.
func (a *API) withAccounts(order orderHandler) orderHandler {
	return func(r *http.Request) (any, error) {
		if a.AccountsSealed {
			return nil, wire.Refuse(http.StatusConflict,
				"put the right key into accounts.key_file, which the node's log "+
					"names, and restart the node",
				"the accounts cannot be read, because the master key is missing or wrong")
		}
		if a.Accounts == nil {
			return nil, wire.Refuse(http.StatusNotFound,
				"run `mir setup --accounts` or set accounts.url, and restart the node",
				"this node does not offer accounts")
		}
		return order(r)
	}
}

func describeAccount(s *accounts.Summary) client.Account {
	return client.Account{ID: s.ID, Email: s.Email, Created: s.Created, Sessions: s.Sessions, Passkeys: s.Passkeys}
}

// adminAccounts is GET /admin/accounts?after=&limit=.
func (a *API) adminAccounts(r *http.Request) (any, error) {
	query, err := wire.ParametersOf(r.URL.RawQuery, "after", "limit")
	if err != nil {
		return nil, err
	}
	limit, err := wire.PageSize(query)
	if err != nil {
		return nil, err
	}
	list, err := a.Accounts.List(query.Get("after"), limit)
	if err != nil {
		return nil, err
	}
	page := client.AccountPage{Accounts: make([]client.Account, len(list))}
	for i := range list {
		page.Accounts[i] = describeAccount(&list[i])
	}
	if len(list) == limit {
		page.NextAfter = &list[limit-1].ID
	}
	return page, nil
}

func (a *API) adminAccount(r *http.Request) (any, error) {
	found, err := a.Accounts.Find(r.PathValue("account"))
	if err != nil {
		return nil, err
	}
	return describeAccount(found), nil
}

func readEmail(r *http.Request) (email string, err error) {
	err = readOrder(r, `{"email":"name@example.org"}`,
		wire.Shape{{Name: "email", Required: true, Take: wire.TakeText(&email)}})
	return email, err
}

// adminInvite is POST /admin/accounts/invite. At a node that sends no email, a link is the only way to
// sign up, so the answer has one by default.
func (a *API) adminInvite(r *http.Request) (any, error) {
	invited := client.Invited{URL: a.Accounts.URL() + "/login"}
	withLink := !a.Accounts.SendsMail()
	err := readOrder(r, `{"email":"name@example.org"}`, wire.Shape{
		{Name: "email", Required: true, Take: wire.TakeText(&invited.Email)},
		{Name: "link", Take: wire.TakeBool(&withLink)},
	})
	if err != nil {
		return nil, err
	}
	if withLink {
		invited.URL, invited.Expires, err = a.Accounts.InviteByLink(invited.Email)
	} else {
		invited.Expires, err = a.Accounts.Invite(invited.Email)
	}
	return invited, err
}

func (a *API) adminInvitations(*http.Request) (any, error) {
	all, err := a.Accounts.Invitations()
	shown := make([]client.Invitation, len(all))
	for i, invited := range all {
		shown[i] = client.Invitation{Email: invited.Email, Expires: invited.Expires}
	}
	return client.Invitations{Invitations: shown}, err
}

func (a *API) adminUninvite(r *http.Request) (any, error) {
	email, err := readEmail(r)
	if err != nil {
		return nil, err
	}
	return client.WithdrawnInvitation{Email: email}, a.Accounts.WithdrawInvitation(email)
}

func (a *API) adminRemoveAccount(r *http.Request) (any, error) {
	name := r.PathValue("account")
	id, err := a.People.Remove(r.Context(), name)
	r.SetPathValue("account", id) // for the access log, which names no address
	return client.Deleted{ID: name}, err
}

func (a *API) adminLogOut(r *http.Request) (any, error) {
	name := r.PathValue("account")
	return client.LoggedOut{Account: name}, a.Accounts.LogOut(name)
}

// adminReset is POST /admin/accounts/{account}/reset.
func (a *API) adminReset(r *http.Request) (any, error) {
	var email string
	err := readOrder(r, `send {"email":"name@example.org"} to change the address, or {}`,
		wire.Shape{{Name: "email", Take: wire.TakeText(&email)}})
	if err != nil {
		return nil, err
	}
	done, err := a.Accounts.Reset(r.PathValue("account"), email)
	if err != nil {
		return nil, err
	}
	r.SetPathValue("account", done.Account) // for the access log, which names no address
	return client.AccountReset(*done), nil
}

// objections returns the objections that wait for a reset, the oldest first.
func (a *API) objections() (list []client.Objection) {
	if a.Accounts == nil {
		return nil
	}
	// The rest of the status is still useful if the database is away, and the store reports that.
	all, _ := a.Accounts.Objections()
	for account, at := range all {
		list = append(list, client.Objection{Account: account, Time: at})
	}
	slices.SortFunc(list, func(a, b client.Objection) int { return a.Time.Compare(b.Time) })
	return list
}

// unfinishedResets returns the resets that wait for their owners, the oldest first.
func (a *API) unfinishedResets() (list []client.UnfinishedReset) {
	if a.Accounts == nil {
		return nil
	}
	all, _ := a.Accounts.UnfinishedResets() // the store reports a database that is away
	for account, at := range all {
		list = append(list, client.UnfinishedReset{Account: account, Time: at})
	}
	slices.SortFunc(list, func(a, b client.UnfinishedReset) int { return a.Time.Compare(b.Time) })
	return list
}

// bars returns the teams whose mailboxes are barred, the oldest first.
func (a *API) bars() (list []client.Bar) {
	if a.Accounts == nil {
		return nil
	}
	all, _ := a.Accounts.Bars("") // the store reports a database that is away
	for _, bar := range all {
		list = append(list, client.Bar{Organisation: bar.Organisation, Domain: bar.Domain, Since: bar.Since})
	}
	return list
}

// AccountSuspender suspends the issuers that an account has created, and returns their IDs.
type AccountSuspender interface {
	SuspendCreatedBy(ctx context.Context, account, reason string) ([]string, error)
}

// adminSuspend is POST /admin/accounts/{account}/suspend.
func (a *API) adminSuspend(r *http.Request) (any, error) {
	if a.Suspender == nil {
		return nil, refusal.ErrNoHome
	}
	var reason string
	err := readOrder(r, `send {"reason":"…"}, or {}`, wire.Shape{{Name: "reason", Take: wire.TakeText(&reason)}})
	if err != nil {
		return nil, err
	}
	id := r.PathValue("account")
	found, unknown := a.Accounts.Find(id)
	if unknown == nil {
		id = found.ID
		r.SetPathValue("account", id) // for the access log, which names no address
	}
	suspended, err := a.Suspender.SuspendCreatedBy(r.Context(), id, reason)
	if err == nil && len(suspended) == 0 { // a deleted account is known only by its issuers
		err = unknown
	}
	return client.SuspendedIssuers{Account: id, Issuers: suspended}, err
}
