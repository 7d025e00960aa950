package assertions

import "context"

// lockStripes bounds the memory of the locks. Writes about different files rarely share a stripe.
const lockStripes = 512

// locks serialises the writes about an artifact. The lock is for the artifact, not for the issuer
// and the artifact, because the limit for a home counts the assertions of all its issuers. Two
// concurrent writes could exceed it, and every replica would refuse the second.
type locks [lockStripes]chan struct{}

func newLocks() *locks {
	l := new(locks)
	for i := range l {
		l[i] = make(chan struct{}, 1)
	}
	return l
}

// acquire waits for the artifact's stripe, and returns the function that releases it. The error is
// the context's.
func (l *locks) acquire(ctx context.Context, artifact [32]byte) (release func(), err error) {
	stripe := l[(int(artifact[0])<<8|int(artifact[1]))%lockStripes]
	select {
	case stripe <- struct{}{}:
		return func() { <-stripe }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
