package main

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/protocol"
	"mirnode/translog"
)

// fakeLog is a log in memory with the API of a node. It returns invalid data on request.
type fakeLog struct {
	origin     string
	signer     ed25519.PrivateKey
	entries    [][]byte
	claims     []*protocol.Claim // of the entries; nil for unknownEntry
	tiles      map[translog.Tile][]byte
	checkpoint translog.Checkpoint
	fault      string   // file that names the fault; it may be missing
	refused    sync.Map // paths that were answered with 429 once
	forks      []byte   // answer of GET /log/forks
}

// witnessKey is the key of the cosigner of all fake logs.
func witnessKey() ed25519.PrivateKey {
	seed := sha256.Sum256([]byte("witness"))
	return ed25519.NewKeyFromSeed(seed[:])
}

// unknownEntry is the index of an entry of an unknown kind.
const unknownEntry = 3

const witnessName = "node9.example.com/mir"

// startFakeLog starts a node with a log of N entries, signed with the key of the file. Another SALT
// gives another history. MIR_NODE names the node. It writes the files that a client would have:
// claim.json, the claim of entry 1; receipt.tlog-proof and answer.json, its receipt, alone and in a
// node's answer; log.vkey, witness.vkey and witness.pem; and again.vkey, the witness in its next
// epoch.
func startFakeLog(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 || len(args) > 4 {
		ts.Fatalf("usage: fakelog ORIGIN KEYFILE N [SALT]")
	}
	private, err := keyfile.Read(ts.MkAbs(args[1]))
	ts.Check(err)
	n, err := strconv.Atoi(args[2])
	ts.Check(err)
	salt := strings.Join(args[3:], "")
	l := newFakeLog(ts, args[0], private.(ed25519.PrivateKey), n, salt)
	l.fault = ts.MkAbs(".fault")
	l.forks = l.forkList(ts, n)
	server := httptest.NewServer(l)
	ts.Defer(server.Close)
	ts.Setenv("MIR_NODE", server.URL)

	receipt := l.receipt(ts, 1)
	answer, err := json.Marshal(map[string]any{"claimId": l.claims[1].ID(), "receipt": string(receipt)})
	ts.Check(err)
	for name, data := range map[string][]byte{
		"claim.json": l.claims[1].Raw(), "other.json": l.claims[2].Raw(), "receipt.tlog-proof": receipt, "answer.json": answer,
		"log.vkey":     []byte(translog.VerifierKey(l.origin, l.signer.Public().(ed25519.PublicKey)) + "\n"),
		"witness.vkey": []byte(translog.VerifierKey(witnessName, witnessKey().Public().(ed25519.PublicKey)) + "\n"),
		"again.vkey":   []byte(translog.VerifierKey(witnessName+"/2", witnessKey().Public().(ed25519.PublicKey)) + "\n"),
	} {
		ts.Check(os.WriteFile(ts.MkAbs(name), data, 0o600))
	}
	witness := ts.MkAbs("witness.pem")
	if _, err := os.Stat(witness); err != nil {
		ts.Check(keyfile.Write(witness, witnessKey()))
	}
	ts.Setenv("VKEY", translog.VerifierKey(l.origin, l.signer.Public().(ed25519.PublicKey)))
	hash := sha256.Sum256([]byte(l.origin))
	ts.Setenv("LOGHASH", hex.EncodeToString(hash[:]))
}

// setFault selects the fault of this script's fake logs.
func setFault(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: logfault none|busy|NAME")
	}
	ts.Check(os.WriteFile(filepath.Clean(ts.MkAbs(".fault")), []byte(args[0]), 0o600))
}

func newFakeLog(ts *testscript.TestScript, origin string, key ed25519.PrivateKey, n int, salt string) *fakeLog {
	l := &fakeLog{origin: origin, signer: key, tiles: map[translog.Tile][]byte{}}
	at := time.Date(2026, 11, 22, 7, 0, 0, 0, time.UTC)
	leaves := make([]translog.Hash, n)
	for i := range n {
		entry := protocol.Entry{IngestedAt: at.Add(time.Duration(i) * time.Second), Kind: "future-thing", Record: sha256.Sum256([]byte(salt))}
		var claim *protocol.Claim
		if i != unknownEntry {
			subject := sha256.Sum256(fmt.Append(nil, salt, i))
			draft := protocol.Draft{Type: "mir.account.created", Domain: "shop.example.com", Subject: hex.EncodeToString(subject[:]), Timestamp: at.Format(time.RFC3339)}
			var err error
			claim, err = draft.Sign(key)
			ts.Check(err)
			entry = protocol.NewEntry(claim, entry.IngestedAt)
		}
		l.entries, l.claims = append(l.entries, entry.Canonical()), append(l.claims, claim)
		leaves[i] = translog.LeafHash(l.entries[i])
	}
	g := translog.Grow(translog.Frontier{}, translog.PartialTiles{}, leaves)
	g.Tiles(func(t translog.Tile, hashes []byte) { l.tiles[translog.Tile{Level: t.Level, Index: t.Index}] = hashes })
	l.sign(ts, g.Size(), g.Root())
	return l
}

// sign signs a checkpoint, with a cosignature.
func (l *fakeLog) sign(ts *testscript.TestScript, size uint64, root translog.Hash) {
	signer, err := translog.NewSigner(l.origin, l.signer)
	ts.Check(err)
	l.checkpoint, err = translog.SignCheckpoint(signer, size, root)
	ts.Check(err)
	l.checkpoint = cosignedAs(ts, l.checkpoint, witnessName)
}

// cosignedAs adds a cosignature of the witness under a name.
func cosignedAs(ts *testscript.TestScript, c translog.Checkpoint, name string) translog.Checkpoint {
	cosigner, err := translog.NewCosigner(name, witnessKey(), func() time.Time { return time.Date(2026, 11, 22, 8, 0, 0, 0, time.UTC) })
	ts.Check(err)
	line, err := cosigner.Cosign(c)
	ts.Check(err)
	c, err = translog.AddSignatures(c, line)
	ts.Check(err)
	return c
}

func (l *fakeLog) ReadTile(_ context.Context, t translog.Tile) ([]byte, error) {
	data := l.tiles[translog.Tile{Level: t.Level, Index: t.Index}]
	if len(data) < t.Width*translog.HashSize {
		return nil, errors.New("no such tile")
	}
	return data[:t.Width*translog.HashSize], nil
}

func (l *fakeLog) receipt(ts *testscript.TestScript, index uint64) []byte {
	proof, err := translog.InclusionProof(context.Background(), l, index, l.checkpoint.Size)
	ts.Check(err)
	return translog.Receipt{Index: index, Entry: l.entries[index], Proof: proof, Checkpoint: l.checkpoint.Note}.Marshal()
}

// forkList returns an answer with a proof that the log has a second history.
func (l *fakeLog) forkList(ts *testscript.TestScript, n int) []byte {
	other := newFakeLog(ts, l.origin, l.signer, n+1, "other history")
	fork, err := translog.ProveFork(context.Background(), other, l.checkpoint, other.checkpoint)
	ts.Check(err)
	list, err := json.Marshal(map[string]any{"forks": []any{map[string]any{
		"origin": l.origin, "foundAt": "2026-11-22T09:00:00Z", "foundBy": "node3.example.com\x1b[31m", "proof": fork,
	}}})
	ts.Check(err)
	return list
}

func (l *fakeLog) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	fault, err := os.ReadFile(l.fault)
	if err != nil {
		fault = []byte("none")
	}
	hash := sha256.Sum256([]byte(l.origin))
	path := strings.TrimPrefix(r.URL.Path, "/log/")
	path = strings.TrimPrefix(path, "/mirror/"+hex.EncodeToString(hash[:])+"/")
	if string(fault) == "busy" && strings.HasPrefix(path, "tile/0/000") {
		if _, before := l.refused.LoadOrStore(path, true); !before {
			w.WriteHeader(http.StatusTooManyRequests)
			return
		}
	}
	switch {
	case path == "checkpoint" && string(fault) == "cosignature":
		w.Write(spoil(l.checkpoint.Note, 1))
	case path == "checkpoint":
		w.Write(l.checkpoint.Note)
	case path == "forks" && string(fault) == "falseforks":
		w.Write(bytes.ReplaceAll(l.forks, []byte("0"), []byte("1")))
	case path == "forks" && string(fault) == "noforks":
		w.Write([]byte(`{"forks":[]}`))
	case path == "forks":
		w.Write(l.forks)
	case path == "/records/fetch":
		l.bodies(w, r, string(fault))
	default:
		l.resource(w, r, path, string(fault))
	}
}

// resource returns a tile or an entry bundle. With the fault for it, partial tiles at level 0 are
// missing, as after a log has grown.
func (l *fakeLog) resource(w http.ResponseWriter, r *http.Request, path, fault string) {
	t, entries, err := translog.ParseTilePath(path)
	if err != nil || fault == "missing" && path == "tile/entries/000" || fault == "grown" && t.Width < translog.TileWidth && t.Index == 0 && t.Level == 0 {
		notFound(w, r)
		return
	}
	var data []byte
	if from := int(t.Index) * translog.TileWidth; entries && from < len(l.entries) {
		data = translog.EntryBundle(l.entries[from:min(from+t.Width, len(l.entries))])
	} else if data, err = l.ReadTile(r.Context(), t); err != nil && !entries {
		data = l.tiles[translog.Tile{Level: t.Level, Index: t.Index}]
	}
	data = bytes.Clone(data)
	switch {
	case len(data) == 0:
		notFound(w, r)
		return
	case fault == "tile" && !entries:
		data[len(data)-4] ^= 1 // within the last hash
	case fault == "hash" && entries: // within the last record's hex digits
		if digit := &data[len(data)-4]; *digit == '0' {
			*digit = '1'
		} else {
			*digit = '0'
		}
	case fault == "entry" && entries:
		data[2] ^= 1
	case fault == "endless":
		data = append(data, make([]byte, 1<<20)...)
	}
	w.Write(data)
}

// bodies answers POST /records/fetch with at most three records.
func (l *fakeLog) bodies(w http.ResponseWriter, r *http.Request, fault string) {
	var asked struct{ Records []string }
	if err := json.NewDecoder(r.Body).Decode(&asked); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	known := map[string]*protocol.Claim{}
	for _, c := range l.claims {
		if c != nil {
			hash := c.RecordHash()
			known[hex.EncodeToString(hash[:])] = c
		}
	}
	first := l.claims[0].RecordHash()
	for i, record := range asked.Records[:min(3, len(asked.Records))] {
		line := map[string]any{"record": record, "kind": "claim"}
		switch c := known[record]; {
		case c == nil || fault == "nobody" && i == 1:
			line["missing"] = true
		case record == hex.EncodeToString(first[:]):
			line["erased"] = map[string]string{"reason": "a court said so", "at": "2026-11-22T09:00:00Z"}
		case fault == "body":
			line["body"] = string(l.claims[0].Raw())
		default:
			line["body"] = string(c.Raw())
		}
		text, err := json.Marshal(line)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		w.Write(append(text, '\n'))
	}
}

// alterReceipt writes a receipt with one change.
func alterReceipt(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: alter entry|proof|signature|cosignature|epoch RECEIPT NEW")
	}
	r, err := translog.ParseReceipt([]byte(ts.ReadFile(args[1])))
	ts.Check(err)
	switch args[0] {
	case "entry":
		r.Entry = bytes.Replace(r.Entry, []byte("07:00"), []byte("06:00"), 1)
	case "proof":
		r.Proof[0][0] ^= 1
	case "signature":
		r.Checkpoint = spoil(r.Checkpoint, 0)
	case "cosignature":
		r.Checkpoint = spoil(r.Checkpoint, 1)
	case "epoch": // the witness also cosigned it under the name of its next log
		name, public, err := translog.ParseVerifierKey(strings.TrimSpace(ts.ReadFile("log.vkey")))
		ts.Check(err)
		v, err := translog.NewVerifier(name, public)
		ts.Check(err)
		c, err := translog.ParseCheckpoint(r.Checkpoint, v)
		ts.Check(err)
		r.Checkpoint = cosignedAs(ts, c, witnessName+"/2").Note
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[2]), r.Marshal(), 0o600))
}

// spoil changes the signature in one signature line of a note.
func spoil(note []byte, line int) []byte {
	text, signatures, _ := strings.Cut(string(note), "\n\n")
	lines := strings.SplitAfter(signatures, "\n")
	at := strings.LastIndex(lines[line], " ") + 1
	raw, err := base64.StdEncoding.DecodeString(strings.TrimSpace(lines[line][at:]))
	if err != nil {
		panic(err)
	}
	raw[len(raw)-10] ^= 1
	lines[line] = lines[line][:at] + base64.StdEncoding.EncodeToString(raw) + "\n"
	return []byte(text + "\n\n" + strings.Join(lines, ""))
}
