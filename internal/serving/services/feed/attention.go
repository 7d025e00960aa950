package feed

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/store/kv"
)

// This file answers what needs an issuer's attention. Every kind of item has its own bound, so a flood
// of one kind hides nothing of another, and the work does not depend on the number of assertions.

const (
	// maxOfKind bounds the items of one kind in an answer, except conflicts and new keys. An issuer
	// has few keys, and callers leave out the approved ones, which must not hide the others.
	maxOfKind = 5
	// maxCounted bounds the files that are counted for one challenger, and maxExamples those that
	// are named.
	maxCounted, maxExamples = 100, 3
	// failuresToShow is how often in a row a webhook has to fail before it needs attention.
	failuresToShow = 3
	// maxDismissed bounds the conflicts that one transaction dismisses.
	maxDismissed = 5_000

	conflictPrefix = "conflict-" // of an item's ID, followed by the challenger in hex
)

var (
	// maxCompared bounds the challengers of each class that are read, and maxListed those in an answer.
	maxCompared = [...]int{withDomain: 1_000, withoutDomain: 100}
	maxListed   = [...]int{withDomain: 20, withoutDomain: 3}
)

// notice is an item that stays until it is dismissed or its cause ends.
type notice struct {
	client.AttentionItem
	Dismissed bool `json:"dismissed,omitzero"`
}

// raise adds an item, or replaces the one with its ID.
func (c *change) raise(issuer string, item client.AttentionItem) {
	if c.watch(issuer).Sequence > 0 {
		item.Since = c.now
		c.set(noticesBucket, []byte(issuer+item.ID), encodeValue(notice{AttentionItem: item}))
	}
}

// withdraw removes an item, if there is one with the ID.
func (c *change) withdraw(issuer, id string) {
	if c.watch(issuer).Sequence > 0 {
		c.set(noticesBucket, []byte(issuer+id), nil)
	}
}

// raiseOnce is raise, unless there is an item with that ID already, even a dismissed one.
func (c *change) raiseOnce(issuer string, item client.AttentionItem) error {
	return c.f.db.View(func(tx kv.Tx) error {
		if tx.Bucket(noticesBucket).Get([]byte(issuer+item.ID)) == nil {
			c.raise(issuer, item)
		}
		return nil
	})
}

// Attention returns what needs an issuer's attention, as far as the feed knows. Items of one kind are
// next to each other. The errors are those of the file.
func (f *Feed) Attention(issuer string) (client.Attention, error) {
	f.showing.RLock()
	answer := client.Attention{Items: []client.AttentionItem{}, AsOf: strconv.FormatUint(f.read, 10)}
	f.showing.RUnlock()

	items, err := f.failingWebhooks(issuer)
	if err != nil {
		return answer, err
	}
	for _, key := range f.Keys(issuer).Keys {
		if !key.Known && !key.Reported {
			items = append(items, client.AttentionItem{
				Kind: client.AttentionUnknownKey, Since: key.Seen, Domain: key.Domain, Fingerprint: key.Fingerprint,
			})
		}
	}
	err = f.db.View(func(tx kv.Tx) error {
		err := eachUnder(tx.Bucket(noticesBucket), []byte(issuer), nil, func(_ []byte, n *notice) bool {
			if !n.Dismissed {
				items = append(items, n.AttentionItem)
			}
			return true
		})
		if err != nil {
			return err
		}
		answer.Items, answer.More = oldestOfEachKind(items)
		for _, class := range []byte{withDomain, withoutDomain} {
			conflicts, more, err := openConflicts(tx.Bucket(openBucket), issuer, class)
			if err != nil {
				return err
			}
			answer.Items, answer.More = append(answer.Items, conflicts...), answer.More || more
		}
		return nil
	})
	return answer, err
}

func (f *Feed) failingWebhooks(issuer string) (items []client.AttentionItem, _ error) {
	hooks, err := f.hooksOf(issuer)
	for i := range hooks {
		if h := &hooks[i]; h.Failures >= failuresToShow || !h.Disabled.IsZero() {
			items = append(items, client.AttentionItem{
				Kind: client.AttentionWebhook, Since: h.FailingSince, Webhook: h.ID, Error: h.LastError,
			})
		}
	}
	return items, err
}

// WebhookCounts has the numbers of all issuers' webhooks, by their state.
type WebhookCounts struct {
	Working  int
	Failing  int // the last three deliveries have failed, and the feed keeps trying
	Disabled int
}

// CountWebhooks reads all webhooks, and counts them. The errors are those of the file.
func (f *Feed) CountWebhooks() (counts WebhookCounts, _ error) {
	hooks, err := f.hooksOf("")
	for i := range hooks {
		switch h := &hooks[i]; {
		case !h.Disabled.IsZero():
			counts.Disabled++
		case h.Failures >= failuresToShow:
			counts.Failing++
		default:
			counts.Working++
		}
	}
	return counts, err
}

// oldestOfEachKind keeps the oldest items, because a flood that comes later cannot displace those.
func oldestOfEachKind(all []client.AttentionItem) (kept []client.AttentionItem, more bool) {
	slices.SortStableFunc(all, func(a, b client.AttentionItem) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), a.Since.Compare(b.Since))
	})
	kept = []client.AttentionItem{}
	counts := map[string]int{}
	for _, item := range all {
		if counts[item.Kind]++; counts[item.Kind] <= maxOfKind || item.Kind == client.AttentionNewKey {
			kept = append(kept, item)
		}
	}
	return kept, len(kept) < len(all)
}

// eachUnder decodes the values whose keys have a prefix, from prefix+from on, until visit returns
// false. visit gets the rest of the key, which is valid until it returns.
func eachUnder[T any](b kv.Bucket, prefix, from []byte, visit func(rest []byte, value *T) bool) error {
	c := b.Cursor()
	for key, stored := c.Seek(slices.Concat(prefix, from)); bytes.HasPrefix(key, prefix); key, stored = c.Next() {
		value := new(T)
		if err := json.Unmarshal(stored, value); err != nil {
			return err
		}
		if !visit(key[len(prefix):], value) {
			break
		}
	}
	return nil
}

// openConflicts returns an item for each of the first challengers of a class. It reads one conflict
// of each challenger to rank them, and skips the others.
func openConflicts(b kv.Bucket, issuer string, class byte) (items []client.AttentionItem, more bool, _ error) {
	var firsts []conflict
	prefix, pastFiles := append([]byte(issuer), class), bytes.Repeat([]byte{0xff}, 33)
	c := b.Cursor()
	key, stored := c.Seek(prefix)
	for bytes.HasPrefix(key, prefix) && len(firsts) < maxCompared[class] {
		var first conflict
		if err := json.Unmarshal(stored, &first); err != nil {
			return nil, false, err
		}
		firsts = append(firsts, first)
		key, stored = c.Seek(slices.Concat(key[:len(issuer)+challengerBytes], pastFiles))
	}
	slices.SortFunc(firsts, func(a, b conflict) int {
		return cmp.Or(a.DomainSince.Compare(b.DomainSince), cmp.Compare(a.Seq, b.Seq))
	})
	for i := range firsts[:min(len(firsts), maxListed[class])] {
		item, err := summarise(b, issuer, &firsts[i])
		if err != nil {
			return nil, false, err
		}
		items = append(items, item)
	}
	return items, len(firsts) > len(items), nil
}

// summarise returns the item for the challenger behind a conflict.
func summarise(b kv.Bucket, issuer string, first *conflict) (client.AttentionItem, error) {
	by := first.challenger()
	item := client.AttentionItem{
		Kind: client.AttentionConflict, ID: conflictPrefix + hex.EncodeToString(by[:]), Since: first.SeenAt,
		Domain: first.Domain, Issuer: first.Issuer,
	}
	err := eachUnder(b, append([]byte(issuer), by[:]...), nil, func(_ []byte, c *conflict) bool {
		if item.MoreFiles = item.Files == maxCounted; item.MoreFiles {
			return false
		}
		if item.Files++; item.Files <= maxExamples {
			item.Conflicts = append(item.Conflicts, c.Conflict)
		}
		if c.SeenAt.Before(item.Since) {
			item.Since = c.SeenAt
		}
		if c.Domain != first.Domain {
			item.Domain, item.Subdomains = lookalike.Zone(first.Domain), true
		}
		return true
	})
	return item, err
}

// challengerOf reads the ID of an item about conflicts. It returns nil for any other text.
func challengerOf(id string) []byte {
	text, isConflict := strings.CutPrefix(id, conflictPrefix)
	if by, err := hex.DecodeString(text); isConflict && err == nil && len(by) == challengerBytes {
		return by
	}
	return nil
}

// Dismiss marks an item as seen. Of an item about conflicts, it dismisses those that an answer with
// this AsOf had. An item that is gone is no error. The errors are a refusal and those of the file.
func (f *Feed) Dismiss(issuer, id, asOf string) error {
	until, err := strconv.ParseUint(asOf, 10, 64)
	if err != nil {
		return refuse("copy asOf from the answer that listed the item", "asOf is not a number")
	}
	if by := challengerOf(id); by != nil {
		return f.dismissConflicts(append([]byte(issuer), by...), until)
	}
	return f.change(func(c *change) error {
		return f.db.View(func(tx kv.Tx) error {
			var n notice
			stored := tx.Bucket(noticesBucket).Get([]byte(issuer + id))
			if stored == nil {
				return nil
			}
			err := json.Unmarshal(stored, &n)
			n.Dismissed = true
			if id == client.AttentionLostEvents {
				c.edit(issuer).EventsLost = false
			}
			c.set(noticesBucket, []byte(issuer+id), encodeValue(n))
			return err
		})
	})
}

func (f *Feed) dismissConflicts(prefix []byte, until uint64) (err error) {
	for from := []byte{}; from != nil && err == nil; {
		err = f.change(func(c *change) error {
			return f.db.View(func(tx kv.Tx) error {
				start := from
				from = nil
				return eachUnder(tx.Bucket(openBucket), prefix, start, func(file []byte, open *conflict) bool {
					if len(c.values) == maxDismissed {
						from = bytes.Clone(file)
					} else if open.Seq <= until {
						c.set(openBucket, slices.Concat(prefix, file), nil)
					}
					return from == nil
				})
			})
		})
	}
	return err
}

// Conflicts returns an issuer's conflicts about up to limit files, in the order of the files' hashes.
// item is "" for all conflicts, including dismissed ones, or else the ID of an item. The errors are a
// refusal and those of the file.
func (f *Feed) Conflicts(issuer, item, cursor string, limit int) (client.ConflictPage, error) {
	page := client.ConflictPage{Conflicts: []client.Conflict{}}
	from, err := hex.DecodeString(cursor)
	if err != nil || cursor != "" && len(from) != 32 {
		return page, refuse("send the nextCursor of the previous page", "the cursor does not belong to this list")
	}
	by := challengerOf(item)
	if by == nil && item != "" {
		return page, refuse("send the ID of an item whose kind is conflict", "the item is not about conflicts")
	}
	add := func(file []byte, conflicts ...conflict) bool {
		if limit--; limit < 0 {
			page.NextCursor = hex.EncodeToString(file)
			return false
		}
		for i := range conflicts {
			page.Conflicts = append(page.Conflicts, conflicts[i].Conflict)
		}
		return true
	}
	err = f.db.View(func(tx kv.Tx) error {
		if by != nil {
			return eachUnder(tx.Bucket(openBucket), append([]byte(issuer), by...), from,
				func(file []byte, c *conflict) bool { return add(file, *c) })
		}
		return eachUnder(tx.Bucket(conflictsBucket), []byte(issuer), from,
			func(file []byte, all *[]conflict) bool { return add(file, *all...) })
	})
	return page, err
}

// ConflictsAbout returns an issuer's conflicts about some files, whose hashes are in lower-case hex,
// including dismissed ones. The errors are those of the file.
func (f *Feed) ConflictsAbout(issuer string, files ...string) (found []client.Conflict, _ error) {
	err := f.db.View(func(tx kv.Tx) error {
		for _, file := range slices.Compact(slices.Sorted(slices.Values(files))) {
			hash, _ := hex.DecodeString(file) // nothing is stored under any other text
			var all []conflict
			if stored := tx.Bucket(conflictsBucket).Get(append([]byte(issuer), hash...)); stored != nil {
				if err := json.Unmarshal(stored, &all); err != nil {
					return err
				}
			}
			for i := range all {
				found = append(found, all[i].Conflict)
			}
		}
		return nil
	})
	return found, err
}
