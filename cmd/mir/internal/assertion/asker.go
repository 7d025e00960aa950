package assertion

import (
	"bytes"
	"encoding/json"
	"net/http"
	"slices"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

// asker asks about the files of one `mir lookup`. If they are several, it has each answer bring its
// signed records along, which saves a request for every statement that is verified.
type asker struct {
	wantRecords bool
	older       []string // the URLs of the nodes that do not know the parameter for that
}

// ask returns a node's answers about files, in their order.
func (a *asker) ask(node *cli.Client, questions []*artifact, filter client.Filter) ([]lookup, error) {
	if a.wantRecords && !slices.Contains(a.older, node.Base.String()) {
		answers, err := askFiltered(node, questions, filter, true)
		if !isBadRequest(err) {
			return answers, err
		}
		a.older = append(a.older, node.Base.String())
	}
	return askFiltered(node, questions, filter, false)
}

func isBadRequest(err error) bool {
	if err == nil {
		return false
	}
	refusal := cli.FaultOf(err).Refusal
	return refusal != nil && refusal.Status == http.StatusBadRequest
}

// leaveOutRecords removes the records from the answer that --json prints.
func (l *lookup) leaveOutRecords() error {
	var answer struct {
		Records json.RawMessage `json:"records"`
	}
	if err := json.Unmarshal(l.raw, &answer); err != nil || answer.Records == nil {
		return err
	}
	l.raw = bytes.Replace(l.raw, slices.Concat([]byte(`,"records":`), answer.Records), nil, 1)
	return nil
}
