package walk_test

import (
	"fmt"
	"strings"
)

// tableActs take something back while the key is good. The node is the one that logs the record.
var tableActs = []struct{ name, step, node string }{
	{"withdraw", "revoke herald a", "a"},
	{"withdraw-elsewhere", "revoke-at herald b", "b"},
	{"supersede", "supersede herald a", "a"},
	{"move", "force-move herald b", "b"},
	{"erase", "erase shop b u1", "b"},
}

// tableEnds are the ways in which an issuer's or a shop's key then ends.
var tableEnds = []struct{ name, issuer, shop string }{
	{"expired", "expire-key herald a", "rotate shop a"},
	{"removed", "remove-key herald a", "rotate-unlinked shop a"},
	{"replaced", "replace-key herald a", "rotate-remove shop a"},
	// A revocation without a notice cancels the request, and the guide says to repeat it.
	{"revoked", "revoke-key herald a", "rotate-revoke shop a; erase shop a u1"},
	{"stolen", "lose-device herald b", "theft shop a a"},
}

// tableAbsences say who misses both. LOGGER stands for the node that logs the record.
var tableAbsences = []struct{ name, begin, length string }{
	{"nobody", "wait 3s", "wait 3s"},
	{"stopped", "stop c; stop mirror", "night 54h"},
	{"cut-off", "isolate c; isolate mirror", "night 25h; night 25h"},
	{"blocking", "block c herald; block c shop", "night 25h; night 25h"},
	{"logger-briefly", "isolate LOGGER", "wait 70s"},
	{"logger-for-days", "isolate LOGGER", "night 54h"},
}

// keyEndTable returns a story for each act, each end of its key and each absence.
func keyEndTable() []namedStory {
	var all []namedStory
	for _, act := range tableActs {
		for _, end := range tableEnds {
			opening, ending := "assert herald a f1; assert herald a f2", end.issuer
			if act.name == "erase" {
				opening, ending = "claim shop a u1; claim shop a u2", end.shop
			}
			for _, absence := range tableAbsences {
				leaving := strings.ReplaceAll(absence.begin, "LOGGER", act.node)
				steps := []string{opening, "join mirror", "night 25h", leaving, act.step, ending, absence.length}
				all = append(all, namedStory{
					name:  fmt.Sprintf("%s,%s,%s", act.name, end.name, absence.name),
					story: strings.Join(steps, "; "),
				})
			}
		}
	}
	return all
}
