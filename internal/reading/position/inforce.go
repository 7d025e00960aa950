package position

// InForce returns the active statements that a reader who asks about their domain gets as that domain's
// own word. A denial that a later claim has replaced is not among them, and neither is a thief's.
func InForce(a *Answer) (statements []*Said) {
	unranked := Answer{Hash: a.Hash, Evidence: a.Evidence}
	good, _ := unranked.list()
	for _, s := range gather(good, "") {
		for _, f := range s.sentences(true) {
			if f.said.OwnWord && !f.Withdrawn {
				statements = append(statements, f.said)
			}
		}
	}
	return statements
}
