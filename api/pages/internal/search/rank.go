package search

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

// These are BM25's k1 and b, and how many mentions a term is worth outside a passage's paragraphs.
const (
	saturation   = 1.5
	lengthEffect = 0.6

	headingMentions  = 3
	titleMentions    = 2
	phrasingMentions = 4
	maxAliasMentions = 2
)

// A passage gains these shares of the weight of the terms that one of its texts has together.
const (
	sentenceBonus = 0.5
	headingBonus  = 0.6
	phrasingBonus = 1
	symptomBonus  = 1.3
)

// These factors apply to a passage's whole score.
const (
	openingFactor    = 1.15 // the beginning of a page says what the page is for
	backgroundFactor = 0.6
	samePageFactor   = 0.85 // for each better result of the same page, so that one page does not hide the others
)

// match is a passage with the terms that it has.
type match struct {
	*entry
	terms []weighted
	asked int // how many terms the query has
	score float64
}

// weighted is a term with its weight, which is higher for a term that few passages have.
type weighted struct {
	term
	weight float64
}

// rank returns the passages that have any of the terms, with the best first.
func (x *Index) rank(terms []term) []*match {
	all := make([]match, len(x.entries))
	known := 0 // terms that some passage has, without quotations, which repeat other terms
	for _, t := range terms {
		having := x.passagesWith(t)
		if len(having) > 0 && !t.isQuotation() {
			known++
		}
		weight := x.weigh(t, len(having))
		for i, phrases := range having {
			all[i].terms = append(all[i].terms, weighted{phrases, weight})
		}
	}
	var matches []*match
	for i := range all {
		if m := &all[i]; m.terms != nil {
			m.entry = &x.entries[i]
			m.asked = known
			m.score = x.score(m)
			matches = append(matches, m)
		}
	}
	bestFirst := func(a, b *match) int { return cmp.Compare(b.score, a.score) }
	slices.SortStableFunc(matches, bestFirst)
	better := map[string]float64{}
	for _, m := range matches {
		m.score *= math.Pow(samePageFactor, better[m.Page])
		better[m.Page]++
	}
	slices.SortStableFunc(matches, bestFirst)
	return matches
}

// weigh returns the weight of a term that the given number of passages have. A quotation gets BM25's
// full weight. Other terms get its root, because the rarest word of a question is often incidental.
func (x *Index) weigh(t term, passages int) float64 {
	rarity := math.Log(1 + (float64(len(x.entries)-passages)+0.5)/(float64(passages)+0.5))
	if t.isQuotation() {
		return rarity
	}
	return math.Sqrt(rarity)
}

// passagesWith returns the positions of the passages that have a term, each with the phrases that it has.
func (x *Index) passagesWith(t term) map[int]term {
	having := map[int]term{}
	for _, p := range t {
		stems := strings.Fields(p.stems)
		for _, i := range x.having[stems[0]] {
			if len(stems) == 1 || x.mentions(&x.entries[i], term{p}) > 0 {
				having[i] = append(having[i], p)
			}
		}
	}
	return having
}

// score says how well a passage answers the query.
func (x *Index) score(m *match) (score float64) {
	for _, t := range m.terms {
		mentions := x.mentions(m.entry, t.term)
		score += t.weight * mentions / (mentions + saturation)
	}
	score += sentenceBonus*m.bestSentence() + m.labelBonus()
	if m.Heading == "" {
		score *= openingFactor
	}
	if m.Background {
		score *= backgroundFactor
	}
	return score
}

// mentions says how often a passage has a term, relative to the passage's length.
func (x *Index) mentions(e *entry, t term) float64 {
	length := float64(e.words*len(x.entries)) / float64(max(x.words, 1))
	return t.count(e.paragraphs...)/(1-lengthEffect+lengthEffect*length) +
		headingMentions*t.best(e.heading) +
		titleMentions*t.best(e.page) +
		phrasingMentions*min(t.count(e.phrasings...), 1) +
		min(t.count(e.aliases...), maxAliasMentions)
}

// bestParagraph returns the position of the first paragraph whose terms weigh the most.
func (m *match) bestParagraph() (position int) {
	most := 0.0
	for i, paragraph := range m.paragraphs {
		if weight, _ := m.termsIn(paragraph); weight > most {
			position, most = i, weight
		}
	}
	return position
}

// bestSentence returns the highest likeness of a sentence that has several terms.
func (m *match) bestSentence() (likeness float64) {
	for _, sentence := range m.sentences {
		if _, count := m.termsIn(sentence); count > 1 {
			likeness = max(likeness, m.likeness(sentence))
		}
	}
	return likeness
}

// labelBonus rewards the heading, the phrasing or the symptom that is most like the query.
func (m *match) labelBonus() float64 {
	bonus := headingBonus * m.likeness(m.heading)
	for _, phrasing := range m.phrasings {
		bonus = max(bonus, phrasingBonus*m.likeness(phrasing))
	}
	// A single word, such as "key", names a topic rather than a problem, unless it is a number such as 503.
	isNumber := m.asked == 1 && strings.Trim(m.terms[0].term[0].stems, " 0123456789") == ""
	for _, symptom := range m.symptoms {
		if weight, count := m.termsIn(symptom); count > 1 || isNumber {
			bonus = max(bonus, symptomBonus*weight*share(count, m.asked))
		}
	}
	return bonus
}

// likeness returns the weight of the terms in a short text. It is reduced if the text has other words
// too, or lacks some of the query's terms.
func (m *match) likeness(in text) float64 {
	weight, count := m.termsIn(in)
	if count == 0 {
		return 0
	}
	words := slices.DeleteFunc(strings.Fields(string(in)), isFillerStem)
	return weight * math.Sqrt(share(count, len(words))*share(count, m.asked))
}

// share returns part/whole, but at most 1.
func share(part, whole int) float64 { return float64(part) / float64(max(part, whole)) }

// termsIn returns the total weight and the number of the terms in a text.
func (m *match) termsIn(in text) (weight float64, count int) {
	for _, t := range m.terms {
		if closeness := t.best(in); closeness > 0 {
			weight += t.weight * closeness
			count++
		}
	}
	return weight, count
}
