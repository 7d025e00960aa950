package federation_test

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

var (
	soakFaults = flag.Int("soak-faults", 0, "how many faults TestSoak plays at least; 0: two rounds")
	soakSeed   = flag.Uint64("soak-seed", 1, "seed of the faults of TestSoak")
	soakFrom   = flag.Int("soak-from", 0, "the round that TestSoak begins with, to play one again")
	soakState  = flag.String("soak-state", "",
		"file in which TestSoak counts the rounds that passed, to continue from there")
)

// soakEpochs is the number of logs that a node begins in a round at most: its peers take three new
// ones a day.
const soakEpochs = 3

// soakProgress is what the file of -soak-state holds.
type soakProgress struct {
	Seed   uint64 `json:"seed"`
	Rounds int    `json:"rounds"` // that passed, from the first
	Faults int    `json:"faults"` // in these
}

// TestSoak plays faults of machines, disks, clocks and operators on three nodes, and on one alone,
// while claims are submitted. A round has new nodes, and each kind of fault once, in random order.
// After each fault an operator follows the node's own advice, and no more. No claim that was
// answered may be missing while a copy is anywhere, no two signed checkpoints may contradict each
// other, and each fault must be named. Keys change, are lost and are stolen too, domains are sold and
// issuers move. At the end of a round one node closes, and a new one must learn all of it.
//
// `make soak` runs it at length. A failed round is run again by its seed and number.
func TestSoak(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	soakRounds(t, 0, onFiles)
}

// soakRounds plays the rounds that the flags ask for; without flags, those from first to 1.
func soakRounds(t *testing.T, first int, start func(s *soak, t *testing.T) []soakFault) {
	progress := readProgress(t)
	if *soakFaults == 0 {
		progress.Rounds = max(progress.Rounds, first)
	}
	for {
		switch {
		case *soakFaults > 0 && progress.Faults >= *soakFaults:
			t.Logf("%d faults in %d rounds, seed %d", progress.Faults, progress.Rounds, progress.Seed)
			return
		case *soakFaults == 0 && progress.Rounds >= *soakFrom+2:
			return
		}
		nodes := []int{3, 1}[progress.Rounds%2]
		faults := 0
		passed := t.Run(fmt.Sprintf("round %d, %d nodes", progress.Rounds, nodes), func(t *testing.T) {
			faults = soakRound(t, rand.New(rand.NewPCG(progress.Seed, uint64(progress.Rounds))), nodes, start)
		})
		if !passed {
			t.Fatalf("round %d of seed %d failed", progress.Rounds, progress.Seed)
		}
		progress.Rounds, progress.Faults = progress.Rounds+1, progress.Faults+faults
		writeProgress(t, progress)
	}
}

func readProgress(t *testing.T) soakProgress {
	t.Helper()
	progress := soakProgress{Seed: *soakSeed, Rounds: *soakFrom}
	if *soakState == "" {
		return progress
	}
	data, err := os.ReadFile(*soakState)
	if errors.Is(err, fs.ErrNotExist) {
		return progress
	}
	var kept soakProgress
	if err := errors.Join(err, json.Unmarshal(data, &kept)); err != nil {
		t.Fatal(err)
	}
	if kept.Seed != *soakSeed {
		t.Fatalf("%s is of seed %d: remove it, or go on with -soak-seed %d", *soakState, kept.Seed, kept.Seed)
	}
	t.Logf("going on after %d rounds, %d faults", kept.Rounds, kept.Faults)
	return kept
}

func writeProgress(t *testing.T, p soakProgress) {
	t.Helper()
	if *soakState == "" {
		return
	}
	data, err := json.Marshal(p)
	if err == nil {
		err = os.WriteFile(*soakState+".new", data, 0o600)
	}
	if err == nil {
		err = os.Rename(*soakState+".new", *soakState)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// soak is a round: some nodes, what they promised, and who operates them.
type soak struct {
	*world
	random   *rand.Rand
	database *soakDatabase // nil: the nodes have files

	epochs      []int             // of each node's log
	promises    []*promise        // of all nodes, in order
	backups     []backup          // the last one of each node; no folder: none yet
	checkpoints signedCheckpoints // that were seen
	done        []string          // what happened

	retiredKeys map[string]ed25519.PublicKey // of the logs whose node has a new key, by origin
	futureLogs  []string                     // the origins of the logs that have ended in the future
	flipped     []int                        // the nodes whose bits were flipped while they ran
	facts       []fact                       // that all nodes must know at the end
}

// promise is a claim that a node answered with 201 or 200.
type promise struct {
	kept
	gone string // why no copy of it is left anywhere; "" while there is one
}

// backup is a copy of a node's data folder.
type backup struct {
	dir     string
	restore func() // of its schema, if it has one
	holds   map[*promise]bool
}

// onFiles starts the nodes of a round on bbolt, and returns the faults to play.
func onFiles(s *soak, t *testing.T) []soakFault {
	s.world = startWorld(t, s.options())
	return soakFaultKinds
}

func soakRound(t *testing.T, random *rand.Rand, nodes int, start func(*soak, *testing.T) []soakFault) (faults int) {
	s := &soak{random: random, checkpoints: make(signedCheckpoints), retiredKeys: make(map[string]ed25519.PublicKey)}
	s.epochs, s.backups = slices.Repeat([]int{1}, nodes), make([]backup, nodes)
	kinds := slices.Concat(start(s, t), soakEvents)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("events:\n%s", strings.Join(s.done, "\n"))
		}
	})
	s.submitSome(20)
	for _, kind := range s.random.Perm(len(kinds)) {
		if slices.Max(s.epochs) > soakEpochs {
			break
		}
		if s.random.IntN(3) == 0 {
			s.backUp(s.random.IntN(nodes))
		}
		i := s.random.IntN(nodes)
		f := kinds[kind]
		began := time.Now()
		s.happened("%s: %s", s.Node(i).Name, f.name)
		mark := s.logSize(i)
		named := f.play(s, i)
		s.operate(i)
		if named != nil && !named.MatchString(s.logSince(i, mark)) {
			t.Errorf("%s does not log what happened to it (%s):\n%s", s.Node(i).Name, f.name, s.logSince(i, mark))
		}
		s.submitSome(5 + s.random.IntN(10))
		for n := range nodes { // a flipped bit may matter only some faults later
			s.operate(n)
		}
		s.awaitVouchers()
		s.happened("  over after %v", time.Since(began).Round(time.Millisecond))
		faults++
	}
	s.check()
	if nodes > 1 {
		s.closeAndJoin()
	}
	return faults
}

func (s *soak) happened(format string, values ...any) {
	s.done = append(s.done, fmt.Sprintf(format, values...))
}

// submitSome submits n claims, each to a random node.
func (s *soak) submitSome(n int) {
	s.t.Helper()
	for _, claim := range s.claims(n) {
		s.submitTo(s.random.IntN(len(s.epochs)), claim)
	}
}

// submitTo submits a claim once, and returns whether it was taken.
func (s *soak) submitTo(i int, claim *protocol.Claim) bool {
	s.t.Helper()
	answer, err := s.Client(i).SubmitClaim(s.t.Context(), claim.Raw())
	if err != nil {
		if refused := status(err); refused != 0 && refused < http.StatusInternalServerError {
			s.t.Errorf("a good claim was refused: %v", err)
		}
		return false
	}
	s.remember(i, claim, answer)
	return true
}

// remember notes what a node promised.
func (s *soak) remember(i int, claim *protocol.Claim, answer *client.Submitted) {
	s.t.Helper()
	s.promises = append(s.promises, &promise{kept: kept{i, claim, answer.Origin, answer.Index, answer.Receipt}})
	s.seeReceipt(answer.Receipt)
}

// backUp copies the node's data as docs/reference/backups.md describes it, while the node is stopped.
func (s *soak) backUp(i int) {
	s.t.Helper()
	s.happened("%s: backup", s.Node(i).Name)
	b := backup{dir: filepath.Join(s.t.TempDir(), "backup"), holds: s.heldBy(i)}
	s.Must(s.Stop(i), os.CopyFS(b.dir, os.DirFS(s.Node(i).DataDir)))
	if s.database != nil {
		b.restore = s.database.Dump(schema(i))
	}
	s.backups[i] = b
	s.operate(i)
}

// heldBy returns which of the promised claims the i-th node holds now.
func (s *soak) heldBy(i int) map[*promise]bool {
	s.t.Helper()
	holds := make(map[*promise]bool)
	for promises := range slices.Chunk(s.promises, client.MaxRecords) {
		hashes := make([]string, len(promises))
		for n, p := range promises {
			hashes[n] = fmt.Sprintf("%x", p.claim.RecordHash())
		}
		records, err := s.Client(i).Records(s.t.Context(), hashes)
		s.Must(err)
		for n, r := range records {
			holds[promises[n]] = !r.Missing
		}
	}
	return holds
}
