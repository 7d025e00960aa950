package search_test

import (
	"strings"
	"testing"

	"mirnode/api/pages/internal/search"
)

func TestFind(t *testing.T) {
	var index search.Index
	for _, p := range []search.Passage{
		{Link: "mention", Page: "Backups", Heading: "Limits", Paragraphs: []string{strings.Repeat("It stays erased. ", 18)}},
		{Link: "format", Page: "Storage", Heading: "Erasure", Paragraphs: []string{"A stub."}, Background: true},
		{Link: "guide", Page: "Claims", Heading: "Erase a claim", Paragraphs: []string{"Sign a request."}},
		{Link: "setting", Page: "Settings", Paragraphs: []string{"Raise peers.quorum."}},
		{Link: "apart", Page: "Peers", Paragraphs: []string{"A quorum of peers has the monkey."}},
		{Link: "portal", Page: "Portal", Paragraphs: []string{"You must log in, which you need to authorise."}},
		{Link: "linked", Page: "Vaults", Paragraphs: []string{"Use an agent."}, Aliases: []string{"a safe place"}},
	} {
		index.Add(p)
	}
	for query, want := range map[string]string{
		"ERASURE":                   "guide mention format",
		"How do I erase a request?": "guide mention format",
		"erase giraffe":             "guide mention format",
		"delete":                    "guide mention format",
		"peers.quorum":              "setting apart",
		"quorum peers":              "apart setting",
		"which stub must I need":    "format",
		"place":                     "linked",
		"sign in":                   "portal",
		"auth":                      "portal",
		"ports":                     "",
		"key":                       "",
		"giraffe":                   "",
		"":                          "",
		"the ... \xff":              "",

		strings.Repeat("stub ", 12) + "agent": "format",
		strings.Repeat(" ", 200) + "stub":     "",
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

func TestAPhrasingIsRankedButNotDisplayed(t *testing.T) {
	var index search.Index
	index.Add(search.Passage{Link: "mention", Paragraphs: []string{"A giraffe is tall."}})
	index.Add(search.Passage{Link: "answer", Paragraphs: []string{"Offer leaves."}, Phrasings: []string{"feed a giraffe"}})
	want := search.Result{Link: "answer", Excerpt: "Offer leaves."}
	if got := index.Find("giraffes"); len(got) != 2 || got[0] != want {
		t.Errorf("searching for giraffes found %v, want two results that begin with %v", got, want)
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

func TestFormsOfAWordFindEachOther(t *testing.T) {
	for _, forms := range []string{
		"key keys", "copy copies copied", "stop stopped stopping", "verify verified verification",
		"rotate rotating rotation", "address addresses", "organise organised organisation", "sign signed signing",
	} {
		for written := range strings.FieldsSeq(forms) {
			var index search.Index
			index.Add(search.Passage{Paragraphs: []string{written}})
			for typed := range strings.FieldsSeq(forms) {
				if len(index.Find(typed)) == 0 {
					t.Errorf("searching for %q does not find %q", typed, written)
				}
			}
		}
	}
}
