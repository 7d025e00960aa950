package assertion

import (
	"fmt"
	"strings"

	"mirnode/internal/format/strictjson"
)

// checkUnambiguous returns an error if two members of an object have the same name apart from case. Package
// encoding/json reads the last of those, while jq and JavaScript read the one whose case is right.
// A node could otherwise have one statement verified, and another printed.
func checkUnambiguous(data []byte) error {
	document, err := strictjson.Parse(data, strictjson.Limits{Depth: 64, Values: len(data)})
	if err != nil {
		return err
	}
	return checkNames(document)
}

func checkNames(v strictjson.Value) error {
	if v.Kind() != strictjson.Array && v.Kind() != strictjson.Object {
		return nil
	}
	seen := map[string]bool{}
	for i := range v.Len() {
		var inner strictjson.Value
		if v.Kind() == strictjson.Array {
			inner = v.Element(i)
		} else {
			member := v.Member(i)
			name := strings.ToLower(strings.ToUpper(member.Name.Text)) // this also folds letters such as ſ
			if seen[name] {
				return fmt.Errorf("it has the member %.40q in two spellings", name)
			}
			seen[name] = true
			inner = member.Value
		}
		if err := checkNames(inner); err != nil {
			return err
		}
	}
	return nil
}
