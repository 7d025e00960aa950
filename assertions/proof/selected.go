package proof

import (
	"encoding/hex"
	"slices"

	"mirnode/client"
	"mirnode/internal/format/vindex"
)

// assertionItems returns the entries of a log that may be assertions which the question is about.
// Under a filter, a log's selections rule out the strangers' entries that the proof does not show.
func (c *comparison) assertionItems(log *indexedLog, hash string) []client.IndexItem {
	if c.options.Filter == (client.Filter{}) {
		return c.items(log, vindex.Artifact, hash)
	}
	residents := c.residentsOf(log.domain)
	if len(residents) == 0 {
		return nil // only a home's log has an issuer's assertions
	}
	key := log.keys[vindex.KeyOf(vindex.Artifact, hash)]
	items, size := c.selectedItems(log, hash, residents)
	if size == 0 || len(key.Items) == 0 || key.Earlier != nil && key.Items[0].Index > size {
		return c.items(log, vindex.Artifact, hash)
	}
	log.Selected, log.CheckedBy = true, nil
	for _, item := range key.Items {
		ruledOut := item.Index < size && c.records[item.Record].Body == ""
		selected := slices.ContainsFunc(items, func(other client.IndexItem) bool { return other.Record == item.Record })
		if !ruledOut && !selected {
			items = append(items, item)
		}
	}
	return items
}

// selectedItems returns the issuers' entries according to the log's selections, and the number of
// entries that those cover. The number is zero unless each issuer has a valid selection.
func (c *comparison) selectedItems(
	log *indexedLog, hash string, issuers []string,
) (items []client.IndexItem, size uint64) {
	if len(log.selections) == 0 {
		return nil, 0
	}
	keys, _ := c.options.Keys(log.domain) // without them, no selection is valid
	valid := map[string]vindex.Selection{}
	for _, text := range log.selections {
		s, signer, err := vindex.ReadSelection([]byte(text))
		if err == nil && s.Origin == log.Origin && s.Artifact == hash && signedNote(s.Note, signer, keys) {
			valid[s.Issuer] = s
		}
	}
	size = log.Size
	for _, id := range issuers {
		size = min(size, valid[id].Size)
		for _, item := range valid[id].Items {
			if item.Index < log.Size {
				items = append(items,
					client.IndexItem{Index: item.Index, Kind: item.Kind, Record: hex.EncodeToString(item.Record[:])})
			}
		}
	}
	return items, size
}
