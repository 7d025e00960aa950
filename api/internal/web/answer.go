package web

import (
	"context"
	"encoding/json"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/assertionapi"
	"mirnode/api/internal/wire"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/report"
	"mirnode/internal/reading/words"
)

// This file gives programs what a file's page gives people. The JavaScript library calls it.

// answered is the JSON form of a file's page.
type answered struct {
	Answer      report.Report      `json:"answer"`
	Candidates  []candidate        `json:"candidates"`
	Comparables []words.Comparable `json:"comparables,omitempty"`
	// CodeRecords has the signed codes by which each statement has matched, for the reader to verify.
	CodeRecords map[string][]string `json:"codeRecords,omitempty"`
	// Records has the proofs of the first statements by ID, which saves the reader a request for each.
	Records json.RawMessage `json:"records,omitempty"`
}

// candidate is a statement about a similar file.
type candidate struct {
	ID   string `json:"id"`
	Weak bool   `json:"weak,omitzero"`
}

// exactAnswer is GET /a/{id}/answer.
func (a *API) exactAnswer(c *gin.Context) error {
	return a.writeShared(c, wire.NamedLanguage(c), wire.JSONType[0], a.answerBuilder(c.Request.Context()))
}

// alikeAnswer is POST /a/{id}/answer.
func (a *API) alikeAnswer(c *gin.Context) error {
	return a.writeAlike(c, wire.NamedLanguage(c), wire.JSONType[0], a.answerBuilder(c.Request.Context()))
}

func (a *API) answerBuilder(ctx context.Context) builder {
	return func(s *shared, b []byte) ([]byte, error) { return a.appendAnswer(ctx, s, b) }
}

func (a *API) appendAnswer(ctx context.Context, s *shared, b []byte) ([]byte, error) {
	if !s.OfFile() {
		return b, errNoFile
	}
	page := answered{Answer: report.NewIn(s.Lang.Language, s.answer.File, s.URL, s.Name), Comparables: s.Comparables()}
	for i := range s.Alike {
		like := &s.Alike[i]
		page.Candidates = append(page.Candidates, candidate{ID: like.ID, Weak: like.Weak})
	}
	page.CodeRecords = map[string][]string{}
	var ids []string
	for _, said := range position.Mentioned(s.answer.File) {
		ids = append(ids, said.Assertion.ID)
		if records := position.CodeRecords(said); len(records) > 0 {
			page.CodeRecords[said.Assertion.ID] = records
		}
	}
	if len(ids) > 0 {
		records, err := a.Records.AppendRecords(ctx, nil, ids, assertionapi.RecordBytesPerFile)
		if err != nil {
			return b, err
		}
		page.Records = records
	}
	text, err := report.Marshal(page)
	return append(b, text...), err
}
