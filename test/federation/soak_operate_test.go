package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/patience"
	"mirnode/protocol"
)

// nextEpoch matches a node's advice to begin a new log.
var nextEpoch = regexp.MustCompile(`--origin-epoch[ =](\d+)`)

// operatorSteps is the number of attempts to bring a node back before the test fails.
const operatorSteps = 6

// flags returns the flags with which the i-th node always runs.
func (s *soak) flags(i int) []string {
	flags := append(slices.Clip(longKeys), fmt.Sprint("--origin-epoch=", s.epochs[i]), "--log-requests=none")
	if len(s.epochs) > 1 {
		flags = append(flags, nameNodes(len(s.epochs)))
	}
	return append(flags, s.storeFlags(i)...)
}

func (s *soak) storeFlags(i int) []string {
	if s.database == nil {
		return nil
	}
	return []string{"--store-url=" + s.database.URL(schema(i)), "--accounts-key-file=" + s.database.masterKey}
}

// origin names the i-th node's log.
func (s *soak) origin(i int) protocol.Origin {
	o := s.world.origin(i)
	o.Epoch = s.epochs[i]
	return o
}

// operate brings a node back to work that is down or does not take claims, by what it says itself:
// an operator who knows docs/reference/operations.md.
func (s *soak) operate(i int) {
	s.t.Helper()
	for range operatorSteps {
		mark := s.logSize(i)
		if s.Node(i).Status != cluster.Running {
			s.Must(s.SetFlags(i, s.flags(i)...))
			if err := s.Start(s.t.Context(), i); err != nil {
				s.happened("  %s does not start: %v", s.Node(i).Name, err)
				s.restoreAsAdvised(i, s.logSince(i, mark))
				continue
			}
		}
		refusal := s.awaitReady(i)
		if refusal == "" {
			return
		}
		advice := refusal + s.logSince(i, mark)
		s.happened("  %s is not ready: %s", s.Node(i).Name, refusal)
		if epoch := nextEpoch.FindStringSubmatch(advice); epoch != nil {
			if strings.Contains(refusal, "ahead of this node's clock") {
				s.futureLogs = append(s.futureLogs, s.origin(i).String())
			}
			s.Must(s.Stop(i))
			_, err := fmt.Sscan(epoch[1], &s.epochs[i])
			s.Must(err)
			s.happened("  %s begins log %d", s.Node(i).Name, s.epochs[i])
			continue
		}
		s.Must(s.Kill(i))
		s.restoreAsAdvised(i, advice)
	}
	s.t.Fatalf("%s cannot be helped", s.Node(i).Name)
}

// restoreAsAdvised restores the last backup if the node has said that its data is damaged.
func (s *soak) restoreAsAdvised(i int, advice string) {
	s.t.Helper()
	if !strings.Contains(advice, "backup") && !strings.Contains(advice, "log.db") {
		s.t.Fatalf("%s reports neither what is wrong nor what to do:\n%s", s.Node(i).Name, advice)
	}
	s.restore(i, "its data was given up")
}

// readiness returns the node's answer to /readyz, with its words.
func (s *soak) readiness(ctx context.Context, i int) (*client.Answer, error) {
	return s.Client(i).Do(ctx, client.Request{Path: "/readyz"})
}

// awaitReady waits until the node takes claims and returns "". It returns the answer of /readyz if
// waiting does not help.
func (s *soak) awaitReady(i int) (refusal string) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), patience.Brief(20*time.Second))
	defer cancel()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		answer, err := s.readiness(ctx, i)
		switch {
		case err == nil && answer.Status == http.StatusOK:
			return ""
		case err == nil:
			refusal = string(answer.Body)
			if nextEpoch.MatchString(refusal) {
				return refusal
			}
		case s.t.Context().Err() != nil:
			s.t.Fatal(err)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return refusal + " (for 20 s)"
		}
	}
}

// logSize returns the size of the node's log file.
func (s *soak) logSize(i int) int64 {
	info, err := os.Stat(s.Node(i).LogFile)
	if err != nil {
		return 0
	}
	return info.Size()
}

// logSince returns the node's log file from that offset on.
func (s *soak) logSince(i int, from int64) string {
	data, err := os.ReadFile(s.Node(i).LogFile)
	s.Must(err)
	return string(data[min(from, int64(len(data))):])
}

// awaitMirrors waits until all nodes agree.
func (s *soak) awaitMirrors() {
	s.t.Helper()
	s.Await("all nodes hold the same logs", func(ctx context.Context) error {
		var first map[string]client.LogStatus
		for i := range s.epochs {
			logs, err := s.logs(ctx, i)
			if err != nil {
				return err
			}
			if first == nil {
				first = logs
			}
			for n := range s.epochs {
				origin := s.origin(n).String()
				if a, b := first[origin], logs[origin]; a.Size != b.Size || a.Root != b.Root {
					return fmt.Errorf("%s holds %d entries of %s, %s %d", s.Node(0).Name, a.Size, origin,
						s.Node(i).Name, b.Size)
				}
			}
		}
		return nil
	})
}
