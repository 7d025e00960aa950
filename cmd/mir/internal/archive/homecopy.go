package archive

import (
	"encoding/json"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

// This file keeps a copy of the saved rules at the home, so that they also hold in a fresh checkout.
// The home has one copy for each maker, and nothing is merged.

func (r *run) copiesRules() bool { return r.KeepsRuns && !r.NoNames }

func (r *run) copiesPath() string { return "/issuers/" + r.Issuer + "/sources" }

// addCopies adds the home's rules for the sources that this machine does not know.
func (r *run) addCopies(saved *savedSources) error {
	if !r.copiesRules() {
		return nil
	}
	answer, _, err := cli.Get[client.SavedSources](r.Home, r.copiesPath())
	if err != nil {
		return err
	}
	key := func(s *savedSource) string { return s.Issuer + string(s.Type) + " " + filepath.ToSlash(s.Source) }
	isKnown := map[string]bool{}
	for _, one := range saved.all {
		isKnown[key(one)] = true
	}
	var copies []*savedSource
	for _, kept := range answer.Sources {
		one := &savedSource{Issuer: r.Issuer, Type: kept.Type, Source: kept.Source, isCopy: true}
		if err := json.Unmarshal(kept.Rules, &one.savedRules); err != nil {
			return cli.WrongAnswer("its copy of the saved rules cannot be read: %w", err)
		}
		if !isKnown[key(one)] {
			copies = append(copies, one)
		}
	}
	saved.all = append(copies, saved.all...)
	return nil
}

// replaceCopies sends the rules of some sources to the home. If it refuses them, as it does past its
// limits, they still hold on this machine.
func (r *run) replaceCopies(sources []*savedSource) error {
	if !r.copiesRules() {
		return nil
	}
	// A source without rules matters only beside one that has some, whose rules it would otherwise take over.
	// Thousands of plain folders must not push a rule out of the home's copy.
	hasRules := map[string]bool{} // by name
	for _, one := range r.rules.saved.all {
		hasRules[one.name()] = hasRules[one.name()] || (one.Issuer == r.Issuer && !one.isPlain())
	}
	isSent := map[string]bool{}
	for _, one := range sources {
		isSent[one.name()] = true
	}
	for _, one := range r.rules.saved.all {
		isSibling := one.Issuer == r.Issuer && isSent[one.name()] && hasRules[one.name()]
		if isSibling && one.isPlain() && !slices.Contains(sources, one) {
			sources = append(sources, one)
		}
	}
	for some := range slices.Chunk(sources, client.MaxHashes) {
		var request client.SavedSources
		for _, one := range some {
			rules, err := json.Marshal(one.savedRules)
			if err != nil {
				return err
			}
			if !hasRules[one.name()] {
				rules = nil
			}
			source := strings.ToValidUTF8(filepath.ToSlash(one.Source), "\uFFFD")
			request.Sources = append(request.Sources, client.SavedRules{Source: source, Type: one.Type, Rules: rules})
		}
		_, _, err := cli.Send[client.SavedSources](r.Home, http.MethodPut, r.copiesPath(), request)
		if err == nil {
			continue
		}
		fault := cli.FaultOf(err)
		if fault.Refusal == nil {
			return err
		}
		cli.Note(r.cmd, "warning: your home keeps no copy of these options, so they hold only on this machine: %s.",
			fault.Message)
	}
	return nil
}

// isPlain reports whether a source has nothing to remember.
func (s *savedSource) isPlain() bool {
	return len(rulesOf(s, s.Usual))+len(rulesOf(s, s.Part))+len(s.Waives) == 0
}
