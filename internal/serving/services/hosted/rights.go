package hosted

import (
	"fmt"
	"slices"
	"strings"

	"mirnode/internal/base/refusal"
)

// Scope is what an API key may be used for.
type Scope string

// The scopes.
const (
	ScopeLookup  Scope = "lookup"  // look up many files at once
	ScopeWrite   Scope = "write"   // make, revoke, supersede and edit assertions
	ScopeManage  Scope = "manage"  // keys, domains, API keys; includes ScopeErase
	ScopeClaims  Scope = "claims"  // submit claims to a node that takes them from partners alone
	ScopeSend    Scope = "send"    // send events, from which the node makes claims
	ScopeEvents  Scope = "events"  // read the issuer's events; includes ScopeSend
	ScopeHistory Scope = "history" // read what the issuer sent, ask for histories, invite people to link
	ScopeErase   Scope = "erase"   // erase users and claims
	ScopeAudit   Scope = "audit"   // read the access log and the feed
)

// includedIn has the wider scope that includes a narrow one.
var includedIn = map[Scope]Scope{ScopeSend: ScopeEvents, ScopeErase: ScopeManage}

// Scopes returns all scopes.
func Scopes() []Scope {
	return append(OwnerScopes(), ScopeClaims, ScopeSend, ScopeEvents, ScopeHistory, ScopeErase, ScopeAudit)
}

// UsualScopes returns the scopes of an API key that an issuer creates without naming any.
func UsualScopes() []Scope { return []Scope{ScopeLookup, ScopeWrite} }

// OwnerScopes returns the scopes of an issuer's first API key, and of one that the operator creates in its place.
func OwnerScopes() []Scope { return append(UsualScopes(), ScopeManage) }

func scopeNames() string {
	var names []string
	for _, s := range Scopes() {
		names = append(names, string(s))
	}
	return strings.Join(names, ", ")
}

// Has reports whether the key has the scope, or one that includes it.
func (c Caller) Has(s Scope) bool {
	wider, isNarrow := includedIn[s]
	return slices.Contains(c.Scopes, s) || isNarrow && slices.Contains(c.Scopes, wider)
}

// Need returns nil if the key has the scope, or else a refusal of kind Forbidden.
func (c Caller) Need(s Scope) error {
	if c.Has(s) {
		return nil
	}
	if !IsKeyID(c.KeyID) { // a session of a person
		return refusal.New(refusal.Forbidden, "ask an admin or an owner",
			"your role in the organisation does not allow this")
	}
	hint := `use another of the issuer's keys, or create one with this scope: POST /issuers/%s/api-keys with ` +
		`{"label":"…","scopes":["%s"]}`
	return refusal.New(refusal.Forbidden, fmt.Sprintf(hint, c.Issuer, s),
		"the API key %s is not allowed to do this: it lacks the scope %s",
		c.KeyID, s)
}

// NeedAny returns nil if the caller has the scope or one of the alternatives. Otherwise it returns
// the error of [Caller.Need], which recommends the first scope.
func (c Caller) NeedAny(scope Scope, alternatives ...Scope) error {
	if slices.ContainsFunc(alternatives, c.Has) {
		return nil
	}
	return c.Need(scope)
}

// ReadsNotes reports whether the caller may read its issuer's private notes. A key that can neither
// write nor manage may not: such keys are given to machines that only look files up.
func (c Caller) ReadsNotes() bool { return c.Has(ScopeWrite) || c.Has(ScopeManage) }
