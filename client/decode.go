package client

import "mirnode/internal/format/reply"

// Decode reads the JSON object of an answer into a pointer to a struct. Members that are not known
// are ignored: the node may be newer. A missing member is an error if the field has the tag
// answer:"required", as one in each type of an answer has: else any server's JSON would be an empty
// answer. Unlike the methods of a [Client], Decode cannot compare the answer with its request.
func Decode(body []byte, answer any) error { return reply.Unmarshal(body, answer) }
