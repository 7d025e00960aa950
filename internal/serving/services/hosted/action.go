package hosted

import (
	"context"
	"slices"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
)

// Action is something that an issuer may ask its home to do.
type Action string

// The actions.
const (
	ActionLookup Action = "look up"                        // with its API key
	ActionCreate Action = "create or supersede assertions" // except ActionDeny
	// to state that a file is not the issuer's own
	ActionDeny         Action = "create or supersede a NOT_ISSUED_BY"
	ActionEdit         Action = "edit metadata"     // of its assertions
	ActionRevoke       Action = "revoke assertions" // without a replacement
	ActionGiveReason   Action = "give a reason for a revocation"
	ActionRevokeKey    Action = "revoke keys"
	ActionManageKeys   Action = "rotate or revoke API keys" // but not make more of them
	ActionAddKey       Action = "add keys"                  // and ask for challenges
	ActionNewAPIKey    Action = "make API keys"             //nolint:gosec // G101: no secret, but what an issuer may do
	ActionVerifyDomain Action = "verify a domain"           // ask for the record to set, and have it checked
	ActionSendEvents   Action = "send events"               // that this node signs for the issuer's domain
	ActionSubmitClaims Action = "submit claims"             // to a node that takes them from partners alone
	ActionHistory      Action = "ask for histories or invite people"
	ActionErase        Action = "erase its claims"
	ActionRename       Action = "change its name"
)

// CreateAction returns the action that [Issuers.May] has to allow before an assertion of the type
// is made, whether it supersedes another or not.
func CreateAction(t protocol.AssertionType) Action {
	if t == protocol.NotIssuedBy {
		return ActionDeny
	}
	return ActionCreate
}

// rules lists which statuses allow an action. Every status allows the actions that undo harm from a
// stolen key or a wrong statement, so a suspension cannot prevent them. A RESTRICTED issuer, which
// is under review, may still state what is not its own: a review can take long, and an issuer that
// is being impersonated cannot wait.
var rules = map[Action][]protocol.IssuerStatus{
	ActionLookup:       anyStatus,
	ActionCreate:       unlessRestricted,
	ActionDeny:         unlessSuspended,
	ActionEdit:         unlessRestricted,
	ActionRevoke:       anyStatus,
	ActionGiveReason:   unlessSuspended,
	ActionErase:        anyStatus,
	ActionRevokeKey:    anyStatus,
	ActionManageKeys:   anyStatus,
	ActionAddKey:       unlessRestricted,
	ActionNewAPIKey:    unlessRestricted,
	ActionVerifyDomain: unlessSuspended,
	ActionSendEvents:   unlessRestricted,
	ActionSubmitClaims: unlessRestricted,
	ActionHistory:      unlessRestricted,
	ActionRename:       unlessRestricted,
}

// needPlan has the actions for which a plan is needed, if the operator requires one.
var needPlan = map[Action]bool{
	ActionCreate: true, ActionDeny: true, ActionSendEvents: true, ActionSubmitClaims: true, ActionHistory: true,
}

var (
	anyStatus = []protocol.IssuerStatus{
		protocol.IssuerVerified, protocol.IssuerUnverified, protocol.IssuerRestricted, protocol.IssuerSuspended,
	}
	unlessSuspended  = anyStatus[:3]
	unlessRestricted = anyStatus[:2]
)

// May reports whether the issuer may do this now: nil, or a refusal of one of these kinds.
// Forbidden: its status does not allow it, or another node is its home. PaymentRequired: the
// operator requires a plan, and the issuer has none. NotFound: there is no such issuer. Other
// errors are those of reading. May uses the issuer's latest record, usually from memory, and no
// network.
func (h *Issuers) May(id string, action Action) error {
	ctx := context.Background() // only local memory or disk is read, so there is nothing to cancel
	record, err := h.record(ctx, id)
	if err != nil {
		return err
	}
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return err
	}
	return h.may(issuer, record.Status, action)
}

func (h *Issuers) may(issuer *hostedIssuer, status protocol.IssuerStatus, action Action) error {
	d, status := issuer.document.Load(), h.strictestStatus(issuer.id, status)
	if !slices.Contains(rules[action], status) {
		hint := "only the operator of " + h.options.Home + " can lift this"
		if d.Reason != "" {
			hint += "; the operator's reason: " + d.Reason
		}
		if status == protocol.IssuerRestricted && action == ActionCreate {
			hint = "a NOT_ISSUED_BY is still allowed; " + hint
		}
		return refusal.New(refusal.Forbidden, hint, "the issuer is %s, and cannot %s", status, action)
	}
	if h.options.Blocked != nil && slices.Contains(blockable, action) {
		if why := h.options.Blocked(issuer.id); why != "" {
			return refusal.New(refusal.Forbidden, "you can still revoke assertions and keys; only the operator of "+
				h.options.Home+" can lift the block", "the issuer cannot %s, because %s", action, why)
		}
	}
	return h.checkPlan(d, action)
}

// blockable are the actions that a block of the issuer, or of its domain, prevents.
var blockable = []Action{
	ActionCreate, ActionDeny, ActionEdit, ActionAddKey, ActionVerifyDomain, ActionSendEvents, ActionSubmitClaims,
	ActionRename, ActionGiveReason,
}
