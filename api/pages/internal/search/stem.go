package search

import (
	"strings"
	"unicode"
)

// wordsOf returns the words of a text in lower case, without punctuation.
func wordsOf(text string) []string {
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return strings.FieldsFunc(strings.ToLower(text), separates)
}

// text is a sequence of stems with a space on both sides of each, so that one text contains another
// only as whole words.
type text string

func textOf(plain string) text {
	words := wordsOf(plain)
	for i, word := range words {
		words[i] = stem(word)
	}
	// Logging in has nothing to do with logs, nor backing up with going back, so each becomes one word.
	joined := strings.ReplaceAll(" "+strings.Join(words, " ")+" ", " log in ", " login ")
	return text(strings.ReplaceAll(joined, " back up ", " backup "))
}

func textsOf(plain []string) (texts []text) {
	for _, one := range plain {
		texts = append(texts, textOf(one))
	}
	return texts
}

// ending replaces a suffix, if at least the given number of letters precede it.
type ending struct {
	suffix, replacement string
	after               int
}

// endings has the steps of [stem], each of which applies its first matching rule. They remove a
// plural, then a tense, then the ending of a noun or an adverb, and then unify the spellings.
var endings = [][]ending{
	{{"ies", "y", 2}, {"ss", "ss", 0}, {"us", "us", 0}, {"s", "", 3}},
	{{"ied", "y", 2}, {"eed", "eed", 0}, {"ed", "", 3}, {"ing", "", 3}, {"ly", "", 5}},
	{
		{"enticate", "entication", 4}, {"entication", "entication", 4}, {"enticat", "entication", 4}, // not "authentic"
		{"ification", "ify", 3}, {"ation", "", 5}, {"ion", "", 5}, {"ment", "", 6}, {"ate", "", 5}, {"at", "", 5},
		{"able", "", 4}, {"ize", "is", 3}, {"iz", "is", 3},
	},
	{{"e", "", 3}},
	{{"ur", "", 4}, {"is", "", 6}, {"iz", "", 6}},
}

// stem removes the English endings of a word in lower case, so that "erase", "erased" and "erasure"
// find each other. The result need not be a word.
func stem(word string) string {
	for _, step := range endings {
		for _, e := range step {
			if rest, found := strings.CutSuffix(word, e.suffix); found && len(rest) >= e.after {
				word = rest + e.replacement
				break
			}
		}
	}
	// An ending can double the last letter, as in "stopped".
	if n := len(word); n > 3 && word[n-1] == word[n-2] && strings.ContainsAny(word[n-1:], "bdglmnprt") {
		return word[:n-1]
	}
	return word
}
