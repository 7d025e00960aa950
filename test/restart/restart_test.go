// The post-quantum key exchange would only make each connection slower.
//go:debug tlsmlkem=0

package restart_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/testtier"
)

var (
	everyPoint  = flag.Bool("every-point", false, "stop the node at every point instead of a sample")
	sampleSize  = flag.Int("points", 2, "how many points of each chapter the sample has")
	showAnswers = flag.Bool("answers", false, "log the answers of the uninterrupted story")
)

// alwaysSampled has, by chapter, the points on bbolt whose recovery no other test covers.
var alwaysSampled = map[string][]string{
	"customers": {"kill-after-accounts.db-3"}, // the home has used a code up, and its answer is lost
	"accounts": {
		"kill-after-accounts.db-14",  // the customer's node has a link, and has not redeemed its code
		"kill-before-accounts.db-20", // an issuer has left its team, and the mail is not stored
	},
}

func TestARestartChangesNoAnswer(t *testing.T) {
	testtier.Scenario(t)
	(&stage{}).playStory(t)
}

// The Makefile runs tests of this name only in the soak.
func TestOnPostgres(t *testing.T) {
	(&stage{database: pgtest.StartSingle(t)}).playStory(t)
}

// stage has the nodes' data between two plays of a chapter.
type stage struct {
	dir      string
	database *pgtest.Pair // the home's, or nil
	memory   *memory
}

const schema = "home"

func (s *stage) playStory(t *testing.T) {
	// On one processor, the plays take less time and differ less.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	s.dir = filepath.Join(t.TempDir(), "nodes")
	s.memory = newMemory()
	check(t, os.Mkdir(s.dir, 0o700))
	if s.database != nil {
		s.database.Exec("CREATE SCHEMA " + schema)
	}
	var want outcome
	for number, c := range story {
		rewind := s.save(t)
		want = s.play(t, c, interruption{}, func(w *world, got outcome) { w.wantFacts(got.answers) })
		var reached, played int
		t.Run(c.name, func(t *testing.T) {
			for _, i := range interruptions(testtier.Seed(t), pointsOf(want.counts), uint64(number), alwaysSampled[c.name]) {
				t.Run(i.points[0].String(), func(t *testing.T) {
					rewind(t)
					played++
					s.play(t, c, i, func(w *world, got outcome) {
						if got.reached {
							reached++
						}
						w.wantSame(got.answers, want.answers)
					})
				})
			}
			// Concurrent writes share a commit, so a play can have fewer writes than the uninterrupted one.
			t.Logf("reached %d of the %d points that were played; the chapter has %v", reached, played, want.counts)
		})
		if number < len(story)-1 {
			rewind(t)
			s.play(t, c, interruption{}, nil) // questions leave traces, so the story goes on without them
		}
	}
	wantEveryKind(t, want.answers)
}

// interruption is what happens to the home in one play.
type interruption struct {
	points   []point
	downtime time.Duration
}

// interruptions returns those of a chapter. After one point in four, the home is stopped once more,
// while it is starting again. The seed chooses the sample, the downtimes and those second stops.
func interruptions(seed uint64, points []point, chapter uint64, always []string) (all []interruption) {
	for _, p := range points {
		random := rand.New(rand.NewPCG(seed, p.hash()+chapter))
		i := interruption{points: []point{p}, downtime: time.Duration(1+random.IntN(3000)) * time.Millisecond}
		if random.IntN(4) == 0 {
			i.points = append(i.points, point{of: anyWrites, number: 1 + random.IntN(8), abrupt: random.IntN(2) == 0})
		}
		all = append(all, i)
	}
	if *everyPoint {
		return all
	}
	// The sample hardly changes if the chapter has a few more writes.
	rank := func(i interruption) uint64 {
		if slices.Contains(always, i.points[0].String()) {
			return 0
		}
		return rand.NewPCG(i.points[0].hash()+chapter, seed).Uint64()
	}
	slices.SortFunc(all, func(a, b interruption) int { return cmp.Compare(rank(a), rank(b)) })
	return all[:min(len(all), *sampleSize)]
}

// outcome is the result of one play.
type outcome struct {
	counts  map[string]int // see tripwire
	reached bool           // the home was stopped
	answers answers
}

// play plays a chapter. Unless judge is nil, it then asks the nodes, and passes their answers to judge.
func (s *stage) play(t *testing.T, c chapter, i interruption, judge func(*world, outcome)) (o outcome) {
	wire := newTripwire()
	options := bubble.Options{Begins: firstDay.Add(c.begins), Write: wire.write, Reading: wire.reading}
	bubble.Run(t, options, func(t *testing.T, n *bubble.Network) {
		w := newWorld(t, n, wire, s.dir, s.memory)
		w.downtime = i.downtime
		if s.database != nil {
			w.useDatabase(s.database.URL(schema))
		}
		w.home.settings["clock_offset"] = c.clock.String()
		if c.prepare != nil {
			c.prepare(w)
		}
		w.home.wire.arm(i.points)
		w.peer.start()
		w.home.start()
		w.pass(stepTakes)
		c.play(w)
		w.pass(settlingTakes)
		counts, left := w.home.wire.disarm()
		w.pass(0)
		o = outcome{counts: counts, reached: left < len(i.points)}
		if judge != nil {
			o.answers = w.askEverybody()
			judge(w, o)
		}
	})
	return o
}

// save copies the data of the stopped nodes, and returns the function that puts the copy back.
func (s *stage) save(t *testing.T) (rewind func(*testing.T)) {
	saved := filepath.Join(t.TempDir(), "nodes")
	copyFolder(t, s.dir, saved)
	remembered, err := json.Marshal(s.memory)
	check(t, err)
	var restoreSchema func()
	if s.database != nil {
		restoreSchema = s.database.Dump(schema)
	}
	return func(t *testing.T) {
		check(t, os.RemoveAll(s.dir))
		copyFolder(t, saved, s.dir)
		s.memory = newMemory()
		check(t, json.Unmarshal(remembered, s.memory))
		if s.database != nil {
			s.database.Exec("DROP SCHEMA " + schema + " CASCADE")
			restoreSchema()
		}
	}
}

// copyFolder keeps the files' modes and times, by which a node recognises data that it has closed.
func copyFolder(t *testing.T, from, to string) {
	t.Helper()
	if output, err := exec.CommandContext(t.Context(), "cp", "-Rp", from, to).CombinedOutput(); err != nil {
		t.Fatalf("copying %s: %v: %s", from, err, output)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
