package federation_test

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"slices"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/internal/base/pemfile"
	"mirnode/protocol"
)

// proveAnswers checks that no honest answer looks dishonest, after all that has happened to the
// issuer, and that its new token alone leads a reader to both homes.
func (m *moving) proveAnswers() {
	keys := map[string][]ed25519.PublicKey{}
	for _, i := range m.Running() {
		key, err := pemfile.ReadPublicKey(m.Node(i).KeyFile)
		m.Must(err)
		keys[m.Node(i).Domain] = []ed25519.PublicKey{key}
	}
	keys["news.test"] = []ed25519.PublicKey{m.key.public(), m.stolen.public()}
	o := proof.LookupOptions{
		Keys:    func(domain string) ([]ed25519.PublicKey, error) { return keys[domain], nil },
		Network: protocol.Development, Tokens: []string{m.next.token},
	}
	files := []string{"sold", "last", "nothing on record"}
	for file := range m.ids {
		files = append(files, file)
	}
	for _, o.Filter = range []client.Filter{{}, {Domain: "news.test"}, {Issuer: m.old.id}} {
		for _, file := range files {
			m.Await(fmt.Sprintf("the answer about %q is proved with %+v", file, o.Filter), func(ctx context.Context) error {
				answer, err := m.Client(bystander).LookUpProved(ctx, hashOfFile(file), o.Filter)
				if err != nil {
					return err
				}
				answer.Coverage = nil // it is partial until the latecomer has started
				result := proof.VerifyLookup(answer, hashOfFile(file), o)
				bothHomes := len(result.Logs) == 2 && slices.Contains(result.Issuers, m.old.id)
				want := proof.Complete
				if file == "unanchored" || file == "by the thief" { // a node could be hiding an endorsement or a notice
					want = proof.Unproved
				}
				if result.Verdict != want || result.Uncovered != nil || o.Filter != (client.Filter{}) && !bothHomes {
					return fmt.Errorf("the result is %s", asJSON(result))
				}
				return nil
			})
		}
	}
}
