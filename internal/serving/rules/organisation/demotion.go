package organisation

import (
	"slices"

	"mirnode/internal/serving/services/accounts"
)

// Demotes reports whether giving a member a role would take rights away from them.
func (r *Rules) Demotes(s *accounts.Session, organisation, account string, role accounts.Role) (bool, error) {
	team, err := r.Accounts.Organisation(s, organisation)
	if err != nil {
		return false, err
	}
	ranks := []accounts.Role{accounts.RoleMember, accounts.RoleAdmin, accounts.RoleOwner}
	return slices.ContainsFunc(team.Members, func(m accounts.Member) bool {
		return m.Account == account && slices.Index(ranks, role) < slices.Index(ranks, m.Role)
	}), nil
}
