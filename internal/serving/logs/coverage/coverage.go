// Package coverage knows which logs a node's answers draw on, and how current they are.
//
// # How current a log is
//
// A sight says that a log had a certain size at a certain time. Sights come from polls of the log's
// own node, and from the details of named peers, which pass their own knowledge on. A log is current
// as of a sight once the node has processed that many entries. So the time only advances through
// contact, and a node that is cut off grows stale by itself.
//
// # When a log is silent
//
// If a log's time is half a minute older than usual, its own node is asked (overdue.go). After two
// minutes the log is silent. That qualifies a miss, and the statements of the issuers whose home it
// is. Only a node to which most others are silent is itself cut off (summary.go).
//
// # When a log is missing
//
// To say that nothing is on record, a node needs all of a log. A log is therefore missing while it has
// an unresolved fork, while the node has fewer entries than it has signed for, and while a record of
// an issuer is held back. Only a log's own node can bring these about. Claims that wait do not count,
// because anybody can create one.
//
// # Which logs count
//
// Domains are cheap, so a silent stranger must not qualify every miss. A log is a member if a chain of
// named peers leads to it. Peers report that as a time, which only the operator who names the log's
// node renews, so it expires even if nodes pass it round in a circle. The last report of a peer that
// is away stands until the peer returns.
//
// Members count for the state and for proofs. Neither can be qualified in part, so a distant member
// stops counting after a day of silence. Logs that do not count are set aside: they are searched and
// listed, but they do not change the state.
//
// That excuses a log's silence, but not its records. If a named peer holds entries that this node lacks,
// the log counts, unless its node is a running stranger. Even then, answers say that a log is lacking.
//
// A node that has closed is no longer a member (closed.go).
//
// A [Tracker] collects the sights (tracker.go) and judges the logs (judge.go). Answers read the result
// from a [View] without a lock. The view also makes them partial while the store is damaged (damage.go).
package coverage

import (
	"bytes"
	"encoding/json"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/internal/format/damage"
)

// Path is where a node serves the details.
const Path = "/coverage"

// maxStaleHomes bounds the homes that one answer names.
const maxStaleHomes = 100

// View has the latest judgement. It is safe for concurrent use. The zero value and nil have none.
type View struct {
	latest  atomic.Pointer[Judgement]
	mark    atomic.Pointer[func() damage.Mark] // see Watch
	mayLack atomic.Pointer[MayLackClaims]
}

// Judgement is the coverage at one moment. It changes only if the store finds damage afterwards. A nil
// Judgement adds nothing to answers.
type Judgement struct {
	details    client.CoverageDetails
	summary    client.Coverage // as answers have it
	member     []byte          // the summary as the last member of an answer, with the closing brace
	staleHomes map[string]bool // the domains of the logs that are silent or set aside

	view        *View
	mark        damage.Mark // the store's, when View.Now returned the judgement
	withoutLogs bool
}

// Now returns the latest judgement, or nil. Call it before reading the store, so that the answer has
// everything that the judgement promises.
func (v *View) Now() *Judgement {
	if v == nil {
		return nil
	}
	return v.marked(v.latest.Load())
}

func (v *View) publish(details client.CoverageDetails, staleHomes map[string]bool) {
	summary := details.Coverage
	if !summary.Incomplete() && summary.Silent == nil {
		// A coarse time keeps the answers of a healthy node the same from one request to the next.
		summary.CurrentAsOf = coarse(summary.CurrentAsOf, details.StaleAfterSeconds)
	}
	v.latest.Store(&Judgement{
		details: details, summary: summary, member: appendMember(nil, summary), staleHomes: staleHomes, view: v,
	})
}

// coarse rounds a time down, by at most a minute.
func coarse(t time.Time, staleAfterSeconds float64) time.Time {
	staleAfter := time.Duration(staleAfterSeconds * float64(time.Second))
	return millis(t.Truncate(min(time.Minute, staleAfter/10)))
}

func appendMember(b []byte, c client.Coverage) []byte {
	encoded, _ := json.Marshal(c) // it has only strings, numbers and a time of our own clock
	return append(append(append(b, `,"coverage":`...), encoded...), '}')
}

// Incomplete reports whether answers may lack records.
func (j *Judgement) Incomplete() bool {
	j = j.shown()
	return j != nil && j.details.Coverage.Incomplete()
}

// OutOfDate reports whether the node itself is cut off or lacks records.
func (j *Judgement) OutOfDate() bool {
	j = j.shown()
	return j != nil && j.details.Coverage.OutOfDate()
}

// MirrorOf returns the URL of a public node if this node is a mirror without a domain, and otherwise "".
func (j *Judgement) MirrorOf() string {
	if j == nil {
		return ""
	}
	return j.summary.MirrorOf
}

// Summary returns the coverage of an answer with these assertions, or nil.
func (j *Judgement) Summary(assertions ...client.Assertion) *client.Coverage {
	if j = j.shown(); j == nil {
		return nil
	}
	summary := j.summary
	for i := range assertions {
		j.noteHome(&summary, assertions[i].Issuer.Home)
	}
	return &summary
}

func (j *Judgement) noteHome(summary *client.Coverage, home string) {
	if j.staleHomes[home] && len(summary.StaleHomes) < maxStaleHomes && !slices.Contains(summary.StaleHomes, home) {
		summary.StaleHomes = append(summary.StaleHomes, home)
	}
}

// Details returns the logs behind the summary, or nil. The caller must not change the list.
func (j *Judgement) Details(now time.Time) *client.CoverageDetails {
	if j = j.shown(); j == nil || j.withoutLogs {
		return nil
	}
	details := j.details
	details.Time = millis(now)
	return &details
}

// Add adds the member "coverage" to an answer about claims, which must be a JSON object with at least
// one member.
func (j *Judgement) Add(answer []byte) []byte {
	j = j.OfClaims().shown()
	if j != nil && j.withoutLogs && !j.summary.Incomplete() {
		return answer
	}
	return j.add(answer)
}

func (j *Judgement) add(answer []byte) []byte {
	if j == nil {
		return answer
	}
	return append(answer[:len(answer)-1], j.member...)
}

// homeMember begins the home of an issuer. It cannot occur within a string, where quotes are escaped.
var homeMember = []byte(`"home":"`)

// AddToAssertions is Add for an answer about assertions. It also names the stale homes of the issuers.
func (j *Judgement) AddToAssertions(answer []byte) []byte {
	if j = j.shown(); j == nil || len(j.staleHomes) == 0 {
		return j.add(answer)
	}
	summary := j.summary
	for _, rest, found := bytes.Cut(answer, homeMember); found; _, rest, found = bytes.Cut(rest, homeMember) {
		if home, _, _ := bytes.Cut(rest, []byte{'"'}); j.staleHomes[string(home)] {
			j.noteHome(&summary, string(home))
		}
	}
	if summary.StaleHomes == nil {
		return j.add(answer)
	}
	return appendMember(answer[:len(answer)-1], summary)
}

// Brief is the part of a judgement that answers show. The leader of a shared database passes it to
// the other processes.
type Brief struct {
	Coverage          client.Coverage `json:"coverage"`
	StaleAfterSeconds float64         `json:"staleAfterSeconds"`
	StaleHomes        map[string]bool `json:"staleHomes,omitzero"`
	JudgedAt          time.Time       `json:"judgedAt,omitzero"` // coarse, so that a brief seldom changes
}

// Brief returns the part of the judgement that answers show. The caller must not change it.
func (j *Judgement) Brief() Brief {
	limit := j.details.StaleAfterSeconds
	return Brief{j.shown().summary, limit, j.staleHomes, coarse(j.details.Time, limit)}
}

// Follow takes over the judgement of another process of the node. It turns stale if that process has
// stopped renewing it, so call Follow regularly.
func (v *View) Follow(b Brief, logs []client.CoveredLog, now time.Time) {
	if c := &b.Coverage; !c.Incomplete() && now.Sub(c.CurrentAsOf).Seconds() > b.StaleAfterSeconds {
		c.State = client.CoverageStale
	}
	if !b.JudgedAt.IsZero() && now.Sub(b.JudgedAt).Seconds() > b.StaleAfterSeconds {
		b.Coverage.CutOff = true
		b.Coverage.Silent = nil // there is no news of any node
	}
	details := client.CoverageDetails{StaleAfterSeconds: b.StaleAfterSeconds, Coverage: b.Coverage, Logs: logs}
	v.publish(details, b.StaleHomes)
}

// millis converts a time to the form of the node's JSON. It keeps the zero time.
func millis(t time.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }
