package scenario

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// requestArgs are the members of "request".
type requestArgs struct {
	// The number of the node. The default is the first node, or the current node of "each".
	Node int `json:"node,omitzero"`
	// Sends the request to the operator's listener.
	Operator bool `json:"operator,omitzero"`
	// A complete URL, instead of "node" and "path".
	URL string `json:"url,omitzero"`
	// The default is POST if there is a body, and GET otherwise.
	Method string `json:"method,omitzero"`
	// The path, which may include a query.
	Path string `json:"path,omitzero"`
	// Query parameters, which the suite escapes. A list repeats the parameter.
	Query map[string]any `json:"query,omitzero"`
	// The request's headers.
	Headers map[string]text `json:"headers,omitzero"`
	// The body as text, which is sent unchanged.
	Body *text `json:"body,omitzero"`
	// The body in base64, for bytes that are not UTF-8.
	Base64 string `json:"base64,omitzero"`
	// The body as a JSON value, whose exact encoding is not specified.
	JSON json.RawMessage `json:"json,omitzero"`
	// The maximum size of the answer in bytes, if it may exceed 1 MiB.
	Most int `json:"most,omitzero"`
	// The name of the client. Clients with different names connect from different addresses.
	From string `json:"from,omitzero"`
	// The name of a browser, which keeps its cookies and sends the headers that a page on the same
	// site would send.
	Browser string `json:"browser,omitzero"`
}

// request sends an HTTP request. The step's answer is the HTTP response.
func request(ctx context.Context, p *play, args *requestArgs) error {
	sent, err := p.sending(args)
	if err != nil {
		return err
	}
	sent.limited = p.step0.Limited
	if p.answer, err = p.ask(ctx, sent); err != nil {
		return err
	}
	if args.Browser != "" {
		p.keepCookies(args.Browser, p.answer)
	}
	if node, err := p.node(args.Node); err == nil {
		p.revokeLater(ctx, node, sent, p.answer)
	}
	return nil
}

// sending makes the HTTP request that a step describes.
func (p *play) sending(args *requestArgs) (s sending, err error) {
	if args.Most < 0 || args.Most > maxLongAnswer {
		return s, fmt.Errorf("%w: most: up to %d bytes", errSteps, maxLongAnswer)
	}
	s = sending{client: args.From, header: http.Header{"User-Agent": {userAgent}}, most: args.Most}
	if args.Browser != "" {
		s.header = p.browserHeader(args.Browser)
	}
	if s.url, err = p.target(args); err != nil {
		return s, err
	}
	if s.body, err = args.body(s.header); err != nil {
		return s, err
	}
	for name, value := range args.Headers {
		s.header.Set(name, string(value))
		if value == "" {
			s.header.Del(name)
		}
	}
	s.method = http.MethodGet
	if s.body != nil {
		s.method = http.MethodPost
	}
	s.method = cmp.Or(args.Method, s.method)
	return s, nil
}

// body returns the bytes to send, and sets their content type.
func (args *requestArgs) body(header http.Header) ([]byte, error) {
	text, encoded, value := args.Body != nil, args.Base64 != "", args.JSON != nil
	if text && encoded || text && value || encoded && value {
		return nil, fmt.Errorf("%w: one of body, base64, json", errSteps)
	}
	if text || encoded || value {
		header.Set("Content-Type", "application/json")
	}
	switch {
	case text:
		return []byte(*args.Body), nil
	case encoded:
		return base64.StdEncoding.DecodeString(args.Base64)
	}
	return args.JSON, nil
}

// target is the request's URL.
func (p *play) target(args *requestArgs) (string, error) {
	at := args.URL
	if at == "" {
		node, err := p.node(args.Node)
		if err != nil {
			return "", err
		}
		base := node.URL
		if args.Operator {
			if base = node.Operator; base == "" {
				return "", errors.New("the node's operator cannot be reached")
			}
		}
		at = base + args.Path
	}
	if len(args.Query) == 0 {
		return at, nil
	}
	query := url.Values{}
	for name, value := range args.Query {
		list, isList := value.([]any)
		if !isList {
			list = []any{value}
		}
		for _, v := range list {
			t, err := textOf(v)
			if err != nil {
				return "", err
			}
			query.Add(name, t)
		}
	}
	joint := "?"
	if strings.Contains(at, "?") {
		joint = "&"
	}
	return at + joint + query.Encode(), nil
}
