package scenario

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"

	"mirnode/conformance/logread"
	"mirnode/conformance/peer"
	"mirnode/protocol"
)

// recorder sends the requests of package logread through the case's client, so that the report has
// them.
type recorder struct{ p *play }

// Do implements logread.Doer.
func (r recorder) Do(request *http.Request) (*http.Response, error) {
	var body []byte
	if request.Body != nil {
		var err error
		if body, err = io.ReadAll(request.Body); err != nil { // made by this package, and small
			return nil, err
		}
	}
	a, err := r.p.ask(request.Context(), sending{
		method: request.Method, url: request.URL.String(), header: request.Header, body: body, most: maxLongAnswer,
	})
	if err != nil {
		return nil, err
	}
	return &http.Response{
		StatusCode: a.status, Header: a.header, Body: io.NopCloser(bytes.NewReader(a.body)), Request: request,
	}, nil
}

// jsonAnswer returns a verb's result as an answer, for expect and save.
func jsonAnswer(v any) (*answer, error) {
	body, err := writeJSON(v)
	return &answer{status: http.StatusOK, header: http.Header{}, body: body}, err
}

// logArgs say which log is read, and from which node.
type logArgs struct {
	// The node to read from. The default is the first node, or the current node of "each".
	Node int `json:"node,omitzero"`
	// Whose log to read: a node's number, or the name of one of the case's peers. The default is
	// the node's own log. Other logs are read from the node's mirrors.
	Of text `json:"of,omitzero"`
}

// openLog opens the log with its key.
func (p *play) openLog(ctx context.Context, args logArgs) (*logread.Log, error) {
	node, err := p.node(args.Node)
	if err != nil {
		return nil, err
	}
	key, own, err := p.logKey(ctx, args)
	if err != nil {
		return nil, err
	}
	url := node.URL + "/log"
	if !own {
		url = logread.MirrorURL(node.URL, key.Origin)
	}
	return logread.Open(logread.Options{URL: url, Key: key, Client: recorder{p}})
}

// readCheckpoint opens the log and reads its checkpoint.
func (p *play) readCheckpoint(ctx context.Context, args logArgs) (log *logread.Log, c logread.Checkpoint, err error) {
	if log, err = p.openLog(ctx, args); err == nil {
		c, err = log.Checkpoint(ctx)
	}
	return log, c, err
}

// logKey returns the key of a log: a peer's is known, a node's is requested from that node, once a
// case, and not from its mirrors. Other cases check that the domain publishes the same key.
func (p *play) logKey(ctx context.Context, args logArgs) (key logread.Key, own bool, err error) {
	asked, err := p.node(args.Node)
	if err != nil {
		return key, false, err
	}
	owner := asked
	if args.Of != "" {
		number, err := strconv.Atoi(string(args.Of))
		if err != nil {
			played, err := p.peerOf(string(args.Of))
			if err != nil {
				return key, false, err
			}
			return played.LogKey(), false, nil
		}
		if owner, err = p.node(number); err != nil {
			return key, false, err
		}
	}
	key, err = p.nodeKey(ctx, owner)
	return key, owner == asked, err
}

// nodeKey requests the key of a node's log.
func (p *play) nodeKey(ctx context.Context, node NodeAddress) (logread.Key, error) {
	known := "log key of " + node.URL
	if key, ok := p.vars[known].(logread.Key); ok {
		return key, nil
	}
	a, err := p.get(ctx, node.URL+"/node")
	if err != nil {
		return logread.Key{}, err
	}
	key, err := logread.ParseKey(a.text("log.key"))
	if err != nil {
		return key, fmt.Errorf("GET /node: log.key: %w%s", err, a.lastOutput())
	}
	p.vars[known] = key
	return key, nil
}

// peerOf returns the suite's peer with the name from a step "peer".
func (p *play) peerOf(name string) (*peer.Peer, error) {
	o, ok := p.vars[name].(*object)
	if !ok || p.world.Peers == nil || p.world.Peers.Get(o.parts["domain"]) == nil {
		return nil, fmt.Errorf("%w: %q is not a peer that a step named", errSteps, name)
	}
	return p.world.Peers.Get(o.parts["domain"]), nil
}

// checkpointArgs are the members of "checkpoint".
type checkpointArgs struct {
	logArgs
	// The name by which later steps refer to the checkpoint.
	As string `json:"as,omitzero"`
}

// checkpoint reads a log's checkpoint and verifies its signature.
func checkpoint(ctx context.Context, p *play, args *checkpointArgs) error {
	log, c, err := p.readCheckpoint(ctx, args.logArgs)
	if err != nil {
		return err
	}
	if args.As != "" {
		p.vars[args.As] = c
	}
	p.answer, err = jsonAnswer(map[string]any{
		"origin": c.Origin, "size": c.Size, "root": fmt.Sprintf("%x", c.Root[:]), "note": string(c.Note),
		"cosigners": append([]string{}, c.Cosigners...),
		"key":       log.Key().String(), "pub": protocol.EncodePublicKey(log.Key().Public), "paths": tilePaths(c.Size),
	})
	return err
}

// tilePaths lists tiles of a log of this size, below the log: its last ones, and the first ones
// that do not exist.
func tilePaths(size int64) map[string]string {
	last, width := size>>logread.TileHeight, int(size&(1<<logread.TileHeight-1))
	paths := map[string]string{
		"beyond": logread.TilePath(0, last+1, 256), "beyondEntries": logread.BundlePath(last+1, 256),
		"beyondLevel": logread.TilePath(3, 0, 256),
		"wider":       logread.TilePath(0, last, width+1), "widerEntries": logread.BundlePath(last, width+1),
	}
	if width > 0 {
		paths["partial"], paths["partialEntries"] = logread.TilePath(0, last, width), logread.BundlePath(last, width)
	}
	if last > 0 {
		paths["full"], paths["fullEntries"], paths["parent"] = logread.TilePath(0, last-1, 256),
			logread.BundlePath(last-1, 256), logread.TilePath(1, 0, int(min(last, 256)))
	}
	if size > 0 { // a log has no partial tile if its size is a multiple of 256
		paths["last"] = cmp.Or(paths["partial"], paths["full"])
		paths["lastEntries"] = cmp.Or(paths["partialEntries"], paths["fullEntries"])
	}
	return paths
}

// readLog reads a whole log through every route that serves it, and verifies that they all lead to
// the same root.
func readLog(ctx context.Context, p *play, args *logArgs) error {
	log, c, err := p.readCheckpoint(ctx, *args)
	if err != nil {
		return err
	}
	entries, err := log.CheckAll(ctx, c)
	if err != nil {
		return err
	}
	kinds, seen, twice, back := map[string]int{}, map[[32]byte]int{}, []string{}, []int{}
	for i, e := range entries {
		kinds[e.Kind]++
		if seen[e.Record]++; seen[e.Record] == 2 {
			twice = append(twice, fmt.Sprintf("%x", e.Record))
		}
		if i > 0 && e.IngestedAt.Before(entries[i-1].IngestedAt) {
			back = append(back, i)
		}
	}
	p.answer, err = jsonAnswer(map[string]any{
		"origin": c.Origin, "size": c.Size, "kinds": kinds, "twice": twice[:min(len(twice), maxListed)],
		"backInTime": back[:min(len(back), maxListed)],
	})
	return err
}

// maxListed bounds lists in errors.
const maxListed = 20
