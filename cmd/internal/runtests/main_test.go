package main

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/testkit/testtier"
)

// sampleTests note their names in a file when they run to the end.
const sampleTests = `package sample

import (
	"os"
	"strings"
	"testing"
)

func note(t *testing.T) {
	file, _ := os.OpenFile("ran", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	file.WriteString(t.Name() + "\n")
	file.Close()
}

func later(t *testing.T) {
	if os.Getenv("SECOND") == "" {
		t.Attr("` + testtier.LeftAttribute + `", "system")
		t.SkipNow()
	}
	note(t)
}

func TestQuick(t *testing.T) { note(t) }
func TestSlow(t *testing.T)  { later(t) }

func TestMixed(t *testing.T) {
	t.Run("slow", note)
	t.Run("slow (a+b)", later)
}

func TestStory(t *testing.T) {
	t.Run("it's over", func(t *testing.T) {
		switch os.Getenv("FAULT") {
		case "error":
			t.Error("FAIL case log/checkpoint: no signature")
		case "script":
			filler := strings.Repeat("filler\n", 100)
			t.Error(filler + "the cause\nFAIL: testdata/a.txtar:22: unexpected command failure\n" + filler)
		case "exit":
			os.Exit(3)
		}
	})
}
`

func enterSample(t *testing.T, source string) {
	t.Helper()
	testtier.Long(t)
	t.Chdir(t.TempDir())
	err := errors.Join(os.Mkdir("sample", 0o700), os.WriteFile("go.mod", []byte("module example\n\ngo 1.26\n"), 0o600),
		os.WriteFile(filepath.Join("sample", "sample_test.go"), []byte(source), 0o600))
	if err != nil {
		t.Fatal(err)
	}
}

func mustRun(t *testing.T, args ...string) {
	t.Helper()
	var out strings.Builder
	if err := execute(t.Context(), slices.Concat([]string{"run"}, args, []string{"-vet=off", "./sample"}), &out); err != nil {
		t.Fatalf("runtests run %q: %v\n%s", args, err, &out)
	}
}

func TestTheTiersTogetherRunEachTestOnce(t *testing.T) {
	enterSample(t, sampleTests)
	mustRun(t, "first")
	t.Setenv("SECOND", "1")
	mustRun(t, "-left-by", "first", "second")
	mustRun(t, "-left-by", "second", "third")

	ran, err := os.ReadFile(filepath.Join("sample", "ran"))
	if want := "TestQuick\nTestMixed/slow\nTestSlow\nTestMixed/slow_(a+b)\n"; err != nil || string(ran) != want {
		t.Errorf("these tests ran (%v):\n%s\nwant:\n%s", err, ran, want)
	}
	var out strings.Builder
	if err := execute(t.Context(), []string{"report", "first", "second", "third"}, &out); err != nil {
		t.Errorf("the report ended with %v, want success:\n%s", err, &out)
	}
}

func TestTheLastLinesSayHowToRepeatAFailure(t *testing.T) {
	const repeat = `repeat: make repeat PKG=./sample RUN='^TestStory$/^it'\''s_over$' SEED=7`
	for name, test := range map[string]struct {
		source, fault string
		want          []string
	}{
		"a test fails": {sampleTests, "error", []string{
			"FAIL ./sample TestStory/it's_over, with the seed 7\n     case:   FAIL case log/checkpoint: no signature\n", repeat,
		}},
		"a long script fails":  {sampleTests, "script", []string{"the cause\n", repeat}},
		"the process ends":     {sampleTests, "exit", []string{repeat}},
		"the code is misspelt": {"package sample\nvar x = y", "", []string{"undefined: y", "FAIL ./sample, with"}},
	} {
		t.Run(name, func(t *testing.T) {
			enterSample(t, test.source)
			t.Setenv("FAULT", test.fault)
			t.Setenv("TEST_SEED", "7")
			mustRun(t, "log")
			var out strings.Builder
			if err := execute(t.Context(), []string{"report", "log"}, &out); !errors.Is(err, errFailed) {
				t.Errorf("the report ended with %v, want %v", err, errFailed)
			}
			for _, want := range append(test.want, " 1 failed") {
				if !strings.Contains(out.String(), want) {
					t.Errorf("the report is\n%s\nwant %q in it", &out, want)
				}
			}
		})
	}
}

func TestAMissingLogIsAFailure(t *testing.T) {
	var out strings.Builder
	if err := execute(t.Context(), []string{"report", filepath.Join(t.TempDir(), "log")}, &out); !errors.Is(err, errFailed) {
		t.Errorf("the report ended with %v, want %v:\n%s", err, errFailed, &out)
	}
}
