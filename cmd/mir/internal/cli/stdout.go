package cli

import (
	"cmp"
	"errors"
	"io"
	"sync/atomic"

	"github.com/spf13/cobra"
)

// checkedOutput is standard output. It remembers the first failed write, so that no command can
// overlook it.
type checkedOutput struct {
	stream    io.Writer
	cmd       *cobra.Command // the one that runs; nil until its flags have been parsed
	failure   atomic.Pointer[error]
	onFailure func() // nil: the command goes on, so that it leaves nothing half done
}

func (o *checkedOutput) Write(data []byte) (int, error) {
	if len(data) == 0 {
		return 0, nil
	}
	n, err := o.stream.Write(data)
	if err != nil && o.failure.CompareAndSwap(nil, new(err)) && o.onFailure != nil {
		o.onFailure()
	}
	return n, err
}

// explain returns the error that ends a command. That is the command's own result unless a write has
// failed. accepted says whether a node has accepted a change.
func (o *checkedOutput) explain(result error, accepted bool) error {
	failure := o.failure.Load()
	if failure == nil {
		return result
	}
	fault := &Fault{
		Message: "standard output could not be written: " + cmp.Or(errors.Unwrap(*failure), *failure).Error(),
		Hint:    "The output is incomplete. Any files that the command has saved are kept.",
	}
	if accepted {
		fault.Hint = "The node has already accepted what this command signed or sent, but the output is incomplete."
	}
	if exit, ok := errors.AsType[*Exit](result); ok {
		result = exit.Err
	}
	saysMore := result != nil && result.Error() != (*failure).Error()
	if saysMore && o.onFailure == nil {
		fault.Hint += " The command also reported: " + FaultOf(result).Message
	}
	return Misuse(fault)
}
