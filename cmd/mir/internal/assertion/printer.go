package assertion

import (
	"cmp"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/document"
	"mirnode/internal/media/labels"
	"mirnode/internal/reading/words"
)

// This file puts the parts of a look-up in order: a document's rejection, then what the node knows today, and
// last what the document proves by itself.

const flagVerbose = "verbose"

// printer writes the answers of `mir lookup` as text.
type printer struct {
	out io.Writer
	// short leaves out "How we know". Scripts search those details, so only a terminal gets the short answer.
	short bool
}

func newPrinter(cmd *cobra.Command) printer {
	_, terminal := cli.Terminal(cmd.OutOrStdout())
	detailed := cli.Flag(cmd, flagVerbose) == "true" || cli.Flag(cmd, flagProve) == "true" || cli.WantsJSON(cmd)
	return printer{out: cmd.OutOrStdout(), short: terminal && !detailed}
}

// lookup writes all about one file, and then a blank line if there is more.
func (p printer) lookup(l *lookup, q *artifact, more bool) error {
	file := func() error { return p.file(l, l.host, q) }
	if p.short && l.signed.found() && l.isMiss() && !l.hasWarning() && l.labels == (labels.Labels{}) {
		file = nil
	}
	return p.inOrder(l.signed, q, file, !l.isMiss() && l.mayLead(q), more)
}

// mayLead reports whether the answer about the file q may come before the verdict on its content. The verdict
// "changed on the way" is only a guess, which ordinary source code also gets, so it is the one rejection that follows
// the statements about a file.
func (l *lookup) mayLead(q *artifact) bool {
	if q.signed.Kind == document.Damaged {
		return len(l.Assertions) > 0
	}
	return !l.signed.isRejected() && !l.yieldsToProof()
}

// yieldsToProof reports whether a saved proof may have been withdrawn, while nobody has said anything about its
// own file. That miss must not lead then, even if it is filtered or proved.
func (l *lookup) yieldsToProof() bool {
	hasCautions := func(f provedFile) bool { return len(f.cautions) > 0 }
	return len(l.Assertions) == 0 && slices.ContainsFunc(l.signed.today, hasCautions)
}

// inOrder writes the verdicts on a document and, unless file is nil, the answer about it as a file. That
// answer comes first if it leads.
func (p printer) inOrder(s signedFile, q *artifact, file func() error, leads, more bool) error {
	var err error
	switch {
	case file == nil:
		err = p.verdicts(s, q)
	case !s.found():
		err = file()
	case !leads:
		err = cmp.Or(p.verdicts(s, q), p.heading("\nStatements about the file itself"), file())
	case s.today != nil:
		err = cmp.Or(file(), p.heading("\nWhat the proof is about"), p.verdicts(s, q))
	default:
		err = cmp.Or(file(), p.heading("\nThe file's own signatures"), p.verdicts(s, q))
	}
	if err == nil && more {
		_, err = io.WriteString(p.out, "\n")
	}
	return err
}

func (p printer) heading(text string) error {
	_, err := io.WriteString(p.out, cli.NewPaint(p.out).Bold(text)+"\n")
	return err
}

// verdicts writes what is known about a document's content. A proof that does not verify comes before its
// claim, which still may.
func (p printer) verdicts(s signedFile, q *artifact) error {
	for i := range s.today {
		if err := p.today(&s.today[i], q); err != nil {
			return err
		}
	}
	var pages []*cli.Page
	for _, report := range s.SavedProof {
		if p.short {
			report = report.shortened()
		}
		pages = append(pages, report.page(p.out, q.path))
	}
	if len(pages) > 0 && s.SavedProof[0].genuine { // anybody can put other words around genuine records
		pages[len(pages)-1].Sentence(cli.Trusted(words.Text("js.proof.around")))
	}
	if check := s.claim(); check != nil && len(pages) == 0 {
		pages = append(pages, check.Page(p.out, q.path))
	} else if check != nil {
		inner := check.Page(p.out, "the claim in "+cli.InputName(q.path))
		if s.SavedProof[0].Accepted() || (check.IsRejected() && !s.isProofRejected()) {
			pages = slices.Insert(pages, 0, inner)
		} else {
			pages = append(pages, inner)
		}
	}
	for i, page := range pages {
		if i+1 < len(pages) {
			page.Line()
		}
		if err := page.Print(); err != nil {
			return err
		}
	}
	return nil
}

// today writes what the node knows about a file that the saved proof q is about, and then a blank line.
func (p printer) today(f *provedFile, q *artifact) error {
	page := cli.NewPage(p.out)
	for _, caution := range f.cautions {
		page.Sentence(cli.Span{Text: caution, Painted: page.Red})
	}
	if f.answer != nil {
		page.Sentence(cli.Trusted(cli.InputName(q.path) + " is a saved proof about another file. " +
			"This is on record about that file today:"))
		if err := cmp.Or(page.Print(), p.file(f.answer, f.answer.host, f.artifact)); err != nil {
			return err
		}
	}
	page.Line()
	return page.Print()
}
