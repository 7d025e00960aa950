package main

import (
	"os"
	"testing"
)

func TestTheAssemblyIsUpToDate(t *testing.T) {
	committed, err := os.ReadFile("../vector_amd64.s")
	if err != nil {
		t.Fatal(err)
	}
	if string(committed) != assembly() {
		t.Error("vector_amd64.s differs from the generator's output: run `go generate ./verifier/...`")
	}
}
