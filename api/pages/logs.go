package pages

import (
	"fmt"

	"mirnode/client"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/rules/directory"
	"mirnode/protocol"
)

// Logs is a page of the logs that a node holds.
type Logs struct {
	Site
	Logs []directory.Log
	Next int // the cursor of the next page; 0 after the last
}

// Log is the page of one log, with some of its entries.
type Log struct {
	Site
	Log     directory.Log
	Entries []directory.Entry // the newest first
}

// Entry is the page of one entry of a log.
type Entry struct {
	Site
	Log directory.Log
	*directory.Content
}

func (Logs) template() string  { return "directory-logs.html" }
func (Log) template() string   { return "directory-log.html" }
func (Entry) template() string { return "directory-entry.html" }

// logState says whose a log is, and how current the node's copy is.
func logState(l directory.Log) string {
	switch {
	case l.Frozen:
		return words.Text("directory.log.frozen")
	case l.Own:
		return words.Text("directory.log.own")
	case l.Covered.CurrentAsOf.IsZero():
		return words.Text("directory.log.copy")
	case l.Covered.State != client.CoverageCurrent:
		return words.Text("directory.log.stale", words.Time(l.Covered.CurrentAsOf))
	}
	return words.Text("directory.log.current", words.Time(l.Covered.CurrentAsOf))
}

// Older returns the path of the next page, or "".
func (l Log) Older() string {
	if len(l.Entries) == 0 || l.Entries[len(l.Entries)-1].Index == 0 {
		return ""
	}
	return fmt.Sprintf("%s?cursor=%d", LogPath(l.Log.Origin), l.Entries[len(l.Entries)-1].Index)
}

// Mirror returns the path below which programs read the log.
func (l Log) Mirror() string { return fmt.Sprintf("/mirror/%x", l.Log.Hash) }

// Root returns the root hash of the latest checkpoint.
func (l Log) Root() string { return fmt.Sprintf("%x", l.Log.Checkpoint.Root[:]) }

// Hash returns the hash in the entry.
func (e Entry) Hash() string { return fmt.Sprintf("%x", e.Entry.Record) }

// Previous returns the path of the entry before this one, or "".
func (e Entry) Previous() string {
	if e.Index == 0 {
		return ""
	}
	return EntryPath(e.Log.Origin, e.Index-1)
}

// Following returns the path of the entry after this one, or "".
func (e Entry) Following() string {
	if e.Index+1 == e.Log.Size {
		return ""
	}
	return EntryPath(e.Log.Origin, e.Index+1)
}

// Absence explains why the page does not show the entry's record. It is empty if it does.
func (e Entry) Absence() []words.Sentence {
	key := "directory.entry.missing"
	switch {
	case e.Record != nil:
		return nil
	case e.Withheld != nil:
		return []words.Sentence{words.WithheldNotice(e.Withheld)}
	case len(e.Blocks) > 0:
		return words.GapNotices(nil, e.Blocks, e.Name)
	case e.Erased != nil:
		return []words.Sentence{
			words.Compose("directory.entry.erased", words.Day(e.Erased.At), words.Quoted(e.Erased.Reason)),
		}
	case e.Kind == protocol.KindPrivateClaim:
		key = "directory.entry.private"
	case e.Kind == protocol.KindAuditRoot || e.Kind == protocol.KindIndexRoot:
		key = "directory.entry.root"
	case !e.Kind.Known():
		key = "directory.entry.unknown"
	case e.MayBeDropped:
		key = "directory.entry.partial"
	}
	return []words.Sentence{words.Compose(key)}
}

// Link is a link with its text.
type Link struct{ Path, Text string }

// Meaning returns the page that says what the record means today, or nil.
func (e Entry) Meaning() *Link {
	statement := func(id string) *Link { return &Link{"/a/" + id, words.Text("directory.entry.statement")} }
	switch r := e.Record.(type) {
	case *protocol.Claim:
		return &Link{"/a/" + r.ID(), words.Text("directory.claim.open")}
	case *protocol.Assertion:
		return statement(protocol.AssertionID(r.IDHash()))
	case *protocol.Revocation:
		return statement(r.AssertionID)
	case *protocol.DirectRevocation:
		return statement(protocol.AssertionID(r.AssertionHash()))
	case *protocol.MetadataEdit:
		return statement(r.AssertionID)
	case *protocol.Issuer:
		return &Link{IssuerPath(r.ID), words.Text("directory.issuer.open")}
	case *protocol.Observation:
		return &Link{DomainPath(r.Domain), words.Text("directory.domain.open")}
	}
	return nil
}

// Raw returns the record as it was signed.
func (e Entry) Raw() string { return string(e.Record.Raw()) }
