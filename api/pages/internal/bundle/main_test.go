package main

import (
	"bytes"
	"os"
	"testing"
)

func TestBundlesAreCurrent(t *testing.T) {
	files, err := bundle("../..")
	if err != nil || len(files) == 0 {
		t.Fatalf("%d bundles: %v", len(files), err)
	}
	for _, file := range files {
		if committed, _ := os.ReadFile(file.Path); !bytes.Equal(committed, file.Contents) {
			t.Errorf("%s is out of date: run `go generate ./api/pages`", file.Path)
		}
	}
}
