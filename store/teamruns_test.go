package store_test

import (
	"errors"
	"flag"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/translog"
)

var others = flag.Int("others", 2000, "how many other events BenchmarkRuns stores first, besides half as many assertions")

// purchases returns the claims with these numbers, whose times are scattered.
func purchases(t testing.TB, numbers ...int) (claims []store.ClaimToAppend) {
	t.Helper()
	for _, n := range numbers {
		claim, err := (&protocol.Draft{
			Type: "mir.transaction.completed", Domain: "shop.example", Subject: subject(n),
			Timestamp: time.Unix(1_700_000_000+int64(n*7919%1000), 0).UTC().Format(time.RFC3339),
		}).Sign(privateTestKey)
		succeed(t, err)
		claims = append(claims, store.ClaimToAppend{Claim: claim})
	}
	return claims
}

func numbersFrom(first, count int) (numbers []int) {
	for i := range count {
		numbers = append(numbers, first+i)
	}
	return numbers
}

func runOf(s *store.Store, kind store.RunKind, name string) *store.RunRequest {
	return &store.RunRequest{ID: s.RunNamed(name), Kind: kind, Maker: "key_1", APIKey: "key_1", Source: name}
}

var bothKinds = []store.RunKind{store.AssertionsRun, store.EventsRun}

// The store in testdata/ebba63539-runs has these requests of the issuer "shop", a minute apart, and one of
// the issuer "other" with the purchases 5 and 6. Purchase 2 was then erased.
//
//	night: 1, 2, 3    no run: 4    wrong: 7, 8, undone    again: 9, undone    again: 10    night: 1, 11, 12
func TestRunsOfAnEarlierProgramCanBeUndone(t *testing.T) {
	ctx, dir := t.Context(), folderOf(t, "ebba63539-runs")
	if server, err := serverOf(t.TempDir()); err != nil || server != nil {
		file, err := kv.OpenBolt(filepath.Join(dir, "log.db"), time.Second)
		succeed(t, err)
		dir = t.TempDir()
		server, err = serverOf(dir)
		succeed(t, err, kv.Copy(ctx, file, server.DB("log", 0)), file.Close())
	}
	origin := protocol.Origin{Domain: "runs.example", Network: protocol.Development, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), privateTestKey)
	succeed(t, err)
	options := store.Options{Log: &store.LogOptions{Origin: origin, Signer: signer}}
	succeed(t, open(t, dir, options).Close())
	s := open(t, dir, options) // a second start must not move them again

	page, _, err := s.Runs(ctx, store.RunsQuery{Issuer: "shop", Kinds: bothKinds, Limit: 9})
	succeed(t, err)
	var got []string
	for _, run := range page {
		got = append(got, fmt.Sprintf("%s %s %d %t%s", run.ID, run.StartedAt.Format("15:04"), run.Count,
			!run.UndoneAt.IsZero(), run.Maker+run.Source))
	}
	want := []string{ // as that release listed them
		"run_a0c9217c774ceb1f3d4ebd5261fb0bf0 12:05 2 false",
		"run_4676eea440b5096334a038b626d88c1b 12:04 2 true",
		"run_ee593e961a3dd9045866597319c72f33 12:01 5 false",
	}
	if !slices.Equal(got, want) {
		t.Fatalf("the runs are %q, want %q", got, want)
	}

	// A job that always sends the same name goes on, although its run has no maker.
	_, err = s.AppendPrivate(ctx, "shop", runOf(s, store.EventsRun, "night"), purchases(t, 13))
	succeed(t, err)
	for i, want := range []int{1, 0, 5} {
		if run, removed, err := s.UndoEventsRun(ctx, "shop", page[i].ID); err != nil || removed != want || run.UndoneAt.IsZero() {
			t.Errorf("undoing %s gives %+v, %d, %v, want %d events removed", page[i].ID, run, removed, err, want)
		}
	}
	for issuer, want := range map[string]int{"shop": 1, "other": 2} {
		if left, _, err := s.PrivatePage(ctx, issuer, store.Query{Domain: "shop.example"}, false); err != nil || len(left) != want {
			t.Errorf("%s has %d events left, %v, want %d", issuer, len(left), err, want)
		}
	}
	if _, removed, err := s.UndoEventsRun(ctx, "other", s.RunNamed("night")); err != nil || removed != 2 {
		t.Errorf("undoing the other issuer's run removes %d events, %v, want 2", removed, err)
	}
}

func TestRunsAreListedAndUndoneInParts(t *testing.T) {
	ctx, dir := t.Context(), t.TempDir()
	options := withLog(store.Options{Now: func() time.Time { return noon }}) // all start at the same time
	s := open(t, dir, options)
	large, signed := runOf(s, store.EventsRun, "large"), runOf(s, store.AssertionsRun, "signed")
	send := func(run *store.RunRequest, numbers ...int) error {
		return only(s.AppendPrivate(ctx, shopIssuer, run, purchases(t, numbers...)))
	}
	succeed(t, send(large, numbersFrom(0, store.MaxBatch)...))
	for n := range 40 {
		succeed(t, send(large, store.MaxBatch+n))
	}
	var ids [][32]byte
	for _, artifact := range []int{1, 2, 2, 3} {
		assertion := assertionKey{artifact: artifact}.assertion(t)
		succeed(t, only(s.AppendRecords(ctx, []store.RecordToAppend{{Record: assertion, Private: store.Private{Run: signed}}})))
		ids = slices.Compact(append(ids, assertion.IDHash()))
	}
	succeed(t, send(runOf(s, store.EventsRun, "small"), 50_000))

	// These would pass an earlier check if they had begun the run at the same time.
	foreign := *signed
	foreign.Maker = "key_2"
	_, err := s.AppendRecords(ctx, []store.RecordToAppend{{Record: assertionKey{artifact: 4}.assertion(t), Private: store.Private{Run: &foreign}}})
	if !errors.Is(err, store.ErrRunOfOtherMaker) {
		t.Errorf("another maker's assertion gives %v, want ErrRunOfOtherMaker", err)
	}
	if err := send(runOf(s, store.EventsRun, "signed"), 50_001); !errors.Is(err, store.ErrRunOfOtherKind) {
		t.Errorf("an event in a run of assertions gives %v, want ErrRunOfOtherKind", err)
	}
	succeed(t, s.Close())
	s = open(t, dir, options)

	var listed []string
	for cursor, more := "", true; more; more = cursor != "" {
		var page []*store.Run
		page, cursor, err = s.Runs(ctx, store.RunsQuery{Issuer: shopIssuer, Kinds: bothKinds, Limit: 1, Cursor: cursor})
		succeed(t, err)
		listed = append(listed, fmt.Sprint(page[0].Source, " ", page[0].Count))
	}
	if want := []string{"small 1", "signed 3", "large 10040"}; !slices.Equal(listed, want) {
		t.Errorf("the runs are %q, want %q", listed, want)
	}
	run, err := s.Run(ctx, shopIssuer, signed.ID)
	succeed(t, err)
	first, cursor, err := s.RunAssertions(ctx, shopIssuer, run, 2, "")
	succeed(t, err)
	rest, cursor, err := s.RunAssertions(ctx, shopIssuer, run, 2, cursor)
	if got := slices.Concat(first, rest); err != nil || cursor != "" || !slices.Equal(got, ids) {
		t.Errorf("two pages have the assertions %x, and then %q, %v, want %x", got, cursor, err, ids)
	}
	run.Count--
	if _, err := s.NoteRunUndone(ctx, shopIssuer, run); !errors.Is(err, store.ErrConflict) {
		t.Errorf("undoing a run that has grown meanwhile gives %v, want ErrConflict", err)
	}
	if _, removed, err := s.UndoEventsRun(ctx, shopIssuer, large.ID); err != nil || removed != 10040 {
		t.Errorf("undoing the large run removes %d events, %v, want 10040", removed, err)
	}
	succeed(t, s.Check(ctx))
}

func TestADamagedRunCostsOnlyItself(t *testing.T) {
	ctx, dir := t.Context(), t.TempDir()
	s := open(t, dir, withLog(store.Options{}))
	for i, name := range []string{"the whole list", "the damaged list"} {
		succeed(t, only(s.AppendPrivate(ctx, "shop", runOf(s, store.EventsRun, name), purchases(t, i))))
	}
	spoil(t, filepath.Join(dir, "log.db"), overwrite(t, []byte("the damaged list")))
	if report, err := s.Scrub(ctx); err != nil || len(report.Harmless) != 1 {
		t.Errorf("Scrub() = %q, %v, want damage in the runs", report.Lines(), err)
	}
	s = reopen(t, s, dir, withLog(store.Options{}))
	if page, _, err := s.Runs(ctx, store.RunsQuery{Issuer: "shop", Kinds: bothKinds, Limit: 9}); err != nil || len(page) != 1 {
		t.Errorf("after a start, the runs are %v, %v, want the whole one", page, err)
	}
}

var shopIssuer = issuerOf(home.Domain, 0)

func only(_ any, err error) error { return err }

func TestSavedRulesAreBoundedAndRemoved(t *testing.T) {
	ctx := t.Context()
	s := open(t, t.TempDir(), withLog(store.Options{}))
	save := func(issuer, maker string, sources ...int) {
		t.Helper()
		var sent []store.SavedRules
		for _, n := range sources {
			sent = append(sent, store.SavedRules{Source: fmt.Sprint(n), Type: "ISSUED_BY", Rules: []byte(strings.Repeat("x", 50<<10))})
		}
		succeed(t, only(s.SaveRules(ctx, issuer, maker, sent)))
	}
	want := func(issuer, maker string, sources ...int) {
		t.Helper()
		saved, err := s.SavedRules(ctx, issuer, maker)
		got := []string{}
		for _, rules := range saved {
			got = append(got, rules.Source)
		}
		if err != nil || fmt.Sprint(got) != fmt.Sprint(sources) {
			t.Errorf("%s has the sources %v at %s, %v, want %v", maker, got, issuer, err, sources)
		}
	}
	twenty := numbersFrom(0, 20) // as many as a maker has room for
	save("news", "anna", twenty...)
	written := s.Stats().Commits
	if save("news", "anna", 18, 19); s.Stats().Commits != written {
		t.Error("saving the latest sources again has caused a commit, want none")
	}
	save("news", "anna", 0)
	save("news", "anna", 20)
	want("news", "anna", append(numbersFrom(2, 18), 0, 20)...)

	save("shop", "anna", 1)
	for _, key := range []string{"key_1", "key_2", "key_3", "key_4"} {
		save("news", key, twenty...)
	}
	want("news", "anna", 20)
	want("news", "key_1", twenty...)

	succeed(t, s.ForgetRulesOf(ctx, "key_1"))
	want("news", "key_1")
	want("news", "key_2", twenty...)
	succeed(t, only(s.PurgePrivate(ctx, []string{"news"}, func(string) string { return "" })))
	want("news", "key_2")
	want("shop", "anna", 1)
}

// BenchmarkRuns measures how long it takes to list and to undo a run of 100, at an issuer that has much else.
// Every ten of the other events and assertions are a run. To measure on PostgreSQL, set the variable
// that databaseEnv names to a URL which ends with the beginning of a schema's name.
//
//	go test ./store -run '^$' -bench BenchmarkRuns -benchtime 20x -others 200000
func BenchmarkRuns(b *testing.B) {
	const size, writers = 100, 50
	ctx := b.Context()
	s := open(b, b.TempDir(), withLog(store.Options{}))
	atOnce := func(count int, write func(n int) error) {
		var running sync.WaitGroup
		errs := make([]error, writers)
		for w := range writers {
			running.Go(func() {
				for n := w; n < count && errs[w] == nil; n += writers {
					errs[w] = write(n)
				}
			})
		}
		running.Wait()
		succeed(b, errs...)
	}
	sign := func(artifact int, run *store.RunRequest) error {
		assertion, err := assertionKey{artifact: artifact}.make()
		if err != nil {
			return err
		}
		private := store.Private{FileName: "photo.jpg", Run: run}
		return only(s.AppendRecords(ctx, []store.RecordToAppend{{Record: assertion, Private: private}}))
	}
	atOnce(*others/10, func(n int) error {
		return only(s.AppendPrivate(ctx, shopIssuer, runOf(s, store.EventsRun, fmt.Sprint("list ", n)), purchases(b, numbersFrom(10*n, 10)...)))
	})
	atOnce(*others/2, func(n int) error { return sign(n, runOf(s, store.AssertionsRun, fmt.Sprint("folder ", n/10))) })

	b.Run("list a page of 50", func(b *testing.B) {
		for b.Loop() {
			_, _, err := s.Runs(ctx, store.RunsQuery{Issuer: shopIssuer, Kinds: bothKinds, Limit: 50})
			succeed(b, err)
		}
	})
	b.Run("undo events", func(b *testing.B) {
		list, run := purchases(b, numbersFrom(*others, size)...), runOf(s, store.EventsRun, "wrong list")
		for b.Loop() {
			b.StopTimer()
			succeed(b, only(s.AppendPrivate(ctx, shopIssuer, run, list)))
			b.StartTimer()
			_, _, err := s.UndoEventsRun(ctx, shopIssuer, run.ID)
			succeed(b, err)
		}
	})
	next := *others
	signSome := func(run *store.RunRequest) {
		next += size
		atOnce(size, func(n int) error { return sign(next+n, run) })
	}
	b.Run("read and undo assertions", func(b *testing.B) { // without their revocations, which cost what they always do
		wrong := runOf(s, store.AssertionsRun, "wrong folder")
		signSome(wrong)
		for b.Loop() {
			run, err := s.Run(ctx, shopIssuer, wrong.ID)
			succeed(b, err)
			ids, _, err := s.RunAssertions(ctx, shopIssuer, run, size, "")
			for _, id := range ids {
				succeed(b, only(s.Assertion(ctx, id)))
			}
			succeed(b, err, only(s.NoteRunUndone(ctx, shopIssuer, run)))
		}
	})
	for name, run := range map[string]*store.RunRequest{"sign": nil, "sign in a run": runOf(s, store.AssertionsRun, "archive")} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				signSome(run)
			}
		})
	}
}
