package words

import "mirnode/internal/format/lookalike"

// About returns a text whose {0} is a checked domain, set apart as one. Further values follow from {1}
// on. The domain may be "" for a text without {0}.
func About(key, domain string, values ...any) Sentence {
	checked := Part{Text: domain, Domain: lookalike.Registrable(domain)}
	return english.say(key, append([]any{checked}, values...)...)
}
