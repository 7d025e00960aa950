package assertions

import (
	"mirnode/client"
	"mirnode/internal/base/strictjson"
)

// guidanceBlocked is the guidance of an answer that lacks assertions because of a block.
const guidanceBlocked = "This node does not keep all assertions about this artifact, because its operator has " +
	"blocked an issuer: see blocked, and ask another node."

// appendGuidanceOf writes the text for the reader of an entry, which may lack assertions because of blocks.
func appendGuidanceOf(b []byte, p *page, e *entry, blocks []client.Block) []byte {
	switch {
	case len(blocks) == 0:
		return appendGuidance(b, &e.summary, p.compromised)
	case e.summary.guidance() == guidanceNone:
		return append(b, guidanceBlocked...)
	}
	return append(appendGuidance(b, &e.summary, p.compromised), " "+guidanceBlocked...)
}

// appendBlocks appends the member "blocked" with a comma before it, or nothing if there are no blocks.
func appendBlocks(b []byte, blocks []client.Block) []byte {
	if len(blocks) == 0 {
		return b
	}
	list, _ := strictjson.MarshalAnswer(blocks) // texts and times cannot fail
	return append(append(b, `,"blocked":`...), list...)
}
