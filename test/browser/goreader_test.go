package browser_test

import (
	"context"
	"encoding/json"
	"os"
	"strings"

	"mirnode/reader"
)

// goReaderFile makes the test binary a program that looks a file up with the Go library, for the scripts.
const goReaderFile = "GO_READER_FILE"

// runGoReader prints the answer of the node in SITE as JSON.
func runGoReader(file string) error {
	options := reader.Options{SearchSound: true}
	options.Discovery.Resolvers = strings.Fields(os.Getenv("MIR_RESOLVERS"))
	nodes, err := reader.New(os.Getenv("SITE"), options)
	if err != nil {
		return err
	}
	result, err := nodes.Check(context.Background(), file)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(result)
}
