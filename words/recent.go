package words

import "slices"

// joinRecent says once that several of the leading domains are new, in place of the first such caution.
func (r *Reading) joinRecent() {
	lists := []*[]Sentence{&r.Cautions}
	for i := range r.Additions {
		lists = append(lists, &r.Additions[i].Cautions)
	}
	var domains []Part
	var first *[]Sentence
	for _, list := range lists {
		at := slices.IndexFunc(*list, isRecentCaution)
		if at < 0 {
			continue
		}
		if domain := (*list)[at][0]; !slices.Contains(domains, domain) {
			domains = append(domains, domain)
		}
		if first == nil {
			first = list
		} else {
			*list = slices.Delete(slices.Clone(*list), at, at+1)
		}
	}
	if len(domains) < 2 {
		return
	}
	last := len(domains) - 1
	named := Sentence{domains[0]}
	for _, domain := range domains[1:last] {
		named = append(named, Part{Text: ", "}, domain)
	}
	*first = slices.Clone(*first) // the list of statements has the same cautions
	(*first)[slices.IndexFunc(*first, isRecentCaution)] = say("caution.recent.several", named, domains[last])
}

func isRecentCaution(s Sentence) bool { return slices.Equal(s, say("caution.recent.short", s[0])) }
