package claim

import (
	"crypto"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/nearest"
	"mirnode/protocol"
)

// eventList is a list of events, as a table or in JSON.
type eventList interface {
	// next returns the next event, and io.EOF after the last. Any other error ends the list.
	next() (*listedEvent, error)
	// draft makes a claim of an event. An error comes with the column that it is about, "" for the
	// whole event. It may be called in parallel.
	draft(e *listedEvent) (draft *protocol.Draft, column string, err error)
	// nameOf names a column for messages, as the list does; "" for none.
	nameOf(column string) string
	// heading returns what a list of other events needs before them.
	heading() []byte
	// values returns an event's values by column, and its metadata. An error is as for draft.
	values(e *listedEvent) (values map[string]string, metadata json.RawMessage, column string, err error)
	// totals returns the lines with totals, which were left out.
	totals() []int
}

// noteTotals says which lines of a list were left out.
func noteTotals(cmd *cobra.Command, list eventList) {
	for _, line := range list.totals() {
		cli.Note(cmd, "Left out line %d: it has a total, and no event.", line)
	}
}

// listedEvent is an event as it is in a list.
type listedEvent struct {
	line, last int           // its first and last line, as an editor numbers them
	row        int           // as a spreadsheet numbers it
	text       []byte        // unchanged, without the line's end
	table      *cli.TableRow // of a table
	fault      error         // why it cannot be read; nil if it can
}

func (e *listedEvent) cells() []string { return e.table.Cells }

func (e *listedEvent) lines() cli.Lines {
	return cli.Lines{From: e.line, To: e.last, Shift: e.line - e.row}
}

// position says where an event is.
func (e *listedEvent) position() string {
	where := fmt.Sprintf("line %d", e.line)
	if e.fault != nil && e.last > e.line {
		where = fmt.Sprintf("lines %d to %d", e.line, e.last)
	}
	if e.row != e.line {
		where += fmt.Sprintf(" (row %d in a spreadsheet)", e.row)
	}
	return where
}

// signedEvent is the result for an event.
type signedEvent struct {
	*listedEvent
	id    uint64 // the beginning of the claim's sigHash
	where string // its position, and the column that the fault is about
	fault error  // why it is refused; nil if it was signed
}

// signedBlock is the result for the events that arrived together.
type signedBlock struct {
	events []signedEvent
	claims []byte // one a line
}

// listSigner signs the events of a list.
type listSigner struct {
	cmd     *cobra.Command
	key     crypto.Signer
	list    eventList
	meter   *cli.Meter
	refused refusals

	signed           int
	repeats          cli.Repeats
	internationalTop atomic.Bool // a claim has such a domain
}

// signList signs each event of a list. Those that cannot be signed are reported at the end, and do
// not stop the others.
func signList(cmd *cobra.Command, key crypto.Signer, in *beforeRead, list eventList) error {
	s := &listSigner{cmd: cmd, key: key, list: list, meter: cli.NewMeter(cmd)}
	s.refused = refusals{cmd: cmd, file: cli.Flag(cmd, flagRefusedFile), heading: list.heading()}
	if s.refused.file != "" && cli.Exists(s.refused.file) {
		return cli.WithHint(fmt.Sprintf("--%s: %s exists already", flagRefusedFile, s.refused.file),
			"Give the name of a new file.")
	}
	err := cli.InOrder(cmd.Context(), 4*runtime.GOMAXPROCS(0), func(give func(func() signedBlock) error) error {
		return s.read(in, give)
	}, s.write, func() error { return nil })
	s.meter.Clear()
	if s.internationalTop.Load() {
		cli.Note(cmd, internationalTopWarning)
	}
	return s.finish(err)
}

// read gives out the events in blocks: those that one read of the input brought, so that nothing
// waits for later input.
func (s *listSigner) read(in *beforeRead, give func(func() signedBlock) error) error {
	var block []*listedEvent
	flush := func() error {
		if len(block) == 0 {
			return nil
		}
		events := block
		block = nil
		return give(func() signedBlock { return s.sign(events) })
	}
	in.do = flush
	for {
		e, err := s.list.next()
		if err != nil {
			if stopped := flush(); stopped != nil {
				return stopped
			}
			if errors.Is(err, io.EOF) {
				return nil
			}
			return err
		}
		block = append(block, e)
	}
}

func (s *listSigner) sign(events []*listedEvent) signedBlock {
	var block signedBlock
	for _, e := range events {
		claim, column, err := s.signOne(e)
		signed := signedEvent{listedEvent: e}
		if err != nil {
			signed.where, signed.fault = e.position(), err
			if name := s.list.nameOf(column); name != "" {
				signed.where += ", " + name
			}
		} else {
			hash := claim.SigHash()
			signed.id = binary.BigEndian.Uint64(hash[:])
			block.claims = append(append(block.claims, claim.Raw()...), '\n')
		}
		block.events = append(block.events, signed)
	}
	return block
}

func (s *listSigner) signOne(e *listedEvent) (claim *protocol.Claim, column string, err error) {
	if e.fault != nil {
		return nil, "", e.fault
	}
	draft, column, err := s.list.draft(e)
	if err != nil {
		return nil, column, cli.RejectInvalid(err)
	}
	if claim, err = signDraft(s.key, draft); err != nil {
		return nil, columnIn(err), cli.RejectInvalid(suggestType(draft.Type, err))
	}
	if hasInternationalTop(claim) {
		s.internationalTop.Store(true)
	}
	return claim, "", nil
}

// columnIn returns the column that a refusal of the protocol is about: its text begins with the
// member's name.
func columnIn(err error) string {
	refusal, ok := errors.AsType[*protocol.Error](err)
	if !ok {
		return ""
	}
	words := strings.FieldsFunc(strings.TrimPrefix(refusal.Message, "the "),
		func(r rune) bool { return r < 'a' || r > 'z' })
	return columnNames[strings.Join(words[:min(1, len(words))], "")]
}

// write writes a block's claims, and counts its events.
func (s *listSigner) write(block signedBlock) error {
	if len(block.claims) > 0 {
		if err := cli.WriteData(s.cmd.OutOrStdout(), block.claims); err != nil {
			return err
		}
	}
	for i := range block.events {
		e := &block.events[i]
		if errors.Is(e.fault, keyfile.ErrSigner) { // no other event can be signed either
			return e.fault
		}
		if e.fault != nil {
			if err := s.refused.add(e); err != nil {
				return err
			}
			continue
		}
		s.signed++
		s.repeats.Add(e.id, e.line)
	}
	s.meter.Show(0, s.progress)
	return nil
}

func (s *listSigner) progress(seconds float64) string {
	return fmt.Sprintf("%s signed, %d refused (%.0f/s)", cli.Plural(s.signed, "claim"), s.refused.count,
		float64(s.signed+s.refused.count)/seconds)
}

// finish reports on the list after it was read, or after err ended it.
func (s *listSigner) finish(err error) error {
	noteTotals(s.cmd, s.list)
	s.repeats.Print(s.cmd, "claim", "tell them apart, for example by an order number in the metadata")
	closed := s.refused.report(s.signed)
	switch {
	case err != nil:
		if s.signed > 0 {
			cli.Note(s.cmd, "Stopped after %s, which stay signed.", cli.Plural(s.signed, "claim"))
		}
		return err
	case closed != nil:
		return closed
	case s.refused.count > 0:
		return cli.Rejected(nil)
	case s.signed == 0:
		cli.Note(s.cmd, "The list is empty: nothing was signed.")
	}
	return nil
}

// beforeRead calls do before each read of in.
type beforeRead struct {
	in io.Reader
	do func() error // nil: nothing
}

func (b *beforeRead) Read(p []byte) (int, error) {
	if b.do != nil {
		if err := b.do(); err != nil {
			return 0, err
		}
	}
	return b.in.Read(p)
}

// suggestType replaces the hint of a refused type by the type of the protocol that was probably meant.
func suggestType(name string, err error) error {
	refusal, ok := errors.AsType[*protocol.Error](err)
	near := nearest.Name(name, protocol.CoreTypes())
	if !ok || near == "" || columnIn(err) != columnType {
		return err
	}
	hinted := *refusal
	hinted.Hint = "did you mean " + near + "?"
	return &hinted
}
