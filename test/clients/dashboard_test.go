package clients_test

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// queriesFindMetrics has Prometheus's own engine evaluate the dashboard's queries, and the selectors of the
// alerts, on the metrics of a node with shops and peers. Each of them must find a series.
func queriesFindMetrics(t *testing.T, operator string) {
	promtool := testtier.Program(t, "promtool")
	type object = map[string]any
	var series, checks []object
	for _, name := range scrapedSeries(t, operator) {
		series = append(series, object{"series": name, "values": "1+1x10"})
	}
	for _, query := range append(dashboardQueries(t), alertSelectors(t)...) {
		checks = append(checks, object{
			"expr": "count(" + query + ") > bool 0", "eval_time": "10m",
			"exp_samples": []object{{"labels": "{}", "value": 1}},
		})
	}
	text, err := json.Marshal(object{"tests": []object{
		{"interval": "1m", "input_series": series, "promql_expr_test": checks},
	}})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "tests.yml") // JSON is YAML too
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	if output, err := proctest.Command(t.Context(), t, promtool, "test", "rules", file).CombinedOutput(); err != nil {
		t.Errorf("promtool test rules ends with %v, want a series for every query:\n%s", err, output)
	}
}

// scrapedSeries returns the names of a node's own series, with their labels.
func scrapedSeries(t *testing.T, operator string) (names []string) {
	answer, err := http.Get(operator + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "mir_") {
			names = append(names, line[:strings.LastIndex(line, " ")])
		}
	}
	return names
}

// dashboardQueries returns the query of each panel, with values in place of Grafana's variables.
func dashboardQueries(t *testing.T) (queries []string) {
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	text, err := os.ReadFile("../../configs/mirnode-dashboard.json")
	if err == nil {
		err = json.Unmarshal(text, &dashboard)
	}
	variables := strings.NewReplacer("$instance", ".*", "$__rate_interval", "5m")
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			queries = append(queries, variables.Replace(target.Expr))
		}
	}
	if len(queries) == 0 {
		t.Fatalf("reading the dashboard = no queries, %v, want some", err)
	}
	return queries
}

func alertSelectors(t *testing.T) []string {
	rules, err := os.ReadFile("../../configs/mirnode-alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	return regexp.MustCompile(`mir_\w+(?:\{[^}]*\})?`).FindAllString(string(rules), -1)
}
