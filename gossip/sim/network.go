package sim

import (
	"cmp"
	"math"
	"math/bits"
	"time"
)

// Sizes in bytes, as the real formats have them.
const (
	httpBytes       = 500  // a request and its answer: headers, TLS records, TCP/IP
	handshakeBytes  = 4500 // opening a TLS connection, and the server's part of it
	serverPart      = 3500
	packetBytes     = 28 // UDP and IP
	sealBytes       = 41 // memberlist's label and encryption
	checkpointSize  = 300
	entrySize       = 130
	recordSize      = 700
	checkpointBytes = 400 // of one log in the answer to a poll
	hashSize        = 67  // of one record in the request for bodies
	hintJSON        = 130 // of one hint in POST /hint
	tailEntries     = 32  // mirror.TailEntries
	segment         = 1400
	firstWindow     = 10 * segment
)

// Times.
const (
	serveTime      = int64(500 * time.Microsecond)
	commitTime     = int64(5 * time.Millisecond)
	idleTimeout    = int64(90 * time.Second)
	requestTimeout = int64(5 * time.Second)
	minTimeout     = int64(200 * time.Millisecond) // TCP's
	synTimeout     = int64(time.Second)
)

// traffic is a kind of traffic.
type traffic uint8

const (
	datagrams traffic = iota
	hints
	pulls
	polls
	handshakes
	kinds
)

// latency returns the one-way latency of a pair of nodes.
func (w *world) latency(a, b int32) int64 {
	if a > b {
		a, b = b, a
	}
	h := mix(w.Seed, uint64(a)+1, uint64(b)+1)
	span := uint64(w.LatencyMax-w.LatencyMin) + 1
	high, _ := bits.Mul64(h, span)
	return int64(w.LatencyMin) + int64(high)
}

// up sends bytes over a node's uplink. It returns when the last of them is sent.
func (w *world) up(from int32, bytes int, kind traffic) int64 {
	n := &w.nodes[from]
	took := int64(bytes) * 8 * int64(time.Second) / w.Uplink
	n.uplinkFree = max(n.uplinkFree, w.now) + took
	w.measure.sent(w, n, bytes, kind, took)
	return n.uplinkFree
}

// away reports whether a node is disconnected.
func (w *world) away(i int32) bool { return w.gone[i] }

// retransmission returns the delay that losses cause to a TCP message of so many bytes.
func (w *world) retransmission(bytes int, trip, timeout int64) (delay int64) {
	segments := 1 + bytes/segment
	for wait := trip + timeout; w.random.Float64() < 1-math.Pow(1-w.Loss, float64(segments)); wait *= 2 {
		if segments > 3 {
			delay += trip * 3 / 2 // the following packets reveal the loss
		} else {
			delay += wait
		}
		segments = 1
	}
	if bytes > firstWindow {
		delay += trip * int64(bits.Len(uint(bytes/firstWindow)))
	}
	return delay
}

type purpose uint8

const (
	forLogs purpose = iota
	forHint
	forCheckpoint
	forEntries
	forBodies
)

// exchange is an HTTP request and its answer.
type exchange struct {
	from, to int32
	origin   int32
	purpose  purpose
	kind     traffic
	failed   bool   // disconnected: it ends with the time-out
	patience int64  // ns; 0: none
	deadline int64  // ns
	since    uint32 // forLogs: the cursor; in the answer the next one
	size     uint32 // entries that the client holds, and at the end those that it gets
	want     uint32 // the pull's To
	behind   bool
	payload  any // hints of a SendHint or logs of a poll
	bytes    int // of the request's body
	reply    int // of the answer's
}

// send starts an exchange, with a connection if there is none.
func (w *world) send(x exchange) {
	ref := w.exchanges.add(x)
	e := &w.exchanges.all[ref]
	e.deadline = w.now + min(cmp.Or(e.patience, requestTimeout), requestTimeout)
	if w.away(e.from) || w.away(e.to) {
		e.failed = true
		w.schedule(e.deadline, timedOut, e.from, ref)
		return
	}
	trip := 2 * w.latency(e.from, e.to)
	var opening int64
	if last := w.contact[int(e.from)*w.Nodes+int(e.to)]; last == 0 || w.now-last > idleTimeout {
		w.up(e.from, handshakeBytes-serverPart, handshakes)
		w.up(e.to, serverPart, handshakes)
		opening = 2*trip + w.retransmission(0, trip, synTimeout) + w.retransmission(0, trip, synTimeout) +
			w.retransmission(serverPart, trip, minTimeout)
	}
	bytes := httpBytes/2 + e.bytes
	at := w.up(e.from, bytes, e.kind) + opening + trip/2 + w.retransmission(bytes, trip, minTimeout)
	w.arrive(at, requestIn, e.to, ref)
}

// request handles a request that arrives at the server.
func (w *world) request(ref int32) {
	e := &w.exchanges.all[ref]
	if w.away(e.from) || w.away(e.to) {
		w.cutOff(ref)
		return
	}
	w.serve(e)
	e = &w.exchanges.all[ref] // serving may have moved the slice
	trip := 2 * w.latency(e.from, e.to)
	bytes := httpBytes/2 + e.reply
	at := w.up(e.to, bytes, e.kind) + serveTime + trip/2 + w.retransmission(bytes, trip, minTimeout)
	w.arrive(at, answerIn, e.from, ref)
}

// arrive schedules a message's arrival, unless the client times out before.
func (w *world) arrive(at int64, kind eventKind, node, ref int32) {
	if at > w.exchanges.all[ref].deadline {
		w.cutOff(ref)
		return
	}
	w.schedule(at, kind, node, ref)
}

// answer handles an answer that arrives at the client.
func (w *world) answer(ref int32) {
	e := &w.exchanges.all[ref]
	if w.away(e.from) || w.away(e.to) {
		w.cutOff(ref)
		return
	}
	w.contact[int(e.from)*w.Nodes+int(e.to)] = w.now
	w.answered(ref)
}

// cutOff lets an exchange time out.
func (w *world) cutOff(ref int32) {
	e := &w.exchanges.all[ref]
	e.failed = true
	w.schedule(max(w.now, e.deadline), timedOut, e.from, ref)
}

// places holds values at numbers that do not change. Free places are used again.
type places[T any] struct {
	all  []T
	free []int32
}

func (p *places[T]) add(value T) int32 {
	if n := len(p.free); n > 0 {
		ref := p.free[n-1]
		p.free = p.free[:n-1]
		p.all[ref] = value
		return ref
	}
	p.all = append(p.all, value)
	return int32(len(p.all) - 1)
}

// take returns a value and frees its place.
func (p *places[T]) take(ref int32) T {
	var none T
	value := p.all[ref]
	p.all[ref] = none
	p.free = append(p.free, ref)
	return value
}
