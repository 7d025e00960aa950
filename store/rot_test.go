package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/serving/services/backup"
	"mirnode/internal/testkit/testtier"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/translog"
)

// specimen is a closed store with every kind of record, a mirror and some state.
type specimen struct {
	files   map[string][]byte
	records map[[32]byte]protocol.Record // what a peer has
	right   map[string]string            // the answers

	backup     []byte           // from before the last claims of the local log
	later      []protocol.Entry // their entries, as a peer has them
	checkpoint translog.Checkpoint
}

func newSpecimen(t *testing.T) *specimen {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "store")
	s := open(t, dir, withLog(store.Options{}))
	p := &specimen{files: make(map[string][]byte), records: make(map[[32]byte]protocol.Record)}
	other := newOtherLog("other.example")
	other.add(claims(t, 0, 40)...)
	own := append(everyKind(t), claims(t, 30, 55)...)
	for _, r := range own {
		appendRecords(t, s, r)
	}
	other.mirror(t, s)
	other.process(t, s, store.Held)
	for _, r := range append(own, claims(t, 0, 60)...) {
		p.records[r.RecordHash()] = r
	}
	for i := range 9 {
		succeed(t, s.PutState(t.Context(), "accounts", fmt.Sprint("issuer ", i), fmt.Appendf(nil, "the API keys of issuer %d", i)))
	}
	var archive bytes.Buffer
	succeed(t, backup.Source{Dir: t.TempDir(), Open: map[string]kv.DB{backup.LogFile: s.DB()}}.Write(&archive))
	p.backup = archive.Bytes()
	for _, r := range claims(t, 55, 60) {
		appendRecords(t, s, r)
	}
	local, _ := s.Own()
	later, err := s.Entries(t.Context(), home.String(), uint64(len(own)), local.Size)
	succeed(t, err)
	p.later, p.checkpoint = later, local.Checkpoint
	p.right = p.ask(t, s)
	succeed(t, s.FlushIndex(t.Context()), s.Close(), backup.Compact(filepath.Dir(dir))) // so most damage hits data
	for _, name := range []string{"log.db", "index.db"} {
		data := readFile(t, filepath.Join(dir, name))
		p.files[name] = data[:min(len(data), (usedPages(data)+8)*4096)]
	}
	return p
}

func succeed(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// damaged returns the folder of a copy of the store, in whose log.db something has changed.
func (p *specimen) damaged(t *testing.T, withIndex bool, change func(log []byte)) string {
	t.Helper()
	dir, log := filepath.Join(t.TempDir(), "store"), bytes.Clone(p.files["log.db"])
	change(log)
	succeed(t, os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, "log.db"), log, 0o600))
	if withIndex {
		succeed(t, os.WriteFile(filepath.Join(dir, "index.db"), p.files["index.db"], 0o600))
	}
	return dir
}

// incomplete stands for an answer that fails, or that the store's mark makes partial.
const incomplete = "incomplete"

// ask puts every kind of question to a store. Lists come first, since they can hide a missing record.
func (p *specimen) ask(t *testing.T, s *store.Store) map[string]string {
	ctx, answers := t.Context(), make(map[string]string)
	before := s.DamageMark()
	var lines []string
	note := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	answer := func(question string, err error) {
		slices.Sort(lines)
		answers[question] = strings.Join(lines, "\n")
		after := s.DamageMark()
		marked := before.Others || before.Claims && strings.HasPrefix(question, "claim") || after.Found != before.Found
		if marked || err != nil && !errors.Is(err, store.ErrNotFound) {
			answers[question] = incomplete
		}
		before, lines = after, nil
	}
	for artifact := range 3 {
		_, err := s.VisitArtifact(ctx, artifactOf(artifact), store.ArtifactQuery{}, func(a *store.AssertionState) {
			note("%s", summary(a))
		})
		answer(fmt.Sprint("file ", artifact), err)
	}
	for _, kind := range protocol.DeclaredKinds() {
		answer(string(kind), s.EachDeclaration(ctx, kind, func(d store.LoggedDeclaration) error {
			byTerm, err := s.Declarations(ctx, kind, d.Terms()[0], 0, 9)
			note("%x %d", d.RecordHash(), len(byTerm))
			return err
		}))
	}
	near, err := s.NearCodes(ctx, &iscc.Query{Whole: looks})
	for _, code := range near {
		note("%x %d", code.Artifact, code.Distance)
	}
	answer("similar files", err)
	_, issuer, err := s.Issuer(ctx, issuerOf(home.Domain, 0))
	note("%s", issuer.Raw)
	answer("issuer", err)
	state, err := s.State("accounts")
	note("%s", state)
	answer("state", err)
	_, err = s.Visit(ctx, store.Query{Domain: "shop.example.com", Limit: 99}, func(r *store.Record) { note("%x", r.RecordHash) })
	answer("claims", err)
	for _, origin := range []protocol.Origin{home, originOf("other.example", 1)} {
		entries, err := s.Entries(ctx, origin.String(), 0, p.checkpoint.Size)
		note("%v", entries)
		answer(origin.String(), err)
	}
	for hash, record := range p.records {
		if a, ok := record.(*protocol.Assertion); ok { // a 404 has no coverage that could qualify it
			if _, err := s.Assertion(ctx, a.IDHash()); errors.Is(err, store.ErrNotFound) {
				answers[a.ID()] = "not found"
			}
		}
		held, err := s.Record(ctx, hash)
		note("%s", held.Raw)
		for _, position := range held.Positions {
			note("%v", position)
		}
		answer(fmt.Sprintf("%s %x", record.Kind(), hash), err)
	}
	return answers
}

// check compares a store's answers with the right ones.
func (p *specimen) check(t *testing.T, s *store.Store, when string, mayBeIncomplete bool) {
	t.Helper()
	for question, got := range p.ask(t, s) {
		if want := p.right[question]; got != want && (got != incomplete || !mayBeIncomplete) {
			t.Fatalf("%s, the answer about %s is\n%s\nwant\n%s", when, question, got, want)
		}
	}
}

// heal does what a mirror does with a peer in reach.
func (p *specimen) heal(t *testing.T, s *store.Store) {
	t.Helper()
	damaged, err := s.Damaged(t.Context(), len(p.records))
	succeed(t, err)
	for _, one := range damaged {
		// A damaged page may point beyond the file's end, so that a record can be found again once the file grows.
		if err := s.Mend(t.Context(), p.records[one.Hash], store.Provenance{}); !errors.Is(err, store.ErrNotFound) {
			succeed(t, err)
		}
	}
}

// restore puts the earlier backup in the place of a store, and has the peer return the rest of its log.
func (p *specimen) restore(t *testing.T, dir string) *store.Store {
	t.Helper()
	_, _, err := backup.Restore(t.Context(), bytes.NewReader(p.backup), filepath.Dir(dir), backup.Expect{})
	succeed(t, err)
	options := withLog(store.Options{})
	options.Log.Confirm = true
	s := open(t, dir, options)
	start := p.checkpoint.Size - uint64(len(p.later))
	var outcomes []store.Outcome
	for i, entry := range p.later {
		record := p.records[entry.Record]
		outcomes = append(outcomes, store.Outcome{Index: start + uint64(i), State: store.Held, Record: record})
	}
	succeed(t, s.RelearnEntries(t.Context(), start, p.later, p.checkpoint.Root, &p.checkpoint),
		s.Process(t.Context(), home.String(), start, outcomes))
	return s
}

// restoredCopy backs up an open store, and returns the folder of the restored one.
func restoredCopy(t *testing.T, s *store.Store) (string, backup.Report) {
	t.Helper()
	var archive bytes.Buffer
	dir := t.TempDir()
	succeed(t, backup.Source{Dir: dir, Open: map[string]kv.DB{backup.LogFile: s.DB()}}.Write(&archive))
	report, _, err := backup.Restore(t.Context(), &archive, dir, backup.Expect{})
	succeed(t, err)
	return filepath.Join(dir, "store"), report
}

// rot changes a bit, a run of bytes or a page. loss_test.go has the file's two headers.
func rot(t *testing.T, seed uint64, log []byte) {
	random := rand.New(rand.NewPCG(seed, 4))
	at := 0
	for at == 0 || !slices.ContainsFunc(log[at:at+8], func(b byte) bool { return b != 0 }) { // not in unused space
		at = 2*4096 + random.IntN(len(log)-2*4096-64)
	}
	// bbolt writes its buckets in a random order, so a seed decides the offset, but not what the page contains.
	t.Logf("the damage begins at byte %d of the page with the header %x, before %q", at%4096, log[at-at%4096:][:16], log[at:at+32])
	switch seed % 3 {
	case 0:
		log[at] ^= 1 << random.IntN(8)
	case 1:
		for i := range 2 + random.IntN(62) {
			log[at+i] = byte(random.Uint32())
		}
	default:
		clear(log[at/4096*4096:][:4096])
	}
}

// repair takes a damaged store through a scrub and its repair, and checks the answers at each step. It reports
// whether the store was healed without an earlier backup.
func (p *specimen) repair(t *testing.T, dir string, askFirst bool) (healed bool) {
	options := withLog(store.Options{})
	s, err := store.Open(dir, options)
	if err == nil {
		defer s.Close()
		if askFirst { // otherwise the scrub alone has to find the damage
			p.check(t, s, "after the damage", true)
		}
		_, err = s.Scrub(t.Context())
	}
	if err != nil { // only an earlier backup helps, so no new one may take its place
		if s != nil {
			p.check(t, s, "after the scrub has failed", true)
			succeed(t, s.Close())
		}
		if (backup.Source{Dir: filepath.Dir(dir)}).Write(new(bytes.Buffer)) == nil {
			t.Errorf("a backup succeeds, although the store fails with: %v", err)
		}
		if t.Log(err); !strings.Contains(err.Error(), "`mir restore BACKUP`") {
			t.Error("the error does not name the command that restores a backup")
		}
		p.check(t, p.restore(t, dir), "after the advised restore", false)
		return false
	}
	p.heal(t, s)
	restored, report := restoredCopy(t, s)
	if strings.Contains(fmt.Sprint(report.Damage), `of the bucket "records" is damaged`) {
		// The copy has that page too, where it may hide other records until a compaction. No peer is needed.
		copied := open(t, restored, options)
		p.check(t, copied, "with the damaged page in a restored copy", true)
		succeed(t, copied.Close(), backup.Compact(filepath.Dir(restored)))
	}
	p.check(t, open(t, restored, options), "after healing and a restore", false)
	succeed(t, s.Close(), backup.Compact(filepath.Dir(dir)))
	s = open(t, dir, options)
	p.check(t, s, "after healing and a compaction", false)
	checkReceipt(t, mustAppend(t, s, made{id: 99}.claim(t))[0])
	return true
}

func TestRandomDamageIsNeverSilent(t *testing.T) {
	testtier.Scenario(t)
	p := newSpecimen(t)
	if slices.Contains(slices.Collect(maps.Values(p.right)), incomplete) {
		t.Fatalf("the answers of a whole store are %v, want none that is incomplete", p.right)
	}
	var healed, refused int
	for seed := range rounds(36, 3_000) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			dir := p.damaged(t, seed%2 == 0, func(log []byte) { rot(t, seed, log) })
			if p.repair(t, dir, seed%4 < 2) {
				healed++
			} else {
				refused++
			}
		})
	}
	if t.Logf("%d stores were healed, and %d need a backup", healed, refused); healed < 5*refused {
		t.Error("want five in six stores to be healed")
	}
}

// overwrite returns a change that damages the end of a text beyond what a checksum mends.
func overwrite(t *testing.T, text []byte) func([]byte) {
	return func(log []byte) {
		if !bytes.Contains(log, text) {
			t.Fatalf("log.db does not contain %q", text)
		}
		copy(log, bytes.ReplaceAll(log, text, append(bytes.Clone(text[:len(text)-6]), "rotten"...)))
	}
}

func TestDamageIsKnownUntilItIsMendedOrGivenUp(t *testing.T) {
	testtier.Scenario(t)
	p, options := newSpecimen(t), withLog(store.Options{})
	stopsClaims := []protocol.Kind{
		protocol.KindKeyRevocation, protocol.KindKeyCompromise, protocol.KindErasureRequest, protocol.KindDecision,
	}
	for _, record := range everyKind(t)[1:] { // a claim is not stored as text
		t.Run(string(record.Kind()), func(t *testing.T) {
			dir := p.damaged(t, false, overwrite(t, record.Raw()))
			s := open(t, dir, options)
			succeed(t, s.FlushIndex(t.Context())) // from now on, no start and no list reads the record
			s = reopen(t, s, dir, options)
			if mark := s.DamageMark(); !mark.Others {
				t.Errorf("after a restart the mark is %+v, want it to show the damage", mark)
			}
			_, err := s.AppendClaim(t.Context(), made{id: 99, domain: "new.example"}.claim(t), store.Provenance{})
			if want := slices.Contains(stopsClaims, record.Kind()); errors.As(err, new(*store.StoppedError)) != want {
				t.Errorf("AppendClaim() = %v, want a refusal: %t", err, want)
			}
			restored, report := restoredCopy(t, s)
			if report.Damage == nil || report.Damage.Records != 1 {
				t.Errorf("the restore reports %+v, want one damaged record", report.Damage)
			}
			appendRecords(t, s, record)
			p.check(t, s, "after the record was submitted again", false)

			// The restored index lacks the record, and the original one leads to it.
			for _, dir := range []string{restored, p.damaged(t, true, overwrite(t, record.Raw()))} {
				lost, err := store.AcceptLoss(t.Context(), dir, store.Options{})
				if err != nil || len(lost) != 1 || !strings.Contains(lost[0], string(record.Kind())) {
					t.Fatalf("AcceptLoss() = %q, %v, want the record's kind", lost, err)
				}
				s = open(t, dir, options)
				mustAppend(t, s, made{id: 100}.claim(t))
				if answers := p.ask(t, s); slices.Contains(slices.Collect(maps.Values(answers)), incomplete) {
					t.Errorf("after AcceptLoss the answers are %.20q, want none that is incomplete", answers)
				}
			}
		})
	}
}

// The index remembers the hash of its last record, in order to recognise an older log.db.
func TestAStoreOpensAfterItsLastIndexedRecordWasGivenUp(t *testing.T) {
	dir, options := t.TempDir(), withLog(store.Options{})
	s := open(t, dir, options)
	last := assertionKey{artifact: 1}.assertion(t)
	appendRecords(t, s, made{id: 1}.claim(t), last)
	succeed(t, s.FlushIndex(t.Context()), s.Close())
	path := filepath.Join(dir, "log.db")
	log := readFile(t, path)
	overwrite(t, last.Raw())(log)
	succeed(t, os.WriteFile(path, log, 0o600))

	if lost, err := store.AcceptLoss(t.Context(), dir, store.Options{}); err != nil || len(lost) != 1 {
		t.Fatalf("AcceptLoss() = %q, %v, want one record", lost, err)
	}
	s = open(t, dir, options)
	mustAppend(t, s, made{id: 2}.claim(t))
	succeed(t, s.Check(t.Context()))
}

func TestDamagedStateFailsTheCheckUntilItIsGivenUp(t *testing.T) {
	dir := newSpecimen(t).damaged(t, true, overwrite(t, []byte("the API keys of issuer 4")))
	if _, err := backup.Check(t.Context(), filepath.Dir(dir), backup.Expect{}); !strings.Contains(fmt.Sprint(err), "accept-loss") {
		t.Errorf("Check() = %v, want an error that names the way on", err)
	}
	lost, err := backup.AcceptLoss(t.Context(), filepath.Dir(dir), backup.CopyOptions{})
	succeed(t, err)
	if state, err := open(t, dir, store.Options{}).State("accounts"); len(state) != 8 || len(lost) != 1 || err != nil {
		t.Errorf("after giving up %q, State() = %q, %v, want the other 8 values", lost, state, err)
	}
}

func TestDamagedLogPositionsAreFoundInTheLogs(t *testing.T) {
	p := newSpecimen(t)
	// The last claim of the mirror, log 2, is in the local log too.
	s := open(t, p.damaged(t, true, overwrite(t, []byte{0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 39, 0, 0, 1})), withLog(store.Options{}))
	p.check(t, s, "after the damage", true)
	if report, err := s.Scrub(t.Context()); err != nil || !strings.Contains(fmt.Sprint(report.Harmless), "log position") {
		t.Errorf("Scrub() = %+v, %v, want a damaged log position", report, err)
	}
	p.check(t, s, "after a scrub", false)
}

func TestADamagedBlockThatAStartMeetsIsRebuilt(t *testing.T) {
	dir, options := t.TempDir(), withLog(store.Options{})
	s := open(t, dir, options)
	var revocations []protocol.Record
	for i := range 100 {
		a := assertionKey{artifact: i}.assertion(t)
		appendRecords(t, s, a)
		revocations = append(revocations, revoking(t, a.ID(), a.Payload.IssuerID, protocol.ActionRevoke, noon))
	}
	held := crashClaims(t, 1_500)
	mustAppend(t, s, held...)
	succeed(t, s.FlushIndex(t.Context()))
	for batch := range slices.Chunk(revocations, store.MaxAppendRecords) { // a start looks their assertions up
		appendRecords(t, s, batch...)
	}
	succeed(t, s.Close())
	editIndex(t, dir, flipABit)
	mustHold(t, open(t, dir, options), held)
}

func testLossIsAcceptedInADatabase(t *testing.T, url string) {
	s := openProcess(t, url, t.TempDir(), false, withLog(store.Options{})).Store
	appendRecords(t, s, keyRevocation(t, "a.example", 1), made{id: 1}.claim(t))
	succeed(t, s.PutState(t.Context(), "accounts", "issuer", []byte("its API keys")))
	succeed(t, s.DB().Update(func(tx kv.Tx) error {
		return errors.Join(tx.Bucket([]byte("records")).Put([]byte{7: 1}, []byte("rotten")),
			tx.Bucket([]byte("state")).Bucket([]byte("accounts")).Put([]byte("issuer"), []byte("rotten")))
	}), s.Close())
	if lost, err := backup.AcceptLoss(t.Context(), url, backup.CopyOptions{}); len(lost) != 2 || err != nil {
		t.Fatalf("AcceptLoss() = %q, %v, want the state and the revocation", lost, err)
	}
	s = openProcess(t, url, t.TempDir(), false, withLog(store.Options{})).Store
	mustAppend(t, s, made{id: 2}.claim(t))
	succeed(t, s.Check(t.Context()))
}
