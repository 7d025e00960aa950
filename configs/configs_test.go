package configs_test

import (
	"regexp"
	"testing"

	"mirnode/configs"
)

func TestOnlyTheServicesFoldersMentionItsWritablePaths(t *testing.T) {
	comment := regexp.MustCompile(`(?m)^ *(data_dir|dir): .* # .*ReadWritePaths`)
	for dir, want := range map[string]int{"": 2, "/srv/mir": 0} {
		settings := configs.Server{Domain: "node.test", Network: "production", Proxy: true, Dir: dir}.Settings()
		if got := comment.FindAllString(settings, -1); len(got) != want {
			t.Errorf("with Dir %q, the lines about ReadWritePaths are %q, want %d", dir, got, want)
		}
	}
}
