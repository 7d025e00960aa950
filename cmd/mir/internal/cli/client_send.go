package cli

import (
	"net/http"

	"mirnode/internal/base/strictjson"
	"mirnode/internal/format/reply"
)

// Send sends a value as JSON, or bytes as they are (nil: an empty object, or nothing with GET), and
// decodes the answer of success, which it also returns as it is. Any other answer is the error that
// ends the command, and so is one that [reply.Decode] refuses. T must have a required member.
func Send[T any](c *Client, method, path string, body any) (value *T, raw []byte, err error) {
	data, ready := body.([]byte)
	if body == nil {
		body = struct{}{}
	}
	if !ready && method != http.MethodGet {
		if data, err = strictjson.Marshal(body); err != nil {
			return nil, nil, err
		}
	}
	return exchange[T](c, reply.Request{Method: method, Target: path, Body: data}, reply.Decode)
}

// exchange sends a request, and decodes the answer of success.
func exchange[T any](
	c *Client, r reply.Request, decode func(reply.Request, []byte, any) error,
) (value *T, raw []byte, err error) {
	answer, err := c.Ask(r.Method, r.Target, "", r.Body)
	if err != nil {
		return nil, nil, err
	}
	return decodeAnswer[T](c, r, answer, decode)
}

// decodeAnswer decodes an answer of success, and returns the error for any other.
func decodeAnswer[T any](
	c *Client, r reply.Request, answer *Answer, decode func(reply.Request, []byte, any) error,
) (value *T, raw []byte, err error) {
	if err := answer.Err(); err != nil {
		return nil, nil, explainLoss(r.Method, r.Target, err)
	}
	value = new(T)
	if err := decode(r, answer.Body, value); err != nil {
		wrong := WrongAnswer("%w", err)
		return nil, nil, Unreachable(WithHint(wrong.Error(), c.IsNode()))
	}
	return value, answer.Body, nil
}

// Get is Send for a GET.
func Get[T any](c *Client, path string) (value *T, raw []byte, err error) {
	return Send[T](c, http.MethodGet, path, nil)
}

// GetSigned is Get for a caller that itself compares the signed record in the answer with its request,
// and rejects another one. It is only for routes that every node has.
func GetSigned[T any](c *Client, path string) (value *T, raw []byte, err error) {
	value, raw, err = exchange[T](c, reply.Request{Method: http.MethodGet, Target: path},
		func(_ reply.Request, body []byte, value any) error { return reply.Unmarshal(body, value) })
	if err != nil && lacksRoute(FaultOf(err).Refusal) {
		err = c.noRoute()
	}
	return value, raw, err
}

// Show is Send for a command that prints the answer: as it is with --json, else as text does.
func Show[T any](c *Client, method, path string, body any, text func(*T) error) error {
	value, raw, err := Send[T](c, method, path, body)
	if err != nil {
		return err
	}
	if WantsJSON(c.cmd) {
		return PrintRaw(c.cmd, raw)
	}
	return text(value)
}
