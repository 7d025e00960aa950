package settings

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/serving/services/hosted"
)

// Issuers has the rules for issuers whose home is this node.
type Issuers struct {
	RequirePlan        bool
	ActivityAssertions int
	ActivityDays       int
	DomainRecheck      time.Duration
	TokenLife          time.Duration
	PerOrganisation    int // the issuers that an organisation may make
	Tiers              Tiers
}

// Tiers are the limits of plans, by the plan's name.
type Tiers map[string]hosted.Tier

// String returns NAME=LIMITS,… sorted by name.
func (t Tiers) String() string {
	var list []string
	for _, name := range slices.Sorted(maps.Keys(t)) {
		list = append(list, name+"="+t[name].String())
	}
	return strings.Join(list, ",")
}

// check finds the mistakes in limits that a program has set in code, and that were thus never parsed.
func (t Tiers) check() error {
	for _, name := range slices.Sorted(maps.Keys(t)) {
		if _, err := hosted.ParseTier(t[name].String()); err != nil && len(t[name]) > 0 {
			return fmt.Errorf("issuers.tiers: %s: %w", name, err)
		}
	}
	return nil
}

func (t Tiers) set(entries []string) error {
	clear(t)
	for _, entry := range entries {
		name, limits, _ := strings.Cut(entry, "=")
		if name = strings.TrimSpace(name); name == "" || strings.ContainsAny(name, " /") || len(name) > maxTierName {
			return fmt.Errorf("%q: write NAME=LIMITS, as in press=lookups=30/minute events=1000/day", entry)
		}
		tier, err := hosted.ParseTier(limits)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if _, twice := t[name]; twice {
			return fmt.Errorf("%s: write all its limits in one value", name)
		}
		t[name] = tier
	}
	return nil
}

// The values of submission.
const (
	submissionOpen     = "open"
	submissionPartners = "partners"
)

const (
	maxActivityAssertions = 10_000 // the most that are counted for an issuer
	maxActivityDays       = 3_650
	maxTierName           = 64 // as that of a plan
)

// issuerSettings returns the settings of hosted issuers and look-up links.
func (c *Config) issuerSettings() []Setting {
	return []Setting{
		toggle("issuers.require_plan", "accept assertions, events and partners' claims only from "+
			"issuers with a plan; others get 402",
			&c.Issuers.RequirePlan),
		number("issuers.activity_assertions", "an issuer is verified by its activity after this many assertions, "+
			"none of them disputed", &c.Issuers.ActivityAssertions),
		number("issuers.activity_days",
			"how many days old the first of those assertions must be; 0 never verifies an issuer by its activity",
			&c.Issuers.ActivityDays),
		duration("issuers.domain_recheck", "the time between checks of a verified domain", &c.Issuers.DomainRecheck),
		duration("issuers.token_life", "how long the token for verifying a domain is valid", &c.Issuers.TokenLife),
		number("issuers.per_organisation", "how many issuers an organisation can create", &c.Issuers.PerOrganisation),
		{Key: "issuers.tiers", Unit: "NAME=LIMITS,…",
			Help: "the limits of plans, by the plan's name: lookups, writes, " +
				"events, claims and history, each for a second, minute, hour, day or month, as in press=lookups=30/minute " +
				"events=1000/day; the tier \"default\" is for issuers without a plan",
			set: c.Issuers.Tiers.set, get: c.Issuers.Tiers.String, list: true, mapping: true,
			example: "press: lookups=30/minute events=1000/day", of: "limits, as in lookups=30/minute events=1000/day"},
		text("lookup_url", "URL", "the base of public look-up links, as in https://mir.example; by default public_url",
			&c.LookupURL),
		text("contact", "ADDRESS", "the operator's email address or https:// page, public on the pages and in "+
			"/.well-known/security.txt", &c.Contact),
		text("tip_line", "ADDRESS", "an email address or https:// link of fact-checkers, which the look-up page "+
			"offers to readers who have found nothing", &c.TipLine),
		path("examples_dir", "DIR", "a folder of up to six JPEG, PNG or MP4 files, of at most 1 MiB each, "+
			"that the front page offers as examples, with their names as captions", &c.ExamplesDir),
	}
}

func defaultIssuers() Issuers {
	return Issuers{
		ActivityAssertions: 50, ActivityDays: 30, DomainRecheck: hosted.DailyRecheck, TokenLife: 7 * 24 * time.Hour,
		PerOrganisation: hosted.DefaultPerOrganisation, Tiers: Tiers{},
	}
}

// checkIssuers checks the settings of issuerSettings.
func (c *Config) checkIssuers() error {
	i := &c.Issuers
	faults := []error{
		atMost("issuers.activity_assertions", i.ActivityAssertions, maxActivityAssertions),
		oneOf("submission", c.Submission, submissionOpen, submissionPartners),
		atMost("issuers.activity_days", i.ActivityDays, maxActivityDays),
		i.Tiers.check(),
	}
	if c.Submission == submissionPartners && c.Domain == "" {
		faults = append(faults, errors.New("submission: partners needs a domain, since partners are issuers of this "+
			"node: set domain"))
	}
	if i.ActivityDays < 0 {
		faults = append(faults, errors.New("issuers.activity_days: write a number of days, or 0 for never"))
	}
	if u, err := url.Parse(c.LookupURL); c.LookupURL != "" &&
		(err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Host == "" || u.User != nil ||
			u.RawQuery != "" || u.Fragment != "") {
		faults = append(faults, fmt.Errorf("lookup_url: %q: write https:// and a host, as in https://mir.example",
			c.LookupURL))
	}
	if c.Contact != "" && !contactForm.MatchString(c.effective().ContactURL()) {
		faults = append(faults, fmt.Errorf("contact: %q: write an email address, or https:// and a page", c.Contact))
	}
	if c.TipLine != "" && !contactForm.MatchString(linkTo(c.TipLine)) {
		faults = append(faults, fmt.Errorf("tip_line: %q: write an email address or an https:// link, such as "+
			"https://wa.me/15555550100 for a WhatsApp number", c.TipLine))
	}
	return errors.Join(faults...)
}

// LookupBase returns the base of public look-up links, without a final slash.
func (c Effective) LookupBase() string {
	if c.LookupURL != "" {
		return strings.TrimRight(c.LookupURL, "/") // it may have a path, which stays as it is written
	}
	return c.OwnURL()
}

var contactForm = lazyregexp.New(`^(mailto:[\w.+'-]+@[\w.-]+|https://[\w.:-]+(/[!-~]*)?)$`)

// ContactURL returns the contact as a link, or "".
func (c Effective) ContactURL() string { return linkTo(c.Contact) }

// TipLineURL returns the tip line as a link, or "".
func (c Effective) TipLineURL() string { return linkTo(c.TipLine) }

// linkTo turns an email address into a link, and returns any other address as it is.
func linkTo(address string) string {
	if address == "" || strings.Contains(address, ":") {
		return address
	}
	return "mailto:" + address
}

// PartnersOnly reports whether the node takes claims only from its own issuers.
func (c Effective) PartnersOnly() bool { return c.Submission == submissionPartners }

// Policy returns the rules for hosted issuers.
func (c Effective) Policy() hosted.Policy {
	i := &c.Issuers
	return hosted.Policy{
		RequirePlan: i.RequirePlan, ActivityAssertions: i.ActivityAssertions, ActivityDays: i.ActivityDays,
		TokenLife: i.TokenLife, Recheck: i.DomainRecheck, PerOrganisation: i.PerOrganisation,
		Tiers: i.Tiers,
	}
}
