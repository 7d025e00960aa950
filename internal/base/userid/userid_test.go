package userid_test

import (
	"testing"

	"mirnode/internal/base/userid"
)

func TestKinds(t *testing.T) {
	for kind, test := range map[string]struct {
		is  func(string) bool
		ids []string
	}{
		"missing": {userid.Missing, []string{"undefined", "null", "(null)", `\N`, "None", "#NV", "#N/A", "#REF!", "#¿NOMBRE?", "[object Object]"}},
		"a guest": {userid.Guest, []string{"0", "000", "00000000-0000-0000-0000-000000000000", "-", "—", "guest", "Gast", "GUEST USER", "anonymous"}},
		"short":   {userid.Shortened, []string{"4.71147E+12", "4,7E+15"}},
		"an ID":   {func(string) bool { return false }, []string{"4711", "10", "K-0", "guest-4711", "gastone", "Nullmeyer", "a@b.example", "5E2", "7"}},
	} {
		for _, id := range test.ids {
			if any := userid.Missing(id) || userid.Guest(id) || userid.Shortened(id); test.is(id) != any || any == (kind == "an ID") {
				t.Errorf("%s is not taken for %s", id, kind)
			}
		}
	}
}

func TestMasked(t *testing.T) {
	for id, want := range map[string]bool{
		"********": true, "a***1": true, "j**n@example.org": true, "Li**": true, "•••• 4242": true, "●●●●": true, "* * * *": true,
		"4711": false, "*star*": false, "*2470C0C06DEE42FD1618BB99005ADCA2EC9D1E19": false, "q83vEjRWeJCrze8SNFZ4kA**": false,
	} {
		if got := userid.Masked(id); got != want {
			t.Errorf("Masked(%q) = %t, want %t", id, got, want)
		}
	}
}
