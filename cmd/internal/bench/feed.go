package bench

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/retry"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

const (
	// feedPause is the time between two claims, for each subscriber: 10,000 get four a second.
	feedPause    = 25 * time.Microsecond
	feedClaims   = 60
	feedPatience = 3 * time.Minute
)

// benchFeed measures the time from a claim's answer until a subscriber has its event, at a node in a process
// of its own. Each subscriber has a connection, and gets every event.
func benchFeed(ctx context.Context, w *suite) (_ []Measurement, err error) {
	c, err := w.federation(ctx, "feed", 1,
		"--limits-connections", strconv.Itoa(2*w.Subscribers+100), "--feed-streams", strconv.Itoa(w.Subscribers))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	ctx, cancel := context.WithTimeout(ctx, feedPatience)
	defer cancel()
	options := client.Options{HTTP: retry.WhileBusy(feedPatience, client.DefaultTimeout)}
	operator, err := client.NewOperator(c.State().Nodes[0].Operator, options)
	if err != nil {
		return nil, err
	}
	home, err := client.New(c.State().Nodes[0].URL, options)
	if err != nil {
		return nil, err
	}
	shop, err := newPartner(ctx, operator, home, c.State().Dir, w.corpus.domain(0))
	if err != nil {
		return nil, err
	}
	idle, err := residentKB(ctx, operator)
	if err != nil {
		return nil, err
	}
	group, reading := errgroup.WithContext(ctx)
	arrived := make([][feedClaims]time.Time, w.Subscribers)
	for i := range arrived {
		s, err := connectFrom(ctx, loopbackAddress(i), strings.TrimPrefix(c.State().Nodes[0].URL, "http://"))
		if err != nil {
			return nil, err
		}
		context.AfterFunc(ctx, func() { _ = s.Close() })
		if err := s.subscribe(shop.apiKey); err != nil {
			return nil, err
		}
		group.Go(func() error { return s.readEvents(arrived[i][:]) })
	}
	answered, err := w.submitWatched(reading, shop.home)
	if err != nil {
		cancel()
	}
	if err = errors.Join(err, group.Wait()); err != nil {
		return nil, err
	}
	var times []time.Duration
	for i := range arrived {
		for n, at := range arrived[i] {
			times = append(times, max(at.Sub(answered[n]), time.Microsecond))
		}
	}
	slices.Sort(times)
	busy, err := residentKB(ctx, operator)
	p99 := share(0.99, times)
	return []Measurement{
		{
			Name:  fmt.Sprintf("%d subscribers of one feed, from a claim's answer to its event: p99", w.Subscribers),
			Value: milliseconds(p99), Unit: "ms",
		},
		{Name: "median of these", Value: milliseconds(share(0.5, times)), Unit: "ms"},
		{Name: "the node's memory for each", Value: max(1, busy-idle) / float64(w.Subscribers), Unit: "KB"},
	}, err
}

// submitWatched submits claims of that domain one after the other, and returns when each was answered.
func (w *suite) submitWatched(ctx context.Context, home *client.Client) (answered []time.Time, _ error) {
	for i := range feedClaims {
		draft := protocol.Draft{
			Type: w.corpus.types[0], Domain: w.corpus.domain(0), Subject: w.corpus.subject(i),
			Timestamp: w.corpus.start.Add(time.Duration(i) * time.Second).Format(time.RFC3339),
		}
		claim, err := draft.Sign(w.corpus.keys[0])
		if wait.For(ctx, time.Duration(w.Subscribers)*feedPause); err == nil {
			_, err = home.SubmitClaim(ctx, claim.Raw())
		}
		if err != nil {
			return nil, err
		}
		answered = append(answered, time.Now())
	}
	return answered, nil
}

func (p *caller) subscribe(apiKey string) error {
	if _, err := p.Write(get("/feed?types="+client.FeedClaim, "x-api-key: "+apiKey)); err != nil {
		return err
	}
	answer, err := http.ReadResponse(p.reader, nil) //nolint:bodyclose // the connection is closed
	if err != nil {
		return err
	}
	if p.reader = bufio.NewReaderSize(answer.Body, 1<<10); answer.StatusCode != http.StatusOK {
		return fmt.Errorf("a subscriber was answered %s", answer.Status)
	}
	return nil
}

// readEvents notes when each event arrives.
func (p *caller) readEvents(arrived []time.Time) error {
	for len(arrived) > 0 {
		line, err := p.reader.ReadSlice('\n')
		if err != nil {
			return fmt.Errorf("a subscriber lacks %d events: %w", len(arrived), err)
		}
		if bytes.HasPrefix(line, []byte("data: ")) {
			arrived[0], arrived = time.Now(), arrived[1:]
		}
	}
	return nil
}

var resident = lazyregexp.New(`(?m)^process_resident_memory_bytes (\S+)`)

func residentKB(ctx context.Context, operator *client.Operator) (float64, error) {
	metrics, err := operator.Metrics(ctx)
	found := resident.FindSubmatch(metrics)
	if found == nil {
		return 0, errors.Join(errors.New("the node does not report its memory"), err)
	}
	size, err := strconv.ParseFloat(string(found[1]), 64)
	return size / 1e3, err
}
