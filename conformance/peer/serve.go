package peer

import (
	"compress/gzip"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/tlog"

	"mirnode/conformance/logread"
	"mirnode/protocol"
)

const (
	maxRecords  = 1000    // records in one request
	maxRequest  = 1 << 20 // bytes of a request
	perAnswer   = 4096    // entries in one answer
	wellKnown   = "/.well-known/mir-node.json"
	fetchPath   = "/records/fetch"
	entriesPath = "/log/entries"
	headsPath   = "/log/heads"
	forksPath   = "/log/forks"
)

// ServeHTTP implements http.Handler: what a node serves to its peers, or the misbehaviour instead.
func (p *Peer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r, _ = belowLog(r, p.origin)
	shown, told, descriptor := p.viewOf(r)
	if told != nil && told.serve != nil && told.serve(w, r) {
		if told.countedLate == r.URL.Path {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.addCaller(r)
		}
		return
	}
	if told != nil && told.gzipped && r.URL.Path != wellKnown {
		w.Header().Set("Content-Encoding", "gzip")
		packed := gzip.NewWriter(w)
		defer func() { _ = packed.Close() }() // the client may be gone
		w = gzipResponse{w, packed}
	}
	p.answer(w, r, shown, told, descriptor)
}

// answer serves a request that no misbehaviour has answered. told is nil for a correct peer.
func (p *Peer) answer(w http.ResponseWriter, r *http.Request, shown *log, told *misbehaviour, descriptor []byte) {
	if handler, ok := p.routes.Load(r.URL.Path); ok {
		handler.(http.HandlerFunc)(w, r)
		return
	}
	if told != nil && told.log != nil {
		shown = told.log
	}
	kept, r := p.mirrorOf(r)
	if kept != nil {
		shown = kept
	}
	var extra map[string]any // members that the answers in JSON gain
	if told != nil {
		extra = told.members
	}
	switch r.URL.Path {
	case listPath:
		p.serveList(w)
	case wellKnown:
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(descriptor)
	case headsPath:
		p.serveLogs(w, shown, extra)
	case forksPath:
		serveObject(w, map[string]any{"forks": []any{}}, extra)
	case "/peers/descriptors":
		serveObject(w, map[string]any{"descriptors": []string{string(descriptor)}}, extra)
	case "/log/checkpoint":
		_, _ = w.Write(shown.note)
	case entriesPath:
		start, _ := strconv.ParseInt(r.URL.Query().Get("start"), 10, 64)
		end, _ := strconv.ParseInt(r.URL.Query().Get("end"), 10, 64)
		start = min(max(0, start), int64(len(shown.lines))) // limited before it is added to, to avoid an overflow
		for _, line := range shown.entries(start, min(end, start+perAnswer)) {
			_, _ = w.Write(append(line[:len(line):len(line)], '\n')) // the slice is shared between requests
		}
	case fetchPath:
		p.serveBodies(w, r, shown, extra)
	case indexPath, indexKeysPath:
		p.serveIndex(w, r, shown)
	case "/hint":
		w.WriteHeader(http.StatusAccepted)
	default:
		serveTile(w, r, shown)
	}
}

// Handle has the peer answer a path with a handler, in place of any earlier one.
func (p *Peer) Handle(path string, handler http.HandlerFunc) { p.routes.Store(path, handler) }

// belowLog turns a request for a log below /mirror into the same request below /log. It returns any
// other request unchanged, and false.
func belowLog(r *http.Request, origin protocol.Origin) (*http.Request, bool) {
	rest, ok := strings.CutPrefix(r.URL.Path, fmt.Sprintf("/mirror/%x/", origin.Hash()))
	if ok {
		r = r.Clone(r.Context())
		r.URL.Path = "/log/" + rest
	}
	return r, ok
}

// serveObject writes one line of JSON with the members of both maps.
func serveObject(w http.ResponseWriter, members, extra map[string]any) {
	maps.Copy(members, extra)
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(members)
}

// serveLogs answers a poll. It ignores the cursor, as a node may.
func (p *Peer) serveLogs(w http.ResponseWriter, shown *log, extra map[string]any) {
	heads := []logread.LogStatus{shown.status(p.Origin())}
	if p.relayed != nil {
		heads = append(heads, p.relayed.shown().status(p.relayed.Origin()))
	}
	if p.evidence == otherHistory {
		for _, e := range p.kept {
			heads = append(heads, e.log.status(e.origin.String()))
		}
	}
	serveObject(w, map[string]any{"next": strconv.FormatInt(shown.tree.Size(), 10), "heads": heads}, extra)
}

// status returns the log as the answer to a poll has it.
func (l *log) status(origin string) logread.LogStatus {
	root := l.tree.Root()
	return logread.LogStatus{
		Origin: origin, Size: l.tree.Size(), Root: fmt.Sprintf("%x", root[:]), Checkpoint: string(l.note),
	}
}

// serveTile serves tiles of hashes; all else is not found, as at a node without mirrors.
func serveTile(w http.ResponseWriter, r *http.Request, shown *log) {
	path, ok := strings.CutPrefix(r.URL.Path, "/log/tile/")
	if bundle, isBundle := strings.CutPrefix(path, "entries/"); isBundle {
		serveBundle(w, bundle, shown)
		return
	}
	tile, err := tlog.ParseTilePath("tile/8/" + path)
	if !ok || err != nil || tile.L < 0 || tile.H != logread.TileHeight {
		http.Error(w, "there is no such page", http.StatusNotFound)
		return
	}
	data, err := shown.tile(tile)
	if err != nil {
		http.Error(w, err.Error(), http.StatusNotFound)
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	_, _ = w.Write(data)
}

// serveBundle answers for entries in bundles (C2SP tlog-tiles).
func serveBundle(w http.ResponseWriter, path string, shown *log) {
	tile, err := tlog.ParseTilePath("tile/8/0/" + path)
	if err != nil || tile.N < 0 || tile.N > int64(len(shown.lines)) ||
		tile.N*256+int64(tile.W) > int64(len(shown.lines)) {
		http.Error(w, errNoTile.Error(), http.StatusNotFound)
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	for _, line := range shown.entries(tile.N*256, tile.N*256+int64(tile.W)) {
		_, _ = w.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(line))), line...))
	}
}

// serveBodies answers POST /records/fetch.
func (p *Peer) serveBodies(w http.ResponseWriter, r *http.Request, shown *log, extra map[string]any) {
	for _, hash := range requestedHashes(r) {
		line := map[string]any{"record": hex.EncodeToString(hash[:])}
		record, ok := shown.bodies[hash]
		if !ok && p.relayed != nil {
			record, ok = p.relayed.shown().bodies[hash]
		}
		switch {
		case !ok || record.Body == nil:
			line["missing"] = true
		case record.BodyKind != "":
			line["kind"], line["body"] = record.BodyKind, string(record.Body)
		default:
			line["kind"], line["body"] = record.Kind, string(record.Body)
		}
		serveObject(w, line, extra)
	}
}

func requestedHashes(r *http.Request) (hashes [][32]byte) {
	var request struct {
		Records []string `json:"records"`
	}
	_ = json.NewDecoder(io.LimitReader(r.Body, maxRequest)).Decode(&request)
	for _, text := range request.Records[:min(len(request.Records), maxRecords)] {
		raw, err := hex.DecodeString(text)
		if err == nil && len(raw) == 32 {
			hashes = append(hashes, [32]byte(raw))
		}
	}
	return hashes
}
