package log

import (
	"context"
	"encoding/hex"
	"fmt"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/protocol"
	"mirnode/translog"
)

const badRecord translog.FindingKind = "record"

// recordCheck requests the bodies that a log's entries commit to, a thousand at a time, and checks
// each.
type recordCheck struct {
	source *source
	queue  []queuedRecord

	report recordsReport
}

type queuedRecord struct {
	index uint64
	entry protocol.Entry
}

// recordsReport counts the results for the bodies.
type recordsReport struct {
	Checked  uint64 `json:"checked"` // present, and matching the entry
	Erased   uint64 `json:"erased"`
	Missing  uint64 `json:"missing"`
	Withheld uint64 `json:"withheld,omitzero"` // by the node's operator
	Unknown  uint64 `json:"unknown"`           // of unknown kinds: not requested

	firstMissing uint64
}

// add queues an entry. Call it for each, in order.
func (c *recordCheck) add(ctx context.Context, index uint64, e protocol.Entry) error {
	if e.Kind == protocol.KindAuditRoot || e.Kind == protocol.KindIndexRoot || e.Kind == protocol.KindPrivateClaim {
		return nil // they have no body
	}
	if !e.Kind.Known() {
		c.report.Unknown++
		return nil
	}
	c.queue = append(c.queue, queuedRecord{index, e})
	if len(c.queue) < client.MaxRecords {
		return nil
	}
	return c.flush(ctx)
}

// flush checks the queued entries.
func (c *recordCheck) flush(ctx context.Context) error {
	for len(c.queue) > 0 {
		answered, err := c.ask(ctx)
		if err != nil {
			return err
		}
		c.queue = c.queue[:copy(c.queue, c.queue[answered:])]
	}
	return nil
}

// ask sends one request and returns how many queued entries the answer covers: at least one.
func (c *recordCheck) ask(ctx context.Context) (int, error) {
	hashes := make([]string, len(c.queue))
	for i, q := range c.queue {
		hashes[i] = hex.EncodeToString(q.entry.Record[:])
	}
	records, err := c.source.node.Records(ctx, hashes)
	if err != nil {
		return 0, c.source.client.Explain(err)
	}
	for i := range records {
		if err := c.verify(c.queue[i], &records[i]); err != nil {
			return 0, err
		}
	}
	if len(records) == 0 {
		return 0, cli.WrongAnswer("no records, although %d were requested", len(c.queue))
	}
	return len(records), nil
}

// verify checks the answer for one record.
func (c *recordCheck) verify(q queuedRecord, answer *client.Record) error {
	switch {
	case answer.Erased != nil:
		c.report.Erased++
	case answer.Withheld != nil:
		c.report.Withheld++
	case answer.Body != "":
		record, err := protocol.ParseRecord(q.entry.Kind, []byte(answer.Body))
		if err == nil && record.RecordHash() != q.entry.Record {
			err = fmt.Errorf("the body belongs to another record, %x", record.RecordHash())
		}
		if err != nil {
			return &translog.Finding{Kind: badRecord, Where: fmt.Sprintf("record of entry %d", q.index), Err: err}
		}
		c.report.Checked++
	default:
		if c.report.Missing == 0 {
			c.report.firstMissing = q.index
		}
		c.report.Missing++
	}
	return nil
}

// verdict returns a finding if bodies are missing.
func (c *recordCheck) verdict() error {
	if c.report.Missing == 0 {
		return nil
	}
	return &translog.Finding{Kind: badRecord, Where: fmt.Sprintf("record of entry %d", c.report.firstMissing),
		Err: fmt.Errorf("the node lacks this record and %d others", c.report.Missing-1)}
}
