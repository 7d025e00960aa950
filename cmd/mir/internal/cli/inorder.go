package cli

import "context"

// InOrder does pieces of work in parallel, and passes their results on in the order in which the
// work was given out. produce gives out the work: give returns an error once the context has ended,
// which produce returns. write gets each result. idle is called before waiting for the next result.
// At most ahead pieces are being done or wait to be written. The error is the first of write, idle
// and the context, else that of produce.
func InOrder[R any](ctx context.Context, ahead int, produce func(give func(work func() R) error) error,
	write func(R) error, idle func() error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	pending := make(chan chan R, ahead)
	produced := make(chan error, 1)
	go func() {
		defer close(pending)
		produced <- produce(func(work func() R) error {
			result := make(chan R, 1)
			select {
			case pending <- result:
			case <-ctx.Done():
				return ctx.Err()
			}
			go func() { result <- work() }()
			return nil
		})
	}()
	for {
		next, ok, err := receive(ctx, pending, idle)
		if err != nil {
			return err
		}
		if !ok {
			return <-produced
		}
		result, _, err := receive(ctx, next, idle)
		if err != nil {
			return err
		}
		if err := write(result); err != nil {
			return err
		}
	}
}

// receive takes a value from a channel, and calls idle before it waits.
func receive[T any](ctx context.Context, from <-chan T, idle func() error) (value T, ok bool, err error) {
	select {
	case value, ok = <-from:
		return value, ok, nil
	default:
	}
	if err := idle(); err != nil {
		return value, false, err
	}
	select {
	case value, ok = <-from:
		return value, ok, nil
	case <-ctx.Done():
		return value, false, ctx.Err()
	}
}
