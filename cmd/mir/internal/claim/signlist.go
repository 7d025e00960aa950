package claim

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/nearest"
	"mirnode/internal/format/eventlist"
	"mirnode/protocol"
)

// signedEvent is the result for an event.
type signedEvent struct {
	*listedEvent
	id    uint64           // the beginning of the claim's sigHash
	where string           // its position, and the column that the fault is about
	fault error            // why it is refused; nil if it was signed
	left  *eventlist.Fault // why it is left out; nil if it is not
}

// signedBlock is the result for the events that arrived together.
type signedBlock struct {
	events []signedEvent
	claims []byte // one a line; in a dry run, the lines that show them
}

// listSigner signs the events of a list.
type listSigner struct {
	cmd     *cobra.Command
	key     crypto.Signer
	rules   *eventRules
	list    eventList
	dry     bool
	left    leftOut
	meter   *cli.Meter
	refused refusals

	signed           int
	repeats          cli.Repeats
	internationalTop atomic.Bool // a claim has such a domain
}

// signList signs each event of a list. Those that cannot be signed are reported at the end, and do
// not stop the others.
func signList(cmd *cobra.Command, key crypto.Signer, in *beforeRead, rules *eventRules, list eventList) error {
	s := &listSigner{cmd: cmd, key: key, rules: rules, list: list, dry: DryRun(cmd), meter: cli.NewMeter(cmd)}
	if s.dry { // a key that nobody publishes makes the same checks, and signs nothing of value
		s.key = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	}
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

// maxBlock bounds the events of a block, which matters where the input was read ahead.
const maxBlock = 256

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
		if block = append(block, e); len(block) == maxBlock {
			if err := flush(); err != nil {
				return err
			}
		}
	}
}

func (s *listSigner) sign(events []*listedEvent) signedBlock {
	var block signedBlock
	out := new(bytes.Buffer)
	for _, e := range events {
		signed := signedEvent{listedEvent: e}
		claim, event, role, err := s.signOne(e)
		if err == nil && s.dry {
			err = Preview(s.cmd, out, e.line, event)
		}
		switch f := faultOf(err); {
		case f.LeftOut():
			signed.left = f
		case f != nil:
			signed.where, signed.fault = e.positionIn(s.list, f.Role), signingFault(f)
		case err != nil:
			signed.where, signed.fault = e.positionIn(s.list, role), err
		default:
			hash := claim.SigHash()
			signed.id = binary.BigEndian.Uint64(hash[:])
			if !s.dry {
				out.Write(claim.Raw())
				out.WriteByte('\n')
			}
		}
		block.events = append(block.events, signed)
	}
	block.claims = out.Bytes()
	return block
}

// signOne signs an event. An error comes with the role of the column that it is about, if any.
func (s *listSigner) signOne(e *listedEvent) (claim *protocol.Claim, event eventlist.Event, role string, err error) {
	var draft *protocol.Draft
	event, metadata, err := s.list.read(e)
	if errors.Is(err, errIsClaim) {
		draft, err = protocol.ParseDraft(e.text)
	} else if err == nil {
		role = eventlist.RoleUser
		draft, err = s.rules.draft(event, metadata)
	}
	if err != nil {
		return nil, event, role, cli.RejectInvalid(err)
	}
	event.Type, event.Subject, event.Time = draft.Type, draft.Subject, draft.Timestamp
	if claim, err = signDraft(s.key, draft); err != nil {
		return nil, event, columnIn(err), cli.RejectInvalid(suggestType(draft.Type, err))
	}
	if hasInternationalTop(claim) {
		s.internationalTop.Store(true)
	}
	return claim, event, "", nil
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
	return eventlist.RoleOf(strings.Join(words[:min(1, len(words))], ""))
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
		if e.left != nil {
			s.left.add(e.left, e.lines())
			continue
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
	return fmt.Sprintf("%s signed, %d refused (%.0f/s)", amount.Count(s.signed, "claim"), s.refused.count,
		float64(s.signed+s.refused.count)/seconds)
}

// finish reports on the list after it was read, or after err ended it.
func (s *listSigner) finish(err error) error {
	if unused := s.list.unused(); len(unused) > 0 {
		cli.Note(s.cmd, "Not signed: %s", eventlist.Quoted(unused))
	}
	s.left.print(s.cmd)
	s.repeats.Print(s.cmd, "claim", "tell them apart, for example by an order number in the metadata")
	closed := s.refused.report(s.signed)
	if s.dry {
		cli.Note(s.cmd, "%s would be signed, and %d refused. Nothing was signed.", amount.Count(s.signed, "claim"),
			s.refused.count)
	}
	switch {
	case err != nil:
		if s.signed > 0 && !s.dry {
			cli.Note(s.cmd, "Stopped after %s, which remain signed.", amount.Count(s.signed, "claim"))
		}
		return err
	case closed != nil:
		return closed
	case s.refused.count > 0:
		return cli.Rejected(nil)
	case s.signed == 0 && len(s.left.groups) == 0:
		cli.Note(s.cmd, "The list is empty: nothing was signed.")
	}
	return s.left.checkChoice(s.signed)
}

// beforeRead calls do before each read of in.
type beforeRead struct {
	in io.Reader
	do func() error // nil: nothing
}

// Read calls do and then reads from in. If do fails, it returns that error and reads nothing.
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
	if !ok || near == "" || columnIn(err) != eventlist.RoleType {
		return err
	}
	hinted := *refusal
	hinted.Hint = "did you mean " + near + "?"
	return &hinted
}
