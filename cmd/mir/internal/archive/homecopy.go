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
	for some := range slices.Chunk(sources, client.MaxHashes) {
		var request client.SavedSources
		for _, one := range some {
			rules, err := json.Marshal(one.savedRules)
			if err != nil {
				return err
			}
			if len(rulesOf(one, one.Usual))+len(rulesOf(one, one.Part))+len(one.Waives) == 0 {
				rules = nil // so that thousands of plain folders cannot push out a rule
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
