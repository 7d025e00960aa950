//go:build unix

package configs_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"mirnode/internal/serving/rules/problems"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

type object = map[string]any

// A story is one case for `promtool test rules`. Its series have a value for each minute.
type story struct {
	name   string
	series map[string]string // the values, in promtool's notation
	firing map[int]string    // by the minute: the labels of the only alert that fires, or "" for none
}

func (s story) encode() object {
	var series, checks []object
	for name, values := range s.series {
		series = append(series, object{"series": name, "values": values})
	}
	for minute, labels := range s.firing {
		samples := []object{}
		if labels != "" {
			samples = append(samples, object{"labels": "{" + labels + "}", "value": 1})
		}
		checks = append(checks, object{
			"expr": `count by (alertname, name) (ALERTS{alertstate="firing"})`, "eval_time": fmt.Sprint(minute, "m"),
			"exp_samples": samples,
		})
	}
	return object{"name": s.name, "interval": "1m", "input_series": series, "promql_expr_test": checks}
}

// problemSeries returns the gauge of a node that has at most one problem.
func problemSeries(name, values string) map[string]string {
	series := map[string]string{}
	for _, each := range problems.Names() {
		series[`mir_problem{name="`+each+`"}`] = "0x90"
		if each == name {
			series[`mir_problem{name="`+each+`"}`] = values
		}
	}
	return series
}

// trafficStories are those of the alerts that do not follow the list of problems.
func trafficStories() []story {
	const (
		answered    = `mir_http_requests_total{method="POST",route="/events",status="201"}`
		unavailable = `mir_http_requests_total{method="POST",route="/events",status="503"}`
		failures    = "mir_http_failures_total"
	)
	events := func(outcome string) string { return `mir_events_total{outcome="` + outcome + `"}` }
	// Of 100 requests a minute, some take a few seconds, and the others a few milliseconds.
	durations := func(route string, slow int) map[string]string {
		bucket := `mir_http_request_duration_seconds_bucket{route="` + route + `",le="%s"}`
		quick := fmt.Sprintf("0+%dx40", 100-slow)
		return map[string]string{
			fmt.Sprintf(bucket, "0.016"): quick, fmt.Sprintf(bucket, "1.024"): quick,
			fmt.Sprintf(bucket, "4.096"): "0+100x40", fmt.Sprintf(bucket, "+Inf"): "0+100x40",
		}
	}
	never := map[int]string{12: "", 20: "", 40: ""}
	return []story{
		{
			"the node fails requests",
			map[string]string{answered: "0+98x40", unavailable: "0+2x40", failures: "0+2x40"},
			map[int]string{9: "", 15: `alertname="MirErrors"`},
		},
		{"the node fails for a minute", map[string]string{answered: "0+100x40", failures: "0x8 100x31"}, never},
		{
			"a shop's key has vanished",
			map[string]string{unavailable: "0+100x40", failures: "0x40", events("waiting"): "0+100x40", events("new"): "0x40"},
			map[int]string{14: "", 20: `alertname="MirEventsRefused"`},
		},
		{
			"a shop sends a list again, with a few mistakes",
			map[string]string{
				events("duplicate"): "0+50x40", events("erased"): "0+20x40", events("limited"): "0+25x40",
				events("refused"): "0+5x40",
			},
			never,
		},
		{"histories are slow", durations("/resolve", 10), map[int]string{9: "", 15: `alertname="MirSlow"`}},
		{"a few histories are slow", durations("/resolve", 2), never},
		{"a feed stays open", durations("/feed", 100), never},
		{
			"a webhook keeps failing", map[string]string{`mir_webhooks{state="failing"}`: "1x35 0x5"},
			map[int]string{29: "", 30: `alertname="MirWebhooksFailing"`, 37: ""},
		},
		{"a webhook is disabled", map[string]string{`mir_webhooks{state="disabled"}`: "1x40"}, never},
	}
}

// alertsInManual returns the alert for each problem that the manual's table of alerts names.
func alertsInManual(t *testing.T) map[string]string {
	page, err := os.ReadFile("../docs/reference/problems.md")
	if err != nil {
		t.Fatal(err)
	}
	alerts := map[string]string{}
	row := regexp.MustCompile("(?m)^\\| `(?P<alert>Mir\\w+)` \\| `(?P<names>.*)` \\|$")
	for _, found := range row.FindAllStringSubmatch(string(page), -1) {
		for name := range strings.SplitSeq(found[2], "`, `") {
			alerts[name] = found[1]
		}
	}
	return alerts
}

func TestEachProblemFiresExactlyOneAlert(t *testing.T) {
	promtool := testtier.Program(t, "promtool")

	// These gauges used to raise alerts at healthy nodes: after a peer's fork, with a stranger's record that peers
	// refuse, at a mirror, and between weekly backups.
	healthy := problemSeries("", "")
	healthy[`up{job="mirnode"}`] = "1x90"
	healthy[`mir_log_frozen{origin="peer.test/mir"}`] = "1x90"
	healthy["mir_unpublished_records"] = "1x90"
	healthy["mir_backup_timestamp_seconds"] = "-259200x90"
	stories := []story{
		{"a healthy node", healthy, map[int]string{1: "", 90: ""}},
		{"a dead node", map[string]string{`up{job="mirnode"}`: "0x5"}, map[int]string{1: "", 2: `alertname="MirDown"`}},
		{
			"a node that keeps crashing misses scrapes", problemSeries(problems.Crashes, "1 stale 1 stale 1"),
			map[int]string{3: `alertname="MirCrashes",name="crashes"`},
		},
		{
			"strangers use their budget",
			map[string]string{"mir_budget_strangers_bytes": "76x20", "mir_budget_strangers_limit_bytes": "100x20"},
			map[int]string{14: "", 15: `alertname="MirStorageBudgetUsedUp"`},
		},
	}
	stories = append(stories, trafficStories()...)
	alerts := alertsInManual(t)
	for _, name := range problems.Names() {
		labels := fmt.Sprintf("alertname=%q,name=%q", cmp.Or(alerts[name], "MirProblem"), name)
		stories = append(stories, story{name, problemSeries(name, "1 1 1 0"), map[int]string{1: "", 2: labels, 3: ""}})
		delete(alerts, name)
	}
	if len(alerts) > 0 {
		t.Errorf("the manual has the alerts %v, want only those for known problems", alerts)
	}

	var tests []object
	for _, s := range stories {
		tests = append(tests, s.encode())
	}
	rules, err := filepath.Abs("mirnode-alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	text, err := yaml.Marshal(object{"rule_files": []string{rules}, "tests": tests})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "tests.yml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	if output, err := proctest.Command(t.Context(), t, promtool, "test", "rules", file).CombinedOutput(); err != nil {
		t.Errorf("promtool test rules ends with %v, want success:\n%s", err, output)
	}
}
