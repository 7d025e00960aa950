package website

import "slices"

// ShareCredits gives each file of one article the credits of all sizes of its picture, because a feed
// credits only one size. The list may have an address more than once.
func ShareCredits(media []Media) {
	byAddress, byPicture := map[string][]string{}, map[string][]string{}
	for _, m := range media {
		byAddress[m.URL] = firstCredits(byAddress[m.URL], m.Credits)
	}
	sizes := slices.DeleteFunc(slices.Clone(media), func(m Media) bool { return m.Picture == "" })
	for _, m := range sizes {
		byPicture[m.Picture] = firstCredits(byPicture[m.Picture], byAddress[m.URL])
	}
	for _, m := range sizes {
		byAddress[m.URL] = firstCredits(byAddress[m.URL], byPicture[m.Picture])
	}
	for i := range media {
		media[i].Credits = byAddress[media[i].URL]
	}
}

// firstCredits returns the known credits, or the others if none are known.
func firstCredits(known, others []string) []string {
	if len(known) > 0 {
		return known
	}
	return others
}
