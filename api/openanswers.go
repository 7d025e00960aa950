package api

import "strings"

// openAnswers lets every answer in an OpenAPI document gain members and values, so that a client which
// was generated from it keeps working after the node is upgraded. openapi.yaml itself is closed, which
// is how the tests notice an undocumented member. Schemas that only requests use stay closed.
func openAnswers(document map[string]any) {
	o := opener{document: document, followed: map[string]bool{}}
	for _, path := range membersOf(document["paths"]) {
		for _, operation := range membersOf(path) {
			o.open(membersOf(operation)["responses"])
		}
	}
}

type opener struct {
	document map[string]any
	followed map[string]bool // references
}

// open opens all schemas in a part of the document, and in the parts that it refers to.
func (o opener) open(part any) {
	for _, element := range as[[]any](part) {
		o.open(element)
	}
	members := membersOf(part)
	for name, member := range members {
		if name != "examples" {
			o.open(member)
		}
	}
	if reference := as[string](members["$ref"]); reference != "" && !o.followed[reference] {
		o.followed[reference] = true
		target := o.document
		for name := range strings.SplitSeq(strings.TrimPrefix(reference, "#/"), "/") {
			target = membersOf(target[name])
		}
		o.open(target)
	}
	if members["additionalProperties"] == false {
		delete(members, "additionalProperties")
	}
	// This is the usual way to list the known values without refusing others.
	if values := as[[]any](members["enum"]); values != nil && members["type"] != nil {
		members["anyOf"] = []any{map[string]any{"enum": values}, map[string]any{"type": members["type"]}}
		delete(members, "enum")
	}
}

func membersOf(part any) map[string]any { return as[map[string]any](part) }

// as returns a part of the document, or the zero value if it has another type.
func as[T any](part any) T {
	value, _ := part.(T)
	return value
}
