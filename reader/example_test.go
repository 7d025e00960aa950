package reader_test

import (
	"context"
	"fmt"
	"log"

	"mirnode/reader"
)

// Check a file that a newsroom has denied.
func Example() {
	// Your program names real nodes, such as "https://mir.example.com", and needs no options.
	address, options, stop := nodeWithDenial("testdata/press-release.txt")
	defer stop()

	nodes, err := reader.New(address, options)
	if err != nil {
		log.Print(err)
		return
	}
	result, err := nodes.Check(context.Background(), "testdata/press-release.txt")
	if err != nil { // this never means that nothing is on record
		log.Print(err)
		return
	}
	fmt.Println(result.Headline)
	for _, statement := range result.Shown {
		fmt.Println(statement.Domain, statement.Assertion.Type, statement.Match)
	}
	// Output:
	// news.test says this file is not theirs
	// news.test NOT_ISSUED_BY exact
}
