package translog

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"mirnode/internal/base/untrusted"
)

// Bounds of a policy. c2sp.org/tlog-policy recommends support for at least 32 witnesses, and their
// cosignatures leave room in a note for those of peers.
const (
	MaxPolicyBytes     = 64 << 10
	MaxPolicyWitnesses = 32
)

// ErrPolicy is wrapped by errors for a checkpoint that does not satisfy a policy.
var ErrPolicy = errors.New("the witness policy is not satisfied")

// Policy says which logs count, and which witnesses must have cosigned their checkpoints
// (c2sp.org/tlog-policy):
//
//	log node.example/mir+a2c00981+Ae/t0PkF…
//	witness first witness.example/1+5c1f07d2+BMVnbyQd… https://witness.example
//	witness second witness.test/2+90ab33e1+BJ8dL0qa… https://witness.test
//	group both all first second
//	quorum both
//
// It supports Ed25519 keys. A Policy must not be changed, and is then safe for concurrent use.
//
// The parser of transparency-dev/formats v0.1.1 is not used, because it requires a URL for each witness,
// ignores "log" lines, and counts a repeated key twice.
type Policy struct {
	Logs      []PolicyLog // if there are none, every log counts
	Witnesses []Witness   // in the order of the file, including those that the quorum does not need

	quorum *member // nil for "quorum none"
}

// PolicyLog is a log that a policy lists.
type PolicyLog struct {
	Origin string
	Key    ed25519.PublicKey
}

// Witness is a witness that a policy lists.
type Witness struct {
	Label    string        // its name within the policy
	Verifier note.Verifier // of its cosignatures
	URL      string        // the prefix of its add-checkpoint route; "" if the policy has none
}

// member is a witness or a group of a policy.
type member struct {
	witness   note.Verifier // nil for a group
	threshold int
	members   []*member
	grouped   bool // it belongs to a group already
}

func (m *member) satisfiedBy(c Checkpoint) bool {
	if m.witness != nil {
		return len(c.Cosigners([]note.Verifier{m.witness})) > 0
	}
	count := 0
	for _, other := range m.members {
		if other.satisfiedBy(c) {
			count++
		}
	}
	return count >= m.threshold
}

// Verifiers returns the verifiers of all witnesses.
func (p *Policy) Verifiers() []note.Verifier {
	verifiers := make([]note.Verifier, len(p.Witnesses))
	for i, w := range p.Witnesses {
		verifiers[i] = w.Verifier
	}
	return verifiers
}

// HasQuorum reports whether enough witnesses have cosigned the checkpoint.
func (p *Policy) HasQuorum(c Checkpoint) bool { return p.quorum == nil || p.quorum.satisfiedBy(c) }

// Check returns the cosignatures of the policy's witnesses. It returns an error unless a quorum of
// them has cosigned the checkpoint and, if the policy lists logs, one of those has signed it. The
// error wraps ErrPolicy, ErrCosignature or ErrMalformed.
func (p *Policy) Check(c Checkpoint) ([]Cosignature, error) {
	found, _, err := c.CheckCosigners(p.Verifiers())
	switch {
	case err != nil:
		return nil, err
	case len(p.Logs) > 0 && !slices.ContainsFunc(p.Logs, func(log PolicyLog) bool { return log.signed(c) }):
		return nil, fmt.Errorf("%w: it does not list the key that signed the log %s", ErrPolicy, c.Origin)
	case p.HasQuorum(c):
		return found, nil
	}
	var missing []string
	for _, w := range p.Witnesses {
		if len(c.Cosigners([]note.Verifier{w.Verifier})) == 0 {
			missing = append(missing, w.Verifier.Name())
		}
	}
	return nil, fmt.Errorf("%w: the checkpoint has no cosignature of %s", ErrPolicy, strings.Join(missing, ", "))
}

func (log PolicyLog) signed(c Checkpoint) bool {
	v, err := NewVerifier(log.Origin, log.Key)
	if err == nil {
		_, err = ParseCheckpoint(c.Note, v)
	}
	return err == nil
}

// ParsePolicy parses a policy file of at most MaxPolicyBytes. Its errors name the line.
func ParsePolicy(data []byte) (*Policy, error) {
	if len(data) > MaxPolicyBytes {
		return nil, fmt.Errorf("the policy has more than %d bytes", MaxPolicyBytes)
	}
	r := policyReader{named: make(map[string]*member)}
	for i, line := range strings.Split(string(data), "\n") {
		fields := strings.FieldsFunc(strings.TrimSuffix(line, "\r"), func(c rune) bool { return c == ' ' || c == '\t' })
		if len(fields) == 0 || strings.HasPrefix(fields[0], "#") {
			continue
		}
		if err := r.line(fields[0], fields[1:]); err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	if !r.hasQuorum {
		return nil, errors.New(`the policy has no quorum: end it with "quorum NAME", naming a witness or a group`)
	}
	return &r.policy, nil
}

// policyReader builds a policy line by line.
type policyReader struct {
	policy    Policy
	named     map[string]*member
	hasQuorum bool
}

func (r *policyReader) line(keyword string, words []string) error {
	switch keyword {
	case "log":
		return r.log(words)
	case "witness":
		return r.witness(words)
	case "group":
		return r.group(words)
	case "quorum":
		return r.quorum(words)
	}
	return fmt.Errorf("a line must begin with log, witness, group or quorum, not with %s", untrusted.Quote(keyword))
}

func (r *policyReader) log(words []string) error {
	if len(words) < 1 || len(words) > 2 {
		return errors.New("write: log KEY [URL]")
	}
	origin, key, err := ParseVerifierKey(words[0])
	if err != nil {
		return err
	}
	// One key may appear twice, because a node can keep its key when it begins its next log.
	r.policy.Logs = append(r.policy.Logs, PolicyLog{Origin: origin, Key: key})
	return nil
}

func (r *policyReader) witness(words []string) error {
	if len(words) < 2 || len(words) > 3 {
		return errors.New("write: witness NAME KEY [URL]")
	}
	if len(r.policy.Witnesses) == MaxPolicyWitnesses {
		return fmt.Errorf("a policy may have at most %d witnesses", MaxPolicyWitnesses)
	}
	name, key, err := ParseCosignerKey(words[1])
	if err != nil {
		return errors.New("the witness's key must be an Ed25519 verifier key, in the form name+hash+key")
	}
	w := Witness{Label: words[0]}
	if w.Verifier, err = NewCosignatureVerifier(name, key); err != nil {
		return err
	}
	for _, other := range r.policy.Witnesses {
		if identity(other.Verifier) == identity(w.Verifier) {
			return fmt.Errorf("the witness %s has the same key, which would count twice", untrusted.Quote(other.Label))
		}
	}
	if len(words) == 3 {
		w.URL = words[2]
	}
	r.policy.Witnesses = append(r.policy.Witnesses, w)
	return r.define(w.Label, &member{witness: w.Verifier})
}

func (r *policyReader) group(words []string) error {
	if len(words) < 3 {
		return errors.New("write: group NAME any|all|NUMBER MEMBER…")
	}
	group, names := new(member), words[2:]
	switch words[1] {
	case "any":
		group.threshold = 1
	case "all":
		group.threshold = len(names)
	default:
		number, err := strconv.ParseUint(words[1], 10, 16)
		if group.threshold = int(number); err != nil || group.threshold < 1 || group.threshold > len(names) {
			return fmt.Errorf("the group's threshold must be any, all or a number from 1 to %d", len(names))
		}
	}
	for _, name := range names {
		m, err := r.find(name)
		if err != nil {
			return err
		}
		if m.grouped {
			return fmt.Errorf("%s is already a member of a group, and would count twice", untrusted.Quote(name))
		}
		m.grouped, group.members = true, append(group.members, m)
	}
	return r.define(words[0], group)
}

func (r *policyReader) quorum(words []string) (err error) {
	switch {
	case len(words) != 1:
		return errors.New("write: quorum NAME")
	case r.hasQuorum:
		return errors.New("the policy already has a quorum")
	case words[0] != "none":
		r.policy.quorum, err = r.find(words[0])
	}
	r.hasQuorum = true
	return err
}

func (r *policyReader) define(name string, m *member) error {
	if name == "none" || r.named[name] != nil {
		return fmt.Errorf("the name %s is already taken", untrusted.Quote(name))
	}
	r.named[name] = m
	return nil
}

func (r *policyReader) find(name string) (*member, error) {
	if m := r.named[name]; m != nil {
		return m, nil
	}
	return nil, fmt.Errorf("no earlier line defines a witness or group named %s", untrusted.Quote(name))
}
