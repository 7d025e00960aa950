package assertionapi

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/hex"
	"strconv"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/protocol"
)

// builder appends an answer, which is a JSON object.
type builder = func(ctx context.Context, b []byte) ([]byte, error)

// proofBytesPerToken is how much of a proof a token of the budget for reading pays for.
const proofBytesPerToken = 64 << 10

// provingOf returns the query for the proof that a request asks for, or nil if it asks for none.
func provingOf(values wire.ParameterValues) (*logindex.Query, error) {
	switch prove := values.Get("prove"); {
	case prove == "true":
		logs, err := wire.Origins(values, "logs")
		return &logindex.Query{Logs: logs}, err
	case values.Has("prove") && prove != "false":
		return nil, wire.BadRequest("send prove=true, or leave it out", "prove must be true or false")
	case values.Has("logs"):
		return nil, wire.BadRequest("add prove=true", "logs selects the logs to prove, but no proof is requested")
	}
	return nil, nil
}

// provingLookup is [API.proving] for a look-up. The proof covers the issuers that the filter selects,
// even if they have said nothing about the file.
func (a *API) provingLookup(c *gin.Context, artifact [32]byte, n narrowing, build builder) builder {
	if q := n.proof; q != nil {
		q.Artifact, q.Domain = hex.EncodeToString(artifact[:]), n.filter.Domain
		if protocol.IsIssuerID(n.filter.Issuer) {
			q.Issuers = []string{n.filter.Issuer}
		}
	}
	return a.proving(c, n.proof, build)
}

// proving adds the member "index" to an answer, unless the query is nil.
func (a *API) proving(c *gin.Context, q *logindex.Query, build builder) builder {
	if q == nil {
		return build
	}
	return func(ctx context.Context, b []byte) ([]byte, error) {
		start := len(b)
		q.Answer = func() (assertions, issuers []string, err error) {
			b, err = build(ctx, b[:start])
			return idsIn(b, "assertion_"), idsIn(b, "issuer_"), err
		}
		proof, err := a.Index.Prove(ctx, *q)
		if err != nil {
			return b, err
		}
		markOptional(proof.Logs, a.Coverage.Now().Details(time.Time{}))
		end := bytes.LastIndexByte(b, '}')
		b = append(appendIndexProof(append(b[:end], `,"index":`...), proof), '}')
		if tokens := (len(b) - end) / proofBytesPerToken; tokens > 0 {
			return b, a.Wire.Charge(c, a.Limit.Read, tokens)
		}
		return b, nil
	}
}

// markOptional marks the logs of the nodes that do not count for the coverage, which may be nil. The
// earlier logs of a node that counts stay required, although coverage no longer waits for them.
func markOptional(logs []client.IndexedLog, coverage *client.CoverageDetails) {
	if coverage == nil {
		return
	}
	counts := make(map[string]bool, len(coverage.Logs))
	for _, log := range coverage.Logs {
		counts[log.Domain] = counts[log.Domain] || log.Counts
	}
	for i := range logs {
		domain, _, _ := strings.Cut(logs[i].Origin, "/")
		counted, known := counts[domain]
		logs[i].Optional = known && !counted
	}
}

// idsIn returns the members "id" of an answer that have a prefix, which is faster than parsing it. An
// issuer's text cannot pass for one, because its quotes are escaped.
func idsIn(answer []byte, prefix string) (ids []string) {
	for member := []byte(`"id":"` + prefix); ; {
		_, rest, found := bytes.Cut(answer, member)
		if !found {
			return ids
		}
		var digits []byte
		digits, answer, _ = bytes.Cut(rest, []byte{'"'})
		ids = append(ids, prefix+string(digits))
	}
}

// appendIndexProof appends what encoding/json would, several times faster.
func appendIndexProof(b []byte, proof *client.IndexProof) []byte {
	b = appendList(append(b, `{"logs":`...), proof.Logs, appendIndexedLog)
	return append(appendList(append(b, `,"records":`...), proof.Records, appendRecord), '}')
}

func appendList[T any](b []byte, list []T, appendOne func([]byte, *T) []byte) []byte {
	b = append(b, '[')
	for i := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendOne(b, &list[i])
	}
	return append(b, ']')
}

func appendIndexedLog(b []byte, l *client.IndexedLog) []byte {
	b = wire.AppendDocument(append(b, `{"origin":`...), l.Origin)
	if l.Optional {
		b = append(b, `,"optional":true`...)
	}
	if l.Unproved != "" {
		return append(wire.AppendDocument(append(b, `,"unproved":`...), l.Unproved), '}')
	}
	b = wire.AppendDocument(append(b, `,"head":`...), l.Head)
	if len(l.Checks) > 0 {
		b = append(wire.AppendStrings(append(b, `,"checks":[`...), l.Checks), ']')
	}
	if len(l.Selections) > 0 {
		b = append(wire.AppendStrings(append(b, `,"selections":[`...), l.Selections), ']')
	}
	if len(l.Unfiled) > 0 {
		b = appendList(append(b, `,"unfiled":`...), l.Unfiled, appendItem)
	}
	return append(appendList(append(b, `,"keys":`...), l.Keys, appendIndexKey), '}')
}

func appendIndexKey(b []byte, k *client.IndexKey) []byte {
	b = append(append(b, `{"space":"`...), k.Space...)
	b = wire.AppendDocument(append(b, `","name":`...), k.Name)
	b = appendBytes(appendBytes(b, `,"path":"`, k.Path), `,"other":"`, k.Other)
	if len(k.Items) > 0 {
		b = appendList(append(b, `,"items":`...), k.Items, appendItem)
	}
	if k.Earlier != nil {
		b = strconv.AppendUint(append(b, `,"earlier":{"count":`...), k.Earlier.Count, 10)
		b = append(appendBytes(b, `,"chain":"`, k.Earlier.Chain), '}')
	}
	return append(b, '}')
}

// appendBytes appends a member in base64, unless it is empty.
func appendBytes(b []byte, opening string, value []byte) []byte {
	if len(value) == 0 {
		return b
	}
	return append(base64.StdEncoding.AppendEncode(append(b, opening...), value), '"')
}

func appendItem(b []byte, item *client.IndexItem) []byte {
	b = strconv.AppendUint(append(b, `{"index":`...), item.Index, 10)
	b = append(append(b, `,"kind":"`...), item.Kind...)
	b = append(append(append(b, `","record":"`...), item.Record...), '"')
	if item.Logged != nil {
		b = item.Logged.At.UTC().AppendFormat(append(b, `,"logged":{"at":"`...), "2006-01-02T15:04:05.000Z")
		b = append(appendBytes(append(b, '"'), `,"path":"`, item.Logged.Path), '}')
	}
	return append(b, '}')
}

func appendRecord(b []byte, r *client.Record) []byte {
	b = append(append(b, `{"record":"`...), r.Hash...)
	b = append(append(b, `","kind":"`...), r.Kind...)
	if r.Missing {
		return append(wire.AppendWithheld(append(b, `","missing":true`...), r.Withheld), '}')
	}
	return append(wire.AppendDocument(append(b, `","body":`...), r.Body), '}')
}
