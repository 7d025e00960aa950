package program

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirnode/conformance/cases"
	"mirnode/protocol"
)

const (
	keysWord    = "{keys}"
	optionsWord = "{options}"
)

// Verifier passes verdict cases to a program. It may be used from several goroutines.
type Verifier struct{ command *command }

// NewVerifier returns a verifier for a command line, or an error if that is invalid.
func NewVerifier(line string, o Options) (*Verifier, error) {
	c, err := newCommand(line, keysWord, o)
	if err != nil {
		return nil, err
	}
	return &Verifier{c}, nil
}

// Verify runs the program on the case's claim and keys, and checks its verdict.
func (v *Verifier) Verify(ctx context.Context, c *cases.Case) cases.Finding {
	in := c.Verdict
	if in == nil {
		return cases.Finding{Skipped: "the case holds no claim to verify"}
	}
	var options []string
	if in.Options != nil {
		if !slices.Contains(v.command.words, optionsWord) {
			return cases.Finding{Skipped: "the command takes no options: put " + optionsWord + " where they belong"}
		}
		options = flags(in.Options)
	}
	r, err := v.command.run(ctx, "keys.json", in.Keys, options, in.Bytes())
	if err != nil {
		return cases.Finding{Message: "the suite could not write the file of keys: " + err.Error()}
	}
	f := checkVerdict(c, &r)
	f.Exchanges = []cases.Exchange{r.exchange}
	return f
}

// flags writes a case's options like those of `mir claim verify`.
func flags(o *cases.VerdictOptions) []string {
	var out []string
	if o.MaxAge != "" {
		out = append(out, "--max-age", o.MaxAge)
	}
	if o.ExpectDomain != "" {
		out = append(out, "--expect-domain", o.ExpectDomain)
	}
	if o.NoExpiredKeys {
		out = append(out, "--no-expired-keys")
	}
	return out
}

// checkVerdict compares the program's verdict with what is expected.
func checkVerdict(c *cases.Case, r *result) cases.Finding {
	want := c.Verdict.Expect
	if r.problem != "" {
		return cases.Finding{Message: fmt.Sprintf("%s; %s", r.problem, r.outputText())}
	}
	got, err := readVerdict(r.output)
	if err != nil {
		return cases.Finding{Message: fmt.Sprintf("no verdict: %v; %s", err, r.outputText())}
	}
	if got.Result == cases.Reject && !slices.Contains(codes(), got.Code) && !slices.Contains(want.Codes, got.Code) {
		return cases.Finding{
			Message: fmt.Sprintf("no verdict: there is no code %s; the codes are %s", beginning(got.Code, 50),
				strings.Join(codes(), ", ")),
		}
	}
	if r.exit >= signalled {
		return cases.Finding{
			Message: fmt.Sprintf("it says %s, but then exits with code %d, as if it had crashed", got, r.exit),
		}
	}
	if c.Requirement.Level == cases.May {
		choice := cases.Verdict{Result: got.Result, Codes: []string{got.Code}}.Choice()
		return cases.Finding{Passed: true, Choice: choice}
	}
	right := got.Result == want.Result && (got.Result == cases.Accept || len(want.Codes) == 0 ||
		slices.Contains(want.Codes, got.Code))
	if !right {
		output := fmt.Sprintf("it must be %s, but the program says %s", want, got)
		if want.Result == cases.Accept {
			output += signedBytes(c.Verdict)
		}
		return cases.Finding{Message: output}
	}
	return cases.Finding{Passed: true}
}

// signedBytes shows the signed bytes, if they are known: a program that refuses a valid claim
// usually computes others.
func signedBytes(in *cases.VerdictInput) string {
	const most = 1000 // bytes
	if in.Canonical == "" || in.Form == sdkForm {
		return ""
	}
	return fmt.Sprintf("; the signed bytes are %s (--canonical compares them)", beginning(in.Canonical, most))
}

// sdkForm is the form of claims whose signature is over other bytes than the canonical ones that a
// case has.
const sdkForm = "sdk"

// codes are the protocol's error codes for refused claims.
func codes() []string {
	return []string{
		string(protocol.InvalidSchema), string(protocol.CanonicalizationError), string(protocol.KeyNotFound),
		string(protocol.InvalidSignature), string(protocol.KeyExpired), string(protocol.ClaimExpired),
		string(protocol.DomainMismatch),
	}
}

// verdict is what a program said.
type verdict struct {
	Result string `json:"result"`
	Code   string `json:"code"`
}

func (v verdict) String() string { return strings.TrimSpace(v.Result + " " + v.Code) }

// readVerdict reads a program's output in either of the two forms.
func readVerdict(output []byte) (verdict, error) {
	text := strings.TrimSpace(string(output))
	var v verdict
	if strings.HasPrefix(text, "{") {
		if err := json.Unmarshal([]byte(text), &v); err != nil {
			return v, fmt.Errorf("the output is not one JSON object with result and code: %w", err)
		}
	} else if words := strings.Fields(text); len(words) >= 1 && len(words) <= 2 && !strings.Contains(text, "\n") {
		v.Result = words[0]
		v.Code = strings.Join(words[1:], "")
	} else if text == "" {
		return v, errors.New("there is no output")
	}
	switch {
	case v.Result == cases.Accept && v.Code != "":
		return v, errors.New("a claim that is accepted has no code")
	case v.Result == cases.Reject && v.Code == "":
		return v, errors.New("a claim is rejected with exactly one code")
	case v.Result != cases.Accept && v.Result != cases.Reject:
		return v, errors.New("the output is neither ACCEPT nor REJECT CODE, nor JSON with such a result")
	}
	return v, nil
}
