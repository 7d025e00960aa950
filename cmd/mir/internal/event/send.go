package event

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/claim"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/base/amount"
)

// flagNoName leaves the list's run without the name of its file.
const flagNoName = "no-filename"

func newSendCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "send [FILE|-]",
		Short: "Send a list of events: CSV, an Excel workbook, or JSON",
		Long: "Sends events to the issuer's home, which signs them for the issuer's domain and keeps them as\n" +
			"claims. The node does not store the IDs. Sending an event again is harmless: it does not create a\n" +
			"second claim.\n\n" +
			"The list is CSV or an Excel workbook (.xlsx) with the columns userExternalId, eventType and\n" +
			"occurredAt, or JSON objects with these members. If you have an ID for each event, such as the order's\n" +
			"number, add it as eventExternalId: two orders of one instant then count as two. --columns says what\n" +
			"the list calls these columns, as in --columns id=NAME, and other columns are not sent.\n\n" +
			"For an export from Shopify, WooCommerce, Stripe, PayPal, Square or Magento, the command proposes the\n" +
			"options. If the rows differ in their status, choose them with --status. A public claim is permanent,\n" +
			"so check a new export with --dry-run first. At a terminal, the command shows the columns that divide\n" +
			"the events into groups, and asks before it sends them.\n" +
			"docs/reference/event-lists.md describes all the rules.\n\n" +
			"Guests, totals, further line items of an order, purchases with a negative amount, and events that\n" +
			"the node has erased are left out.\n" +
			"Refused events are listed at the end. With --json the output has one result per line, in order, with\n" +
			"the receipt. The exit code is 1 if an event was refused, or the whole request, as with a revoked API\n" +
			"key, a missing scope or an unpublished signing key: correct that first. It is 3 if the node could\n" +
			"not process all events now: send the list again.",
		Example: "  mir events send events.csv\n" +
			"  mir events send --type transaction.completed --columns user=Kunde,timestamp=Datum --time-zone Europe/Berlin " +
			"export.csv\n" +
			"  mir events send --dry-run --columns user=Email,timestamp='Paid at' --status paid=transaction.completed " +
			"orders.csv\n" +
			`  echo '{"userExternalId":"4711","eventType":"transaction.completed","occurredAt":"2026-12-18T15:30:00Z"}' |` +
			" mir events send",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var home *cli.Client
			var err error
			if !claim.DryRun(cmd) {
				if home, err = issuer.HomeOfKey(cmd); err != nil {
					return err
				}
			}
			in, err := cli.OpenInput(cmd, cli.InputArgument(args))
			if err != nil {
				return err
			}
			defer in.Close() //nolint:errcheck // a file that was only read
			if home != nil { // this precedes any question about the list
				if err := home.BeforeWriting(); err != nil {
					return err
				}
			}
			list, err := claim.OpenSentEvents(cmd, in)
			if err != nil {
				return err
			}
			if claim.DryRun(cmd) {
				return dryRun(cmd, list)
			}
			home.Run = client.NewRunID()
			if name := cli.InputArgument(args); name != cli.StdinName && cli.Flag(cmd, flagNoName) != "true" {
				home.RunSource = cli.Printable(filepath.Base(name))
			}
			s := &sending{cmd: cmd, home: home, meter: cli.NewMeter(cmd), list: list}
			return s.run()
		},
	}
	claim.AddListFlags(cmd)
	cmd.Flags().Bool(flagNoName, false,
		"do not send the file's name to your home, where your team and its operator can see it")
	issuer.AddHomeFlags(cmd)
	return cmd
}

// sending is the state of one list.
type sending struct {
	cmd   *cobra.Command
	home  *cli.Client
	meter *cli.Meter
	list  *claim.SentEvents

	pending []*claim.SentEvent // have no result yet
	readErr error              // ends the list
	readAll bool               // the end of the list has been reached
	reasons cli.Reasons
	private int // how many of the new events are private, and so can be undone
	repeats repeats

	done, made, known, refused, waiting int
	ordinary                            int // rows without an event, such as those of guests

	erased cli.Reasons // the events that were left out because they were erased
	left   int         // their number
}

func (s *sending) run() error {
	node, err := s.home.Node()
	if err != nil {
		return err
	}
	options := client.SubmitOptions{NoReceipts: !cli.WantsJSON(s.cmd)}
	for result, err := range node.SendEvents(s.cmd.Context(), s.events, options) {
		if err != nil {
			for _, e := range s.pending { // no result will come
				switch s.done++; {
				case e.Fault == nil:
					s.waiting++
				case e.LeftOut:
					s.ordinary++
				default:
					s.refused++
				}
			}
			return s.stop(s.home.Explain(err))
		}
		if err := s.take(result); err != nil {
			return err
		}
		if s.made > 0 {
			s.home.Wrote()
		}
		s.meter.Show(0, s.summary)
	}
	if err := s.takeFaults(); err != nil {
		return err
	}
	if errors.Is(s.readErr, cli.ErrInterrupted) {
		return s.stop(s.readErr)
	} else if s.readErr != nil {
		return s.stop(cli.Rejected(s.readErr))
	}
	advice := ""
	if s.waiting > 0 {
		advice = sendAgain
	}
	s.summarise("", advice)
	switch {
	case s.waiting > 0:
		return cli.Unreachable(nil)
	case s.refused > 0:
		return cli.Rejected(nil)
	}
	return s.list.CheckChoice()
}

const sendAgain = ". Send the list again: events that are already known do not create a second claim"

// stop ends the messages of a list that err has ended, and returns err.
func (s *sending) stop(err error) error {
	advice := sendAgain
	if exit, ok := errors.AsType[*cli.Exit](err); ok && exit.Code != cli.ExitUnreachable {
		advice = ". Correct the following before you send the list again"
	}
	ended := "Stopped. "
	if !s.readAll { // nobody knows how many events follow
		ended = "Stopped before the end of the list, after the first "
	}
	s.summarise(ended, advice)
	return err
}

// events yields the list, and keeps the place of each event until its result is there.
func (s *sending) events(yield func(client.Event) bool) {
	for {
		next, err := s.list.Next()
		if err != nil {
			if s.readAll = errors.Is(err, io.EOF); !s.readAll {
				s.readErr = err
			}
			return
		}
		s.pending = append(s.pending, next)
		if next.Fault != nil {
			continue
		}
		s.repeats.add(next)
		event := client.Event{
			UserExternalID: next.User, Type: next.Type, OccurredAt: next.Time, EventExternalID: next.ID,
			IsMinute: next.IsMinute,
		}
		if !yield(event) {
			return
		}
	}
}

// take takes the result of the next event that was sent, after those of the faulty ones before it.
func (s *sending) take(r *client.BatchResult) error {
	if err := s.takeFaults(); err != nil {
		return err
	}
	return s.report(r)
}

// takeFaults reports the events that were not sent, up to the next one that was.
func (s *sending) takeFaults() error {
	for len(s.pending) > 0 && s.pending[0].Fault != nil {
		fault := cli.FaultOf(s.pending[0].Fault)
		err := s.report(&client.BatchResult{Status: http.StatusBadRequest, Message: fault.Message, Hint: fault.Hint})
		if err != nil {
			return err
		}
	}
	return nil
}

// report counts and prints the result of the first pending event.
func (s *sending) report(r *client.BatchResult) error {
	event := s.pending[0]
	s.pending = s.pending[1:]
	r.Index = s.done
	if cli.WantsJSON(s.cmd) {
		if err := cli.WriteJSON(s.cmd.OutOrStdout(), r); err != nil {
			return err
		}
	}
	s.done++
	switch {
	case event.LeftOut:
		s.ordinary++
	case r.Err() == nil && r.Duplicate:
		s.known++
	case r.Err() == nil:
		s.made++
		if r.Private {
			s.private++
		}
	case r.Status == http.StatusGone:
		s.left++
		s.erased.Add("", &cli.Fault{Message: event.Where + ": this event was erased",
			Hint: "Delete the customer's data from your own system too, so that it is no longer exported."}, event.Lines)
	case client.Busy(r.Status):
		s.waiting++
		s.explain(event, r)
	default:
		s.refused++
		s.explain(event, r)
	}
	return nil
}

// explain takes down why an event has no claim.
func (s *sending) explain(event *claim.SentEvent, r *client.BatchResult) {
	hint := cli.Printable(cli.InCommands(r.Hint))
	message := cli.Printable(r.Message)
	s.reasons.Add(message+hint, &cli.Fault{Message: event.Where + ": " + message, Hint: hint}, event.Lines)
}

func (s *sending) summary(seconds float64) string {
	return fmt.Sprintf("%s: %d new, %d already known, %d refused, %d not processed (%.0f/s)",
		amount.Count(s.done-s.ordinary-s.left, "event"), s.made, s.known, s.refused, s.waiting,
		float64(s.done-s.waiting)/seconds)
}

// noteVisibility says for which domain the list has stored events, and who can see them.
func (s *sending) noteVisibility() {
	if s.made == 0 {
		return
	}
	of := ""
	if key, err := s.home.OwnKey(); err == nil && key != nil && key.Domain != "" { // the answer is known by now
		of = " of " + key.Domain
	}
	if public := s.made - s.private; public > 0 {
		cli.Note(s.cmd, "The node has published %s%s, which anybody can list.", amount.Count(public, "event"), of)
	}
	if s.private > 0 {
		cli.Note(s.cmd, "The node has stored %s%s.", amount.Count(s.private, "private event"), of)
	}
}

// offerUndo names the command that undoes the list. The key of a shop's server cannot run it.
func (s *sending) offerUndo() {
	if manages, known := s.home.HasScope("manage"); known && !manages {
		cli.Note(s.cmd, "If this list was wrong, its run %s can be undone with an API key that has the scope manage.",
			s.home.Run)
		return
	}
	cli.Note(s.cmd, "If this list was wrong, run: mir events undo --run %s", s.home.Run)
}

// summarise ends the messages.
func (s *sending) summarise(ended, advice string) {
	s.meter.Clear()
	s.list.Print(s.cmd)
	if s.left > 0 {
		cli.Note(s.cmd, "Left out %s: an erased event is never stored again.", amount.Count(s.left, "erased event"))
		s.erased.Print(s.cmd)
	}
	s.repeats.print(s.cmd)
	s.reasons.Print(s.cmd)
	s.noteVisibility()
	if s.private > 0 || (ended != "" && s.made == 0 && cli.ChangeUnanswered(s.cmd.Context())) {
		s.offerUndo()
	}
	cli.Note(s.cmd, "%s%s%s", ended, s.summary(s.meter.Seconds()), advice)
}
