package mirror

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
	"mirnode/store"
)

// A missing issuer record may have revoked a key, but only a key of its own issuer. An entry does not
// say whose record it is. The log's index does, because a node keeps the keys even of the records that
// it withholds. So a mirror asks for those keys, and the records of other issuers need not wait.
//
// A false answer can make a record wait, but never gets one refused: see checkIssuer. It can also let in
// what the home logged after it had revoked the key, but such a home could as well not log the revocation.

const (
	// ownersAtOnce is how many entries one request asks about, and maxOwnersBytes bounds its answer.
	ownersAtOnce, maxOwnersBytes = 256, 128 << 10
	// ownersPause is how long a log's peers are not asked again after they left an entry unexplained.
	ownersPause = 5 * time.Second
)

// missingIssuers has the first missing issuer records in the logs of one home.
type missingIssuers struct {
	ofIssuer map[vindex.Key]store.LogPosition
	unknown  *store.LogPosition // the first that may belong to any issuer; nil if there is none
	first    *store.LogPosition // of all; nil if none is missing
}

// missingIssuerBlocker returns what a record of an issuer has to wait for because an issuer record
// before it is missing, or "".
func (h *homeRecords) missingIssuerBlocker(ctx context.Context, at store.LogPosition, id string) (string, error) {
	if h.missingIssuers == nil {
		if err := h.readMissingIssuers(ctx); err != nil {
			return "", err
		}
	}
	if h.missingIssuers.first == nil {
		return "", nil
	}
	if own, found := h.missingIssuers.ofIssuer[vindex.KeyOf(vindex.Issuer, id)]; found && inLogOrder(own, at) < 0 {
		return issuerBlocker(id), nil
	}
	if unknown := h.missingIssuers.unknown; unknown != nil && inLogOrder(*unknown, at) < 0 {
		return homeBlocker(h.home), nil
	}
	return "", nil
}

// lacksIssuerRecord reports whether the record of any issuer is missing before a record.
func (h *homeRecords) lacksIssuerRecord(p *pendingRecord) bool {
	at, here := p.positionIn(h.home)
	return here && h.missingIssuers != nil && h.missingIssuers.first != nil &&
		inLogOrder(*h.missingIssuers.first, at) < 0
}

func (h *homeRecords) readMissingIssuers(ctx context.Context) error {
	all, err := h.m.store.MissingOf(ctx, h.home, protocol.KindIssuer, store.MaxMissing)
	if err != nil {
		return storeFailure("reading what is missing", err)
	}
	all = slices.DeleteFunc(all, func(p store.LogPosition) bool { return h.verified[positionName{p.Origin, p.Index}] })
	all = slices.DeleteFunc(append(all, h.lacked[protocol.KindIssuer]...), func(p store.LogPosition) bool {
		return domainOf(p.Origin) != h.home
	})
	slices.SortFunc(all, inLogOrder)
	h.m.findOwners(ctx, all)
	found := &missingIssuers{ofIssuer: make(map[vindex.Key]store.LogPosition)}
	for i, p := range slices.Backward(all) {
		found.first = &all[i]
		if key, known := h.m.owners.Get(positionName{p.Origin, p.Index}); known {
			found.ofIssuer[key] = p
		} else {
			found.unknown = &all[i]
		}
	}
	h.missingIssuers = found
	return nil
}

// findOwners asks whose records are missing at some positions, unless that is known already.
func (m *Mirror) findOwners(ctx context.Context, positions []store.LogPosition) {
	unknown := make(map[string][]uint64) // by origin
	for _, p := range positions {
		if !m.owners.Contains(positionName{p.Origin, p.Index}) {
			unknown[p.Origin] = append(unknown[p.Origin], p.Index)
		}
	}
	for name, indexes := range unknown {
		origin, err := protocol.ParseOrigin(name)
		held, _ := m.store.LogStatus(name)
		// The peers of a frozen log may have other entries at these positions.
		if err != nil || held.Frozen || m.unexplained.is(name, m.now()) {
			continue
		}
		bounded, cancel := context.WithTimeout(ctx, m.limits.CallTimeout/sourcePatience)
		for some := range slices.Chunk(indexes, ownersAtOnce) {
			if !m.askOwners(bounded, origin, some) {
				m.unexplained.note(name, m.now().Add(ownersPause))
				break
			}
		}
		cancel()
	}
}

// askOwners asks the log's own node and then named peers, and reports whether all entries are explained.
func (m *Mirror) askOwners(ctx context.Context, origin protocol.Origin, indexes []uint64) bool {
	name := origin.String()
	home, _ := m.registry.Peer(origin.Domain)
	for _, p := range m.sources(home, origin) {
		if !p.Configured && p.Domain != origin.Domain {
			continue
		}
		texts := make([]string, len(indexes))
		for i, index := range indexes {
			texts[i] = strconv.FormatUint(index, 10)
		}
		path := "/log/index/keys?log=" + url.QueryEscape(name) + "&entries=" + strings.Join(texts, ",")
		var answer client.IndexedEntries
		if data, err := m.get(ctx, p, path, maxOwnersBytes); err != nil || json.Unmarshal(data, &answer) != nil {
			continue
		}
		for _, e := range answer.Entries {
			at := slices.Index(indexes, e.Index)
			if at < 0 || len(e.Keys) != 1 {
				continue
			}
			if key, err := hex.DecodeString(e.Keys[0]); err == nil && len(key) == len(vindex.Key{}) {
				m.owners.Add(positionName{name, e.Index}, vindex.Key(key))
				indexes = slices.Delete(indexes, at, at+1)
			}
		}
		if len(indexes) == 0 {
			return true
		}
	}
	return false
}
