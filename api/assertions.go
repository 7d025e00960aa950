package api

import (
	"bytes"
	"context"
	"net/http"
	"strings"

	"github.com/gin-gonic/gin"
	"github.com/prometheus/client_golang/prometheus"

	"mirnode/assertions"
	"mirnode/hosted"
	"mirnode/iscc"
	"mirnode/protocol"
)

// Assertions writes and reads assertions. Its methods are safe for concurrent use. What is refused
// is a *assertions.Refusal, *hosted.Refusal or *protocol.Error.
type Assertions interface {
	// AppendLookup and AppendBatch append the answers about files. The cursor is "" or that of a
	// truncated answer.
	AppendLookup(ctx context.Context, dst []byte, artifact [32]byte, cursor string) ([]byte, error)
	AppendBatch(ctx context.Context, dst []byte, artifacts [][32]byte) ([]byte, error)
	// AppendSimilar and AppendSimilarBatch append those about content codes.
	AppendSimilar(ctx context.Context, dst []byte, code iscc.Code) ([]byte, error)
	AppendSimilarBatch(ctx context.Context, dst []byte, codes []iscc.Code) ([]byte, error)
	// AppendGet appends an assertion with its proof, and AppendList a page of an issuer's
	// assertions. They include the notes where caller, which may be nil, is the issuer itself.
	AppendGet(ctx context.Context, dst []byte, id [32]byte, caller *hosted.Caller) ([]byte, error)
	AppendList(ctx context.Context, dst []byte, issuerID string, limit int, cursor string,
		caller *hosted.Caller) ([]byte, error)

	// Verify verifies what an issuer signed, and stores nothing.
	Verify(ctx context.Context, in assertions.Signed) (assertions.Verified, error)

	// CheckPayload and CheckAssertion return an error where the issuer of the payload, or of the
	// assertion, has another home node.
	CheckPayload(ctx context.Context, payload []byte) error
	CheckAssertion(ctx context.Context, id [32]byte) error
	Create(ctx context.Context, caller hosted.Caller, in assertions.Submission) (*assertions.Written, error)
	Revoke(ctx context.Context, caller hosted.Caller, id [32]byte, in assertions.Signed) (*assertions.Written, error)
	AddCode(ctx context.Context, caller hosted.Caller, id [32]byte, in assertions.Signed) (*assertions.Written, error)
	Supersede(ctx context.Context, caller hosted.Caller, id [32]byte, old assertions.Signed,
		successor assertions.Submission) (*assertions.Written, error)
	Edit(ctx context.Context, caller hosted.Caller, id [32]byte, patch assertions.Patch) (*assertions.Written, error)
	// AppendWritten appends the answer to a write.
	AppendWritten(ctx context.Context, dst []byte, w *assertions.Written) ([]byte, error)
}

// errNoAssertions is the error of a node that keeps no assertions.
var errNoAssertions = refuse(http.StatusNotFound, "ask another node", "this node keeps no assertions")

// lookUp is GET /assertions and GET /assertions/lookup.
func (a *API) lookUp(c *gin.Context) error {
	if a.Assertions == nil {
		return errNoAssertions
	}
	if asksSimilar(c) {
		return a.lookUpSimilar(c)
	}
	artifact, cursor, err := lookupQuery(c)
	if err != nil {
		return err
	}
	return a.writeFound(c, nil, func(ctx context.Context, b []byte) ([]byte, error) {
		b, err := a.Assertions.AppendLookup(ctx, b, artifact, cursor)
		if err == nil {
			a.metrics.lookups.count(b)
		}
		return b, err
	})
}

// lookupQuery parses the parameters of a look-up. The usual query, which is a hash alone, has a
// fast path.
func lookupQuery(c *gin.Context) (artifact [32]byte, cursor string, err error) {
	if hash, plain := strings.CutPrefix(c.Request.URL.RawQuery, "hash="); plain {
		if artifact, plain = parseArtifact(hash); plain {
			return artifact, "", nil
		}
	}
	values, err := parameters(c, "hash", "cursor")
	if err != nil {
		return artifact, "", err
	}
	hash := values.Get("hash")
	if hash == "" {
		return artifact, "", badRequest("send ?hash= and the SHA-256 of the file's bytes, 64 hex digits; `mir "+
			"hash FILE`, or `shasum -a 256 FILE`, prints it", "the query parameter hash is missing")
	}
	artifact, ok := parseArtifact(hash)
	if !ok {
		return artifact, "", badRequest("a hash is the SHA-256 of the file's bytes, 64 hex digits; `mir hash "+
			"FILE`, or `shasum -a 256 FILE`, prints it", "hash is not a SHA-256 in hex")
	}
	return artifact, values.Get("cursor"), nil
}

// getAssertion is GET /assertions/{assertionId}.
func (a *API) getAssertion(c *gin.Context) error {
	if a.Assertions == nil {
		return errNoAssertions
	}
	id, err := assertionParameter(c)
	if err != nil {
		return err
	}
	if _, err := parameters(c); err != nil {
		return err
	}
	caller, err := a.noteReader(c)
	if err != nil {
		return err
	}
	return a.writeFound(c, nil, func(ctx context.Context, b []byte) ([]byte, error) {
		return a.Assertions.AppendGet(ctx, b, id, caller)
	})
}

// noteReader returns whose notes an answer may have: nil where the request has no API key, or one
// that can neither write nor manage. Keys for look-ups are given to machines that need not know an
// issuer's notes.
func (a *API) noteReader(c *gin.Context) (*hosted.Caller, error) {
	caller, shown, err := a.maybeCaller(c)
	if err != nil || !shown || !caller.Has(hosted.ScopeWrite) && !caller.Has(hosted.ScopeManage) {
		return nil, err
	}
	return &caller, nil
}

func assertionParameter(c *gin.Context) ([32]byte, error) {
	id, err := protocol.ParseAssertionID(c.Param("assertionId"))
	if err != nil {
		return id, badRequest("an assertion ID is assertion_ and 64 hex digits", "this is not an assertion ID")
	}
	return id, nil
}

// lookUpMany is POST /assertions/lookup.
func (a *API) lookUpMany(c *gin.Context) (err error) {
	if a.Assertions == nil {
		return errNoAssertions
	}
	if _, err := parameters(c); err != nil {
		return err
	}
	caller, err := a.callerFor(c, hosted.ScopeLookup)
	if err != nil {
		return err
	}
	if err := a.chargeLookup(c, &caller); err != nil {
		return err
	}
	document, err := a.readBody(c, maxLookupBody)
	if err != nil {
		return err
	}
	artifacts, codes, err := decodeEitherLookup(document)
	if err != nil {
		return err
	}
	if err := a.chargeQuota(c, &caller, hosted.UseLookups); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			a.giveBack(c, &caller, hosted.UseLookups, 1)
		}
	}()
	a.metrics.lookups.batch.Inc()
	share, err := a.pages.acquire(c.Request.Context(), a.clientKey(c),
		min(int64(len(artifacts)+len(codes))*foundReserve, manyReserve))
	if err != nil {
		return err
	}
	return a.writeFound(c, share, func(ctx context.Context, b []byte) ([]byte, error) {
		if err := a.manyLookups.acquire(ctx); err != nil { // an answer takes megabytes while it is built
			return b, err
		}
		defer a.manyLookups.release()
		if len(codes) > 0 {
			return a.Assertions.AppendSimilarBatch(ctx, b, codes)
		}
		return a.Assertions.AppendBatch(ctx, b, artifacts)
	})
}

const (
	// foundReserve and manyReserve are the memory, in bytes, that the answer about one file and
	// about many needs while it is built: the parts and the whole exist at one time, and buffers
	// grow in steps.
	foundReserve = 2 << 20
	manyReserve  = 5 << 20
)

// writeFound answers with what build appends to a pooled buffer. A request for a large answer
// acquires its share of the page memory first; writeFound reduces the share to the answer's size
// and releases it in the end. Answers about one file are small as a rule and come without a share.
// If one turns out large, writeFound acquires a share for it, or drops the answer and builds it
// again once there is room. So a client that does not read its answers never holds more than its
// part.
func (a *API) writeFound(
	c *gin.Context, share *quotaShare, build func(ctx context.Context, b []byte) ([]byte, error),
) (err error) {
	ctx := c.Request.Context()
	buffer := buffers.Get().(*[]byte)
	defer func() {
		if share != nil {
			share.release()
		}
		if cap(*buffer) <= maxPooled {
			buffers.Put(buffer)
		}
	}()
	if *buffer, err = build(ctx, (*buffer)[:0]); err != nil {
		return err
	}
	if share == nil && len(*buffer) > answerChunk {
		client := a.clientKey(c)
		if share = a.pages.tryAcquire(client, int64(cap(*buffer))); share == nil {
			*buffer = nil
			if share, err = a.pages.acquire(ctx, client, foundReserve); err != nil {
				return err
			}
			if *buffer, err = build(ctx, nil); err != nil {
				return err
			}
		}
	}
	if share != nil {
		share.shrink(int64(cap(*buffer)))
	}
	writeJSON(c, http.StatusOK, *buffer)
	return nil
}

// lookupMetrics count look-ups by their result. The counters are looked up once: that would take
// longer than a look-up.
type lookupMetrics struct{ none, found, conflict, batch prometheus.Counter }

func newLookupMetrics(of *prometheus.CounterVec) lookupMetrics {
	return lookupMetrics{
		none: of.WithLabelValues("none"), found: of.WithLabelValues("found"),
		conflict: of.WithLabelValues("conflict"), batch: of.WithLabelValues("batch"),
	}
}

// emptyAt is the offset in an answer where an empty list ends, after
// {"artifactHash":"…","assertions":[ .
const emptyAt = len(`{"artifactHash":"","assertions":[`) + hashDigits

// conflictsMember is in the last lookupEndBytes of an answer where there are conflicts. It cannot
// be in an issuer's text, where quotes are escaped.
var conflictsMember = []byte(`],"conflicts":true,"guidance":"`)

const lookupEndBytes = 1024

// count counts an answer by its bytes, which is faster than to parse it.
func (m *lookupMetrics) count(answer []byte) {
	switch {
	case len(answer) > emptyAt && answer[emptyAt] == ']':
		m.none.Inc()
	case bytes.Contains(answer[max(0, len(answer)-lookupEndBytes):], conflictsMember):
		m.conflict.Inc()
	default:
		m.found.Inc()
	}
}
