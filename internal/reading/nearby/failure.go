package nearby

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"mirnode/client"
)

// Failure means that no node has given an answer.
type Failure struct {
	// Attempts has at least one element. The most useful error comes first.
	Attempts []Attempt
}

// Attempt says why one node has given no answer.
type Attempt struct {
	Name string // as the reader wrote it
	Err  error
}

func (f *Failure) add(a Attempt) {
	f.Attempts = append(f.Attempts, a)
	slices.SortStableFunc(f.Attempts, func(a, b Attempt) int { return a.rank() - b.rank() })
}

// rank puts a busy node first, because waiting for it leads to an answer. A refusal such as "not found"
// comes next. A node that does not keep such records comes last, since one that is down may have them.
func (a Attempt) rank() int {
	refusal, refused := errors.AsType[*client.Error](a.Err)
	switch {
	case refused && client.Busy(refusal.Status):
		return 0
	case isOutage(a.Err) || refusal.Status < http.StatusBadRequest:
		return 2
	case refusal.Status == http.StatusMisdirectedRequest:
		return 3
	}
	return 1
}

// Error names each node with its error.
func (f *Failure) Error() string {
	var texts []string
	for _, a := range f.Attempts {
		texts = append(texts, a.Name+": "+a.Err.Error())
	}
	return strings.Join(texts, "; ")
}

// Unwrap returns the most useful error.
func (f *Failure) Unwrap() error { return f.Attempts[0].Err }
