package peer

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"mirnode/conformance/logread"
	"mirnode/conformance/reference/index"
	"mirnode/conformance/vectors"
)

const (
	indexPath     = "/log/index"
	indexKeysPath = "/log/index/keys"
)

// SignIndex has the peer sign and serve an index head of its log, with the present time. Until it
// is called, the peer has no index, as a node may. These values of how give a valid head:
//
//   - "correct" gives an ordinary head.
//   - "accused" also reports that head as a fault.
//   - "slightly-ahead" dates it three minutes ahead.
//   - "earlier-log" gives the head of the peer's first log, signed with its current key.
//   - "earlier-log-and-key" signs that head with the first log's own key.
//
// The faulty heads are "omits-last" (the index lacks the log's last entry), "stale" (the whole head
// ends before that entry), "other-log-root", "future" (by ten minutes), "wrong-signer" and
// "earlier-key" (the key of the peer's first log signs it).
func (p *Peer) SignIndex(how string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if strings.HasPrefix(how, "earlier-") && len(p.earlier) == 0 {
		return fmt.Errorf("the index head %q needs a peer with an earlier log", how)
	}
	origin, subject := p.Origin(), p.log
	if strings.HasPrefix(how, "earlier-log") {
		origin, subject = p.earlier[0].origin.String(), p.earlier[0].log
	}
	signer, key := p.Origin(), p.key
	indexed := subject.lines
	head := index.Head{
		Origin: origin, Size: subject.tree.Size(), LogRoot: subject.tree.Root(), Millis: p.now().UnixMilli(),
	}
	switch how {
	case "correct", "accused", "earlier-log":
	case "earlier-key", "earlier-log-and-key":
		signer, key = p.earlier[0].origin.String(), p.earlier[0].key
	case "slightly-ahead":
		head.Millis += 3 * time.Minute.Milliseconds()
	case "other-log-root":
		head.LogRoot[0]++
	case "future":
		head.Millis += 10 * time.Minute.Milliseconds()
	case "omits-last":
		indexed = indexed[:max(0, len(indexed)-1)]
	case "stale":
		indexed = indexed[:max(0, len(indexed)-1)]
		shorter, err := p.sign(&log{lines: indexed})
		if err != nil {
			return err
		}
		head.Size = shorter.tree.Size()
		head.LogRoot = shorter.tree.Root()
	case "wrong-signer":
		key = vectors.Key("stranger", p.domain)
	default:
		return fmt.Errorf("an index head must be correct, accused, omits-last, stale, other-log-root, future, "+
			"slightly-ahead, wrong-signer, earlier-key, earlier-log or earlier-log-and-key, not %q", how)
	}
	x := index.Index{}
	for i := range indexed {
		x.Add(subject.filed(i))
	}
	head.Root = x.Root()
	var err error
	p.indexHead, err = signNote(signer, key, head.Text())
	if p.indexFault = nil; how == "accused" {
		p.indexFault = p.indexHead
	}
	return err
}

// IndexHead returns the head that SignIndex signed last, or nil.
func (p *Peer) IndexHead() []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.indexHead
}

// filed returns an entry as an item of the index, with its keys.
func (l *log) filed(position int) (index.Item, []index.Hash) {
	entry, _ := logread.ParseEntry(l.lines[position]) // a malformed one has no kind, and so no keys
	item := index.Item{Index: uint64(position), Kind: entry.Kind, Record: entry.Record}
	return item, index.Keys(entry.Kind, l.bodies[entry.Record].Body)
}

// serveIndex answers the routes of the index.
func (p *Peer) serveIndex(w http.ResponseWriter, r *http.Request, shown *log) {
	p.mu.Lock()
	head, fault := p.indexHead, p.indexFault
	p.mu.Unlock()
	if head == nil {
		http.NotFound(w, r)
		return
	}
	type object = map[string]any
	if r.URL.Path == indexPath {
		origin := strings.Split(string(head), "\n")[1]
		ofLog := object{"origin": origin, "head": string(head)}
		if fault != nil {
			ofLog["fault"] = string(fault)
		}
		_ = json.NewEncoder(w).Encode(object{"heads": []object{ofLog}})
		return
	}
	entries := []object{}
	for text := range strings.SplitSeq(r.URL.Query().Get("entries"), ",") {
		position, err := strconv.Atoi(text)
		if err != nil || position < 0 || position >= len(shown.lines) {
			continue
		}
		_, keys := shown.filed(position)
		encoded := []string{}
		for _, key := range keys {
			encoded = append(encoded, hex.EncodeToString(key[:]))
		}
		entries = append(entries, object{"index": position, "keys": encoded})
	}
	_ = json.NewEncoder(w).Encode(object{"entries": entries})
}
