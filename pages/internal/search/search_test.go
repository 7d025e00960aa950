package search_test

import (
	"strings"
	"testing"

	"mirnode/pages/internal/search"
)

func TestFind(t *testing.T) {
	var index search.Index
	for _, p := range []search.Passage{
		{Link: "mention", Page: "Backups", Paragraphs: []string{strings.Repeat("An erased claim stays erased. ", 9)}},
		{Link: "format", Page: "Storage", Heading: "Erasure", Paragraphs: []string{"A stub."}, Background: true},
		{Link: "guide", Page: "Claims", Heading: "Erase a claim", Paragraphs: []string{"Sign a request."}},
		{Link: "setting", Page: "Settings", Paragraphs: []string{"Raise peers.quorum."}},
		{Link: "apart", Page: "Peers", Paragraphs: []string{"A quorum of peers has the monkey."}},
	} {
		index.Add(p)
	}
	for query, want := range map[string]string{
		"ERASURE":                              "guide mention format",
		"How do I erase a request?":            "guide",
		"peers.quorum":                         "setting",
		"quorum peers":                         "apart setting",
		"key":                                  "",
		"erase giraffe":                        "guide mention format",
		"erase request giraffe":                "guide",
		"giraffe":                              "",
		"":                                     "",
		"the ... \xff":                         "",
		strings.Repeat("stub ", 8) + "giraffe": "format",
		strings.Repeat(" ", 200) + "stub":      "",
	} {
		var links []string
		for _, result := range index.Find(query) {
			links = append(links, result.Link)
		}
		if got := strings.Join(links, " "); got != want {
			t.Errorf("searching for %q found %q, want %q", query, got, want)
		}
	}
}

func TestResultsAreShort(t *testing.T) {
	var index search.Index
	padding := strings.Repeat("hay ", 100)
	for range 30 {
		index.Add(search.Passage{Paragraphs: []string{"Other text.", padding + "needle " + padding}})
	}
	results := index.Find("needle")
	if len(results) != 20 {
		t.Fatalf("got %d results, want 20", len(results))
	}
	want := "… " + strings.Repeat("hay ", 20) + "needle " + strings.Repeat("hay ", 19) + "…"
	if results[0].Excerpt != want {
		t.Errorf("got the excerpt %q, want %q", results[0].Excerpt, want)
	}
}
