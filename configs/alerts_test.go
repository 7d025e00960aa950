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
