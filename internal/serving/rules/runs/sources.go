package runs

import (
	"context"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// The bounds of one source's copy, in bytes. The store bounds those of a maker and of an issuer.
const (
	MaxSourceBytes = 4 << 10
	MaxRulesBytes  = 32 << 10
)

// Sources keeps the saved rules.
type Sources interface {
	SavedRules(ctx context.Context, issuer, maker string) ([]store.SavedRules, error)
	SaveRules(ctx context.Context, issuer, maker string, sent []store.SavedRules) (changed bool, _ error)
}

// Sources returns the rules that the caller has saved. It never returns those of another maker.
func (r *Rules) Sources(ctx context.Context, caller *hosted.Caller) (*client.SavedSources, error) {
	saved, err := r.Store.SavedRules(ctx, caller.Issuer, caller.Maker())
	answer := &client.SavedSources{IssuerID: caller.Issuer, Sources: make([]client.SavedRules, len(saved))}
	for i, rules := range saved {
		answer.Sources[i] = client.SavedRules{
			Source: rules.Source, Type: protocol.AssertionType(rules.Type), Rules: rules.Rules,
		}
	}
	return answer, err
}

// SaveSources replaces the caller's rules for some sources, and removes those that come without any. Of two
// with the same source and type, the later counts. It reports whether any rules have changed.
func (r *Rules) SaveSources(
	ctx context.Context, caller *hosted.Caller, sources []client.SavedRules,
) (changed bool, _ error) {
	var sent []store.SavedRules
	for i, source := range sources {
		if err := checkSource(i, source); err != nil {
			return false, err
		}
		rules := store.SavedRules{Source: source.Source, Type: string(source.Type), Rules: source.Rules}
		sent = slices.DeleteFunc(sent, func(earlier store.SavedRules) bool {
			return earlier.Source == rules.Source && earlier.Type == rules.Type
		})
		sent = append(sent, rules)
	}
	return r.Store.SaveRules(ctx, caller.Issuer, caller.Maker(), sent)
}

func checkSource(i int, source client.SavedRules) error {
	switch {
	case source.Source == "" || len(source.Source) > MaxSourceBytes:
		return refusal.New(refusal.Invalid, "send the path of a folder, or the host of a website",
			"sources[%d].source has %d bytes, but must have 1 to %d", i, len(source.Source), MaxSourceBytes)
	case !slices.Contains(protocol.AssertionTypes(), source.Type):
		return refusal.New(refusal.Invalid, "send a type such as "+string(protocol.IssuedBy),
			"sources[%d].type is not a type of assertion", i)
	case len(source.Rules) > MaxRulesBytes:
		return refusal.New(refusal.Invalid, "use fewer patterns, or divide the source into several",
			"sources[%d].rules has %d bytes, and at most %d are allowed", i, len(source.Rules), MaxRulesBytes)
	}
	return nil
}
