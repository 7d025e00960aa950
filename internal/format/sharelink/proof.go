package sharelink

import "net/url"

// ProofPath returns the path at which a node saves the proof of a question. fromFile means that the matches
// come from the saver's own file, and not from a link. Nobody can check that, so it changes only the wording
// of the proof's caution, and is not a part of the question.
func (q Question) ProofPath(fromFile bool) string {
	path := "/proof/" + q.String()
	if fromFile && len(q.Matches) > 0 {
		path += "&from=file"
	}
	return path
}

// IsFromFile reports whether the query of a [Question.ProofPath] was made with fromFile.
func IsFromFile(query url.Values) bool { return query.Get("from") == "file" }
