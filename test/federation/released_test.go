package federation_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/fixture"
)

// A mirror of each release caught up with two nodes that had the denial of TestMirror and the claim in
// claim.txt. It ran in a bubble, on 1 March 2030. Here it starts offline on the next day, so everything that
// it knows comes from its folder.
func TestFoldersOfReleasedMirrorsOpenWhole(t *testing.T) {
	for _, release := range []string{"6731e794", "c356cf87", "2c788bb0", "1fe2efed", "2079d7fc"} {
		t.Run(release, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) { testReleasedMirror(t, filepath.Join("testdata", release)) })
		})
	}
}

func testReleasedMirror(t *testing.T, folder string) {
	f := mirrored{story: &story{world: startQuickWorld(t, cluster.Options{Nodes: 2})}}
	m := f.newMirror(0, 1)
	fixture.Unpack(t, filepath.Join(folder, "mirror"), m.dataDir)
	offset := time.Until(time.Date(2030, time.March, 2, 12, 0, 0, 0, time.UTC))
	m.start("discovery.resolvers=tcp://127.0.0.1:1", "network=development", "clock_offset="+offset.String())
	m.awaitNote("has had no news since")

	headline, coverage := f.headline(m)
	if !strings.HasPrefix(headline, denied) || slices.Contains(coverage.Reasons, client.ReasonCatchingUp) {
		t.Errorf("the mirror says %q with %s, want %q without catching up again", headline, asJSON(coverage), denied)
	}
	claim, err := os.ReadFile(filepath.Join(folder, "claim.txt"))
	f.Must(err)
	verdict, err := m.Verify(t.Context(), claim, client.VerifyOptions{})
	if err != nil || verdict.Result != "ACCEPT" {
		t.Errorf("the verdict on the claim is %s, %v, want ACCEPT with the remembered key", asJSON(verdict), err)
	}
}
