package federation_test

// explainsVerdicts checks that `mir lookup --prove` says what a verdict covers, and what to do if
// there is none. The story is an assertion about story.txt in the first node's log.
func (d desk) explainsVerdicts(i int, story string) {
	prove := func(succeeds bool, pattern string, args ...string) {
		d.t.Helper()
		d.says(i, succeeds, pattern, append([]string{"lookup", "--prove"}, args...)...)
	}
	prove(false, "PROVED: nothing is on record in the logs that you named as of", "other.txt", "--log", "node2.test")
	prove(false, `\n +limit +The proof does not cover `+story, "story.txt", "--log", "node2.test")
	issuer := d.says(i, true, `issuer_[0-9a-f]{32}`, "lookup", "story.txt", "--json")
	prove(false, "PROVED: nothing is on record from "+issuer+" as of", "other.txt", "--issuer", issuer)
	prove(false, `(?s)NOT PROVED: .*add --network development`, "other.txt", "--network", "production")
}
