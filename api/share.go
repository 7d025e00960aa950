package api

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/gin-gonic/gin"

	"mirnode/client"
	"mirnode/internal/strictjson"
	"mirnode/pages"
	"mirnode/protocol"
	"mirnode/words"
)

const (
	// costlyRead is how many reads a preview or a saved proof counts as.
	costlyRead = 25
	// maxOnBadge is how many statements about a file a badge gets.
	maxOnBadge = 3
)

var errNoFingerprint = badRequest("a fingerprint (SHA-256) has 64 characters, of 0 to 9 and a to f",
	"this link has no fingerprint, or is cut off")

// shared is what a link names: a claim, or what is asserted about a file.
type shared struct {
	pages.Share
	claim  *protocol.Claim
	lookup client.Lookup
	only   string // the ID of the assertion by which the file was named; "" for none
}

// findNamed finds the claim or the file that a link names, without looking the file up. It ignores
// unknown parameters, because social networks add their own to links.
func (a *API) findNamed(c *gin.Context) (*shared, error) {
	ctx := c.Request.Context()
	s := &shared{Share: pages.Share{Site: a.site(c), ID: pages.FindID(cmp.Or(c.Param("id"), c.Query("hash")))}}
	if s.ID == "" {
		return nil, errNoFingerprint
	}
	if sigHash, err := protocol.ParseClaimID(s.ID); err == nil {
		record, err := a.Store.Claim(ctx, sigHash)
		if err != nil {
			return nil, err
		}
		if s.claim, err = protocol.ParseClaim(record.Raw); err == nil {
			s.Reading = words.ReadClaim(s.claim)
		}
		return s, err
	}
	if a.Assertions == nil {
		return nil, errNoAssertions
	}
	if _, isHash := parseHash(s.ID); !isHash {
		one, err := a.proven(ctx, s.ID)
		if err != nil {
			return nil, err
		}
		s.only, s.ID = s.ID, one.Assertion.ArtifactHash
	}
	return s, nil
}

// findShared finds what a link names and, for a file, what is asserted about it.
func (a *API) findShared(c *gin.Context) (*shared, error) {
	s, err := a.findNamed(c)
	if err != nil || s.claim != nil {
		return s, err
	}
	artifact, _ := parseHash(s.ID)
	answer, err := a.Assertions.AppendLookup(c.Request.Context(), nil, artifact, c.Query("cursor"))
	if err == nil {
		err = json.Unmarshal(answer, &s.lookup)
	}
	s.Reading, s.Cursor, s.Damaged = words.Read(&s.lookup, s.Name), s.lookup.Cursor, s.lookup.Damaged > 0
	return s, err
}

func (a *API) proven(ctx context.Context, id string) (p client.ProvenAssertion, _ error) {
	hash, err := protocol.ParseAssertionID(id)
	if err == nil {
		p.Raw, err = a.Assertions.AppendGet(ctx, nil, hash, nil)
	}
	if err == nil {
		err = json.Unmarshal(p.Raw, &p)
	}
	return p, err
}

// writeShared answers with something that is made of what a link names.
func (a *API) writeShared(c *gin.Context, contentType string, build func(*shared, []byte) ([]byte, error)) error {
	return a.writePage(c, []string{contentType}, manyReserve, func(_ context.Context, b []byte) ([]byte, error) {
		s, err := a.findShared(c)
		if err != nil {
			return b, err
		}
		return build(s, b)
	})
}

// sharePage is GET /a/{id}, and GET /assertions for a browser.
func (a *API) sharePage(c *gin.Context) error {
	c.Writer.Header()["Content-Security-Policy"] = publicCSP
	return a.writeShared(c, pageType[0], func(s *shared, b []byte) ([]byte, error) {
		if s.Unsettled = s.OfFile() && words.Unsettled(&s.lookup); s.Unsettled && asksSimilar(c) {
			found, err := a.findSimilar(c)
			if err != nil {
				return b, err
			}
			s.Reading, s.Alike = words.ReadSimilar(&s.lookup, found, s.Name)
		}
		return pages.Append(b, s.Share)
	})
}

// lookUpOrShare is GET /assertions.
func (a *API) lookUpOrShare(c *gin.Context) error {
	if c.Writer.Header()["Vary"] = byAccept; wantsPage(c) && !asksSimilar(c) {
		return a.forPeople(a.sharePage)(c)
	}
	return a.lookUp(c)
}

// qrCode is GET /a/{id}/qr.svg.
func (a *API) qrCode(c *gin.Context) error {
	return a.writePage(c, []string{"image/svg+xml"}, manyReserve, func(_ context.Context, b []byte) ([]byte, error) {
		s, err := a.findNamed(c)
		if err != nil {
			return b, err
		}
		return s.AppendQR(b)
	})
}

// preview is GET /a/{id}/preview.png.
func (a *API) preview(c *gin.Context) error {
	if err := a.readBudget.charge(c, a.clientKey(c), costlyRead-1); err != nil {
		return err
	}
	return a.writeShared(c, "image/png", (*shared).AppendPreview)
}

// states is POST /assertions/states: the look-up of many files in words, without a key. Each file counts as a read.
func (a *API) states(c *gin.Context) error {
	if a.Assertions == nil {
		return errNoAssertions
	}
	document, err := a.readBody(c, maxLookupBody)
	if err != nil {
		return err
	}
	artifacts, err := decodeLookup(document)
	if err != nil {
		return err
	}
	if err := a.readBudget.charge(c, a.clientKey(c), max(0, len(artifacts)-1)); err != nil {
		return err
	}
	return a.writePage(c, jsonType, manyReserve, func(ctx context.Context, b []byte) ([]byte, error) {
		var batch struct{ Results map[string]*client.Lookup }
		b, err := a.Assertions.AppendBatch(ctx, b, artifacts)
		if err = cmp.Or(err, json.Unmarshal(b, &batch)); err != nil {
			return b, err
		}
		results := map[string]*words.Reading{}
		for hash, lookup := range batch.Results {
			r := words.Read(lookup, a.site(c).Name)
			r.Statements, results[hash] = r.Statements[:min(len(r.Statements), maxOnBadge)], r
		}
		return strictjson.MarshalAnswer(map[string]any{
			"results": results, "words": words.With("language", "badge.named", "badge.hashed", "badge.more",
				"badge.close"),
		})
	})
}
