package mirror

import (
	"bytes"
	"encoding/hex"
)

// plainBody returns the body of a line that has the wanted record, if the line is written as nodes
// write it and the body is printable ASCII in which only quotes are escaped. That holds for nearly
// all claims, and spares them the JSON decoder, which reads every other line.
func plainBody(line []byte, want wanted) (body []byte, ok bool) {
	start := hex.AppendEncode(append(make([]byte, 0, 160), `{"record":"`...), want.hash[:])
	start = append(append(append(start, `","kind":"`...), want.kind...), `","body":"`...)
	escaped, starts := bytes.CutPrefix(line, start)
	escaped, ends := bytes.CutSuffix(escaped, []byte(`"}`))
	if !starts || !ends {
		return nil, false
	}
	body = make([]byte, 0, len(escaped))
	for i := 0; i < len(escaped); i++ {
		c := escaped[i]
		switch {
		case c == '\\' && i+1 < len(escaped) && escaped[i+1] == '"':
			c = '"'
			i++
		case c < ' ' || c > '~' || c == '"' || c == '\\':
			return nil, false
		}
		body = append(body, c)
	}
	return body, true
}
