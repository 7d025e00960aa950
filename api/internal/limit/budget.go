package limit

import (
	"fmt"
	"math"
	"net/http"
	"strconv"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"mirnode/internal/base/recent"
)

// Budget is a token bucket for each key. It is safe for concurrent use. nil allows everything.
type Budget[K comparable] struct {
	name, does string // for headers, and for errors: "the budget for reading is used up"
	rate       Rate
	policy     []string // the value of the RateLimit-Policy header
	listed     string   // where a client finds the limit
	buckets    recent.Cache[K, *rate.Limiter]
	refused    *prometheus.CounterVec
	now        func() time.Time
}

func newBudget[K comparable](s *Set, name, does string, r Rate) *Budget[K] {
	if r.PerSecond <= 0 {
		return nil
	}
	buckets, err := lru.New[K, *rate.Limiter](max(1, s.Limits.Clients))
	if err != nil {
		panic(err) // only for a size below 1
	}
	window := max(1, math.Ceil(float64(r.Burst)/r.PerSecond))
	return &Budget[K]{
		name: name, does: does, rate: r, policy: []string{fmt.Sprintf("%q;q=%d;w=%.0f", name, r.Burst, window)},
		listed: "GET /node", buckets: buckets, refused: s.Refused, now: s.Now,
	}
}

// bucket returns the key's bucket. A new one is full.
func (b *Budget[K]) bucket(key K) *rate.Limiter {
	if bucket, ok := b.buckets.Get(key); ok {
		return bucket
	}
	fresh := rate.NewLimiter(rate.Limit(b.rate.PerSecond), b.rate.Burst)
	if earlier, ok, _ := b.buckets.PeekOrAdd(key, fresh); ok {
		return earlier
	}
	return fresh
}

// Spend takes n tokens, or none and returns the error for a budget that is used up.
func (b *Budget[K]) Spend(key K, n int) error {
	if b == nil || b.bucket(key).AllowN(b.now(), n) {
		return nil
	}
	return b.Exhausted(key, n)
}

// Exhausted is the error for a bucket with less than n tokens. It says in how many seconds there
// are n, or as many as it can hold.
func (b *Budget[K]) Exhausted(key K, n int) error {
	b.refused.WithLabelValues(b.name).Inc()
	wait := b.wait(b.bucket(key).TokensAt(b.now()), n)
	return &Exceeded{
		RetryAfter: time.Duration(wait) * time.Second,
		Message:    "the budget for " + b.does + " is used up",
		Hint:       fmt.Sprintf("send the request again in %d s; %s lists the limits", wait, b.listed),
	}
}

// wait returns in how many seconds a bucket that has some tokens has n, at least 1.
func (b *Budget[K]) wait(tokens float64, n int) int64 {
	missing := float64(min(n, max(1, b.rate.Burst))) - tokens
	return int64(max(1, math.Ceil(missing/b.rate.PerSecond)))
}

// Charge takes n tokens for a request, and shows the budget in the answer's headers.
func (b *Budget[K]) Charge(h http.Header, key K, n int) error {
	if b == nil {
		return nil
	}
	n = min(n, max(1, b.rate.Burst)) // else an expensive request could never be paid for
	err := b.Spend(key, n)
	if err == nil {
		n = 0
	}
	b.Show(h, key, n)
	return err
}

// Show states the budget in the answer's headers. missing is how many tokens a refused request
// asked for, or 0.
func (b *Budget[K]) Show(h http.Header, key K, missing int) {
	h["Ratelimit-Policy"] = b.policy
	h["Ratelimit"] = []string{b.state(key, missing)}
}

// Borrow takes one token. GiveBack returns it to the bucket.
func (b *Budget[K]) Borrow(key K) (giveBack func(), err error) {
	if b == nil {
		return func() {}, nil
	}
	now := b.now()
	reservation := b.bucket(key).ReserveN(now, 1)
	if !reservation.OK() || reservation.DelayFrom(now) > 0 {
		reservation.CancelAt(now)
		return nil, b.Exhausted(key, 1)
	}
	return func() { reservation.CancelAt(now) }, nil
}

// TakeUpTo takes as many tokens as there are, at most n, and returns their number.
func (b *Budget[K]) TakeUpTo(key K, n int) int {
	bucket, now := b.bucket(key), b.now()
	for n > 0 && !bucket.AllowN(now, n) {
		n = min(n-1, int(bucket.TokensAt(now)))
	}
	return max(0, n)
}

// state returns the value of the RateLimit header (draft-ietf-httpapi-ratelimit-headers): the
// tokens that are left (r), and in how many seconds there are more (t). A refused request asked for
// some; then t is when there are as many, as in Retry-After. A full bucket has no t.
func (b *Budget[K]) state(key K, missing int) string {
	tokens := b.bucket(key).TokensAt(b.now())
	whole := int(max(0, math.Floor(tokens)))
	text := make([]byte, 0, 48)
	text = append(text, '"')
	text = append(text, b.name...)
	text = append(text, `";r=`...)
	text = strconv.AppendInt(text, int64(whole), 10)
	if whole < b.rate.Burst {
		text = append(text, ";t="...)
		text = strconv.AppendInt(text, b.wait(tokens, max(whole+1, missing)), 10)
	}
	return string(text)
}

// Rate returns what the budget allows.
func (b *Budget[K]) Rate() Rate { return b.rate }

// MayShow reports whether an answer's headers state this budget or none. It is false for nil.
func (b *Budget[K]) MayShow(h http.Header) bool {
	shown := h["Ratelimit-Policy"]
	return b != nil && (shown == nil || shown[0] == b.policy[0])
}
