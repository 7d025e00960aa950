package assertion

import (
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/verify"
)

// This file connects `mir lookup` with package verify, and says what was verified.

const flagNoKeyLookup = "no-key-lookup"

var unverifiedReasons = map[position.Unverified]string{
	position.UnverifiedKey:      "it rests on a key that no domain currently vouches for",
	position.UnverifiedNoDNS:    "its domain was not asked for its keys, or gave no usable answer",
	position.UnverifiedNoRecord: "the node did not supply all that was signed",
	position.UnverifiedChanged:  "the node's answers differ on whether it is withdrawn",
	position.UnverifiedMatch:    "its signed codes do not match your file as well as the node says",
	position.UnverifiedLinked:   "only the link says that its file matches",
	position.UnverifiedTooMany:  "the answer has too many statements",
}

// whyUnverified completes the sentence about a statement that is only the node's word.
func whyUnverified(said *position.Said) string {
	if said.Unverified == position.UnverifiedKey && position.AnchorUnchecked(said.Assertion) {
		return "the node has not checked which keys that domain publishes"
	}
	return unverifiedReasons[said.Unverified]
}

// keyLookup returns the source of domains' keys, or nil if a flag says that no domain may be asked.
func keyLookup(cmd *cobra.Command) (*verify.Domains, error) {
	if cli.Flag(cmd, flagNoKeyLookup) == "true" || cli.HasOwnMirror(cmd) {
		return nil, nil
	}
	settings, err := cli.DiscoveryConfig(cmd)
	return verify.NewDomains(settings), err
}

// unverifiable returns the error for an answer that could not be verified. It has exit code 3.
func unverifiable(node *cli.Client, err error) error {
	if errors.Is(err, verify.ErrAltered) {
		return cli.Unreachable(cli.WithHint(node.Base.String()+": "+err.Error(),
			"Do not rely on this node. Ask another one with --"+cli.FlagNode+"."))
	}
	if _, explained := errors.AsType[*cli.Exit](err); explained {
		return err
	}
	return node.Explain(err)
}

// answer returns what the reader is told.
func (l *lookup) answer() *position.Answer {
	if l.verified != nil {
		return l.verified
	}
	return l.copies.Weigh(&l.Lookup, l.filter)
}

// describeVerification says which of the answer's sentences are verified, without repeating itself.
func (l *lookup) describeVerification(page *cli.Page) {
	if l.verified == nil {
		return
	}
	sentences := withSentence(l.verified)
	var printed []string
	for _, said := range sentences {
		if said.Contradicted || (said.Domain != "" && !said.OwnWord) {
			continue // its sentence already has a warning about the key
		}
		if said.Domain == "" && said.Assertion.Issuer.DomainUnchecked {
			continue // its sentence already says that nothing could be checked
		}
		speaker := cli.Printable(said.Domain)
		if speaker == "" {
			speaker = "an issuer without a domain"
		}
		if said.Holder != "" {
			speaker += " (its " + string(said.Holder) + " holder)"
		}
		text := "Verified on this machine: the signature is valid, and " + speaker + " vouches for the key."
		if v := said.Assertion.Issuer.Verification; v != nil && v.ByNamedNodes {
			text += " The mirror cannot see that domain, and relies on its named nodes for the key."
		}
		if said.Unverified == position.UnverifiedLinked {
			text += " The match is not verified."
		} else if !said.Verified {
			text = "Not verified on this machine: a statement in the name of " + speaker +
				" is only the node's word, because " + whyUnverified(said) + "."
		}
		isInDoubt := func(other *position.Said) bool {
			return other.Domain == said.Domain && other.Holder == said.Holder && !other.Verified
		}
		if slices.Contains(printed, text) || said.Verified && slices.ContainsFunc(sentences, isInDoubt) {
			continue
		}
		printed = append(printed, text)
		page.Sentence(cli.Trusted(text))
	}
}

// verificationOf says whether a listed assertion was verified, and returns the mark for its signed members.
// The line is "" for a proved look-up.
func (l *lookup) verificationOf(a *client.Assertion) (line, mark string) {
	isIt := func(said *position.Said) bool { return said.Assertion == a && said.Verified }
	switch {
	case l.verified == nil:
		return "", markSigned
	case slices.ContainsFunc(l.verified.Listed, isIt):
		return "signature and key, on this machine", markSigned
	}
	return "only by the node", markUnverified
}
