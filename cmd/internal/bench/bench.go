// Package bench measures the speed of a node, of its store and of a federation. `mir bench` runs
// it, and docs/design/measurements.md has its results.
//
// A benchmark returns measurements. Each compares a value with a limit that is measured in the same
// run, such as a web server that answers from memory, since a value alone says as much about the
// machine as about the program. The two sides take turns, and medians are reported, so that other
// load on the machine slows both down.
package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"mirnode/cluster"
)

// Options say what is measured and on how much.
type Options struct {
	// Names are the benchmarks to run, of Names(); empty: all but those that end in "scale",
	// which need far more data or time.
	Names []string
	// Held is how many claims the store holds already when the large cases are measured.
	Held int
	// Batch is how many further claims an ingestion benchmark adds. It should be enough for one
	// flush of the indexes.
	Batch int
	// Requests is how many requests an HTTP benchmark sends in a round.
	Requests int
	// Spread is how many claims are followed from one node to all others.
	Spread int
	// Nodes are the sizes of the federations that they are followed in, and whose idle traffic is
	// measured.
	Nodes []int
	// Missed is how many claims arrive while a node is down, and how many pictures a new node
	// catches up with. It also scales the benchmarks mirror-history and postponed.
	Missed int
	// Partial is how many claims the peer of an assertions-only node holds.
	Partial int
	// Assertions are made for the look-ups of assertions, by so many Issuers.
	Assertions, Issuers int
	// Photographs is how many files the folder has that the benchmark archive signs, and uploads checks.
	// The benchmark mirror takes at most 900 of them.
	Photographs int
	// Rows are the sizes of the exports that the benchmark events sends. import-scale sends the largest.
	Rows []int
	// Stores are the stores that they send them to, of StoreFiles and StorePostgres.
	Stores []string
	// Subscribers is how many connections read one feed.
	Subscribers int
	// Interval is how long each side of the verification benchmark runs in a round. An idle
	// federation is watched for a thousand times as long.
	Interval time.Duration
	// Dir is where the data is built; it needs about 3 KiB for each claim and each assertion held.
	// Empty: the system's temporary folder.
	Dir string
	// Keep is a folder in which the benchmarks restart and statements-scale keep their data for
	// further runs; "": none.
	Keep string
	// Database is the URL of a PostgreSQL without a node's data; "" leaves its benchmarks out.
	Database string
	// Peers are measured beside the node. Nil leaves their benchmarks out.
	Peers *Peers
	// Against is the path of another build of the program, which is measured beside Program. "" leaves
	// out the benchmark builds.
	Against string
	// Profiles is a folder for CPU profiles of verification, submissions, ingestion and look-ups, without
	// the building of their data; "": none.
	Profiles string
	// Progress takes a line now and then while data is built.
	Progress io.Writer
	// Program is run as the nodes of a cluster. Empty: the program that is running.
	Program string
	// Kill runs AppendForever in a process of its own and kills it with SIGKILL once it is ready.
	// Nil leaves that case out.
	Kill func(ctx context.Context, dir string, from, enough int) error
}

// DefaultOptions returns the options that docs/design/measurements.md is made with.
func DefaultOptions() Options {
	return Options{
		Held: 1_000_000, Batch: 300_000, Requests: 60_000, Spread: 1_000, Nodes: []int{3, 10}, Missed: 100_000,
		Assertions: 1_000_000, Issuers: 1_000, Subscribers: 10_000, Partial: 1_000_000,
		Photographs: 5_000, Interval: 300 * time.Millisecond,
		Rows: []int{20_000, 200_000}, Stores: []string{StoreFiles, StorePostgres},
	}
}

// Measurement is one figure.
type Measurement struct {
	Name  string  `json:"name"`
	Value float64 `json:"value"`
	Unit  string  `json:"unit"`
	Limit string  `json:"limit,omitempty"`      // what Value is compared with
	Bound float64 `json:"limitValue,omitempty"` // the limit's own figure, in the same unit
	Ratio float64 `json:"ratio,omitempty"`      // Value / Bound
}

// benchmarks are in the order in which they run.
var benchmarks = []struct {
	name string
	run  func(context.Context, *suite) ([]Measurement, error)
}{
	{"verify", benchVerify},
	{"submit", benchSubmitEmpty},
	{"submit-events", benchSubmitEvents},
	{"events", benchEvents},
	{"fair", benchFair},
	{"feed", benchFeed},
	{"ingest", benchIngest},
	{"submit-held", benchSubmitHeld},
	{"lookup", benchLookup},
	{"audit", benchAudit},
	{"start", benchStart},
	{"disk", benchDisk},
	{"history", benchHistory},
	{"purge", benchPurge},
	{"backup", benchBackup},
	{"assertions", benchAssertions},
	{"proofs", benchProofs},
	{"similar", benchSimilar},
	{"pictures", benchPictures},
	{"archive", benchArchive},
	{"uploads", benchUploads},
	{"directory", benchDirectory},
	{"spread", benchSpread},
	{"sharing", benchSharing},
	{"checkout", benchCheckout},
	{"catchup", benchCatchUp},
	{"mirror", benchMirror},
	{"mirror-history", benchMirrorHistory},
	{"postponed", benchPostponed},
	{"join-domains", benchJoinDomains},
	{"join-denials", benchJoinDenials},
	{"join-pictures", benchJoinPictures},
	{"partial", benchPartial},
	{"idle-year", benchIdleYear},
	{"postgres", benchPostgres},
	{"tessera", benchTessera},
	{"table", benchTable},
	{"builds", benchBuilds},
	{"rotations", benchRotations},
	{"restart", benchRestart},
	{"scale", benchScale},
	{"statements-scale", benchStatements},
	{"archive-scale", benchArchiveScale},
	{"import-scale", benchImportScale},
	{"idle-scale", benchIdleScale},
	{"traffic-scale", benchIdleTraffic},
}

// Names lists the benchmarks.
func Names() []string {
	var names []string
	for _, b := range benchmarks {
		names = append(names, b.name)
	}
	return names
}

// Run runs benchmarks and returns their measurements. It stops at the first failure. It removes the
// data that it built before it returns.
func Run(ctx context.Context, o Options) (_ []Measurement, err error) {
	for _, name := range o.Names {
		if !slices.Contains(Names(), name) {
			return nil, fmt.Errorf("there is no benchmark %q: choose of %s", name, strings.Join(Names(), ", "))
		}
	}
	if o.Profiles != "" {
		if err := os.MkdirAll(o.Profiles, 0o750); err != nil {
			return nil, fmt.Errorf("the folder for profiles: %w", err)
		}
	}
	dir, err := os.MkdirTemp(o.Dir, "mir-bench-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	w := &suite{Options: o, dir: dir, corpus: newCorpus(corpusDomains), size: o.Held}
	defer func() {
		if w.names != nil {
			err = errors.Join(err, w.names.Close())
		}
	}()
	var all []Measurement
	for _, b := range benchmarks {
		if !slices.Contains(o.Names, b.name) && (len(o.Names) > 0 || strings.HasSuffix(b.name, "scale")) {
			continue
		}
		w.print("%s …", b.name)
		measured, err := b.run(context.WithValue(ctx, profilerKey{}, &profiler{dir: o.Profiles, name: b.name}), w)
		if err != nil {
			return all, fmt.Errorf("benchmark %s: %w", b.name, err)
		}
		all = append(all, measured...)
	}
	return all, nil
}

// suite has what the benchmarks of one run share. It is for one goroutine.
type suite struct {
	Options
	dir    string
	corpus *corpus
	size   int    // Options.Held as it was given; Held grows as benchmarks add to their store
	held   string // folder of the store that holds Options.Held claims, once a benchmark has built it

	names     *cluster.Names // nil until a node in this process needs them
	emptyRate float64        // POST /claims on an empty store, once measured
}

func (w *suite) print(format string, args ...any) {
	if w.Progress != nil {
		fmt.Fprintf(w.Progress, format+"\n", args...)
	}
}

// Print writes the measurements as a table for people.
func Print(out io.Writer, all []Measurement) error {
	t := tabwriter.NewWriter(out, 0, 4, 2, ' ', 0)
	fmt.Fprintln(t, "WHAT\tFIGURE\tLIMIT IN THE SAME RUN\tRATIO")
	for _, m := range all {
		limit, ratio := "", ""
		if m.Limit != "" {
			limit = fmt.Sprintf("%s %s", m.Limit, figure(m.Bound, m.Unit))
			ratio = fmt.Sprintf("%.2f", m.Ratio)
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", m.Name, figure(m.Value, m.Unit), limit, ratio)
	}
	return t.Flush()
}

// figure formats a value with its unit.
func figure(value float64, unit string) string {
	if value >= 100 {
		return fmt.Sprintf("%.0f %s", value, unit)
	}
	return fmt.Sprintf("%.2f %s", value, unit)
}

// against completes a measurement that is compared with a limit.
func against(m Measurement, limit string, bound float64) Measurement {
	m.Limit, m.Bound, m.Ratio = limit, bound, m.Value/bound
	return m
}

// share returns the time below which that share of the sorted times lies. It panics on none.
func share(of float64, sorted []time.Duration) time.Duration {
	return sorted[int(of*float64(len(sorted)-1))]
}

// median returns the middle value. It panics on none.
func median(values []float64) float64 {
	sorted := slices.Clone(values)
	slices.Sort(sorted)
	return sorted[len(sorted)/2]
}
