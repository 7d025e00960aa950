// Package personal gives people what the node holds about them, and deletes it.
//
// Package accounts knows who a person is, and nothing about claims or the access log. This package
// joins the three for the person alone: their private events, the export of everything,
// and the deletion of an account with all that names it.
package personal

import (
	"context"
	"errors"

	"mirnode/client"
	"mirnode/internal/serving/rules/private"
	"mirnode/internal/serving/rules/sharing"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/history"
)

// maxExported bounds the queries in an export, and its rows.
const maxExported = 10_000

// Organisations revokes the signing keys of an account that ends, and releases the issuers of an
// organisation that has ended.
type Organisations interface {
	EndAccount(ctx context.Context, account string, deleteAccount func() error) error
	ReleaseAll(ctx context.Context, organisation string) error
}

// SavedRules removes the rules that an account has saved for its sources: a *store.Store.
type SavedRules interface {
	ForgetRulesOf(ctx context.Context, maker string) error
}

// Data is what the node holds about people. It is safe for concurrent use.
type Data struct {
	Accounts      *accounts.Accounts
	Sharing       *sharing.Exchange
	Organisations Organisations
	SavedRules    SavedRules
	Audit         *audit.Log      // nil: the node keeps no access log
	Private       *private.Events // nil: the node keeps no private events
}

// DescribeLinks returns linked subjects as their person sees them.
func DescribeLinks(subjects []accounts.Subject) (links []client.Link) {
	for _, s := range subjects {
		links = append(links, client.Link{
			ID: s.ID, Domain: s.Domain, Name: s.Name, Subject: s.Subject, Shared: s.Shared, Since: s.Since,
			RenewBy: s.Expires, Home: s.Home, Summary: s.Summary,
		})
	}
	return links
}

// Export is everything that the node holds about a person.
type Export struct {
	*accounts.Export
	Links   []accounts.Subject
	Queries *client.Queries    // about the links
	Rows    []client.ProvenRow // of the person's own requests, newest first
}

// Export returns everything about the person of a session, which must have been confirmed lately.
func (d *Data) Export(ctx context.Context, s *accounts.Session) (export Export, err error) {
	if export.Export, err = d.Accounts.Export(s); err != nil {
		return Export{}, err
	}
	if export.Links, err = d.Accounts.Subjects(s); err != nil {
		return Export{}, err
	}
	if export.Queries, err = d.allQueries(ctx, s); err != nil {
		return Export{}, err
	}
	if d.Audit == nil {
		return export, nil
	}
	page, err := d.Audit.Read(ctx, audit.Query{Of: []string{s.Account}, Newest: true, Limit: maxExported, Proofs: true})
	export.Rows = page.Rows
	return export, err
}

// allQueries joins the pages of queries. It stops early if a node does not answer, because each
// further page would take seconds. The cursor then leads to the rest.
func (d *Data) allQueries(ctx context.Context, s *accounts.Session) (*client.Queries, error) {
	var earlier []client.Query
	for cursor := ""; ; {
		page, err := d.Sharing.WhoAsked(ctx, s, cursor, history.MaxQueries)
		if err != nil {
			return nil, err
		}
		page.Queries = append(earlier, page.Queries...) // the last page carries them all
		if page.NextCursor == nil || len(page.Queries) >= maxExported || len(page.Unanswered) > 0 {
			return page, nil
		}
		earlier, cursor = page.Queries, *page.NextCursor
	}
}

// Delete revokes the signing keys of a session's account, and deletes the account and its rows in the
// access log. deleted reports that the account is gone, even if its rows could not be deleted.
func (d *Data) Delete(ctx context.Context, s *accounts.Session) (deleted bool, err error) {
	if err := d.Accounts.MayDelete(s); err != nil {
		return false, err
	}
	if err := d.Organisations.EndAccount(ctx, s.Account, func() error { return d.Accounts.Delete(s) }); err != nil {
		return false, err
	}
	return true, d.forget(context.WithoutCancel(ctx), s.Account)
}

// Remove is [Data.Delete] for the operator, who names the account by its ID or its address.
// Organisations that end with the account release their issuers. The ID is "" if nothing was
// removed.
func (d *Data) Remove(ctx context.Context, name string) (id string, err error) {
	account, err := d.Accounts.Find(name)
	if err != nil {
		return "", err
	}
	var ended []string
	err = d.Organisations.EndAccount(ctx, account.ID, func() (err error) {
		id, ended, err = d.Accounts.Remove(account.ID)
		return err
	})
	if err != nil {
		return "", err
	}
	ctx = context.WithoutCancel(ctx) // the account is gone, so nobody could ask for the rest again
	for _, organisation := range ended {
		err = errors.Join(err, d.Organisations.ReleaseAll(ctx, organisation))
	}
	return id, errors.Join(err, d.forget(ctx, id))
}

func (d *Data) forget(ctx context.Context, account string) error {
	err := d.SavedRules.ForgetRulesOf(ctx, account)
	if d.Audit == nil {
		return err
	}
	return errors.Join(err, d.Audit.Forget(ctx, account))
}
