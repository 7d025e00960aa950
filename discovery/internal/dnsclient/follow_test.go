package dnsclient_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/internal/base/dnswait"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/bubble"
)

func TestTheClientFollowsResolvConf(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		path := filepath.Join(t.TempDir(), "resolv.conf")
		c := client(t, dnsclient.Options{ResolvConf: path})
		if _, err := c.TXT(t.Context(), "shop.test"); !errors.Is(err, dnswait.ErrNoResolver) {
			t.Errorf("TXT without a resolv.conf = %v, want ErrNoResolver", err)
		}
		for _, address := range []string{"127.0.1.1", "127.0.2.1"} {
			network, err := testnet.Start(testnet.Options{DNSListen: address + ":53"})
			if err != nil {
				t.Fatal(err)
			}
			defer network.Close()
			want := []string{address}
			err = network.Publish("shop.test", testnet.Domain{Texts: map[string][]string{"shop.test": want}})
			if err = errors.Join(err, os.WriteFile(path, []byte("nameserver "+address), 0o600)); err != nil {
				t.Fatal(err)
			}
			time.Sleep(5 * time.Second)
			if answer, err := c.TXT(t.Context(), "shop.test"); !slices.Equal(answer.TXT, want) {
				t.Errorf("TXT after a change of resolv.conf = %v, %v, want %v", answer.TXT, err, want)
			}
		}
	})
}
