package runs

import (
	"context"

	"mirnode/client"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/hosted"
	"mirnode/store"
)

// describe returns runs as an actor sees them.
func (r *Rules) describe(ctx context.Context, actor *organisation.Actor, runs ...*store.Run) ([]client.Run, error) {
	names, err := r.namesOfMakers(ctx, actor)
	if err != nil {
		return nil, err
	}
	described := make([]client.Run, len(runs))
	for i, run := range runs {
		described[i] = client.Run{
			ID: run.ID.String(), Kind: kindOf(run).name, Source: run.Source, StartedAt: run.StartedAt,
			Count: run.Count, UndoneAt: run.UndoneAt,
		}
		if run.Maker == "" {
			continue
		}
		maker := &client.RunMaker{APIKey: run.APIKey, Own: run.Maker == actor.Maker()}
		if run.APIKey == "" {
			maker.Account = run.Maker
		}
		if maker.Own || actor.Has(hosted.ScopeManage) {
			maker.Name = names[run.Maker]
		}
		described[i].Maker = maker
	}
	return described, nil
}

// namesOfMakers returns the labels of the issuer's API keys, and the email addresses of its team. As in the
// access log, a run has only IDs. So an address goes when its person leaves, and no API key learns one.
func (r *Rules) namesOfMakers(ctx context.Context, actor *organisation.Actor) (map[string]string, error) {
	issuer, err := r.Hosted.Issuer(ctx, actor.Issuer)
	if err != nil {
		return nil, err
	}
	names := make(map[string]string)
	for _, key := range issuer.EndedKeys {
		names[key.ID] = key.Label
	}
	for _, key := range issuer.APIKeys {
		names[key.Maker] = key.Label
	}
	if actor.Session == nil {
		return names, nil
	}
	team, err := r.Accounts.Organisation(actor.Session, actor.Organisation)
	if err != nil {
		return nil, err
	}
	for _, member := range team.Members {
		names[member.Account] = member.Email
	}
	return names, nil
}
