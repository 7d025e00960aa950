// Package cases has the cases of the conformance suite as data, so that test harnesses in other
// languages can read them too.
//
// A case is one file, SECTION/NAME.json, whose path without ".json" is its ID. It has one quoted
// requirement, an input, and the expected result. There are three kinds:
//
//   - verdict: a verifier gets a claim and its domain's keys, and accepts the claim or refuses it with a code;
//   - signer: a signer gets a draft and a key, and signs the draft or refuses to;
//   - scenario: steps for nodes, which are defined by the package that plays them.
//
// [Embedded] returns the program's own cases, [Load] those of a folder. Both refuse unknown
// members, which would not test what their author intended.
package cases

import (
	"encoding/json"
	"slices"
	"strings"
	"time"
)

// Level is the level of a requirement (RFC 2119).
type Level string

// The levels of a requirement.
const (
	Must   Level = "MUST"   // anything else is wrong
	Should Level = "SHOULD" // anything else needs a good reason
	May    Level = "MAY"    // a choice, which the report names
)

// Levels returns the levels, the strictest first.
func Levels() []Level { return []Level{Must, Should, May} }

// Kind is the kind of target that a case is for.
type Kind string

// The kinds of a case.
const (
	KindVerdict  Kind = "verdict"
	KindSigner   Kind = "signer"
	KindScenario Kind = "scenario"
)

// Sections returns the sections of the suite, which are the folders of the cases, in the order of
// reports.
func Sections() []string {
	return []string{
		"claim-schema", "canonical", "signature", "keys", "time", "registry", "assertions", "auth", "accounts", "events",
		"audit", "limits", "log", "federation", "index", "hostile", "signer",
	}
}

// Case is one case. It is shared between goroutines and must not be changed.
type Case struct {
	// ID is the path of the case's file without ".json": "claim-schema/version-2".
	ID          string      `json:"id"`
	Title       string      `json:"title"` // one line: what is sent or done
	Requirement Requirement `json:"requirement"`
	Why         string      `json:"why"` // the consequences of a violation: one or two sentences
	Kind        Kind        `json:"kind"`
	// Refused means that the request must be refused; for a verdict, that the result must be
	// REJECT.
	Refused bool          `json:"refused"`
	Verdict *VerdictInput `json:"verdict,omitzero"`
	Signer  *SignerInput  `json:"signer,omitzero"`
	// Needs lists what the target must offer besides one node; otherwise the case is skipped.
	Needs []Need `json:"needs,omitempty"`
	// Profiles lists the profiles that the case belongs to.
	Profiles []Profile `json:"profiles,omitempty"`
	// Alone means that no other case may run at the same time.
	Alone bool              `json:"alone,omitzero"`
	Steps []json.RawMessage `json:"steps,omitempty"` // of a scenario
}

// Section is the section of the case: the folder in its ID.
func (c *Case) Section() string {
	section, _, _ := strings.Cut(c.ID, "/")
	return section
}

// Requirement is a quoted requirement.
type Requirement struct {
	Words   string `json:"words"` // the quote
	Level   Level  `json:"level"`
	Section string `json:"section"` // the source: "Claim format, Encoding", "RFC 8032, 5.1.7"
}

// The results of a verdict.
const (
	Accept = "ACCEPT"
	Reject = "REJECT"
)

// The results of a signer.
const (
	Sign   = "SIGN"
	Refuse = "REFUSE"
)

// VerdictInput is the input of a verifier, and the expected verdict.
type VerdictInput struct {
	// Domain is the full name of the keys' domain, in lower case; "": the claim has no usable
	// domain.
	Domain      string `json:"domain,omitzero"`
	Claim       string `json:"claim,omitzero"`       // the exact bytes for the verifier
	ClaimBase64 []byte `json:"claimBase64,omitzero"` // replaces Claim if the bytes are not UTF-8
	// Keys is the domain's mir.json, the same document for all cases of one domain.
	Keys      json.RawMessage `json:"keys"`
	Canonical string          `json:"canonical,omitzero"` // the canonical bytes of the text form, if there are any
	Form      string          `json:"form,omitzero"`      // the signed form: "text" or "sdk"
	// Now is the time for which the file's claim was made, of a live case.
	Now *time.Time `json:"now,omitzero"`
	// Live means that the claim depends on the current time, and is made again at each run.
	Live    bool            `json:"live,omitzero"`
	Options *VerdictOptions `json:"options,omitzero"` // for targets that support them
	Expect  Verdict         `json:"expect"`
}

// Bytes returns the claim as it is sent.
func (v *VerdictInput) Bytes() []byte {
	if len(v.ClaimBase64) > 0 {
		return v.ClaimBase64
	}
	return []byte(v.Claim)
}

// VerdictOptions are a verifier's options, which are stricter than the format.
type VerdictOptions struct {
	MaxAge        string `json:"maxAge,omitzero"`        // a Go duration, "24h": older claims are refused
	ExpectDomain  string `json:"expectDomain,omitzero"`  // claims of any other domain are refused
	NoExpiredKeys bool   `json:"noExpiredKeys,omitzero"` // keys that have expired are refused
}

// Verdict is the expected verdict.
type Verdict struct {
	Result string   `json:"result"`          // [Accept] or [Reject]
	Codes  []string `json:"codes,omitempty"` // of [Reject]: any of them is right
}

// String returns the result and the codes.
func (v Verdict) String() string {
	return strings.TrimSpace(v.Result + " " + strings.Join(v.Codes, " or "))
}

// Choice says which verdict a target chose, where both are right.
func (v Verdict) Choice() string {
	if v.Result == Accept {
		return "accepts it"
	}
	return strings.TrimSuffix("refuses it with "+strings.Join(v.Codes, " or "), " with ")
}

// SignerInput is the input of a signer, and the expected result.
type SignerInput struct {
	Draft  string          `json:"draft"` // the exact bytes: a claim without its signature
	Key    json.RawMessage `json:"key"`   // {"name","seed","pub","fingerprint"}: seed is 32 bytes in hex
	Expect SignerExpect    `json:"expect"`
}

// SignerExpect is the expected result of a signer.
type SignerExpect struct {
	Result    string `json:"result"`             // [Sign] or [Refuse]
	Canonical string `json:"canonical,omitzero"` // of [Sign]: the bytes that must be signed
}

// Profile is a part of the suite to which a target can conform on its own.
type Profile string

// ProfilePeer tests what a node must do to take part in a federation (docs/spec/peers.md).
const ProfilePeer Profile = "peer"

// Profiles returns all profiles.
func Profiles() []Profile { return []Profile{ProfilePeer} }

// Need is something that a target must offer for a case.
type Need string

// The needs that cases may have.
const (
	NeedNames     Need = "names"     // nodes that use the suite's DNS and HTTPS servers
	NeedNodes2    Need = "nodes-2"   // two nodes or more, of one federation
	NeedNodes3    Need = "nodes-3"   // three
	NeedOperator  Need = "operator"  // a node's operator listener
	NeedIssuer    Need = "issuer"    // an issuer's identity
	NeedPeer      Need = "peer"      // nodes that are configured with the suite's peers
	NeedFaults    Need = "faults"    // nodes that can be killed and isolated
	NeedAddresses Need = "addresses" // requests from several client addresses
	NeedAccounts  Need = "accounts"  // nodes at which people log in, and whose mails the suite reads
	NeedPartners  Need = "partners"  // nodes with organisations, events and audit, and the plan "conformance"
	// NeedDefaults is that nodes limit their clients, cache keys and avoid loopback addresses, as they do
	// by default. The nodes of a cluster for development do not.
	NeedDefaults Need = "defaults"
	// NeedPrivateAddresses is the user's consent to lead nodes to private and link-local addresses.
	// A node that fails such a case connects to whichever machine has that address in its network.
	NeedPrivateAddresses Need = "private-addresses"
	// NeedOwnNode is that the nodes are the user's own, and may get floods and malformed requests. [Load]
	// gives it to every case of the sections "hostile" and "limits".
	NeedOwnNode Need = "own-node"
)

// Needs returns all needs.
func Needs() []Need {
	return []Need{
		NeedNames, NeedNodes2, NeedNodes3, NeedOperator, NeedIssuer, NeedPeer, NeedFaults, NeedAddresses, NeedAccounts,
		NeedPartners, NeedDefaults, NeedPrivateAddresses, NeedOwnNode,
	}
}

// Finding is the result of running a case against a target.
type Finding struct {
	Passed    bool       // the result is as expected
	Skipped   string     // why the case did not run; "": it ran
	Message   string     // what was expected, and what happened: one or two sentences
	Choice    string     // of a [May]: what the target does
	Exchanges []Exchange // in order of time
	Duration  time.Duration
	// Untested means that a step failed which only prepares the case, so that nothing is known about
	// its rule. Message says which step that was.
	Untested bool
	// Cause says what a failed step did not get, in the same words for all cases that share it. It may
	// be empty unless Untested is set.
	Cause string
}

// Exchange is one request and its answer, or one run of a program.
type Exchange struct {
	What           string        // "POST http://…/claims", or the command
	Sent, Received []byte        // at most [MaxExchange] each: see [Cut]
	At             time.Duration // since the case began
	Unanswered     bool          // there was no answer at all
}

// MaxExchange bounds each side of an exchange, in bytes: enough to see an error, and small enough
// for a report of a thousand cases.
const MaxExchange = 16 << 10

// truncated ends what was cut.
const truncated = "\n… (cut)"

// Cut returns a copy of b with at most [MaxExchange] bytes, with a mark if it was cut.
func Cut(b []byte) []byte {
	if len(b) <= MaxExchange {
		return slices.Clone(b)
	}
	return slices.Concat(b[:MaxExchange-len(truncated)], []byte(truncated))
}
