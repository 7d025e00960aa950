package publishing_test

import (
	"strings"
	"testing"

	"mirnode/internal/testkit/testtier"
)

func TestOnlyACommitThatIsReadyIsTagged(t *testing.T) {
	testtier.Program(t, "git")
	const (
		prepare = `git init --quiet && mkdir scripts && cp "$SOURCE/scripts/check-release" scripts
			git remote add origin https://example.com/you/node.git
			echo 'module example.com/you/node' > go.mod && echo 'A licence' > LICENSE && echo '## 1.0.0' > CHANGELOG.md`
		commit = `git add --all && git -c user.name=Owner -c user.email=owner@example.com commit --quiet --message Publish`
		check  = `if scripts/check-release; then echo ready; fi`
	)
	for name, c := range map[string]struct{ before, after, want string }{
		"everything is done":      {want: "ready"},
		"the remote uses SSH":     {before: "git remote set-url origin git@example.com:you/node.git", want: "ready"},
		"the remote has a port":   {before: "git remote set-url origin ssh://git@example.com:2222/you/node/", want: "ready"},
		"there is no remote":      {before: "git remote remove origin", want: "no remote called origin"},
		"the path is not set":     {before: "echo 'module node' > go.mod", want: "the module's path is node,"},
		"the path is mistyped":    {before: "echo 'module example.com/you/nod' > go.mod", want: "origin is example.com/you/node."},
		"the path has capitals":   {before: "echo 'module example.com/You/node' > go.mod", want: "path is example.com/You/node,"},
		"the remote is an alias":  {before: "git remote set-url origin git@work:you/node.git", want: "tag without this check"},
		"the licence comes later": {before: "mv LICENSE LICENSE.md", after: "mv LICENSE.md LICENSE", want: "no file LICENSE"},
		"the changelog is stale":  {before: "echo 'This version is not released yet.' > CHANGELOG.md", want: "CHANGELOG.md still says"},
	} {
		t.Run(name, func(t *testing.T) {
			got := shell(t, t.TempDir(), strings.Join([]string{prepare, c.before, commit, c.after, check}, "\n"))
			if !strings.Contains(got, c.want) || strings.Contains(got, "ready") != (c.want == "ready") {
				t.Errorf("the check prints %q, want %q", got, c.want)
			}
		})
	}
}
