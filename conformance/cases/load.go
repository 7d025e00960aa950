package cases

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/base/textfile"
)

//go:embed */*.json
var files embed.FS

// MaxFile bounds a case file, in bytes: some have a claim beyond every limit of the protocol.
const MaxFile = 4 << 20

// validID is the form of an ID: a section and a name.
var validID = lazyregexp.New(`^[a-z0-9-]+/[a-z0-9-]+$`)

// Embedded returns the program's own cases, sorted by ID. The caller owns them.
func Embedded() ([]Case, error) { return Load(files) }

// Files returns the case files, SECTION/NAME.json.
func Files() fs.FS { return files }

// Load reads and validates the cases of fsys: all SECTION/NAME.json, sorted by ID. The error joins
// those of all files, with their names.
func Load(fsys fs.FS) ([]Case, error) {
	names, err := fs.Glob(fsys, "*/*.json")
	if err != nil {
		return nil, err
	}
	var loaded []Case
	var wrong []error
	for _, name := range names {
		c, err := read(fsys, name)
		if err != nil {
			wrong = append(wrong, fmt.Errorf("case %s: %w", name, err))
			continue
		}
		loaded = append(loaded, *c)
	}
	if err := errors.Join(wrong...); err != nil {
		return nil, err
	}
	slices.SortFunc(loaded, func(a, b Case) int { return cmp.Compare(a.ID, b.ID) })
	return loaded, nil
}

func read(fsys fs.FS, name string) (*Case, error) {
	f, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // it was only read
	data, err := io.ReadAll(io.LimitReader(textfile.NewReader(f), MaxFile+1))
	if err != nil {
		return nil, err
	}
	if len(data) > MaxFile {
		return nil, fmt.Errorf("larger than %d bytes", MaxFile)
	}
	c, err := Parse(data)
	if err != nil {
		return nil, err
	}
	if want := strings.TrimSuffix(path.Clean(name), ".json"); c.ID != want {
		return nil, fmt.Errorf("its id is %q, but its path says %q", c.ID, want)
	}
	floods := c.Section() == "hostile" || c.Section() == "limits"
	if floods && !slices.Contains(c.Needs, NeedOwnNode) {
		c.Needs = append(c.Needs, NeedOwnNode)
	}
	return c, nil
}

// Parse reads and validates one case file. Unknown members are refused.
func Parse(data []byte) (*Case, error) {
	var c Case
	if err := strictjson.Unmarshal(data, &c); err != nil {
		return nil, err
	}
	if err := c.Validate(); err != nil {
		return nil, err
	}
	return &c, nil
}

// Validate returns all errors in a case, joined.
func (c *Case) Validate() error {
	var wrong []error
	require := func(ok bool, format string, args ...any) {
		if !ok {
			wrong = append(wrong, fmt.Errorf(format, args...))
		}
	}
	require(validID.MatchString(c.ID),
		"id %q is not of the form section/name in lower-case letters, digits and hyphens", c.ID)
	require(slices.Contains(Sections(), c.Section()), "section %q is not one of %s", c.Section(),
		strings.Join(Sections(), ", "))
	require(c.Title != "" && !strings.Contains(c.Title, "\n"), "title must be one line")
	require(c.Why != "", "why is missing")
	require(c.Requirement.Words != "", "requirement.words is missing")
	require(c.Requirement.Section != "", "requirement.section is missing")
	require(slices.Contains(Levels(), c.Requirement.Level), "requirement.level %q must be MUST, SHOULD or MAY",
		c.Requirement.Level)
	for _, need := range c.Needs {
		require(slices.Contains(Needs(), need), "needs: %q is unknown", need)
	}
	for _, profile := range c.Profiles {
		require(slices.Contains(Profiles(), profile), "profiles: %q is unknown", profile)
	}
	require((c.Verdict != nil) == (c.Kind == KindVerdict), "verdict belongs to the kind %q", KindVerdict)
	require((c.Signer != nil) == (c.Kind == KindSigner), "signer belongs to the kind %q", KindSigner)
	require((len(c.Steps) > 0) == (c.Kind == KindScenario), "steps belong to the kind %q", KindScenario)
	switch {
	case c.Kind == KindVerdict && c.Verdict != nil:
		wrong = append(wrong, c.checkVerdict()...)
	case c.Kind == KindSigner && c.Signer != nil:
		wrong = append(wrong, c.checkSigner()...)
	case c.Kind != KindVerdict && c.Kind != KindSigner && c.Kind != KindScenario:
		require(false, "kind %q must be verdict, signer or scenario", c.Kind)
	}
	return errors.Join(wrong...)
}

func (c *Case) checkVerdict() (wrong []error) {
	v := c.Verdict
	require := func(ok bool, format string, args ...any) {
		if !ok {
			wrong = append(wrong, fmt.Errorf("verdict: "+format, args...))
		}
	}
	require(v.Claim == "" || len(v.ClaimBase64) == 0, "claim and claimBase64 cannot be used together")
	require(len(v.Keys) > 0, "keys is missing")
	require(v.Form == "" || v.Form == "text" || v.Form == "sdk", "form %q is neither text nor sdk", v.Form)
	require(!v.Live || v.Now != nil, "a live case must state the current time for which its claim was made")
	require(v.Expect.Result == Accept || v.Expect.Result == Reject, "expect.result %q is neither ACCEPT nor REJECT",
		v.Expect.Result)
	require((v.Expect.Result == Reject) == c.Refused, "expect.result is %s, but refused is %t", v.Expect.Result,
		c.Refused)
	require(v.Expect.Result != Reject || len(v.Expect.Codes) > 0, "expect.codes is missing")
	require(v.Expect.Result != Accept || len(v.Expect.Codes) == 0, "expect.codes belongs to REJECT")
	if v.Options != nil && v.Options.MaxAge != "" {
		age, err := time.ParseDuration(v.Options.MaxAge)
		require(err == nil && age > 0, "options.maxAge %q is not a duration, such as 24h", v.Options.MaxAge)
	}
	return wrong
}

func (c *Case) checkSigner() (wrong []error) {
	s := c.Signer
	require := func(ok bool, format string, args ...any) {
		if !ok {
			wrong = append(wrong, fmt.Errorf("signer: "+format, args...))
		}
	}
	require(len(s.Key) > 0, "key is missing")
	require(s.Expect.Result == Sign || s.Expect.Result == Refuse, "expect.result %q is neither SIGN nor REFUSE",
		s.Expect.Result)
	require((s.Expect.Result == Refuse) == c.Refused, "expect.result is %s, but refused is %t", s.Expect.Result,
		c.Refused)
	require(s.Expect.Result != Refuse || s.Expect.Canonical == "", "expect.canonical belongs to SIGN")
	return wrong
}
