package audit

import (
	"cmp"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"net/netip"
	"strconv"
	"time"

	"mirnode/internal/base/strictjson"
)

// Category is ECS's event.category.
type Category string

// The categories.
const (
	API            Category = "api"            // look-ups, and writes of records
	Authentication Category = "authentication" // log-ins, sessions, passkeys
	Configuration  Category = "configuration"  // members, keys, domains, and what the operator does
)

// The values of [Row.Answer]: what a partner learned about a subject.
const (
	AnswerRefused       = "refused"        // nothing, because the request failed
	AnswerNothing       = "nothing"        // that there are no claims
	AnswerClaims        = "claims"         // a page of claims
	AnswerHistory       = "history"        // the subject's history
	AnswerLinkedHistory = "linked-history" // the history of all subjects that the person shares
)

// The values of [Row.Answer] in a row without a subject. They say what the status alone does not.
const (
	AnswerConfirm  = "confirm"   // the person was asked to confirm the session first
	AnswerNoEffect = "no-effect" // a revocation was logged, but does not count
	AnswerEndedKey = "ended-key" // the API key has expired, or was revoked or replaced
)

// Row is a request as it is logged. It has no secret, no e-mail address and no user's ID. Empty fields
// are left out. client.AuditRow reads its JSON.
type Row struct {
	Category Category
	Method   string
	Route    string // the pattern, as in /claims/{claimId}
	Target   string // the ID of what was made, or else the last one in the path
	Status   int
	Request  string     // its ID
	Trace    string     // the sender's own ID for it
	Client   netip.Addr // logged as a keyed hash

	// Who sent it.
	Organisation, Issuer, Key, Account string // their IDs
	Name, Domain                       string // of the issuer at the time
	Peer                               string // the domain of another node
	Operator                           bool

	Subject string // that was asked about
	Answer  string // the kind of answer about it

	Run   string // the ID of the run that the request belongs to, or is about
	Count int    // the writes or events that a batch or a list has stored, or that an undo has undone

	time    time.Time
	omitted uint64 // the row stands for so many that were not written
}

func (r *Row) ofStranger() bool {
	return r.Issuer == "" && r.Domain == "" && r.Account == "" && r.Peer == "" && !r.Operator
}

// terms returns what the row is found by: its owner, and its subject. What a person does for an
// organisation is the organisation's.
func (r *Row) terms() [2]term {
	return [2]term{termOf(cmp.Or(r.Organisation, r.Issuer, r.Account)), termOf(r.Subject)}
}

// appendJSON appends the row in ECS. Each look-up with a key pays for it, so it uses no reflection.
func (r *Row) appendJSON(b []byte, sequence uint64, node, client string) []byte {
	b = strictjson.AppendTime(append(b, `{"@timestamp":`...), r.time)
	b = strconv.AppendUint(append(b, `,"ecs":{"version":"8.11.0"},"event":{"sequence":`...), sequence, 10)
	if r.omitted > 0 {
		b = append(b, `,"category":["api"],"action":"omitted","outcome":"unknown"}`...)
		b = appendObject(b, "observer", "name", node)
		return append(strconv.AppendUint(append(b, `,"mir":{"omitted":`...), r.omitted, 10), "}}"...)
	}
	outcome, operator := "success", ""
	if r.Status >= http.StatusBadRequest {
		outcome = "failure"
	}
	if r.Operator {
		operator = "operator"
	}
	b = strictjson.AppendString(append(b, `,"category":[`...), string(r.Category))
	b = strictjson.AppendString(append(b, `],"action":`...), r.Method+" "+r.Route)
	b = strictjson.AppendString(append(b, `,"outcome":`...), outcome)
	b = strconv.AppendInt(append(b, `},"http":{"response":{"status_code":`...), int64(r.Status), 10)
	b = append(appendObject(append(b, '}'), "request", "id", r.Request, "method", r.Method), '}')
	b = appendObject(b, "trace", "id", r.Trace)
	b = appendObject(b, "observer", "name", node)
	b = appendObject(b, "organization", "id", r.Organisation) //nolint:misspell // ECS's name
	b = appendObject(b, "user", "id", r.Account, "name", operator)
	b = appendObject(b, "mir", "issuer", r.Issuer, "name", r.Name, "domain", r.Domain, "key", r.Key, "peer", r.Peer,
		"client", client, "target", r.Target, "subject", r.Subject, "answer", r.Answer)
	return append(r.appendBatch(b), '}')
}

// appendBatch appends a comma and the member with the run and the count, if the row has either.
func (r *Row) appendBatch(b []byte) []byte {
	if r.Count == 0 {
		return appendObject(b, "batch", "run", r.Run)
	}
	b = append(b, `,"batch":{`...)
	if r.Run != "" {
		b = append(strictjson.AppendString(append(b, `"run":`...), r.Run), ',')
	}
	return append(strconv.AppendInt(append(b, `"count":`...), int64(r.Count), 10), '}')
}

// appendObject appends a comma and a member with those of the names and values that have a value, if any.
func appendObject(b []byte, name string, members ...string) []byte {
	start := len(b)
	b = append(append(append(b, `,"`...), name...), `":`...)
	before := byte('{')
	for ; len(members) > 0; members = members[2:] {
		if members[1] != "" {
			b = append(append(append(b, before, '"'), members[0]...), `":`...)
			b, before = strictjson.AppendString(b, members[1]), ','
		}
	}
	if before == '{' {
		return b[:start]
	}
	return append(b, '}')
}

// addressHasher hashes network addresses under a key that is in memory alone, and is replaced at midnight
// UTC. So requests of one client on one day can be told from others, and nobody learns the address later.
type addressHasher struct {
	day time.Time
	key [32]byte

	last     netip.Addr // rows come in runs of one client
	lastHash string
}

func (h *addressHasher) renew(now time.Time) {
	if day := now.Truncate(24 * time.Hour); !day.Equal(h.day) {
		*h = addressHasher{day: day}
		_, _ = rand.Read(h.key[:]) // never fails
	}
}

func (h *addressHasher) hash(address netip.Addr) string {
	if !address.IsValid() {
		return ""
	}
	if address != h.last {
		mac := hmac.New(sha256.New, h.key[:])
		mac.Write(address.AsSlice())
		h.last, h.lastHash = address, hex.EncodeToString(mac.Sum(nil)[:8])
	}
	return h.lastHash
}
