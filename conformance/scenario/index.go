package scenario

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"mirnode/conformance/logread"
	"mirnode/conformance/reference/index"
)

// indexedLog is one log in the answer of GET /log/index, or of a proved look-up.
type indexedLog struct {
	Origin   string           `json:"origin"`
	Head     string           `json:"head"`
	Checks   []string         `json:"checks"`
	Keys     []index.KeyProof `json:"keys"`
	Unproved string           `json:"unproved"`
}

// fetchedRecord is a line of POST /records/fetch.
type fetchedRecord struct {
	Record string  `json:"record"`
	Body   *string `json:"body"`
}

func findLog(logs []indexedLog, origin string) (indexedLog, error) {
	if at := slices.IndexFunc(logs, func(l indexedLog) bool { return l.Origin == origin }); at >= 0 {
		return logs[at], nil
	}
	return indexedLog{}, fmt.Errorf("the answer does not list the log %s", origin)
}

// getJSON decodes an answer, which must have the status 200.
func (p *play) getJSON(ctx context.Context, address string, into any) error {
	a, err := p.get(ctx, address)
	if err != nil {
		return err
	}
	if a.status != http.StatusOK || json.Unmarshal(a.body, into) != nil {
		return fmt.Errorf("%s answers with the status %d, or with unexpected JSON%s", address, a.status, a.lastOutput())
	}
	return nil
}

// readIndex verifies a log's index head, and recomputes its root and every index-root entry from
// the records. The answer has size, time (in Unix milliseconds), note and checked, which says
// whether the node has signed a check of that head.
func readIndex(ctx context.Context, p *play, args *logArgs) error {
	log, err := p.openLog(ctx, *args)
	if err != nil {
		return err
	}
	node, _ := p.node(args.Node) // openLog has found it
	var listed struct {
		Heads []indexedLog `json:"heads"`
	}
	if err := p.getJSON(ctx, node.URL+"/log/index?logs="+url.QueryEscape(log.Key().Origin), &listed); err != nil {
		return err
	}
	found, err := findLog(listed.Heads, log.Key().Origin)
	if err != nil {
		return err
	}
	head, err := index.ParseHead(found.Head, log.Key().String())
	if err != nil {
		return err
	}
	entries, err := log.Entries(ctx, 0, head.Size)
	if err != nil {
		return err
	}
	if logread.Tree(entries).Root() != head.LogRoot {
		return fmt.Errorf("the index head does not have the root of the log's first %d entries", head.Size)
	}
	if err := p.recomputeIndex(ctx, node, head, entries); err != nil {
		return err
	}
	key, err := p.nodeKey(ctx, node)
	if err != nil {
		return err
	}
	checked := slices.ContainsFunc(found.Checks, func(line string) bool { return head.Checked(line, key.String()) })
	p.answer, err = jsonAnswer(map[string]any{
		"size": head.Size, "time": head.Millis, "note": found.Head, "checked": checked,
	})
	return err
}

func (p *play) recomputeIndex(ctx context.Context, node NodeAddress, head index.Head, entries []logread.Entry) error {
	bodies, err := p.indexedBodies(ctx, node, entries)
	if err != nil {
		return err
	}
	x := index.Index{}
	for i, e := range entries {
		if e.Kind == "index-root" && e.Record != x.Root() {
			return fmt.Errorf("entry %d logs the index root %x, but the records give %x", i, e.Record, x.Root())
		}
		body, served := bodies[e.Record]
		keys := index.Keys(e.Kind, body)
		if !served && index.Covers(e.Kind) {
			if keys, err = p.statedKeys(ctx, node, head.Origin, i); err != nil {
				return err
			}
		}
		x.Add(index.Item{Index: uint64(i), Kind: e.Kind, Record: e.Record}, keys)
	}
	if root := x.Root(); root != head.Root {
		return fmt.Errorf("the index head has the root %x, but the records give %x", head.Root, root)
	}
	return nil
}

// fetchedAtOnce is few enough records of 16 KiB that an answer never ends early.
const fetchedAtOnce = 64

// indexedBodies fetches the records of the kinds that are indexed, as far as the node serves them.
func (p *play) indexedBodies(
	ctx context.Context, node NodeAddress, entries []logread.Entry,
) (map[index.Hash][]byte, error) {
	var wanted []string
	for _, e := range entries {
		if index.Covers(e.Kind) {
			wanted = append(wanted, fmt.Sprintf(`"%x"`, e.Record))
		}
	}
	bodies := make(map[index.Hash][]byte)
	for some := range slices.Chunk(wanted, fetchedAtOnce) {
		a, err := p.ask(ctx, sending{
			method: http.MethodPost, url: node.URL + "/records/fetch", most: maxLongAnswer,
			header: http.Header{"Content-Type": {"application/json"}},
			body:   fmt.Appendf(nil, `{"records":[%s]}`, strings.Join(some, ",")),
		})
		if err != nil {
			return nil, err
		}
		if a.status != http.StatusOK {
			return nil, fmt.Errorf("POST /records/fetch answers %d%s", a.status, a.lastOutput())
		}
		for line := range strings.Lines(string(a.body)) {
			var record fetchedRecord
			if json.Unmarshal([]byte(line), &record) == nil && record.Body != nil {
				bodies[sha256.Sum256([]byte(*record.Body))] = []byte(*record.Body)
			}
		}
	}
	return bodies, nil
}

// statedKeys asks a node for the keys of a record that it does not serve.
func (p *play) statedKeys(ctx context.Context, node NodeAddress, origin string, position int) ([]index.Hash, error) {
	var stated struct {
		Entries []struct {
			Keys []string `json:"keys"`
		} `json:"entries"`
	}
	address := fmt.Sprintf("%s/log/index/keys?log=%s&entries=%d", node.URL, url.QueryEscape(origin), position)
	if err := p.getJSON(ctx, address, &stated); err != nil {
		return nil, err
	}
	if len(stated.Entries) != 1 {
		return nil, fmt.Errorf("the node serves neither the record nor the keys of entry %d", position)
	}
	keys := make([]index.Hash, len(stated.Entries[0].Keys))
	for i, text := range stated.Entries[0].Keys {
		var err error
		if keys[i], err = index.ParseHash(text); err != nil {
			return nil, err
		}
	}
	return keys, nil
}
