package scenario

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// role is what a verb is used for.
type role int

const (
	arranges role = iota // it checks nothing, so it always prepares
	observes             // it prepares or tests, depending on its step
	verifies             // it always tests
)

func roleOf(verb string) role {
	switch verb {
	case "publish", "withdraw", "claim", "inside", "feature", "note", "keypair", "sign", "record", "signedNote",
		"issuer", "assertion", "contentCode", "revocation", "peer", "linkRequest", "vouch", "fault":
		return arranges
	case "request", "asked", "looked", "mails":
		return observes
	}
	return verifies
}

// markPreparation decides which steps only prepare their case, as the package comment describes.
func markPreparation(steps []step) {
	last := -1 // the last step that checks anything
	for i := range steps {
		if roleOf(steps[i].verb) != arranges {
			last = i
		}
	}
	tested := false // an earlier step has tested the rule
	for i := range steps {
		s := &steps[i]
		role := roleOf(s.verb)
		switch {
		case s.common.Prepares != nil:
			s.prepares = *s.common.Prepares
		case role == arranges:
			s.prepares = true
		case role == verifies || i == last || s.common.Expect.allowsRefusal():
			s.prepares = false
		case s.common.Within != "":
			s.prepares = true
		default:
			supplies := s.target().writes() || s.common.Save != nil
			s.prepares = !tested && supplies && s.common.Expect.wantsOnlyStatus()
		}
		tested = tested || !s.prepares
	}
}

// allowsRefusal reports whether the expected status is, or can be, anything but a success.
func (e *expectation) allowsRefusal() bool {
	if e == nil || e.Status == nil {
		return false
	}
	var status int
	if json.Unmarshal(e.Status, &status) == nil {
		return status >= http.StatusMultipleChoices
	}
	var statuses []int
	if json.Unmarshal(e.Status, &statuses) != nil || len(statuses) == 0 {
		return true // a matcher
	}
	return slices.Min(statuses) >= http.StatusMultipleChoices
}

// wantsOnlyStatus reports whether an answer's headers and body are left unchecked.
func (e *expectation) wantsOnlyStatus() bool {
	return e == nil || len(e.Headers)+len(e.Body)+len(e.Contains)+len(e.InOrder)+len(e.Lacks)+len(e.Absent) == 0
}

// forbiddenError reports an answer that contains something that the case forbids. Such an answer
// breaks the rule even in a step that prepares.
type forbiddenError struct{ error }

func isForbidden(err error) bool {
	_, forbidden := errors.AsType[forbiddenError](err)
	return forbidden
}

// onlyPrepared reports whether a step's failure says nothing about the rule of its case.
func (s *step) onlyPrepared(err error) bool { return s.prepares && !isForbidden(err) }

// stepTarget has the members by which a step says whom it asks. Each verb has only some of them.
type stepTarget struct {
	Node   int             `json:"node"`
	URL    string          `json:"url"`
	Method string          `json:"method"`
	Path   string          `json:"path"`
	Body   json.RawMessage `json:"body"`
	JSON   json.RawMessage `json:"json"`
	Base64 string          `json:"base64"`
}

// targetOf returns whom a step asks. Node is the default node if the step names none.
func (p *play) targetOf(s *step) stepTarget {
	target := s.target()
	target.Node = cmp.Or(target.Node, p.each, 1)
	return target
}

func (s *step) target() stepTarget {
	var target stepTarget
	_ = json.Unmarshal(s.args, &target) // a verb whose value is no object has no target
	if target.Body != nil || target.JSON != nil || target.Base64 != "" {
		target.Method = cmp.Or(target.Method, http.MethodPost)
	}
	target.Method = cmp.Or(target.Method, http.MethodGet)
	return target
}

// writes reports whether a request may give a node a record.
func (t stepTarget) writes() bool { return t.Method != http.MethodGet && t.Path != "/records/fetch" }

// suitePeers stands for the suite's peers among the numbers of nodes.
const suitePeers = 0

// noteSource remembers where a step has put records, so that causeOf can tell a wait for their arrival.
func (p *play) noteSource(s *step) {
	target := p.targetOf(s)
	switch {
	case s.verb == "peer":
		p.sources[suitePeers] = true
	case s.verb == "issuer", s.verb == "request" && target.writes():
		p.sources[target.Node] = true
	}
}

// variablePart matches a segment of a path that has a template.
var variablePart = lazyregexp.New(`[^/]*\$\{[^/]*`)

// causeOf says what a failed step did not get, in words that are the same for every case that fails
// in this way. It is "" if the step got something forbidden instead.
func (p *play) causeOf(s *step, err error) string {
	if isForbidden(err) {
		return ""
	}
	target := p.targetOf(s)
	exchanges := p.exchanges.list()
	asksNode := len(exchanges) > 0 && (s.verb == "request" || s.verb == "issuer") && target.URL == ""
	switch {
	case asksNode && exchanges[len(exchanges)-1].Unanswered:
		return fmt.Sprintf("node %d does not answer", target.Node)
	case s.verb == "issuer":
		return fmt.Sprintf("node %d does not create an issuer with a key", target.Node)
	case s.verb == "asked", s.verb == "looked":
		return "a node does not ask the suite's peer for " + cmp.Or(target.Path, "its checkpoint") + " in time"
	case s.verb == "mails":
		return "an email does not arrive"
	case !asksNode:
		return fmt.Sprintf("the step %q does not succeed", s.verb)
	}
	fromElsewhere := len(p.sources) > 1 || (len(p.sources) == 1 && !p.sources[target.Node])
	waits := s.common.Within != "" && (!target.writes() || target.Path == "/verify")
	if waits && fromElsewhere {
		return fmt.Sprintf("records from other nodes do not arrive at node %d", target.Node)
	}
	path, _, _ := strings.Cut(target.Path, "?")
	return fmt.Sprintf("node %d does not answer %s %s as expected", target.Node, target.Method,
		variablePart.ReplaceAllString(path, "…"))
}
