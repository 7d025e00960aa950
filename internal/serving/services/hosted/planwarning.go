package hosted

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirnode/internal/base/nearest"
)

// WarnOfPlan returns a warning for the operator if a plan names no tier, which may be a typo. It
// returns "" for a tier, for no plan, and at a node without tiers.
func (p Policy) WarnOfPlan(plan string) string {
	if _, known := p.Tiers[plan]; known || plan == "" || len(p.Tiers) == 0 {
		return ""
	}
	tiers := slices.Sorted(maps.Keys(p.Tiers))
	text := fmt.Sprintf("the plan %q is not a tier, so it has no limits of its own; the tiers are %s", plan,
		strings.Join(tiers, ", "))
	if near := nearest.Name(plan, tiers); near != "" {
		text += fmt.Sprintf(": did you mean %s?", near)
	}
	return text
}
