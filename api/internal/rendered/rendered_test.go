package rendered_test

import (
	"errors"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"mirnode/api/internal/rendered"
)

func keyOf(value any) rendered.Key {
	key, _ := rendered.KeyOf(value)
	return key
}

func TestDifferentValuesHaveDifferentKeys(t *testing.T) {
	type page struct {
		Title, hidden string
		next          *page
		skipped       func() `rendered:"-"`
	}
	type link string
	seen := map[rendered.Key]any{}
	for _, value := range []any{
		nil, "", "a", link("a"), 0, 1, uint(1), uint(2), 1.5, 2.5, true, false, []string{"ab", ""}, []string{"a", "b"},
		[][]int{{1}, {}}, [][]int{{}, {1}}, page{}, page{Title: "a"}, page{hidden: "a"}, page{next: &page{}},
		page{next: &page{hidden: "a"}},
	} {
		if other, found := seen[keyOf(value)]; found {
			t.Errorf("%#v has the key of %#v, want its own", value, other)
		}
		seen[keyOf(value)] = value
	}
	if keyOf(page{next: &page{}, skipped: func() {}}) != keyOf(page{next: &page{}}) {
		t.Error("pages that differ only in addresses and a skipped field have different keys, want the same")
	}
}

func TestSimultaneousCallersShareOneRendering(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cache := rendered.NewCache()
		if _, err := cache.Render(keyOf(1), func() (*rendered.Body, error) { return nil, errors.ErrUnsupported }); err == nil {
			t.Error("a failed rendering gave no error, want its own")
		}
		var calls atomic.Int32
		finish := make(chan struct{})
		ask := func() {
			body, err := cache.Render(keyOf(1), func() (*rendered.Body, error) {
				calls.Add(1)
				<-finish
				return &rendered.Body{Tag: "one"}, nil
			})
			if err != nil || body.Tag != "one" {
				t.Errorf("Render = %v, %v, want the body", body, err)
			}
		}
		for range 20 {
			go ask()
		}
		synctest.Wait()
		close(finish)
		synctest.Wait()
		ask()
		if calls.Load() != 1 {
			t.Errorf("the body was rendered %d times, want once", calls.Load())
		}
	})
}

func liveBytes() int64 {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func TestMemoryIsBounded(t *testing.T) {
	for _, size := range []int{16, 4096} {
		before := liveBytes()
		cache := rendered.NewCache()
		popular := keyOf(0)
		for link := range 100_000 {
			_, err := cache.Render(keyOf(link), func() (*rendered.Body, error) {
				return &rendered.Body{Plain: make([]byte, size), Gzipped: make([]byte, size/2)}, nil
			})
			if err != nil || cache.Find(popular) == nil {
				t.Fatalf("after %d links, the popular one is gone (%v), want it kept", link, err)
			}
		}
		if used := liveBytes() - before; used > 32<<20 {
			t.Errorf("with bodies of %d bytes, the cache takes %d bytes, want at most 32 MiB", size, used)
		}
		runtime.KeepAlive(cache)
	}
}
