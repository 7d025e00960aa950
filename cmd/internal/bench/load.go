package bench

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// load sends HTTP requests over several connections. Each connection sends its next request when
// the last was answered. The requests are built beforehand and written as they are, so that the
// client takes little of the cores that the server needs.
type load struct {
	address     string             // host:port
	connections int                // how many at once
	request     func(i int) []byte // the i-th request, whole; it keeps the connection alive
	want        int                // the status that each answer must have; 0: any
	total       int                // how many requests in all
	// whole reports whether the answer to the i-th request has what it must. It must not keep
	// the answer, and may be nil.
	whole func(i int, answer []byte) bool
	// enough ends the load early, once it reports true after an answer. It may be nil.
	enough func() bool
}

// loadResult has the rate and the times of a load.
type loadResult struct {
	rate     float64       // answers a second
	p50, p99 time.Duration // from the first byte sent to the last byte read
	max      time.Duration
}

// run sends the requests. An answer with another status than wanted ends it.
func (l load) run(ctx context.Context) (loadResult, error) {
	var next atomic.Int64
	times := make([][]time.Duration, l.connections)
	group, ctx := errgroup.WithContext(ctx)
	start := time.Now()
	for c := range min(l.connections, l.total) {
		group.Go(func() (err error) {
			times[c], err = l.connection(ctx, &next)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return loadResult{}, err
	}
	elapsed := time.Since(start)
	all := slices.Concat(times...)
	slices.Sort(all)
	return loadResult{
		rate: float64(len(all)) / elapsed.Seconds(), p50: share(0.5, all), p99: share(0.99, all), max: share(1, all),
	}, nil
}

func (l load) connection(ctx context.Context, next *atomic.Int64) ([]time.Duration, error) {
	connection, err := new(net.Dialer).DialContext(ctx, "tcp", l.address)
	if err != nil {
		return nil, err
	}
	defer connection.Close() //nolint:errcheck // a benchmark's client has nothing to lose
	stop := context.AfterFunc(ctx, func() { _ = connection.Close() })
	defer stop()
	reader := bufio.NewReaderSize(connection, 64<<10)
	var times []time.Duration
	var buffer bytes.Buffer
	for {
		i := int(next.Add(1) - 1)
		if i >= l.total || ctx.Err() != nil {
			return times, ctx.Err()
		}
		start := time.Now()
		if _, err := connection.Write(l.request(i)); err != nil {
			return nil, err
		}
		answer, err := http.ReadResponse(reader, nil)
		if err != nil {
			return nil, err
		}
		buffer.Reset()
		_, err = buffer.ReadFrom(answer.Body)
		if err = errors.Join(err, answer.Body.Close()); err != nil {
			return nil, err
		}
		body := buffer.Bytes()
		wrongStatus := l.want != 0 && answer.StatusCode != l.want
		if wrongStatus || (l.whole != nil && !l.whole(i, body)) {
			return nil, fmt.Errorf("request %d was answered %s: %.1000s", i, answer.Status, body)
		}
		times = append(times, time.Since(start))
		if l.enough != nil && l.enough() {
			return times, nil
		}
	}
}

// gets builds so many GET requests, each of its path.
func gets(count int, path func(i int) string) [][]byte {
	requests := make([][]byte, count)
	for i := range requests {
		requests[i] = get(path(i))
	}
	return requests
}

// get builds a GET request, with further header fields.
func get(path string, fields ...string) []byte {
	return fmt.Appendf(nil, "GET %s HTTP/1.1\r\n%s\r\n\r\n", path, strings.Join(append(fields, "Host: localhost"), "\r\n"))
}

// post builds a POST request with a JSON body, and further header fields.
func post(path string, body []byte, fields ...string) []byte {
	header := fmt.Sprintf("POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: "+
		"application/json\r\nContent-Length: %d\r\n", path, len(body))
	for _, field := range fields {
		header += field + "\r\n"
	}
	return append([]byte(header+"\r\n"), body...)
}

// exchange sends one request over a connection of its own, and returns the body of the answer.
func exchange(ctx context.Context, address string, request []byte) ([]byte, error) {
	connection, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	defer connection.Close() //nolint:errcheck // a benchmark's client has nothing to lose
	stop := context.AfterFunc(ctx, func() { _ = connection.Close() })
	defer stop()
	if _, err := connection.Write(request); err != nil {
		return nil, err
	}
	answer, err := http.ReadResponse(bufio.NewReader(connection), nil)
	if err != nil {
		return nil, err
	}
	body, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("a request was answered %s: %s", answer.Status, body)
	}
	return body, errors.Join(err, answer.Body.Close())
}
