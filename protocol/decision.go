package protocol

import (
	"crypto/ed25519"
	"strings"
	"time"
	"unicode"
)

// KindDecision is the kind of a [Decision].
const KindDecision Kind = "operator-decision"

// Bounds of a [Decision], in bytes.
const (
	MaxDecisionTarget = 256
	MaxDecisionReason = 1_024
)

// Decision is a node's statement of what its operator has decided about a domain, an issuer or a
// record, such as a block. It applies to that node only: other nodes keep it as a fact, and never
// act on it. It must not be changed.
type Decision struct {
	Node string // the domain of the node, in lower case
	// Topic and Action have the form of a [Kind]. The latest decision with a Topic and a Target counts.
	Topic, Action string
	Target        string    // 1 to MaxDecisionTarget bytes without control characters
	Reason        string    // 1 to MaxDecisionReason bytes without control characters, public
	DecidedAt     time.Time // UTC, in whole milliseconds
	Issued        time.Time // when it was signed, which is later if the log was closed at first

	statement
}

var decisionShape = shape{
	what: "an operator's decision", version: "mirDecision",
	required: []string{
		"mirDecision", "node", "network", "topic", "action", "target", "reason", "decidedAt", "issuedAt",
		"keyFingerprint", "sig",
	},
}

// ParseDecision parses an operator's decision. It does not verify the signature. The error is an
// [*Error] with [InvalidSchema].
func ParseDecision(data []byte) (*Decision, error) {
	r, err := readStatement(data, &decisionShape)
	if err != nil {
		return nil, err
	}
	d := &Decision{
		Node: r.domain("node"), Topic: r.text("topic"), Action: r.text("action"), Target: r.text("target"),
		Reason: r.text("reason"), DecidedAt: r.moment("decidedAt"), Issued: r.moment("issuedAt"),
		statement: r.signed(),
	}
	if !validKind(d.Topic) || !validKind(d.Action) {
		r.fail("", "topic and action must be lower-case words")
	}
	if !isLine(d.Target, MaxDecisionTarget) {
		r.fail("", "target is not 1 to %d bytes of text without control characters", MaxDecisionTarget)
	}
	if !isLine(d.Reason, MaxDecisionReason) {
		r.fail("", "reason is not 1 to %d bytes of text without control characters", MaxDecisionReason)
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := d.seal(d, r.root.Literal()); err != nil {
		return nil, err
	}
	return d, nil
}

func isLine(text string, maxBytes int) bool {
	return text != "" && len(text) <= maxBytes && !strings.ContainsFunc(text, unicode.IsControl)
}

func (d *Decision) write(w *memberWriter) {
	w.text("action", d.Action)
	w.time("decidedAt", d.DecidedAt)
	w.time("issuedAt", d.Issued)
	w.text("keyFingerprint", d.keyFingerprint)
	w.number("mirDecision", 1)
	w.text("network", string(d.network))
	w.text("node", d.Node)
	w.text("reason", d.Reason)
	w.signature()
	w.text("target", d.Target)
	w.text("topic", d.Topic)
}

// Kind returns [KindDecision].
func (d *Decision) Kind() Kind { return KindDecision }

// Signer returns the node and the fingerprint of its key.
func (d *Decision) Signer() (domain, fingerprint string) { return d.Node, d.keyFingerprint }

// IssuedAt returns Issued.
func (d *Decision) IssuedAt() time.Time { return d.Issued }

// Terms returns the target, and the name of the node as [DecisionsOf] writes it.
func (d *Decision) Terms() []string { return []string{d.Target, DecisionsOf(d.Node)} }

// DecisionsOf returns the term that finds all decisions of a node. It differs from the node's domain,
// which finds the decisions about that domain.
func DecisionsOf(node string) string { return "by:" + node }

// DecisionDraft is an unsigned [Decision]. Its times are truncated to milliseconds.
type DecisionDraft struct {
	Node                          string
	Network                       Network
	Topic, Action, Target, Reason string
	DecidedAt, Issued             time.Time
}

// Sign signs the decision. The error is an [*Error], for an invalid draft or key.
func (d DecisionDraft) Sign(key ed25519.PrivateKey) (*Decision, error) {
	fingerprint, err := signingFingerprint(key)
	if err != nil {
		return nil, err
	}
	return ParseDecision(signStatement(&Decision{
		Node: strings.ToLower(d.Node), Topic: d.Topic, Action: d.Action, Target: d.Target, Reason: d.Reason,
		DecidedAt: d.DecidedAt, Issued: d.Issued,
		statement: statement{network: d.Network, keyFingerprint: fingerprint},
	}, key))
}
