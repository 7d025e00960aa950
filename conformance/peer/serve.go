package peer

import (
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/tlog"

	"mirnode/conformance/logread"
)

const (
	maxRecords  = 1000    // records in one request
	maxRequest  = 1 << 20 // bytes of a request
	perAnswer   = 4096    // entries in one answer
	maxCounted  = 64      // paths whose requests are counted
	wellKnown   = "/.well-known/mir-node.json"
	fetchPath   = "/records/fetch"
	entriesPath = "/log/entries"
)

// ServeHTTP implements http.Handler: what a node serves to its peers, or the misbehaviour instead.
func (p *Peer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	shown, told, descriptor := p.viewOf(r)
	if told != nil && told.serve != nil && told.serve(w, r) {
		return
	}
	if told != nil && told.log != nil {
		shown = told.log
	}
	kept, r := p.mirrorOf(r)
	if kept != nil {
		shown = kept
	}
	switch r.URL.Path {
	case listPath:
		p.serveList(w)
	case wellKnown:
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(descriptor)
	case "/log/heads":
		p.serveLogs(w, shown)
	case "/log/forks":
		_, _ = io.WriteString(w, `{"forks":[]}`)
	case "/peers/descriptors":
		_, _ = io.WriteString(w, `{"descriptors":[]}`)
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
		serveBodies(w, r, shown)
	case indexPath, indexKeysPath:
		p.serveIndex(w, r, shown)
	case "/hint":
		w.WriteHeader(http.StatusAccepted)
	default:
		serveTile(w, r, shown)
	}
}

// viewOf returns what a client gets, and counts the request.
func (p *Peer) viewOf(r *http.Request) (shown *log, told *misbehaviour, descriptor []byte) {
	caller, _, _ := net.SplitHostPort(r.RemoteAddr)
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, known := p.requests[r.URL.Path]; known || len(p.requests) < maxCounted {
		p.requests[r.URL.Path]++
	}
	shown = p.log
	if p.other != nil {
		if p.first == "" && strings.HasPrefix(r.URL.Path, "/log/") {
			p.first = caller
		}
		if p.first != caller {
			shown = p.other
		}
	}
	return shown, p.misbehaviour, p.descriptor
}

func (p *Peer) serveLogs(w http.ResponseWriter, shown *log) {
	root := shown.tree.Root()
	_ = json.NewEncoder(w).Encode(map[string]any{"next": strconv.FormatInt(shown.tree.Size(), 10),
		"heads": []logread.LogStatus{{Origin: p.Origin(), Size: shown.tree.Size(), Root: fmt.Sprintf("%x", root[:]),
			Checkpoint: string(shown.note)}}})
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
	_, _ = w.Write(data) //nolint:gosec // hashes, declared as binary data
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
func serveBodies(w http.ResponseWriter, r *http.Request, shown *log) {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	for _, hash := range requestedHashes(r) {
		line := map[string]any{"record": hex.EncodeToString(hash[:])}
		switch record, ok := shown.bodies[hash]; {
		case !ok || record.Body == nil:
			line["missing"] = true
		case record.BodyKind != "":
			line["kind"], line["body"] = record.BodyKind, string(record.Body)
		default:
			line["kind"], line["body"] = record.Kind, string(record.Body)
		}
		_ = encoder.Encode(line)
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
