package bubble_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/internal/base/seam"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
)

// roundTrip returns how long a request takes in a bubble with a seed.
func roundTrip(t *testing.T, seed int) (took time.Duration) {
	t.Setenv(testtier.SeedVariable, fmt.Sprint(seed))
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		server := bubble.NewServer(t, http.NotFoundHandler())
		began := time.Now()
		answer, err := http.Get(server.URL)
		if err != nil {
			t.Fatal(err)
		}
		answer.Body.Close()
		took = time.Since(began)
	})
	return took
}

func TestTheSeedChoosesTheDelays(t *testing.T) {
	first, again, other := roundTrip(t, 1), roundTrip(t, 1), roundTrip(t, 2)
	if first == 0 || again != first || other == first {
		t.Errorf("the seeds 1, 1 and 2 gave round trips of %v, %v and %v, want only the last to differ", first, again, other)
	}
}

func TestAPausedNodeIsSilentAndAKilledOneRefuses(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		c := clustertest.Start(t, cluster.Options{Nodes: 1})
		ask := func() error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			_, err := c.Client(0).Ready(ctx)
			return err
		}
		for _, step := range []struct {
			name  string
			fault func(int) error
			want  error
		}{
			{"Pause", c.Pause, context.DeadlineExceeded}, {"Resume", c.Resume, nil}, {"Kill", c.Kill, syscall.ECONNREFUSED},
		} {
			c.Must(step.fault(0))
			if err := ask(); !errors.Is(err, step.want) {
				t.Errorf("after %s, a request ended with %v, want %v", step.name, err, step.want)
			}
		}
	})
}

func TestAConnectionDeliversItsDataBeforeItsEnd(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		const size = 3 << 20 // more than a connection holds
		listener, err := seam.Listen(t.Context(), "127.0.0.1:80")
		if err != nil {
			t.Fatal(err)
		}
		go func() {
			if conn, err := listener.Accept(); err == nil {
				conn.Write(make([]byte, size))
				conn.Close()
			}
		}()
		conn, err := seam.DialContext(t.Context(), "tcp", "[::ffff:127.0.0.1]:80")
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.Copy(io.Discard, conn); got != size || err != nil {
			t.Errorf("read %d bytes and got %v, want %d and the end", got, err, size)
		}
	})
}

func TestACutLinkCarriesNothingUntilItIsMended(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, n *bubble.Network) {
		near, far := netip.MustParseAddr("127.0.0.1"), netip.MustParseAddrPort("127.0.0.2:80")
		if _, err := seam.Listen(t.Context(), far.String()); err != nil {
			t.Fatal(err)
		}
		conn, err := seam.DialContext(t.Context(), "tcp", far.String())
		if err != nil {
			t.Fatal(err)
		}
		n.Cut(far.Addr(), near)
		if _, err := conn.Write([]byte("lost")); err == nil {
			t.Error("writing over a cut link succeeded, want an error")
		}
		if _, err := seam.DialContext(t.Context(), "tcp", far.String()); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("dialling over a cut link ended with %v, want %v", err, syscall.ECONNREFUSED)
		}
		n.Mend(near, far.Addr())
		if conn, err = seam.DialContext(t.Context(), "tcp", far.String()); err != nil {
			t.Fatalf("dialling over a mended link ended with %v, want a connection", err)
		}
		if _, err := conn.Write([]byte("hello")); err != nil || n.Sent() != 5 {
			t.Errorf("the network has carried %d bytes with the error %v, want 5 and no error", n.Sent(), err)
		}
	})
}

func TestCommandsInDifferentFoldersTakeTurns(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		var commands sync.WaitGroup
		for _, dir := range []string{t.TempDir(), t.TempDir()} {
			commands.Go(func() {
				err := bubble.InFolder(dir, func() error {
					time.Sleep(time.Second)
					return os.WriteFile("output", nil, 0o600)
				})
				if _, missing := os.Stat(filepath.Join(dir, "output")); err != nil || missing != nil {
					t.Errorf("writing in %s: got %v and %v, want the file to be there", dir, err, missing)
				}
			})
		}
		commands.Wait()
	})
}
