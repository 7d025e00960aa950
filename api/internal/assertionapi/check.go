package assertionapi

import (
	"net/http"
	"slices"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/rules/imports"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

const (
	// maxCheckedCodes bounds the codes of all files in one request to POST /assertions/check.
	maxCheckedCodes = 1000
	// codesPerCheck is how many codes count as one file in a verified domain's budget.
	codesPerCheck = 8

	checkHint = `send {"type":"ISSUED_BY","files":[{"hash":"<64 hex digits>","codes":{…}},…]}, with at most ` +
		`100 files and 1000 codes`
)

var checkLimits = strictjson.Limits{Depth: 5, Values: 16 << 10}

// checkFiles is POST /assertions/check. It changes nothing.
func (a *API) checkFiles(c *gin.Context) error {
	caller, err := a.importer(c)
	if err != nil {
		return err
	}
	document, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	var request checkRequest
	if err := request.decode(document); err != nil {
		return err
	}
	if err := a.chargeCheck(c, &caller, &request); err != nil {
		return err
	}
	ctx := c.Request.Context()
	if err := a.Limit.ManyLookups.Acquire(ctx); err != nil {
		return err
	}
	defer a.Limit.ManyLookups.Release()
	statuses := make([]client.FileStatus, len(request.files))
	for i, file := range request.files {
		if statuses[i], err = a.Checker.Check(ctx, &caller, request.kind, file); err != nil {
			return err
		}
	}
	return wire.WriteValue(c, http.StatusOK, map[string]any{"files": statuses})
}

// chargeCheck counts against a verified domain's budget for imports. Any other issuer pays what the
// same look-ups cost anybody, and so does a request about a single file once that budget is used up.
func (a *API) chargeCheck(c *gin.Context, caller *hosted.Caller, r *checkRequest) error {
	if budget, domain := a.Limit.ImportOf(caller, hosted.UseLookups); budget != nil {
		err := budget.Charge(c.Writer.Header(), domain+" checks", len(r.files)+r.codes/codesPerCheck)
		if err == nil || len(r.files) > 1 {
			return err
		}
	}
	return a.Wire.Charge(c, a.Limit.Read, len(r.files)+readsOfViews(r.codes, a.Lookups.IndexedCodes()))
}

// checkRequest is the body of POST /assertions/check.
type checkRequest struct {
	kind  protocol.AssertionType
	files []imports.File
	codes int // of all files
}

func (r *checkRequest) decode(document []byte) error {
	var kind string
	err := wire.ReadShape(document, checkLimits, checkHint, wire.Shape{
		{Name: "type", Required: true, Take: wire.TakeText(&kind)},
		{Name: "files", Required: true, Take: wire.TakeEach(MaxHashes, checkHint, r.takeFile)},
	})
	r.kind = protocol.AssertionType(kind)
	switch {
	case err != nil:
		return err
	case !slices.Contains(protocol.AssertionTypes(), r.kind):
		return wire.BadRequest(checkHint, "type is not a type of assertion")
	case r.codes > maxCheckedCodes:
		return wire.BadRequest(checkHint, "the request has more than %d codes", maxCheckedCodes)
	}
	return nil
}

func (r *checkRequest) takeFile(v strictjson.Value, where string) error {
	var file imports.File
	err := wire.Shape{
		{Name: "hash", Required: true, Take: func(v strictjson.Value, where string) error {
			var ok bool
			if file.Hash, ok = wire.ParseArtifact(v.Text()); !ok {
				return wire.BadRequest(checkHint, "%s is not a SHA-256 in hex", where)
			}
			return nil
		}},
		{Name: "codes", Take: func(v strictjson.Value, where string) (err error) {
			if err = wire.Needs(v, strictjson.Object, where); err == nil {
				file.Codes, err = decodeCodes([]byte(v.Literal()), nil)
			}
			return err
		}},
	}.Read(v, where, checkHint)
	if file.Codes != nil {
		r.codes += max(1, len(file.Codes.Views)+len(file.Codes.Frames))
	}
	r.files = append(r.files, file)
	return err
}
