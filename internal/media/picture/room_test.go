package picture_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/media/picture"
)

func TestOnlySmallPicturesShareARoom(t *testing.T) {
	write := func(content string) string {
		path := filepath.Join(t.TempDir(), "picture.gif")
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	header := func(side int) string {
		length := []byte{byte(side), byte(side >> 8)}
		return fmt.Sprintf("GIF89a%s%s\x00\x00\x00", length, length)
	}
	small := write(header(100))
	for name, test := range map[string]struct {
		path   string
		shares bool
	}{
		"a small picture": {small, true},
		"a large picture": {write(header(10_000)), false},
		"an unknown size": {write("no picture"), false},
	} {
		synctest.Test(t, func(t *testing.T) {
			room := picture.NewRoom()
			leave, err := room.Enter(t.Context(), test.path)
			if err != nil {
				t.Fatalf("Enter(%s) = %v, want an empty room to admit it", name, err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			if _, err := room.Enter(ctx, small); (err == nil) != test.shares {
				t.Errorf("Enter() beside %s = %v, want admission to be %v", name, err, test.shares)
			}
			leave()
			if _, err := room.Enter(t.Context(), small); err != nil {
				t.Errorf("Enter() after %s has left = %v, want nil", name, err)
			}
		})
	}
}
