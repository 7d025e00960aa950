package words

import (
	"slices"
	"strings"

	"mirnode/client"
)

// BlockNotice says whose records a node does not keep, and why.
func BlockNotice(b *client.Block, node string) Sentence { return english.blockNotice(b, node) }

func (v voice) blockNotice(b *client.Block, node string) Sentence {
	target := Part{Text: b.Target, Name: true}
	if b.Lifted {
		return v.say("blocked.lifted", node, target)
	}
	return v.say("blocked.notice", node, target, closingQuote(b.Reason))
}

// closingQuote returns somebody's words for the end of a sentence, with a full stop unless they end it.
func closingQuote(text string) Sentence {
	quote := Sentence{{Text: text, Name: true}}
	if strings.TrimRight(text, ".!?") == text {
		quote = append(quote, Part{Text: "."})
	}
	return quote
}

// blockedReading returns the reading of an answer that is empty because of blocks. It must not read as
// if nobody had said anything. A reader who has asked about a domain hears about that one first, but
// only what the node holds, since an issuer that is blocked by its ID may be the domain's.
func (v voice) blockedReading(blocks []client.Block, node, asked string) *Reading {
	r := v.newReading(Blocked, v.say("state.blocked", node))
	covers := func(b client.Block) bool { return strings.HasSuffix("."+asked, "."+b.Target) }
	if asked != "" && !slices.ContainsFunc(blocks, covers) {
		r.Headline, r.Caveat = v.say("state.blocked.asked", node), v.text("state.none.caveat")
	}
	return r
}
