// Package peers has the test vectors for descriptors and log lists. They were made from
// docs/spec/peers.md without this project's code, and the tests of internal/serving/peers hold the node to them.
package peers

import _ "embed" // the vectors

// Vectors is the file vectors.json, whose member "about" says how to read it.
//
//go:embed vectors.json
var Vectors []byte
