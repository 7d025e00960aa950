// Package runs lets an issuer's team find and undo whatever it has sent to its home.
//
// A run is what one command, one press of a button or one job of a program has stored: assertions, or
// private events. The sender chooses its ID, and names it in each request ([Rules.Join]). The run belongs to
// its maker, which is an account or an API key with its successors. Anybody who may store its kind can
// list it and undo it (undo.go), but only the maker can add to it.
//
// The home also keeps each maker's rules for signing folders and websites (sources.go), so that a machine
// without a memory of its own is as careful as one that has it.
//
// Decisions against a request are errors of package refusal. The other errors are those of the store.
package runs

import (
	"context"
	"errors"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/secret"
	"mirnode/internal/format/filename"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
	"mirnode/store"
)

// Store keeps runs and saved rules: a *store.Store.
type Store interface {
	Finder
	Contents
	Undoer
	Sources
}

// Finder finds runs.
type Finder interface {
	RunNamed(name string) store.RunID
	CheckRun(ctx context.Context, issuer string, r *store.RunRequest) error
	Run(ctx context.Context, issuer string, id store.RunID) (*store.Run, error)
	Runs(ctx context.Context, q store.RunsQuery) (page []*store.Run, next string, _ error)
}

// Issuers describes the issuers whose home this node is: a *hosted.Issuers.
type Issuers interface {
	Issuer(ctx context.Context, id string) (hosted.Issuer, error)
}

// Rules applies the rules at one node. It is safe for concurrent use.
type Rules struct {
	Store    Store
	Events   Events
	Hosted   Issuers
	Accounts *accounts.Accounts // needed for an actor who has a session
}

// kinds has the kinds of run, each with the scope that it takes to see and undo one.
var kinds = []kind{
	{store.AssertionsRun, client.AssertionsRun, hosted.ScopeWrite},
	{store.EventsRun, client.EventsRun, hosted.ScopeManage},
}

type kind struct {
	stored store.RunKind
	name   client.RunKind
	scope  hosted.Scope
}

func kindOf(run *store.Run) kind {
	return kinds[slices.IndexFunc(kinds, func(k kind) bool { return k.stored == run.Kind })]
}

// Join returns the run to which a request belongs, for the store. name is the run's ID, or any text that
// stands for one. The source is cleaned like a file's name. It is a refusal of the kind Conflict if the run
// has another maker or is of another kind.
func (r *Rules) Join(
	ctx context.Context, caller *hosted.Caller, kind store.RunKind, name, source string,
) (*store.RunRequest, error) {
	request := &store.RunRequest{
		ID: r.Store.RunNamed(name), Kind: kind, Maker: caller.Maker(),
		Source: filename.Clean(secret.Blank(source)),
	}
	if hosted.IsKeyID(caller.KeyID) {
		request.APIKey = caller.KeyID
	}
	return request, Explain(r.Store.CheckRun(ctx, caller.Issuer, request))
}

// Explain turns the store's errors about the run of a request into refusals, and returns others as they are.
// An append can have them even after [Rules.Join], if two makers begin a run at the same time.
func Explain(err error) error {
	const hint = "choose a new ID for the header " + client.RunHeader
	switch {
	case errors.Is(err, store.ErrRunOfOtherMaker):
		return refusal.New(refusal.Conflict, hint, "another person or API key has begun this run")
	case errors.Is(err, store.ErrRunOfOtherKind):
		return refusal.New(refusal.Conflict, hint, "a run cannot have both assertions and events")
	case errors.Is(err, store.ErrCursor):
		return refusal.New(refusal.Invalid, "send the nextCursor of the previous page",
			"the cursor does not belong to this list")
	}
	return err
}

// Page says which part of a list is wanted.
type Page struct {
	Limit  int    // at least 1
	Cursor string // from the previous page; "" for the first
}

// List returns a page of the issuer's runs of one kind, beginning with the one that started last. For the
// kind "", it lists all that the actor may see.
func (r *Rules) List(
	ctx context.Context, actor *organisation.Actor, only client.RunKind, page Page,
) (*client.RunPage, error) {
	query := store.RunsQuery{Issuer: actor.Issuer, Limit: page.Limit, Cursor: page.Cursor}
	var refused error
	for _, k := range slices.Backward(kinds) {
		if only != "" && k.name != only {
			continue
		}
		if err := actor.Need(k.scope); err != nil {
			refused = err
			continue
		}
		query.Kinds = append(query.Kinds, k.stored)
	}
	if len(query.Kinds) == 0 {
		return nil, refused
	}
	found, next, err := r.Store.Runs(ctx, query)
	if err != nil {
		return nil, Explain(err)
	}
	described, err := r.describe(ctx, actor, found...)
	return &client.RunPage{IssuerID: actor.Issuer, Runs: described, NextCursor: next}, err
}

// find returns one of the issuer's runs, if the actor may see its kind.
func (r *Rules) find(ctx context.Context, actor *organisation.Actor, name string) (*store.Run, error) {
	unknown := refusal.New(refusal.NotFound, "GET /issuers/"+actor.Issuer+"/runs lists them",
		"the issuer has no such run")
	id, ok := store.ParseRunID(name)
	if !ok {
		return nil, unknown
	}
	run, err := r.Store.Run(ctx, actor.Issuer, id)
	if errors.Is(err, store.ErrNotFound) {
		return nil, unknown
	}
	if err != nil {
		return nil, err
	}
	return run, actor.Need(kindOf(run).scope)
}
