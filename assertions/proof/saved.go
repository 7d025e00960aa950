package proof

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
	"mirnode/translog"
	"mirnode/verifier"
)

// Bounds of a saved proof.
const (
	MaxSavedBytes      = 8 << 20
	MaxSavedAssertions = 50
)

// Saved is the data in a saved proof, an HTML file (docs/spec/proofs.md). It has assertions or a claim.
type Saved struct {
	Format  int              `json:"mirProof"` // 1
	Network protocol.Network `json:"network"`
	// Keys has a mir.json for each domain. Whoever forges a file can forge these too.
	Keys       map[string]json.RawMessage `json:"keys"`
	Assertions []json.RawMessage          `json:"assertions,omitempty"` // for VerifyProof
	Claim      *SavedClaim                `json:"claim,omitempty"`
	// Indexes are for [Options.Indexes]. Files from older nodes have none.
	Indexes map[string]*client.IndexProof `json:"indexes,omitempty"`
	// Evidence is for [Options.Evidence]. Files from older nodes have none.
	Evidence []string `json:"evidence,omitempty"`

	// Question is what follows /a/ in the link whose answer was saved. It can name similar files, whose
	// assertions are then among the others. Coverage is that of a node which may have missed a record.
	// Neither is proved, and files from older nodes have neither.
	Question string           `json:"question,omitzero"`
	Coverage *client.Coverage `json:"coverage,omitempty"`
}

// SavedClaim is a claim as it was signed.
type SavedClaim struct {
	Record  string `json:"record"`
	Receipt string `json:"receipt,omitempty"` // "" if no log has it
	// Key and LoggedAt are as in [client.StoredClaim] when the proof was saved. They are the node's word, and
	// can only weaken a verdict. Files from older nodes have neither.
	Key      *client.ClaimKey `json:"key,omitempty"`
	LoggedAt time.Time        `json:"loggedAt,omitzero"`
}

// DomainKeys returns the keys of a domain, which is in lower case.
type DomainKeys func(domain string) ([]protocol.DomainKey, error)

// Public returns them without their times. It is a [Keys].
func (f DomainKeys) Public(domain string) (public []ed25519.PublicKey, _ error) {
	keys, err := f(domain)
	for _, key := range keys {
		public = append(public, key.Public)
	}
	return public, err
}

// KeysOf is the [DomainKeys] of the keys in the file.
func (s *Saved) KeysOf(domain string) ([]protocol.DomainKey, error) {
	document, _ := protocol.ParseKeyDocument(s.Keys[domain]) // what is no document has no keys
	return document.Keys, nil
}

const (
	dataMark = `<script type="application/json" id="mir-proof">`
	sumMark  = `<meta name="mir-proof" content="`
)

var (
	tag = lazyregexp.New(`<[^<>]*>`)
	// entities are those that html/template writes, and a browser that saves the page again.
	entities = strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">", "&#34;", `"`, "&#39;", "'", "&#43;", "+",
		"&nbsp;", "\u00a0")
	blanks = strings.NewReplacer(" ", "", "\t", "", "\r", "", "\n", "")
)

// between returns what follows a mark that stands once, or "".
func between(page, mark, end string) string {
	_, rest, _ := strings.Cut(page, mark)
	if inner, _, ends := strings.Cut(rest, end); ends && !strings.Contains(rest, mark) {
		return inner
	}
	return ""
}

// checksum covers a page's text and data. It shows an edit, but not a forger who computes it again.
func checksum(page string) string {
	text := entities.Replace(tag.ReplaceAllString(between(page, "<article>", "</article>"), ""))
	return fmt.Sprintf("%x", sha256.Sum256([]byte(blanks.Replace(text+between(page, dataMark, "</script>")))))
}

// WithChecksum returns a saved proof with the checksum that ReadSaved wants.
func WithChecksum(page string) string {
	return strings.Replace(page, sumMark+between(page, sumMark, `"`), sumMark+checksum(page), 1)
}

// ReadSaved reads a saved proof. It verifies no record. The error is a *[protocol.Error].
func ReadSaved(page string) (*Saved, error) {
	s, data := new(Saved), between(page, dataMark, "</script>")
	var why string
	switch {
	case len(page) > MaxSavedBytes || data == "":
		why = "the file is not a saved proof, or is truncated"
	case between(page, sumMark, `"`) != checksum(page):
		why = "the file was changed after it was saved"
	case json.Unmarshal([]byte(data), s) != nil || s.Format != 1 || (s.Claim == nil) == (len(s.Assertions) == 0) ||
		len(s.Assertions) > MaxSavedAssertions:
		why = "the file has no records, or is in a newer format"
	case strictjson.UnmarshalKnown([]byte(data), new(struct{})) != nil:
		why = "the records in the file are not JSON, or a member appears twice"
	default:
		return s, nil
	}
	return nil, &protocol.Error{Code: protocol.InvalidSchema, Message: why,
		Hint: "Use the file exactly as you got it from `mir proof` or \"Save the proof\". Saving it in another " +
			"encoding also changes it."}
}

// Verify verifies the claim, and that a log of the network has it. It rejects a claim that was logged after
// its key had ended, according to s.Key. Logged is nil without a receipt. The error is a *[protocol.Error], or
// one of keys.
func (s *SavedClaim) Verify(
	ctx context.Context, network protocol.Network, keys DomainKeys,
) (*protocol.Claim, *Logged, error) {
	return s.VerifyRetired(ctx, network, keys, nil)
}

// VerifyRetired is Verify, but also accepts a receipt under a key that retired vouches for.
func (s *SavedClaim) VerifyRetired(
	ctx context.Context, network protocol.Network, keys DomainKeys, retired RetiredKeys,
) (*protocol.Claim, *Logged, error) {
	claim, err := protocol.ParseClaim([]byte(s.Record))
	if err != nil {
		return nil, nil, err
	}
	own, err := keys(claim.Host())
	if err != nil {
		return nil, nil, err
	}
	verdict, err := verifier.New(verifier.StaticKeys(own...), verifier.Options{}).VerifyClaim(ctx, claim,
		verifier.Policy{})
	if err == nil && !verdict.Accepted() {
		err = &protocol.Error{Code: verdict.Code, Message: verdict.Reason}
	}
	if _, late := keyend.Judge(s.Key, s.LoggedAt); err == nil && late != nil {
		err = late
	}
	if err != nil || s.Receipt == "" {
		return claim, nil, err
	}
	receipt, _ := translog.ParseReceipt([]byte(s.Receipt)) // a malformed one has no origin
	name, _ := translog.NoteOrigin(receipt.Checkpoint)
	origin, err := protocol.ParseOrigin(name)
	if err != nil || origin.Network != network {
		return nil, nil, &protocol.Error{Code: protocol.InvalidSchema, Hint: "If you meant another network, " +
			"use --network.",
			Message: fmt.Sprintf("the claim's receipt is from %q, which is not a log of the %s network", name, network)}
	}
	c := &check{options: Options{Retired: retired}, keysOf: keys}
	if err := c.findKeys(origin.Domain); err != nil {
		return nil, nil, err
	}
	entry, checkpoint, err := c.entry(name, receipt)
	if err != nil {
		return nil, nil, receiptFault("the claim's receipt", err)
	}
	if entry.Kind != claim.Kind() || entry.Record != claim.RecordHash() {
		return nil, nil, fault(protocol.InvalidSchema, "the receipt is for another record")
	}
	return claim, &Logged{
		Origin: name, Index: receipt.Index, Size: checkpoint.Size, At: entry.IngestedAt, Undated: c.undated,
	}, nil
}

// Witnesses checks the claim's receipt against a policy, and returns the cosignatures of the
// policy's witnesses. Call Verify first, which checks the receipt itself. The error is a
// *[protocol.Error].
func (s *SavedClaim) Witnesses(policy *translog.Policy) ([]translog.Cosignature, error) {
	receipt, err := translog.ParseReceipt([]byte(s.Receipt))
	if err != nil {
		return nil, &protocol.Error{Code: protocol.InvalidSchema,
			Message: "the proof has no receipt of the claim, so it cannot satisfy a witness policy"}
	}
	origin, _ := translog.NoteOrigin(receipt.Checkpoint) // the policy refuses a malformed note
	return witnessesOf(policy, "the claim", translog.Checkpoint{Origin: origin, Note: receipt.Checkpoint})
}
