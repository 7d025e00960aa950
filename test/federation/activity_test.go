package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
)

// An issuer can become VERIFIED by activity under a famous name. Readers at another node must still
// see that it has no verified domain.
func TestAnIssuerVerifiedByActivityIsShownWithoutADomain(t *testing.T) {
	bubble.Test(t, testAnIssuerVerifiedByActivityIsShownWithoutADomain)
}

func testAnIssuerVerifiedByActivityIsShownWithoutADomain(t *testing.T) {
	testtier.Scenario(t)
	c := clustertest.Start(t, cluster.Options{Nodes: 2})
	folder := t.TempDir()
	mir := func(node int, args ...string) string {
		out, err := program{dir: folder}.output(t.Context(), append(args, "--node", c.Node(node).URL)...)
		if err != nil {
			t.Fatalf("mir %s: %v\n%s", args, err, out)
		}
		return out
	}
	issuer, apiKey, err := c.Operator(0).CreateIssuer(t.Context(), "The Daily Herald")
	c.Must(err, os.WriteFile(filepath.Join(folder, "api.key"), []byte(apiKey), 0o600),
		os.WriteFile(filepath.Join(folder, "fake.txt"), []byte("fake"), 0o600))
	mir(0, "issuer", "new", "--issuer", issuer.ID, "--api-key-file", "api.key")
	hash := regexp.MustCompile(`hash +(\w{64})`).FindStringSubmatch(mir(0, "assert", "fake.txt", "--type", "ISSUED_BY"))[1]

	for i := range 2 { // a day passes
		c.Must(c.Stop(i), c.SetFlags(i, "--clock-offset=25h", "--issuers-activity-days=1", "--issuers-activity-assertions=1"))
	}
	c.Must(c.Start(t.Context(), 0), c.Start(t.Context(), 1))
	c.Await("node 2 shows the issuer as verified", func(ctx context.Context) error {
		found, err := c.Client(1).LookUp(ctx, hash, "")
		if err == nil && (len(found.Assertions) == 0 || !found.Assertions[0].Issuer.Verified) {
			return fmt.Errorf("it answers %+v", found)
		}
		return err
	})

	shown := map[string]string{"the command": mir(1, "lookup", hash)}
	for where, request := range map[string]client.Request{
		"the page and its preview": {Path: "/a/" + hash},
		"the saved proof":          {Path: "/proof/" + hash},
		"the badge":                {Method: http.MethodPost, Path: "/assertions/states", Body: fmt.Appendf(nil, `{"hashes":[%q]}`, hash)},
	} {
		c.Await(where, func(ctx context.Context) error {
			answer, err := c.Client(1).Do(ctx, request)
			if err == nil {
				shown[where] = strings.ReplaceAll(string(answer.Body), `"},{"text":"`, "")
			}
			return err
		})
	}
	for where, text := range shown {
		if !strings.Contains(text, "A signer with no verified domain says this file is theirs") ||
			!regexp.MustCompile(`(?m)(^|"|>)This signer has not proved who it is`).MatchString(text) {
			t.Errorf("%s does not say that the issuer has no domain:\n%.3000s", where, text)
		}
	}
}
