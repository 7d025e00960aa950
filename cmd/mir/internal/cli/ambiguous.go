package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/internal/base/strictjson"
)

// CheckUnambiguous returns an error if two members of an object have the same name apart from case. Package
// encoding/json reads the last of those, while jq and JavaScript read the one whose case is right.
// A node could otherwise have one statement verified, and another printed. The metadata of a claim are
// exempt, because their names are their signer's.
func CheckUnambiguous(data []byte) error {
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
			if _, isClaim := v.Lookup("mir"); isClaim && name == "metadata" {
				continue
			}
			inner = member.Value
		}
		if err := checkNames(inner); err != nil {
			return err
		}
	}
	return nil
}

// PrintUnambiguous prints a node's answer as it is, unless [CheckUnambiguous] refuses it.
func PrintUnambiguous(cmd *cobra.Command, answer []byte) error {
	if err := CheckUnambiguous(answer); err != nil {
		return WrongAnswer("%w", err)
	}
	return PrintRaw(cmd, answer)
}
