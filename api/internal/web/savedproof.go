package web

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/pages"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/words"
)

var errNothingToProve = wire.Refuse(http.StatusNotFound, "that is no evidence of anything",
	"nobody has said anything about this file, so there is nothing to prove")

// savedProof is GET /proof/{id}. The file has a script, so it is a download, and never a page of this origin.
func (a *API) savedProof(c *gin.Context) error {
	if err := a.Wire.Charge(c, a.Limit.Read, costlyRead-1); err != nil {
		return err
	}
	return a.writeShared(c, "application/octet-stream", func(s *shared, b []byte) (_ []byte, err error) {
		g := a.newGathering(c, s)
		if s.claim != nil {
			err = g.addClaim(s.claim)
		} else {
			err = g.addAssertions(s)
		}
		if wrong, ok := errors.AsType[*protocol.Error](err); ok {
			err = wire.Unavailable(time.Minute, "try again later, or at another node",
				"this node cannot prove it now: %s", wrong.Message)
		}
		if err != nil {
			return b, err
		}
		id := cmp.Or(s.only, s.ID)
		c.Header("Content-Disposition", `attachment; filename="mir-proof-`+id[len(id)-64:][:12]+`.html"`)
		c.Header("Content-Security-Policy", wire.StrictCSP[0]+"; sandbox allow-downloads")
		return g.page.Append(b)
	})
}

// gathering collects what a saved proof has.
type gathering struct {
	api     *API
	c       *gin.Context
	page    pages.Saved
	logKeys map[string]protocol.DomainKey // by the origin of their log
}

func (a *API) newGathering(c *gin.Context, s *shared) *gathering {
	data := &proof.Saved{Format: 1, Network: protocol.Network(s.Network), Keys: map[string]json.RawMessage{}}
	g := &gathering{a, c, pages.Saved{Share: s.Share, Data: data, Time: a.Now()}, map[string]protocol.DomainKey{}}
	if name, key, err := translog.ParseVerifierKey(a.LogKey); err == nil {
		g.logKeys[name] = protocol.DomainKey{Public: key, Fingerprint: protocol.Fingerprint(key)}
	}
	if a.Nodes == nil {
		return g
	}
	for _, raw := range a.Nodes.Descriptors() {
		if d, err := protocol.ParseDescriptor(raw); err == nil {
			g.logKeys[d.Origin.String()] = protocol.DomainKey{Public: d.LogKey,
				Fingerprint: protocol.Fingerprint(d.LogKey)}
		}
	}
	return g
}

// addKeys puts keys of a domain into the file, and returns all that it has.
func (g *gathering) addKeys(domain string, keys ...protocol.DomainKey) []protocol.DomainKey {
	held, _ := g.page.Data.KeysOf(domain) // it never fails
	for _, key := range keys {
		if !slices.ContainsFunc(held, func(k protocol.DomainKey) bool { return k.Fingerprint == key.Fingerprint }) {
			held = append(held, key)
		}
	}
	g.page.Data.Keys[domain] = protocol.KeyDocument{Keys: held}.JSON()
	return held
}

// verify runs a verification with the keys at hand, and if that fails with what the domains publish.
func (g *gathering) verify(with func(proof.DomainKeys) error) error {
	if with(g.page.Data.KeysOf) == nil {
		return nil
	}
	return with(func(domain string) ([]protocol.DomainKey, error) {
		report, err := g.api.Keys.ReportOn(g.c, domain)
		if err != nil {
			return nil, err
		}
		return g.addKeys(domain, report.Keys...), nil
	})
}

// cosigned returns a receipt under the newest checkpoint that others cosigned, if that has the entry, and adds the
// keys of those who signed.
func (g *gathering) cosigned(receipt string) string {
	r, err := translog.ParseReceipt([]byte(receipt))
	if err != nil {
		return receipt // the verification says what is wrong
	}
	if log, _ := g.api.Logs.LogStatus(wire.OriginOf(&r)); log.Cosigned.Size > r.Index {
		path, err := translog.InclusionProof(g.c.Request.Context(), g.api.Logs.Tiles(log.Origin), r.Index,
			log.Cosigned.Size)
		if err == nil {
			r.Proof, r.Checkpoint = path, log.Cosigned.Note
		}
	}
	for word := range strings.FieldsSeq(string(r.Checkpoint)) {
		if key, signed := g.logKeys[word]; signed {
			domain, _, _ := strings.Cut(word, "/")
			g.addKeys(domain, key)
			delete(g.logKeys, word)
		}
	}
	return string(r.Marshal())
}

func (g *gathering) addClaim(claim *protocol.Claim) error {
	ctx, saved := g.c.Request.Context(), &proof.SavedClaim{Record: string(claim.Raw())}
	if receipt, err := g.api.Logs.LogReceipt(ctx, claim.RecordHash()); err == nil {
		saved.Receipt = g.cosigned(string(receipt.Marshal()))
	} else if !errors.Is(err, store.ErrNotFound) {
		return err
	}
	g.page.Data.Claim = saved
	return g.verify(func(keys proof.DomainKeys) error {
		_, _, err := saved.Verify(ctx, g.page.Data.Network, keys)
		return err
	})
}

// addAssertions leaves out what cannot be proved, so that one issuer cannot spoil the proof of all.
func (g *gathering) addAssertions(s *shared) (fault error) {
	wanted := s.Statements[:min(len(s.Statements), proof.MaxSavedAssertions)]
	if s.only != "" {
		wanted = []words.Statement{{ID: s.only}}
	}
	proved, size := client.Lookup{Conflicts: s.lookup.Conflicts}, 0
	for _, statement := range wanted {
		assertion, answer, err := g.prove(statement.ID)
		if size += len(answer); size > proof.MaxSavedBytes/4 { // the rest is for the same in words, and escapes
			break
		}
		if fault = cmp.Or(fault, err); err == nil {
			proved.Assertions = append(proved.Assertions, assertion)
			g.page.Data.Assertions = append(g.page.Data.Assertions, answer)
		}
	}
	if len(proved.Assertions) == 0 {
		return cmp.Or(fault, error(errNothingToProve))
	}
	g.page.Reading = words.Read(&proved, s.Name)
	g.page.Partly = len(proved.Assertions) < len(s.Statements) || s.lookup.Truncated || s.Damaged
	return nil
}

// prove returns an assertion, and the answer about it with cosigned receipts.
func (g *gathering) prove(id string) (client.Assertion, []byte, error) {
	p, err := g.api.proven(g.c.Request.Context(), id)
	if err != nil {
		return client.Assertion{}, nil, err
	}
	r := &p.Proof
	r.Receipt, r.IssuerReceipt = g.cosigned(r.Receipt), g.cosigned(r.IssuerReceipt)
	for _, further := range []*client.ProvenRecord{r.Revocation, r.Successor, r.Metadata} {
		if further != nil {
			further.Receipt = g.cosigned(further.Receipt)
		}
	}
	encoded, err := json.Marshal(struct {
		Assertion json.RawMessage `json:"assertion"`
		Proof     client.Proof    `json:"proof"`
	}{p.JSON, p.Proof})
	if err != nil {
		return p.Assertion, nil, err
	}
	return p.Assertion, encoded, g.verify(func(keys proof.DomainKeys) error {
		_, err := proof.VerifyProof(encoded, proof.Options{Keys: keys.Public, Network: g.page.Data.Network})
		return err
	})
}
