package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/assertions"
	"mirnode/client"
	"mirnode/hosted"
	"mirnode/internal/strictjson"
	"mirnode/iscc"
)

// similarRead is how many reads a look-up by content code counts as.
const similarRead = 10

func parseCode(text string) (iscc.Code, error) {
	code, err := iscc.Parse(text)
	if err != nil {
		err = badRequest("`mir code FILE` prints one, which begins with ISCC:EE or ISCC:EM", "%v", err)
	}
	return code, err
}

func takeCodes(to *[]iscc.Code) func(strictjson.Value, string) error {
	return func(v strictjson.Value, where string) error {
		var texts []string
		err := takeTexts(&texts, maxHashes)(v, where)
		*to = make([]iscc.Code, len(texts))
		for i := 0; i < len(texts) && err == nil; i++ {
			(*to)[i], err = parseCode(texts[i])
		}
		return err
	}
}

// decodeEitherLookup parses the body of POST /assertions/lookup, which has hashes or content codes.
func decodeEitherLookup(document []byte) (hashes [][32]byte, codes []iscc.Code, err error) {
	err = readShape(document, lookupLimits, lookupHint,
		shape{{name: "hashes", take: takeHashes(&hashes)}, {name: "similar", take: takeCodes(&codes)}})
	switch {
	case errors.Is(err, strictjson.ErrTooMany):
		err = tooManyHashes()
	case err != nil:
	case hashes != nil && codes != nil:
		err = errHashAndCode
	case len(hashes)+len(codes) == 0:
		err = badRequest(lookupHint+`; or {"similar":["ISCC:…",…]}`, "hashes is missing")
	}
	return hashes, codes, err
}

var errHashAndCode = badRequest("ask by hash first, and by code if that finds nothing",
	"the request has both hashes and content codes")

// asksSimilar does not parse the query: most look-ups are by hash.
func asksSimilar(c *gin.Context) bool { return strings.Contains(c.Request.URL.RawQuery, "similar=") }

// askedCode returns the query's content code, and charges for its look-up.
func (a *API) askedCode(c *gin.Context) (iscc.Code, error) {
	code, err := parseCode(c.Query("similar"))
	if err != nil {
		return code, err
	}
	return code, a.readBudget.charge(c, a.clientKey(c), similarRead-1)
}

// lookUpSimilar is GET /assertions?similar=.
func (a *API) lookUpSimilar(c *gin.Context) error {
	if c.Query("hash") != "" {
		return errHashAndCode
	}
	if _, err := parameters(c, "similar"); err != nil {
		return err
	}
	code, err := a.askedCode(c)
	if err != nil {
		return err
	}
	return a.writeFound(c, nil, func(ctx context.Context, b []byte) ([]byte, error) {
		return a.Assertions.AppendSimilar(ctx, b, code)
	})
}

// findSimilar is the same for a page.
func (a *API) findSimilar(c *gin.Context) (*client.Similar, error) {
	found := new(client.Similar)
	code, err := a.askedCode(c)
	if err != nil {
		return found, err
	}
	answer, err := a.Assertions.AppendSimilar(c.Request.Context(), nil, code)
	return found, cmp.Or(err, json.Unmarshal(answer, found))
}

// addContentCode is POST /assertions/{assertionId}/content-code. Codes have a budget of their own, as large as that
// of assertions, and no quota: else each picture would count twice.
func (a *API) addContentCode(id [32]byte, document []byte) (assertionWrite, error) {
	var code assertions.Signed
	err := readShape(document, assertionLimits, submissionHint, signedShape(&code))
	return assertionWrite{
		outcome: writeCoded,
		spend: func(c *gin.Context, caller *hosted.Caller) error {
			return a.budgetFor(caller, hosted.UseWrites).charge(c, caller.Payer+" codes", 1)
		},
		check: func(ctx context.Context) error { return a.Assertions.CheckAssertion(ctx, id) },
		do: func(ctx context.Context, caller hosted.Caller) (*assertions.Written, error) {
			return a.Assertions.AddCode(ctx, caller, id, code)
		},
	}, err
}
