package reader

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"

	"mirnode/internal/base/transport"
	"mirnode/internal/reading/nearby"
	"mirnode/internal/reading/ownmirror"
)

// declaredMirror is what a reader knows about [Options.OwnMirror].
type declaredMirror struct {
	warning   string // "" for none
	confirmed atomic.Bool
}

// declareMirror checks the mirror's address, and keeps the options' client away from the environment's
// proxy. A transport that the caller has chosen is left alone.
func declareMirror(o *Options) (*declaredMirror, error) {
	warning, err := ownmirror.CheckAddress(o.OwnMirror)
	if err != nil {
		return nil, fmt.Errorf("the option OwnMirror: %w", err)
	}
	sender := http.Client{Timeout: nearby.Timeout}
	if o.HTTP != nil {
		sender = *o.HTTP
	}
	if standard, ok := http.DefaultTransport.(*http.Transport); ok && sender.Transport == nil {
		direct := transport.WithPings(standard)
		direct.Proxy = nil
		sender.Transport = direct
	}
	o.HTTP = &sender
	return &declaredMirror{warning: warning}, nil
}

// confirm makes sure that the node is a mirror before it gets its first question. It does nothing for nil.
func (m *declaredMirror) confirm(ctx context.Context, node nearby.Node) error {
	if m == nil || m.confirmed.Load() {
		return nil
	}
	err := ownmirror.Confirm(ctx, node.Client)
	m.confirmed.Store(err == nil)
	return err
}
