package words

// Has reports whether there is a text with this key.
func Has(key string) bool {
	_, known := texts()[key]
	return known
}

// Phrase is [Text] for values that somebody chose. Each value becomes a Part with Name set, so
// that a page can keep it from changing the direction of the words around it.
func Phrase(key string, values ...string) Sentence {
	parts := make([]any, len(values))
	for i, value := range values {
		parts[i] = Part{Text: value, Name: true}
	}
	return say(key, parts...)
}
