package portal

import (
	"cmp"
	"net/http"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/services/audit"
	"mirnode/protocol"
)

// The audit page puts each row of the access log into a sentence. The texts are in
// internal/reading/words/en/audit.json, under the row's action, such as "audit.POST /assertions":
//
//   - A read has one text, which names what was read. Reads below one first segment may share a
//     text, such as "audit.GET /log/*".
//   - A change has a text for what was done, and one that ends in ".try" for what was refused. A
//     text that ends in ".of" takes the first one's place if the row names its target.

// Activity is a row of the access log in words.
type Activity struct {
	*client.AuditRow
	Sentence words.Sentence
	Refusal  string // why the request was refused; "" if it was not
	// Assertion is what the row is about, or nil. It may be another issuer's.
	Assertion *client.Assertion
	// Times is how often the same request was sent in a row. The row is the latest of them.
	Times int
	// Codes is how many requests published the content codes of a new assertion.
	Codes int
	// Count is how many writes or events the requests have stored or undone together.
	Count int
}

// foldWithin is how far apart in time the rows of one activity may be.
const foldWithin = 10 * time.Minute

// These actions of the access log get special treatment.
const (
	actionAssert    = "POST /assertions"
	actionCode      = "POST /assertions/{assertionId}/content-code"
	actionNewIssuer = "POST /issuers"
	actionChallenge = "POST /issuers/{issuerId}/keys/challenge"
	actionAddKey    = "POST /issuers/{issuerId}/keys"
	actionNoteKey   = "PATCH /issuers/{issuerId}/signing-keys/{fingerprint}"
)

// Activities puts v.Rows, which start with the latest, into words. Signing one picture takes three
// requests and waiting for a DNS record takes many, so neighbouring rows that tell of one step
// share a line.
func (v *View) Activities() (lines []Activity) {
	for _, row := range v.Rows {
		next := v.activity(row)
		if last := len(lines) - 1; last >= 0 && registersKey(lines[last].AuditRow, row) {
			if row.Event.Action == actionAddKey {
				lines[last] = next
			}
			continue
		}
		if len(lines) == 0 || !sameStep(lines[len(lines)-1].AuditRow, row) {
			lines = append(lines, next)
			continue
		}
		switch last := &lines[len(lines)-1]; {
		case last.Event.Action == row.Event.Action && last.HTTP.Response.Status == row.HTTP.Response.Status:
			last.Times++
			last.Count += next.Count
		case last.Event.Action == actionCode && row.Event.Action == actionAssert && last.Refusal+next.Refusal == "":
			next.Codes = last.Times
			*last = next
		default:
			lines = append(lines, next)
		}
	}
	return lines
}

// sameStep reports whether one sender sent two requests about the same thing at about the same time.
func sameStep(later, earlier *client.AuditRow) bool {
	sameThing := later.MIR == earlier.MIR && later.Batch.Run == earlier.Batch.Run
	return later.User == earlier.User && sameThing && later.Time.Sub(earlier.Time) <= foldWithin
}

// registersKey reports whether two successful requests are parts of one key's registration. The
// portal asks for a challenge, adds the key, and at once notes its owner and label.
func registersKey(later, earlier *client.AuditRow) bool {
	const atOnce = 10 * time.Second
	sameSender := later.User == earlier.User && later.MIR.Key == earlier.MIR.Key &&
		later.MIR.Issuer == earlier.MIR.Issuer
	succeeded := later.Event.Outcome != "failure" && earlier.Event.Outcome != "failure"
	if !sameSender || !succeeded || later.Time.Sub(earlier.Time) > atOnce {
		return false
	}
	return later.Event.Action == actionAddKey && earlier.Event.Action == actionChallenge ||
		later.Event.Action == actionNoteKey && earlier.Event.Action == actionAddKey
}

// auditKey returns the key of the text for an action, and whether the action only reads. The key
// is "" if there is no text.
func auditKey(action string) (key string, reads bool) {
	method, route, _ := strings.Cut(action, " ")
	if method != http.MethodGet && method != http.MethodHead {
		if key = "audit." + action; words.Has(key) && words.Has(key+".try") {
			return key, false
		}
		return "", false
	}
	first, _, _ := strings.Cut(strings.TrimPrefix(route, "/"), "/")
	for _, key := range []string{"audit.GET " + route, "audit.GET /" + first + "/*"} {
		if words.Has(key) {
			return key, true
		}
	}
	return "", true
}

// HasSentence reports whether the audit page has words for an action of the access log, such as
// "POST /assertions/{assertionId}/revoke".
func HasSentence(action string) bool {
	key, _ := auditKey(action)
	return key != ""
}

// activity puts a row into words. It finds the row's assertion in v.Assertions.
func (v *View) activity(row *client.AuditRow) Activity {
	a := Activity{AuditRow: row, Times: 1, Count: row.Batch.Count}
	for i := range v.Assertions {
		if v.Assertions[i].ID == row.MIR.Target {
			a.Assertion = &v.Assertions[i]
		}
	}
	refused, confirming := row.Event.Outcome == "failure", row.MIR.Answer == audit.AnswerConfirm
	if row.MIR.Answer == audit.AnswerEndedKey {
		a.Refusal = words.Text("audit.refused.ended", row.HTTP.Response.Status)
	} else if refused && !confirming {
		a.Refusal = refusalOf(row.HTTP.Response.Status)
	}

	form := "audit.did"
	var what words.Sentence
	switch key, reads := auditKey(row.Event.Action); {
	case key == "" && strings.HasSuffix(row.Event.Action, " none"):
		what = words.Phrase("audit.nowhere")
	case key == "": // a route of another version
		what = words.Phrase("audit.unknown", row.Event.Action)
	case confirming && !reads:
		form, what = "audit.confirm", words.Phrase(key+".try")
	case row.MIR.Answer == audit.AnswerNoEffect:
		what = words.Phrase("audit.no-effect", v.targetName(row.MIR.Target, a.Assertion))
	case reads && refused:
		form, what = "audit.read.try", words.Phrase(key)
	case reads:
		form, what = "audit.read", words.Phrase(key)
	case refused:
		form, what = "audit.try", words.Phrase(key+".try")
	case row.Event.Action == actionNewIssuer && row.MIR.Target == v.Issuer.ID:
		what = words.Phrase(key+".of", v.firstName())
	case row.MIR.Target != "" && words.Has(key+".of"):
		what = words.Phrase(key+".of", v.targetName(row.MIR.Target, a.Assertion))
	default:
		what = words.Phrase(key)
	}
	a.Sentence = words.Compose(form, v.actor(row), what)
	return a
}

// firstName returns the name with which the issuer was created, or its ID if that name is not known.
func (v *View) firstName() string {
	switch names := v.Issuer.FormerNames.List(); {
	case v.Issuer.MoreNames:
		return v.Issuer.ID
	case len(names) > 0:
		return names[len(names)-1].Name
	}
	return v.IssuerName(v.Issuer.ID)
}

func refusalOf(status int) string {
	switch {
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return words.Text("audit.refused.rights", status)
	case status == http.StatusPaymentRequired, status == http.StatusTooManyRequests:
		return words.Text("audit.refused.limit", status)
	case status == http.StatusNotFound, status == http.StatusGone:
		return words.Text("audit.refused.missing", status)
	case status >= http.StatusInternalServerError:
		return words.Text("audit.refused.node", status)
	}
	return words.Text("audit.refused.invalid", status)
}

// actor returns who sent the request of a row, for the start of a sentence. A key's label always
// follows words of ours, so that a key cannot pass for a member or for the operator.
func (v *View) actor(row *client.AuditRow) words.Sentence {
	switch member := v.Member(row.User.ID); {
	case member != nil:
		return words.Phrase("audit.by.member", member.Email)
	case row.MIR.Key != "":
		return words.Phrase("audit.by.key", v.targetName(row.MIR.Key, nil))
	case row.User.ID != "":
		return words.Phrase("audit.by.outsider", row.User.ID)
	case row.User.Name != "":
		return words.Phrase("audit.by.operator")
	}
	return words.Phrase("audit.by.unknown")
}

// shortID is how many digits of a hash or a fingerprint a sentence shows.
const shortID = 8

// targetName returns what the team calls the thing with an ID, or else the ID.
func (v *View) targetName(id string, assertion *client.Assertion) string {
	if assertion != nil {
		id = cmp.Or(title(assertion), id)
	}
	for _, key := range v.Hosted.APIKeys {
		if key.ID == id && key.Label != "" {
			return key.Label
		}
	}
	for _, key := range v.Hosted.EndedKeys {
		if key.ID == id && key.Label != "" {
			return key.Label
		}
	}
	for _, hook := range v.Webhooks {
		if hook.ID == id {
			return hook.URL
		}
	}
	switch member := v.Member(id); {
	case member != nil:
		return member.Email
	case protocol.IsIssuerID(id):
		return v.IssuerName(id)
	case len(id) == 64 && strings.Trim(id, "0123456789abcdef") == "":
		return id[:shortID]
	}
	return id
}
