package benchpeers

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"mirnode/protocol"
)

// The table answers the node's three questions: by ID, by subject and by domain. Hashes are bytes,
// and texts are compared as bytes, which keeps the indexes small and fast.
const createTable = `
CREATE TABLE public.mir_bench_claims (
	id          bytea PRIMARY KEY,
	subject     text COLLATE "C" NOT NULL,
	domain      text COLLATE "C" NOT NULL,
	type        text COLLATE "C" NOT NULL,
	claimed_at  timestamptz NOT NULL,
	ingested_at timestamptz NOT NULL DEFAULT now(),
	document    text NOT NULL
);
CREATE INDEX ON public.mir_bench_claims (subject, claimed_at DESC);
CREATE INDEX ON public.mir_bench_claims (domain, claimed_at DESC)`

const (
	dropTable = `DROP TABLE public.mir_bench_claims`
	// A request is one statement and one commit, however many claims it has.
	insertClaims = `
INSERT INTO public.mir_bench_claims (id, subject, domain, type, claimed_at, document)
SELECT * FROM unnest($1::bytea[], $2::text[], $3::text[], $4::text[], $5::timestamptz[], $6::text[])
ON CONFLICT (id) DO NOTHING RETURNING id`
	selectClaims    = `SELECT id, ingested_at, document FROM public.mir_bench_claims `
	selectByID      = selectClaims + `WHERE id = $1`
	selectBySubject = selectClaims + `WHERE subject = $1 ORDER BY claimed_at DESC LIMIT 50`

	// connections is enough for concurrent commits to share their syncs.
	connections  = 16
	maxBodyBytes = 8 << 20
)

// table serves claims from one table. It borrows the node's parser and canonical form, which are
// faster than encoding/json. It has no Merkle log, receipts, limits or metrics.
type table struct {
	pool *pgxpool.Pool
	keys map[string]ed25519.PublicKey
}

// OpenTable creates the table mir_bench_claims in the PostgreSQL database at url, and returns a
// server that keeps claims there. keys are the public keys by their fingerprints. It fails if the
// table exists. stop drops the table.
func OpenTable(
	ctx context.Context, url string, keys map[string]ed25519.PublicKey,
) (server http.Handler, stop func() error, err error) {
	config, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, nil, err
	}
	config.MaxConns = connections
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return nil, nil, err
	}
	if _, err := pool.Exec(ctx, createTable); err != nil {
		pool.Close()
		return nil, nil, fmt.Errorf("creating the table: %w", err)
	}
	t := &table{pool: pool, keys: keys}
	gin.SetMode(gin.ReleaseMode)
	engine := gin.New()
	engine.POST("/claims", t.submit)
	engine.POST("/claims/batch", t.submitBatch)
	engine.GET("/claims/:id", t.get)
	engine.GET("/claims", t.find)
	return engine, func() error {
		defer pool.Close()
		_, err := pool.Exec(context.WithoutCancel(ctx), dropTable)
		return err
	}, nil
}

// result is the answer about one submitted claim.
type result struct {
	Status  int    `json:"status"`
	ClaimID string `json:"claimId,omitempty"`
}

func (t *table) submit(c *gin.Context) {
	document, err := io.ReadAll(io.LimitReader(c.Request.Body, maxBodyBytes))
	if err != nil {
		c.Status(http.StatusBadRequest)
		return
	}
	results, err := t.keep(c.Request.Context(), []json.RawMessage{document})
	if err != nil {
		c.String(http.StatusInternalServerError, "%v", err)
		return
	}
	c.JSON(results[0].Status, results[0])
}

func (t *table) submitBatch(c *gin.Context) {
	var documents []json.RawMessage
	if err := json.NewDecoder(io.LimitReader(c.Request.Body, maxBodyBytes)).Decode(&documents); err != nil {
		c.Status(http.StatusBadRequest)
		return
	}
	results, err := t.keep(c.Request.Context(), documents)
	if err != nil {
		c.String(http.StatusInternalServerError, "%v", err)
		return
	}
	c.JSON(http.StatusOK, gin.H{"results": results})
}

// keep verifies claims and inserts the valid ones. The status of a new claim is 201, that of a
// duplicate 200, and that of an invalid one 400.
func (t *table) keep(ctx context.Context, documents []json.RawMessage) ([]result, error) {
	var (
		ids                             [][]byte
		subjects, domains, types, texts []string
		times                           []time.Time
	)
	results, places := make([]result, len(documents)), make(map[[32]byte]int, len(documents))
	for i, document := range documents {
		claim, err := t.verify(document)
		if err != nil {
			results[i].Status = http.StatusBadRequest
			continue
		}
		id := claim.SigHash()
		results[i], places[id] = result{Status: http.StatusOK, ClaimID: claim.ID()}, i
		ids, subjects, domains = append(ids, id[:]), append(subjects, claim.Subject), append(domains, claim.Host())
		types, times, texts = append(types, claim.Type), append(times, claim.Time()), append(texts, string(document))
	}
	rows, _ := t.pool.Query(ctx, insertClaims, ids, subjects, domains, types, times, texts) // ForEachRow has the error
	var id []byte
	_, err := pgx.ForEachRow(rows, []any{&id}, func() error {
		results[places[[32]byte(id)]].Status = http.StatusCreated
		return nil
	})
	return results, err
}

func (t *table) verify(document []byte) (*protocol.Claim, error) {
	claim, err := protocol.ParseClaim(document)
	if err != nil {
		return nil, err
	}
	key, known := t.keys[claim.KeyFingerprint]
	if !known || !ed25519.Verify(key, claim.Canonical(), claim.Signature()) {
		return nil, errors.New("the signature is invalid")
	}
	return claim, nil
}

func (t *table) get(c *gin.Context) {
	id, err := protocol.ParseClaimID(c.Param("id"))
	if err != nil {
		c.Status(http.StatusBadRequest)
		return
	}
	switch body, err := t.appendRows(c.Request.Context(), nil, selectByID, id[:]); {
	case err != nil:
		c.String(http.StatusInternalServerError, "%v", err)
	case len(body) == 0:
		c.Status(http.StatusNotFound)
	default:
		c.Data(http.StatusOK, "application/json", body)
	}
}

func (t *table) find(c *gin.Context) {
	body := append(make([]byte, 0, 4096), `{"claims":[`...)
	body, err := t.appendRows(c.Request.Context(), body, selectBySubject, c.Query("subject"))
	if err != nil {
		c.String(http.StatusInternalServerError, "%v", err)
		return
	}
	c.Data(http.StatusOK, "application/json", append(body, "]}"...))
}

// appendRows appends the claims that a query finds, separated by commas. It writes the JSON itself,
// since an encoder would change the documents, and take longer.
func (t *table) appendRows(ctx context.Context, b []byte, query string, argument any) ([]byte, error) {
	var (
		id, document []byte
		ingested     time.Time
		separator    string
	)
	rows, _ := t.pool.Query(ctx, query, argument) // ForEachRow has the error
	_, err := pgx.ForEachRow(rows, []any{&id, &ingested, &document}, func() error {
		b = fmt.Appendf(b, `%s{"claimId":"claim_%x","ingestedAt":"%s","claim":%s}`, separator, id,
			ingested.UTC().Format(time.RFC3339Nano), document)
		separator = ","
		return nil
	})
	return b, err
}
