package intake

import (
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/protocol"
)

// AdmitDeclaration applies the blocks and the storage budgets to a verified declaration that a client has
// submitted, as they apply to a claim. It is a declaration.Admit, and its error is a *refusal.Error.
func (in *Intake) AdmitDeclaration(d protocol.Declaration) (refund func(), err error) {
	about := d.Terms()[0] // a domain, or an issuer's ID
	if target := in.Blocks.Blocked(about, about); target != "" && !budget.TakesBack(d.Kind()) {
		return nil, refusal.New(refusal.Forbidden, "submit it to another node: each operator decides for their own node",
			"this node's operator has blocked %s", target)
	}
	if in.Storage == nil {
		return func() {}, nil
	}
	return in.Storage.Spend(in.Storage.Declared(d))
}
