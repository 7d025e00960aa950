package cli

import (
	"bytes"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// TestMeter shows nothing of quick work, a line now and then of slow work, and removes it.
func TestMeter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		m := &Meter{out: &out, began: time.Now()}
		show := func() { m.Show(time.Second, func(s float64) string { return fmt.Sprintf("%.1f s", s) }) }
		show()
		m.Clear()
		if out.Len() > 0 {
			t.Errorf("of quick work: %q", &out)
		}
		for range 20 { // 2 s
			time.Sleep(100 * time.Millisecond)
			show()
		}
		m.Clear()
		if want := "\r\x1b[K1.0 s\r\x1b[K1.5 s\r\x1b[K2.0 s\r\x1b[K"; out.String() != want {
			t.Errorf("%q, want %q", &out, want)
		}
		m = &Meter{began: time.Now()}
		time.Sleep(time.Minute)
		show() // nowhere
		m.Clear()
	})
}
