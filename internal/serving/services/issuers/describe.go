package issuers

import (
	"context"

	"mirnode/client"
)

// Describe returns an issuer as answers show it. The errors are those of [Directory.Issuer].
func (d *Directory) Describe(ctx context.Context, id string) (client.Issuer, error) {
	state, err := d.Issuer(ctx, id)
	if err != nil {
		return client.Issuer{}, err
	}
	return state.Describe(), nil
}
