package evidence

import (
	"slices"

	"mirnode/internal/format/vindex"
)

// AssertionsBy returns the entries about a file that may be one issuer's assertions. If the log has
// signed a selection, that rules out the strangers' entries which the proof does not show.
func (l *Log) AssertionsBy(id, hash string, gaps *Gaps) (entries []Entry) {
	if !l.Verified() {
		return nil
	}
	selection, list := l.selection(id, hash), l.head.lists[vindex.KeyOf(vindex.Artifact, hash)]
	if selection.Size == 0 || len(list.Items) == 0 || list.Earlier != nil && list.Items[0].Index > selection.Size {
		return l.List(vindex.Artifact, hash, gaps)
	}
	l.Selected = true
	for _, item := range selection.Items {
		if item.Index < l.Size {
			entries = append(entries, Entry{Log: l, Index: item.Index, Kind: item.Kind, hash: hexOf(item.Record)})
		}
	}
	for _, item := range list.Items {
		entry := l.entry(item)
		ruledOut := item.Index < selection.Size && entry.Record() == nil
		if !ruledOut && !slices.Contains(entries, entry) {
			entries = append(entries, entry)
		}
	}
	return entries
}

// selection returns the log's signed list of an issuer's assertions about a file, or the zero value.
func (l *Log) selection(id, hash string) vindex.Selection {
	for _, text := range l.store.given[l.Origin].Selections {
		s, signer, err := vindex.ReadSelection([]byte(text))
		if err != nil || s.Origin != l.Origin || s.Artifact != hash || s.Issuer != id {
			continue
		}
		if keys, _, err := l.store.keysOf(l.Node); err == nil && signedNote(s.Note, signer, keys) {
			return s
		}
	}
	return vindex.Selection{}
}
