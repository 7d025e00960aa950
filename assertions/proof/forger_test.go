package proof_test

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
	"mirnode/translog"
)

// forger is the answering node. It has its own key, all that the newsroom has lost, and the homes' expired keys.
type forger struct {
	*newsroom
	deeds    []string
	keys     []string
	victim   *protocol.Issuer   // a record of the ID that it attacks
	puppet   *protocol.Issuer   // its own issuer, which claims the newsroom's domain and keys
	served   map[string][]entry // the logs as it shows them
	invented map[string]bool    // the logs whose heads it has to sign itself
	added    []protocol.Record  // outside any log
}

func newForger(n *newsroom) *forger {
	f := &forger{newsroom: n, keys: append(list(liar), n.lost...), served: maps.Clone(n.logs), invented: map[string]bool{}}
	// Forgeries are more likely to fit together if they share their victim and a few keys.
	f.keys = list(oneOf(n.Rand, f.keys...), oneOf(n.Rand, f.keys...))
	f.victim = oneOf(n.Rand, n.records[1], oneOf(n.Rand, n.records...))
	f.puppet = f.imitate(n.records[len(n.records)-1], liar)
	f.served[liar] = list(entry{f.puppet, noon})
	return f
}

func (f *forger) did(format string, args ...any) {
	f.deeds = append(f.deeds, fmt.Sprintf(format, args...))
}

// imitate returns a copy of an issuer's record for a home, in which the forger's keys are valid.
func (f *forger) imitate(record *protocol.Issuer, home string) *protocol.Issuer {
	draft := record.Draft()
	draft.Home = home
	for _, name := range f.keys {
		same := func(key protocol.IssuerKey) bool { return key.Fingerprint == fingerprintOf(name) }
		draft.Keys = append(slices.DeleteFunc(slices.Clone(draft.Keys), same), listedKey(name))
	}
	return must(draft.Sign(keyOf(liar)))
}

// changeLog shows an earlier state of a home's log, or invents one with other records.
func (f *forger) changeLog() {
	home := f.victim.Home
	log := slices.Clone(f.logs[home])
	if f.IntN(4) == 0 {
		f.did("rewinds %s", home)
		f.served[home] = log[:1+f.IntN(len(log))]
		return
	}
	f.did("invents the log of %s", home)
	for i := range log {
		if record, ok := log[i].Record.(*protocol.Issuer); ok {
			log[i].Record = f.imitate(record, home)
		} else if f.chance() {
			log[i].Record = f.puppet // it only fills the place
		}
	}
	f.served[home] = log
	f.invented[home] = true
}

// forge signs a record of any kind with any of its keys, at any time in the past.
func (f *forger) forge() {
	as, other := f.victim, f.puppet
	if f.chance() {
		as, other = other, as
	}
	s := signer{oneOf(f.Rand, f.keys...), as.ID, oneOf(f.Rand, f.records...).Issued}
	// Every key that the newsroom has added is named after the number of its records at the time.
	target := oneOf(f.Rand, f.key, liar, fmt.Sprint("key ", f.IntN(len(f.records))))
	if target == s.key {
		target = f.key
	}
	statement, domain := oneOf(f.Rand, slices.Concat(f.facts, f.unnamed)...), oneOf(f.Rand, herald, courier)
	var record protocol.Record
	switch f.IntN(16) {
	case 0:
		record = s.revocation(statement.id)
	case 1:
		record = must(protocol.NewDirectRevocation(s.revocation(statement.id), statement.issuer))
	case 2:
		record = s.keyRevocation(target)
	case 3:
		record = s.endorsement(target)
	case 4:
		record = s.predecessor(target)
	case 5:
		record = s.change(herald, oneOf(f.Rand, courier, liar))
	case 6:
		record = s.notice(domain, target, noon)
	case 7:
		record = must(protocol.NewKeyRevocation(domain, protocol.Development, keyOf(s.key)))
	case 8:
		record = f.imitate(f.victim, as.Home)
	case 9, 10, 11:
		record = s.assertion(protocol.IssuedBy)
	default:
		record = s.move(other.ID, as.Home, oneOf(f.Rand, 2, len(f.served[as.Home])))
	}
	f.did("signs %s as %s with %q", record.Kind(), as.Home, s.key)
	if node := oneOf(f.Rand, "", liar, as.Home); node == liar || f.invented[node] {
		f.served[node] = append(slices.Clone(f.served[node]), entry{record, s.at})
	} else {
		f.added = append(f.added, record)
	}
}

// prove returns the proof of every name in every log that the forger serves.
func (f *forger) prove() *client.IndexProof {
	nodes := slices.Sorted(maps.Keys(f.served))
	records := slices.Concat(f.loose, f.added)
	for _, node := range nodes {
		for _, e := range f.served[node] {
			records = append(records, e.Record)
		}
	}
	index := new(client.IndexProof)
	names := list(vindex.Name{Space: vindex.Artifact, Text: fmt.Sprintf("%x", video)})
	for _, i := range f.Perm(len(records)) {
		index.Records = append(index.Records, bodyOf(records[i]))
		name := names[0]
		switch r := records[i].(type) {
		case *protocol.Assertion:
			name = vindex.Name{Space: vindex.Assertion, Text: r.ID()}
		case *protocol.Issuer:
			name = vindex.Name{Space: vindex.Issuer, Text: r.ID}
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	for _, node := range nodes {
		log := f.served[node]
		head := headSigners{key: node, at: f.now, checkers: list(liar, f.draft.Home)}
		rewound := len(log) < len(f.logs[node])
		if _, stopped := f.stopped[node]; f.invented[node] || (rewound && f.chance()) {
			head.key, head.checkers = oneOf(f.Rand, liar, expiredKeyOf(node)), list(liar)
			f.did("signs the head of %s with %q", node, head.key)
		} else if stopped || rewound {
			head.at = log[len(log)-1].at
		}
		index.Logs = append(index.Logs, proveLog(originOf(node).String(), log, names, head))
	}
	return index
}

// damage removes or changes a part of a finished proof.
func (f *forger) damage(index *client.IndexProof) {
	log, record := &index.Logs[f.IntN(len(index.Logs))], &index.Records[f.IntN(len(index.Records))]
	key := &log.Keys[f.IntN(len(log.Keys))]
	switch f.IntN(10) {
	case 0:
		f.did("sets %s aside", log.Origin)
		log.Optional = true
		log.Origin = oneOf(f.Rand, log.Origin, "")
	case 1:
		f.did("omits a list of %s", log.Origin)
		*key = log.Keys[0]
	case 2:
		f.did("omits entries of %s", log.Origin)
		key.Items = key.Items[:len(key.Items)/2]
	case 3, 4:
		f.did("strips times from %s", log.Origin)
		stripTimes(log, f.chance)
	case 5, 6:
		kind := record.Kind
		f.did("omits each %s", kind)
		for i := range index.Records {
			if index.Records[i].Kind == kind {
				index.Records[i] = client.Record{}
			}
		}
	default:
		f.did("withholds one %s", record.Kind)
		record.Body = ""
	}
}

func bodyOf(record protocol.Record) client.Record {
	return client.Record{Hash: fmt.Sprintf("%x", record.RecordHash()), Kind: record.Kind(), Body: string(record.Raw())}
}

// headSigners says which key signs a head and when, and which nodes check it.
type headSigners struct {
	key      string
	at       time.Time
	checkers []string
}

// proveLog returns the proof of some names in a log, with the times of all entries.
func proveLog(origin string, entries []entry, names []vindex.Name, by headSigners) client.IndexedLog {
	var tree vindex.Tree
	var leaves []translog.Hash
	for i, e := range entries {
		leaves = append(leaves, translog.LeafHash(protocol.NewEntry(e.Record, e.at).Canonical()))
		for _, key := range vindex.KeysOf(e.Kind(), e.Raw()) {
			tree.Add(key, vindex.Item{Index: uint64(i), Kind: e.Kind(), Record: e.RecordHash()})
		}
	}
	grown := translog.Grow(translog.Frontier{}, translog.PartialTiles{}, leaves)
	itemAt := func(i int) client.IndexItem {
		logged := &client.ItemTime{At: entries[i].at}
		for _, hash := range grown.Proof(i) {
			logged.Path = append(logged.Path, hash[:]...)
		}
		return client.IndexItem{Index: uint64(i), Kind: entries[i].Kind(), Record: bodyOf(entries[i]).Hash, Logged: logged}
	}
	head := must(vindex.SignHead(must(translog.NewSigner(origin, keyOf(by.key))), vindex.Head{
		Origin: origin, Size: uint64(len(entries)), LogRoot: grown.Root(), Root: tree.Root(), Time: by.at,
	}))
	log := client.IndexedLog{Origin: origin, Head: string(head.Note)}
	for _, node := range by.checkers {
		log.Checks = append(log.Checks, must(head.SignCheck(must(translog.NewSigner(node+"/mir-dev", keyOf(node))))))
	}
	for _, name := range names {
		found := tree.Prove(name.Key())
		key := client.IndexKey{Space: string(name.Space), Name: name.Text, Path: found.Path, Other: found.Other}
		if found.Earlier.Count > 0 {
			key.Earlier = &client.EarlierItems{Count: found.Earlier.Count, Chain: found.Earlier.Chain[:]}
		}
		for _, item := range found.Items {
			key.Items = append(key.Items, itemAt(int(item.Index)))
		}
		log.Keys = append(log.Keys, key)
	}
	for i, e := range entries {
		if !vindex.Covers(e.Kind()) {
			log.Unfiled = append(log.Unfiled, itemAt(i))
		}
	}
	return log
}

// stripTimes removes the time of each item for which strip returns true.
func stripTimes(log *client.IndexedLog, strip func() bool) {
	for _, key := range append(list(client.IndexKey{Items: log.Unfiled}), log.Keys...) {
		for i := range key.Items {
			if strip() {
				key.Items[i].Logged = nil
			}
		}
	}
}
