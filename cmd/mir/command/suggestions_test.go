//go:build !windows

package command

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/testkit/bubble"
)

var suggestedCommand = regexp.MustCompile("(?m)(?:^ *|[`(]|: |run )mir ([a-z][^`\n]*?)(?:[`)]|[.,;] |\\.?$)")

// suggestionsIn returns the arguments of each command that an outcome suggests.
func suggestionsIn(got outcome) (suggestions [][]string) {
	if strings.Contains(got.line, "--json") {
		got.output = ""
	}
	for _, match := range suggestedCommand.FindAllStringSubmatch(got.output+got.messages, -1) {
		suggestions = append(suggestions, strings.Fields(match[1]))
	}
	return suggestions
}

// checkSuggestions expects each suggested command to exist with its flags, and to repeat the flags of the
// command that has printed it.
func checkSuggestions(t *testing.T, got outcome) {
	t.Helper()
	root, given := newRootCommand(cli.Streams{}), strings.Fields(got.line)
	source, _, _ := root.Find(given)
	for _, words := range suggestionsIn(got) {
		target, rest, err := root.Find(words)
		if err != nil || (target.HasSubCommands() && !target.Runnable()) {
			t.Errorf("%v\nsuggests mir %s, want a command that exists", got, words)
			continue
		}
		for _, word := range rest {
			if name, isFlag := strings.CutPrefix(word, "--"); isFlag && name != "help" && target.Flag(name) == nil {
				t.Errorf("%v\nsuggests mir %s, which has no %s", got, words, word)
			}
		}
		for _, flag := range []string{"--node", "--own-mirror", "--ca-file", "--config", "--operator", "--identity", "--issuer", "--api-key-file"} {
			isWanted := slices.Contains(given, flag) && meansTheSame(source, target, flag[2:]) && !slices.Contains(rest, "--help")
			if isWanted && !slices.Contains(rest, flag) {
				t.Errorf("%v\nsuggests mir %s, want it with %s", got, words, flag)
			}
		}
	}
}

func meansTheSame(source, target *cobra.Command, flag string) bool {
	others := []string{
		"migrate node", "migrate api-key-file", "move node", "lookup issuer", "watch issuer", "node ca-file", "restore identity",
		"add operator", "remove operator", "setup api-key-file",
	}
	if source.CommandPath() == "mir issuer new" && flag == "api-key-file" { // the identity gets a copy
		return false
	}
	if target.Flag(flag) == nil || slices.Contains(others, source.Name()+" "+flag) || slices.Contains(others, target.Name()+" "+flag) {
		return false
	}
	needsHome := flag == "node" && strings.Contains(target.Flag(flag).Usage, "home node")
	return !needsHome || source.Flag("api-key-file") != nil
}

// obey runs the suggestion that begins with some words, after it has filled in its placeholders.
func (d *desk) obey(got outcome, beginning string, placeholders ...string) outcome {
	d.t.Helper()
	for _, words := range suggestionsIn(got) {
		if line := strings.Join(words, " "); strings.HasPrefix(line, beginning) {
			return d.expect(noTrouble, strings.NewReplacer(placeholders...).Replace(line), 0, "")
		}
	}
	d.t.Fatalf("%v\nwant it to suggest mir %s", got, beginning)
	return outcome{}
}

func TestASuggestionActsOnTheSameIssuer(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		d := newDesk(t)
		d.must("issuer new --issuer $ISSUER --api-key-file api.key")
		before := d.must("issuer show --json")
		d.keep(`SECOND=issuer_\w+`, d.must("admin issuer new Second --api-key-file second.key"))

		created := d.expect(noTrouble, "issuer new --identity second.json --issuer $SECOND --api-key-file second.key --key second.pem", 0, "")
		d.obey(created, "issuer verify-domain", "YOUR.DOMAIN", "second.test")
		d.expect(noTrouble, "issuer verify-domain second.test --check --identity second.json", 1, "_mir-verify.second.test")
		d.keep(`KEY=\w{64}`, created.output)
		d.obey(d.expect(noTrouble, "issuer key revoke $KEY --identity second.json", 0, ""), "issuer key new")
		d.must("assert a.txt --type ISSUED_BY --identity second.json")
		const asSecond = " --issuer $SECOND --api-key-file second.key"
		d.expect(noTrouble, "issuer key new"+asSecond, 0, "belongs to another issuer")
		d.must("assert a.txt --type ISSUED_BY")
		listed := d.obey(d.expect(noTrouble, "issuer key revoke 0000000000000000"+asSecond, 1, "has no key"), "issuer key list")
		if !strings.Contains(listed.output, d.values["KEY"][:12]) {
			t.Errorf("%v\nwant the keys of the second issuer", listed)
		}
		d.keep(`API=key_\w+`, d.must("issuer api-key list"+asSecond))
		d.expect(noTrouble, "issuer api-key rotate $API --out next.key"+asSecond, 0, "name next.key with --api-key-file")
		d.must("issuer api-key new --label events --scope events --out events.key")
		d.obey(d.expect(noTrouble, "issuer api-key list --api-key-file events.key", 1, "scope"), "issuer api-key new")
		if after := d.must("issuer show --json"); !slices.Equal(fingerprintsIn(after), fingerprintsIn(before)) {
			t.Errorf("the first issuer has changed to\n%s, want\n%s", after, before)
		}
	})
}

func fingerprintsIn(record string) []string {
	return regexp.MustCompile(`"fingerprint":"\w+"`).FindAllString(record, -1)
}

func TestASuggestionAsksTheSameNode(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		d := newDesk(t)
		d.keep(`CLAIM=claim_\w{64}`, d.must("claim submit claims.ndjson"))
		d.write("hash.txt", fmt.Sprintf("%x\n", sha256.Sum256([]byte("A statement"))))
		d.write("node.yaml", "operator_listen: "+strings.TrimPrefix(d.values["OPERATOR"], "http://")+"\n")
		d.env = append(d.env, "MIR_NODE=http://127.0.0.1:1", "MIR_OPERATOR=http://127.0.0.1:1")

		d.obey(d.expect(noTrouble, "erasure request $CLAIM --domain $DOMAIN --key domain.pem --node $URL", 0, ""), "erasure status")
		d.obey(d.expect(noTrouble, "status --config node.yaml", 0, ""), "status")
		checkSuggestions(t, d.expect(noTrouble, "lookup hash.txt --node $URL", 1, "mir lookup --node"))
	})
}

func TestSuggested(t *testing.T) {
	for _, test := range []struct{ command, text, want string }{
		{"lookup --own-mirror http://m", "run: mir lookup FILE", "run: mir lookup --own-mirror http://m FILE"},
		{"assert --identity a%s'b", "`mir issuer key new`", "`mir issuer key new --identity 'a%s'\\''b'`"},
		{"status --config c", "Run mir store compact. Then: mir setup", "Run mir store compact --config c. Then: mir setup --config c"},
		{"lookup --node a,b", "mir claim get ID or mir key revoke", "mir claim get --node a,b ID or mir key revoke --node a"},
		{"key monitor --node a --node b", "mir lookup", "mir lookup --node a,b"},
		{"assert --node a --issuer i", "mir issuer migrate", "mir issuer migrate --issuer i"},
		{"assert --issuer i --identity f", "mir lookup, mir restore", "mir lookup --identity f, mir restore"},
		{"status --operator u", "mir admin peer add DOMAIN", ""},
		{"issuer migrate --node a", "mir assertion list", ""},
		{"domain check --node a", "mir issuer events show", ""},
		{"assert --node a", "mir lookup --node b FILE", ""},
		{"assert --node a", "see `mir lookup --help`", ""},
		{"assert --node a", `"mir lookup", “mir lookup”, 'mir lookup' or emir lookup`, ""},
		{"assert --node https://ann:secret@a", "mir lookup", ""},
		{"assert --api-key-file mir_dev_0123456789abcdefghijklmn", "mir issuer usage", ""},
	} {
		cmd, flags, _ := newRootCommand(cli.Streams{}).Find(strings.Fields(test.command))
		if err := cmd.ParseFlags(flags); err != nil {
			t.Fatal(err)
		}
		want := test.want
		if want == "" {
			want = test.text
		}
		var noted strings.Builder
		cmd.SetErr(&noted)
		cli.Note(cmd, test.text)
		if got := cli.Suggested(cmd, test.text); got != want || noted.String() != want+"\n" {
			t.Errorf("mir %s turns %q into %q, and notes %q, want %q", test.command, test.text, got, noted.String(), want)
		}
	}
}

func TestOtherPeoplesTextGetsNoFlags(t *testing.T) {
	cmd, flags, _ := newRootCommand(cli.Streams{}).Find([]string{"lookup", "--node", "a"})
	var got strings.Builder
	cmd.SetErr(&got)
	if err := cmd.ParseFlags(flags); err != nil {
		t.Fatal(err)
	}
	cli.Note(cmd, "%s", "mir lookup")
	cli.PrintError(cmd, errors.New("mir lookup.txt: see `mir lookup`"))
	cli.PrintError(cmd, &cli.Fault{Message: "erased", Reason: "`mir lookup`", Hint: "Run: mir claim get"})
	cli.WriteError(&got, cmd, cli.WithHint("failed", "mir lookup"), true)
	const want = "mir lookup\n" +
		"mir: mir lookup.txt: see `mir lookup --node a`\n" +
		"mir: erased\n     reason: `mir lookup`\n     Run: mir claim get --node a\n" +
		`{"error":"failed","hint":"mir lookup"}` + "\n"
	if got.String() != want {
		t.Errorf("the messages are\n%swant\n%s", got.String(), want)
	}
}
