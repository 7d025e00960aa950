package conformance

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/conformance/cases"
	"mirnode/conformance/vectors"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// zoneTTL is the TTL of the records in seconds. Runs with the same seed have the same records.
const zoneTTL = 3600

// publishedSeedBytes keeps anybody from finding a seed, and with it the private keys, from the public ones.
const publishedSeedBytes = 16

func newPublishCommand() *cobra.Command {
	var domain, seed, dir string
	cmd := &cobra.Command{
		Use:   "publish --domain DOMAIN --out DIR",
		Short: "Write the records to publish under your own domain, so that --static can test any node",
		Long: "Writes DIR/zone.txt, the TXT records for the domain's zone, and for each name below the domain\n" +
			"DIR/NAME/.well-known/mir.json, the document that its HTTPS server must serve as application/json.\n" +
			"DIR must be empty or not exist. Add addresses for the names, publish all of it, and run\n\n" +
			"  mir conformance --node URL --domain DOMAIN --static --seed SEED\n\n" +
			"The keys are derived from the seed, which is random unless you give one. Everyone who knows it can\n" +
			"sign for those names.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			suffix, err := protocol.ParseDomain(domain)
			if err != nil {
				return cli.WithHint(fmt.Sprintf("--domain %q: %v", domain, err), "Give a domain of your own, such as "+
					"conformance.example.com.")
			}
			err = checkEmpty(dir, "Name a new folder, because this one may contain published files from another seed.")
			if err != nil {
				return err
			}
			if seed == randomSeed {
				seed = randomHex(publishedSeedBytes)
			}
			generated, err := vectors.Generate(vectors.Options{Suffix: suffix, Seed: seed, Now: time.Now()})
			if err != nil {
				return err
			}
			published, err := writePublication(dir, generated)
			if err != nil {
				return cli.Misuse(err)
			}
			cli.Note(cmd, "Publish them, and then run: mir conformance --node URL --domain %s --static --seed %s",
				suffix, cli.ShellQuote(seed))
			return cli.Print(cmd, "%s in %s: records in %s, documents in %s\n", amount.Count(published, "name"), dir,
				filepath.Join(dir, "zone.txt"), filepath.Join(dir, "NAME", ".well-known", "mir.json"))
		},
	}
	cmd.Flags().StringVar(&domain, "domain", "", "the parent domain of the names (required)")
	cmd.Flags().StringVar(&dir, "out", "", "the folder to write (required)")
	cmd.Flags().StringVar(&seed, "seed", randomSeed, "seed of the keys, which the run must use too; "+
		randomSeed+": a random one, which is printed")
	cli.RequireFlags(cmd, "domain", "out")
	return cmd
}

// writePublication writes the zone and the documents of the cases' domains, and prints their
// numbers.
func writePublication(dir string, generated []cases.Case) (int, error) {
	documents := map[string][]byte{}
	for i := range generated {
		if v := generated[i].Verdict; v != nil && v.Domain != "" && len(v.Keys) > 0 {
			documents[v.Domain] = v.Keys
		}
	}
	var zone strings.Builder
	for _, name := range slices.Sorted(maps.Keys(documents)) {
		for _, record := range keyRecords(documents[name]) {
			fmt.Fprintf(&zone, "_mir-key.%s. %d IN TXT %q\n", name, zoneTTL, record)
		}
		path := filepath.Join(dir, name, ".well-known", "mir.json")
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil { //nolint:gosec // it is there to be published
			return 0, err
		}
		if err := os.WriteFile(path, documents[name], 0o644); err != nil { //nolint:gosec // as above
			return 0, err
		}
	}
	//nolint:gosec // the records are published
	return len(documents), os.WriteFile(filepath.Join(dir, "zone.txt"), []byte(zone.String()), 0o644)
}

// keyRecords returns the TXT records of a document's keys. An invalid document has none: its domain
// publishes over HTTPS alone.
func keyRecords(document []byte) []string {
	parsed, err := protocol.ParseKeyDocument(document)
	if err != nil {
		return nil
	}
	var records []string
	for _, key := range parsed.Keys {
		records = append(records, protocol.KeyRecord(key.Public))
	}
	return records
}
