package words

// Has reports whether there is a text with this key.
func Has(key string) bool { return english.Has(key) }

// Phrase is [Text] for values that somebody chose. Each value becomes a Part with Name set, so
// that a page can keep it from changing the direction of the words around it.
func Phrase(key string, values ...string) Sentence { return In(nil).Phrase(key, values...) }
