// Package initiative tells the work that a program does by itself from the work that somebody has asked
// for, so that the former can be held back. The context of background jobs carries the condition, and
// the code that does something irreversible checks it.
package initiative

import "context"

type key struct{}

// Own returns a context for work that nobody has asked for. held returns why such work must do nothing
// irreversible now, or nil.
func Own(ctx context.Context, held func() error) context.Context {
	return context.WithValue(ctx, key{}, held)
}

// Held returns why the work with this context must do nothing irreversible now. It returns nil for a
// context that does not come from Own.
func Held(ctx context.Context) error {
	if held, own := ctx.Value(key{}).(func() error); own {
		return held()
	}
	return nil
}
