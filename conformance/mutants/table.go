package mutants

import (
	_ "embed" // the table
	"fmt"
	"slices"
	"strings"

	"mirnode/internal/base/strictjson"
)

//go:embed table.json
var tableFile []byte

// Row lists what detects a mutant.
type Row struct {
	Mutant string `json:"mutant"`
	// Nodes is the size of the cluster; 0: the mutant runs as a verifier, one process a case.
	Nodes int `json:"nodes"`
	// Cases are the IDs of cases that the mutant fails; there may be others.
	Cases []string `json:"cases"`
	// PeerCases are further cases that it fails as one of two nodes. They show that the peer profile
	// detects a mutant whose Cases are outside that profile.
	PeerCases []string `json:"peerCases,omitzero"`
}

// Table reads table.json: a row for each patch, in the same order.
func Table() ([]Row, error) {
	var rows []Row
	if err := strictjson.Unmarshal(tableFile, &rows); err != nil {
		return nil, fmt.Errorf("table.json: %w", err)
	}
	return rows, nil
}

// Markdown returns a table of the mutants, with what each does wrong and the cases that detect it.
func Markdown(patches []Patch, rows []Row) string {
	var b strings.Builder
	b.WriteString("| Mutant | What it does wrong | Cases that detect it |\n|---|---|---|\n")
	for _, p := range patches {
		at := slices.IndexFunc(rows, func(r Row) bool { return r.Mutant == p.Name })
		if at < 0 {
			continue
		}
		ids := slices.Concat(rows[at].Cases, rows[at].PeerCases)
		fmt.Fprintf(&b, "| `%s` | %s | `%s` |\n", p.Name, p.Skips, strings.Join(ids, "`, `"))
	}
	return b.String()
}
