package lookalike

import (
	"cmp"
	"hash/maphash"
	"slices"
	"sort"
	"time"
)

// minTypoLabel is the length from which labels that are one typing error apart look alike. Most
// shorter labels are that close to some unrelated one.
const minTypoLabel = 5

// maxOfDomain bounds the holders of one registrable domain that one key yields. Subdomains are
// free, so the work of a search must not grow with their number.
const maxOfDomain = 20

// Holder is somebody who has a domain and uses a name.
type Holder struct {
	ID     string
	Domain string // in lower case, with punycode
	Name   string
	Since  time.Time // since when it has had the domain
}

// Match is a holder that could be taken for the one that was searched for.
type Match struct {
	Holder
	Zone          string // see [Zone]
	SameName      bool   // the names look the same, or one of them contains the other
	PartOfName    bool   // only the latter
	SimilarDomain bool
}

// Index has holders by their names and domains. The zero value is empty and ready to use. It is not
// safe for concurrent use.
type Index struct {
	byID map[string]*entry
	// byKey has the entries by the hashes of their keys. Each list is sorted by registrable domain, and then
	// has the earliest first. A holder has dozens of keys, so their texts would take most of the memory.
	byKey map[uint64][]*entry
}

// entry is a holder with the forms in which it is compared.
type entry struct {
	Holder
	registrable, zone  string
	name, label, whole string // skeletons
	letters            []rune // of label
	// nameRuns and domainRuns are the sorted skeletons of the runs of words in the name and the domain.
	nameRuns, domainRuns []string
	phrase               bool   // the name has at least two words besides its article
	brand                bool   // the name is one word, which is also the label of the domain
	firstWord            string // the skeleton of a phrase's first word after its article
}

// key is a skeleton, or one end of a label's skeleton of a certain length.
type key struct {
	kind   keyKind
	length int
	text   string
}

// seed is secret, so nobody can choose a name whose hash is that of another.
var seed = maphash.MakeSeed()

func (k key) hash() uint64 { return maphash.Comparable(seed, k) }

type keyKind uint8

const (
	byName keyKind = iota
	byLabel
	byWhole
	byPhrase
	byNameRun
	byBrand
	byFirstWord
	byDomainRun
	byHead
	byTail
)

func newEntry(h Holder) *entry {
	words := wordsOf(h.Name)
	e := &entry{Holder: h, name: nameSkeleton(h.Name), nameRuns: runs(words)}
	if len(words) > 0 && words[0] == "the" {
		words = words[1:]
	}
	if e.phrase = len(words) > 1; e.phrase {
		e.firstWord = withoutArticle(ligatures.Replace(words[0]))
	}
	if h.Domain != "" {
		e.registrable, e.zone = Registrable(h.Domain), Zone(h.Domain)
		e.label, e.whole = skeletons(e.registrable)
		e.letters, e.domainRuns = []rune(e.label), domainRuns(h.Domain)
		e.brand = !e.phrase && e.name == withoutArticle(e.label)
	}
	return e
}

// keys returns the keys under which the entry is kept.
func (e *entry) keys() []key {
	keys := []key{{kind: byName, text: e.name}, {kind: byLabel, text: e.label}, {kind: byWhole, text: e.whole}}
	if e.phrase {
		keys = append(keys, key{kind: byPhrase, text: e.name}, key{kind: byFirstWord, text: e.firstWord})
	}
	if e.brand {
		keys = append(keys, key{kind: byBrand, text: e.name})
	}
	return slices.Concat(keys, e.ends(len(e.letters)), keysOf(byNameRun, e.nameRuns), keysOf(byDomainRun, e.domainRuns))
}

// soughtKeys returns the keys under which the entries that look like this one are kept.
func (e *entry) soughtKeys() []key {
	keys := append(keysOf(byPhrase, e.nameRuns), key{kind: byName, text: e.name})
	if e.phrase {
		keys = append(keys, key{kind: byNameRun, text: e.name}, key{kind: byBrand, text: e.firstWord})
	}
	if e.brand {
		keys = append(keys, key{kind: byFirstWord, text: e.name})
	}
	if e.label == "" {
		return keys
	}
	keys = append(keys, key{kind: byLabel, text: e.label}, key{kind: byDomainRun, text: e.whole})
	for length := len(e.letters) - 1; length <= len(e.letters)+1; length++ {
		keys = append(keys, e.ends(length)...)
	}
	return append(keys, keysOf(byWhole, e.domainRuns)...)
}

func keysOf(kind keyKind, texts []string) []key {
	keys := make([]key, len(texts))
	for i, text := range texts {
		keys[i] = key{kind: kind, text: text}
	}
	return keys
}

// ends returns the keys for the head and the tail that the entry's label would share with a label
// of the given length. One character lies between the two, so a single typing error leaves at least
// one of them intact, even if it swaps two characters.
func (e *entry) ends(length int) []key {
	if min(length, len(e.letters)) < minTypoLabel {
		return nil
	}
	head := (length - 1) / 2
	tail := length - 1 - head
	return []key{
		{byHead, length, string(e.letters[:head])},
		{byTail, length, string(e.letters[len(e.letters)-tail:])},
	}
}

func compareHolders(a, b *Holder) int {
	return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.ID, b.ID))
}

func compareEntries(a, b *entry) int {
	if a.registrable != b.registrable {
		return cmp.Compare(a.registrable, b.registrable)
	}
	return compareHolders(&a.Holder, &b.Holder)
}

// Put adds a holder, or replaces the one with its ID. It reports whether the index has changed.
func (x *Index) Put(h Holder) bool {
	if old := x.byID[h.ID]; old != nil && old.Domain == h.Domain && old.Name == h.Name && old.Since.Equal(h.Since) {
		return false
	}
	x.Delete(h.ID)
	if x.byID == nil {
		x.byID, x.byKey = make(map[string]*entry), make(map[uint64][]*entry)
	}
	e := newEntry(h)
	x.byID[h.ID] = e
	for _, k := range e.keys() {
		hash := k.hash()
		at, _ := slices.BinarySearchFunc(x.byKey[hash], e, compareEntries)
		x.byKey[hash] = slices.Insert(x.byKey[hash], at, e)
	}
	return true
}

// Delete removes the holder with an ID, and reports whether there was one.
func (x *Index) Delete(id string) bool {
	e := x.byID[id]
	if e == nil {
		return false
	}
	delete(x.byID, id)
	for _, k := range e.keys() {
		hash := k.hash()
		at, _ := slices.BinarySearchFunc(x.byKey[hash], e, compareEntries)
		if x.byKey[hash] = slices.Delete(x.byKey[hash], at, at+1); len(x.byKey[hash]) == 0 {
			delete(x.byKey, hash)
		}
	}
	return true
}

// firstGroup returns the entries at the start of a list that have the same registrable domain.
func firstGroup(list []*entry) []*entry {
	differs := func(i int) bool { return list[i].registrable != list[0].registrable }
	if len(list) == 1 || differs(1) {
		return list[:1]
	}
	return list[:sort.Search(len(list), differs)]
}

// Find returns the holders of other registrable domains that have the same name or a similar
// domain, earliest first. Of a registrable domain with many holders it returns only the earliest
// few. The domain may be empty, and then only names are compared.
func (x *Index) Find(name, domain string) []Match {
	sought := newEntry(Holder{Name: name, Domain: domain})
	var matches []Match
	for _, k := range sought.soughtKeys() {
		for rest := x.byKey[k.hash()]; len(rest) > 0; {
			group := firstGroup(rest)
			rest = rest[len(group):]
			first := group[0]
			// Most labels that share only one end are unrelated, so their groups are passed over at once.
			if first.registrable == sought.registrable || k.kind >= byHead && !sought.resembles(first) {
				continue
			}
			for _, e := range group[:min(len(group), maxOfDomain)] {
				part := e.name != sought.name && (e.containsName(sought) || sought.containsName(e))
				matches = append(matches, Match{
					Holder: e.Holder, Zone: e.zone, SameName: part || e.name == sought.name, PartOfName: part,
					SimilarDomain: sought.resembles(e),
				})
			}
		}
	}
	slices.SortFunc(matches, func(a, b Match) int { return compareHolders(&a.Holder, &b.Holder) })
	return slices.CompactFunc(matches, func(a, b Match) bool { return a.ID == b.ID })
}

// containsName reports whether some words of the entry's name spell out that of another.
func (e *entry) containsName(other *entry) bool {
	return other.phrase && slices.Contains(e.nameRuns, other.name) || other.brand && e.firstWord == other.name
}

// resembles reports whether the domains of two entries look alike.
func (e *entry) resembles(other *entry) bool {
	switch {
	case e.label == "" || other.label == "":
		return false
	case e.label == other.label:
		return true
	case slices.Contains(e.domainRuns, other.whole) || slices.Contains(other.domainRuns, e.whole):
		return true
	}
	return min(len(e.letters), len(other.letters)) >= minTypoLabel && oneTypoApart(e.letters, other.letters)
}

// SameName reports whether two whole names look the same.
func SameName(a, b string) bool { return a == b || nameSkeleton(a) == nameSkeleton(b) }
