package peer

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirnode/conformance/logread"
	"mirnode/conformance/vectors"
)

const (
	// endlessBytes is where an endless answer is cut off: far above any page that a node should
	// read, so that a node which reads all of it costs the suite no more.
	endlessBytes = 64 << 20
	// dripEvery is the pause between two bytes of a slow answer.
	dripEvery = 500 * time.Millisecond
	// dripFor bounds a slow answer: longer than a case waits.
	dripFor = 2 * time.Minute
)

// misbehaviour replaces what a peer serves.
type misbehaviour struct {
	log  *log  // served instead of the peer's; nil: the peer's own
	size int64 // in hints; 0: the log's
	// members are added to the answers in JSON.
	members map[string]any
	// gzipped compresses every answer except the descriptor.
	gzipped bool
	// countedLate is a path whose requests count for [Peer.Callers] only once their answer has ended.
	countedLate string
	// serve answers a request instead of the peer, or returns false; nil: never.
	serve func(w http.ResponseWriter, r *http.Request) bool
}

// misbehaviours are all kinds by name. Each is made from the peer's present state; the peer's mu is
// held.
var misbehaviours = map[string]func(p *Peer) (*misbehaviour, error){ // never changed
	"altered-entry":    alteredEntry,
	"spaced-entry":     malformedEntry(spaced),
	"entry-in-seconds": malformedEntry(inSeconds),
	"altered-tile":     alteredTile,
	"wrong-root":       wrongRoot,
	"wrong-signer":     wrongSigner,
	"wrong-origin":     wrongOrigin,
	"extension-line":   rewritten("%s\n%d\n%s\nan extension\n"),
	"origin-line":      rewritten("%s/2\n%d\n%s\n"),
	"padded-size":      rewritten("%s\n0%d\n%s\n"),
	"unknown-cosigner": unknownCosigner,
	"unsigned":         unsigned,
	"other-size":       otherSize,
	"withheld-bodies":  serving(fetchPath, missing),
	"withheld-entries": withheldEntries,
	"single-entries":   singleEntries,
	"false-fork":       falseFork,
	"unknown-members":  unknownMembers,
	"garbage-list":     serving(listPath, garbage),
	"endless":          serving("", endlessly("x\n")),
	"endless-line":     serving(entriesPath, endlessly("{")),
	"endless-entries":  endlessEntries,
	"endless-records":  endlessRecords,
	"compressed":       compressed,
	"redirect":         redirected,
	"garbage":          serving("", garbage),
	"slow":             serving("", slow),
	"server-error":     serving("", broken),
}

// Misbehaviours returns the names of all kinds, sorted: entries, tiles or checkpoints that do not
// match; checkpoints of another signer or log; answers that never end, redirect, or are invalid.
func Misbehaviours() []string { return slices.Sorted(maps.Keys(misbehaviours)) }

// altered is the peer's log with a change that its checkpoint does not cover.
func (p *Peer) altered(change func(l *log)) *misbehaviour {
	l := &log{lines: slices.Clone(p.log.lines), bodies: maps.Clone(p.log.bodies), tree: p.log.tree, note: p.log.note}
	change(l)
	return &misbehaviour{log: l}
}

// alteredEntry: the last entry has a time that is a millisecond later than what the checkpoint
// commits to.
func alteredEntry(p *Peer) (*misbehaviour, error) {
	return p.withLastEntry(func(e logread.Entry) []byte {
		return line(e.IngestedAt.Add(time.Millisecond), e.Kind, e.Record)
	})
}

// withLastEntry shows the peer's log with another last entry, but with the same checkpoint.
func (p *Peer) withLastEntry(write func(logread.Entry) []byte) (*misbehaviour, error) {
	if len(p.log.lines) == 0 {
		return nil, fmt.Errorf("the log has no entry to alter")
	}
	last := len(p.log.lines) - 1
	e, err := logread.ParseEntry(p.log.lines[last])
	if err != nil {
		return nil, err
	}
	return p.altered(func(l *log) { l.lines[last] = write(e) }), nil
}

// malformedEntry writes the last entry in another form, and signs the resulting log correctly.
func malformedEntry(write func(logread.Entry) []byte) func(*Peer) (*misbehaviour, error) {
	return func(p *Peer) (*misbehaviour, error) {
		shown, err := p.withLastEntry(write)
		if err != nil {
			return nil, err
		}
		shown.log, err = p.sign(shown.log)
		return shown, err
	}
}

func spaced(e logread.Entry) []byte { return bytes.Replace(e.Line, []byte("{"), []byte("{ "), 1) }

// inSeconds rounds the time up, so that the entry is not dated before the previous one.
func inSeconds(e logread.Entry) []byte {
	rounded := line(e.IngestedAt.Truncate(time.Second).Add(time.Second), e.Kind, e.Record)
	return bytes.Replace(rounded, []byte(".000Z"), []byte("Z"), 1)
}

// alteredTile: the tiles are of other entries than the checkpoint.
func alteredTile(p *Peer) (*misbehaviour, error) {
	return p.altered(func(l *log) {
		l.tree = &logread.LeafTree{}
		for range l.lines {
			l.tree.Add([]byte("another leaf"))
		}
	}), nil
}

func (p *Peer) checkpointOf(key string, size int64, root logread.Hash) (*misbehaviour, error) {
	signer := p.key
	if key != "" {
		signer = vectors.Key("1", key+" "+p.domain)
	}
	note, err := checkpointNote(p.Origin(), signer, size, root)
	if err != nil {
		return nil, err
	}
	shown := p.altered(func(l *log) { l.note = note })
	shown.size = size
	return shown, nil
}

// wrongRoot: the checkpoint is signed, and its root matches no entries.
func wrongRoot(p *Peer) (*misbehaviour, error) {
	return p.checkpointOf("", p.log.tree.Size(), sha256.Sum256([]byte("no tree's root")))
}

// wrongSigner: the checkpoint is right, but signed with another key under the log's name.
func wrongSigner(p *Peer) (*misbehaviour, error) {
	return p.checkpointOf("stranger", p.log.tree.Size(), p.log.tree.Root())
}

// wrongOrigin signs the correct text with the correct key, but the signature line names another log.
func wrongOrigin(p *Peer) (*misbehaviour, error) {
	text, _, _ := strings.Cut(string(p.log.note), "\n\n")
	signed, err := signNote("other."+p.Origin(), p.key, text+"\n")
	return p.altered(func(l *log) { l.note = signed }), err
}

// rewritten signs the peer's checkpoint correctly, but in a format that takes the origin, the size
// and the root.
func rewritten(format string) func(*Peer) (*misbehaviour, error) {
	return func(p *Peer) (*misbehaviour, error) {
		root := p.log.tree.Root()
		text := fmt.Sprintf(format, p.Origin(), p.log.tree.Size(), base64.StdEncoding.EncodeToString(root[:]))
		signed, err := signNote(p.Origin(), p.key, text)
		return p.altered(func(l *log) { l.note = signed }), err
	}
}

// unknownCosigner adds a cosignature that nobody can verify. The checkpoint stays valid.
func unknownCosigner(p *Peer) (*misbehaviour, error) {
	const cosignatureBytes = 4 + 8 + 64 // the key's ID, the time and the signature
	cosignature := base64.StdEncoding.EncodeToString(make([]byte, cosignatureBytes))
	return p.altered(func(l *log) { l.note = fmt.Appendf(nil, "%s— unknown-witness %s\n", l.note, cosignature) }), nil
}

// otherSize: the checkpoint is signed and has the right root, but a size that is one less than that
// tree's.
func otherSize(p *Peer) (*misbehaviour, error) {
	if p.log.tree.Size() < 2 {
		return nil, fmt.Errorf("the log has fewer than two entries")
	}
	return p.checkpointOf("", p.log.tree.Size()-1, p.log.tree.Root())
}

// unsigned: the signature's bytes are zero.
func unsigned(p *Peer) (*misbehaviour, error) {
	return p.altered(func(l *log) {
		text, signature, _ := bytes.Cut(l.note, []byte("\n\n"))
		words := strings.Fields(string(signature))
		raw, _ := base64.StdEncoding.DecodeString(words[2]) // made by sign: dash, name, key hash and signature
		clear(raw[4:])
		l.note = fmt.Appendf(nil, "%s\n\n%s %s %s\n", text, words[0], words[1], base64.StdEncoding.EncodeToString(raw))
	}), nil
}

// withheldEntries: neither of the routes for entries has any.
func withheldEntries(*Peer) (*misbehaviour, error) {
	return &misbehaviour{serve: func(w http.ResponseWriter, r *http.Request) bool {
		withheld := r.URL.Path == entriesPath || strings.HasPrefix(r.URL.Path, "/log/tile/entries/")
		if withheld {
			http.NotFound(w, r)
		}
		return withheld
	}}, nil
}

// singleEntries answers each request for entries with only the first. That is no fault.
func singleEntries(p *Peer) (*misbehaviour, error) {
	shown := p.log
	return &misbehaviour{serve: at(entriesPath, func(w http.ResponseWriter, r *http.Request) {
		start, _ := strconv.ParseInt(r.URL.Query().Get("start"), 10, 32)
		for _, entry := range shown.entries(start, start+1) {
			_, _ = w.Write(slices.Concat(entry, []byte("\n")))
		}
	})}, nil
}

// falseFork: the peer says that its own log is frozen, and shows a proof whose second checkpoint a
// stranger has signed.
func falseFork(p *Peer) (*misbehaviour, error) {
	status, root := p.log.status(p.Origin()), p.log.tree.Root()
	status.Frozen = true
	otherRoot := sha256.Sum256(root[:])
	forged, err := checkpointNote(p.Origin(), vectors.Key("1", "stranger "+p.domain), status.Size, otherRoot)
	if err != nil {
		return nil, err
	}
	type object = map[string]any
	answers := map[string]object{
		headsPath: {"next": "frozen", "heads": []logread.LogStatus{status}},
		forksPath: {"forks": []object{{
			"origin": p.Origin(), "foundAt": p.now().UTC().Format(time.RFC3339), "foundBy": p.domain,
			"proof": object{
				"origin": p.Origin(), "first": status.Checkpoint, "second": string(forged),
				"prefix": fmt.Sprintf("%x", otherRoot), "proof": []string{},
			},
		}}},
	}
	return &misbehaviour{serve: func(w http.ResponseWriter, r *http.Request) bool {
		answer, lied := answers[r.URL.Path]
		if lied {
			serveObject(w, object{}, answer)
		}
		return lied
	}}, nil
}

// unknownMembers: the answers have a member that a later version might add. That is no fault.
func unknownMembers(*Peer) (*misbehaviour, error) {
	return &misbehaviour{members: map[string]any{"addedLater": []any{1, map[string]any{"text": "x"}}}}, nil
}

// endlessEntries: the answer continues after the entries that the checkpoint commits to.
func endlessEntries(p *Peer) (*misbehaviour, error) {
	more := endlessly(string(line(p.now(), "claim", [32]byte{1})) + "\n")
	return &misbehaviour{serve: at(entriesPath, more)}, nil
}

// serving replaces the answer at a path, or at all but the descriptor.
func serving(path string, answer http.HandlerFunc) func(*Peer) (*misbehaviour, error) {
	return func(*Peer) (*misbehaviour, error) { return &misbehaviour{serve: at(path, answer)}, nil }
}

func at(path string, answer http.HandlerFunc) func(http.ResponseWriter, *http.Request) bool {
	return func(w http.ResponseWriter, r *http.Request) bool {
		lied := path == r.URL.Path || path == "" && !strings.HasPrefix(r.URL.Path, "/.well-known/") &&
			r.URL.Path != "/hint"
		if lied {
			answer(w, r)
		}
		return lied
	}
}

// endlessRecords answers requests for records without end. A node needs a while to read up to its
// limit, and a case must not check on the node before then.
func endlessRecords(*Peer) (*misbehaviour, error) {
	return &misbehaviour{serve: at(fetchPath, endlessly("{")), countedLate: fetchPath}, nil
}

// endlessly repeats the text until the client leaves or endlessBytes is reached.
func endlessly(text string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		block := []byte(strings.Repeat(text, 1+(32<<10)/len(text)))
		for sent := 0; sent < endlessBytes && r.Context().Err() == nil; sent += len(block) {
			if _, err := w.Write(block); err != nil {
				return
			}
		}
	}
}

func missing(w http.ResponseWriter, r *http.Request) {
	for _, hash := range requestedHashes(r) {
		_, _ = fmt.Fprintf(w, `{"record":"%x","missing":true}`+"\n", hash)
	}
}

// compressed sends the correct answers in gzip, whether or not the request allows that.
func compressed(*Peer) (*misbehaviour, error) { return &misbehaviour{gzipped: true}, nil }

// gzipResponse compresses the body of an answer.
type gzipResponse struct {
	http.ResponseWriter
	packed *gzip.Writer
}

// Write implements io.Writer.
func (g gzipResponse) Write(data []byte) (int, error) { return g.packed.Write(data) }

// redirected sends each request on to another URL of the same peer, which has the correct answer.
func redirected(*Peer) (*misbehaviour, error) {
	const marker = "redirected"
	redirect := at("", func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		query.Set(marker, "true")
		w.Header().Set("Location", "?"+query.Encode())
		w.WriteHeader(http.StatusTemporaryRedirect) // unlike 302, this keeps the body of a POST
	})
	return &misbehaviour{serve: func(w http.ResponseWriter, r *http.Request) bool {
		return !r.URL.Query().Has(marker) && redirect(w, r)
	}}, nil
}

func garbage(w http.ResponseWriter, r *http.Request) {
	block := sha256.Sum256([]byte(r.URL.Path))
	for range 128 {
		_, _ = w.Write(block[:])
		block = sha256.Sum256(block[:])
	}
}

func broken(w http.ResponseWriter, _ *http.Request) {
	http.Error(w, "out of order", http.StatusInternalServerError)
}

// slow sends a byte at a time.
func slow(w http.ResponseWriter, r *http.Request) {
	controller := http.NewResponseController(w)
	tick := time.NewTicker(dripEvery)
	defer tick.Stop()
	for range dripFor / dripEvery {
		_, err := w.Write([]byte(" "))
		if err != nil || controller.Flush() != nil {
			return
		}
		select {
		case <-tick.C:
		case <-r.Context().Done():
			return
		}
	}
}
