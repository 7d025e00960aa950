package keyfile

import (
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/iscc"
	"mirnode/protocol"
)

// EnvSignLimit holds the size of the largest message that the user's vault signs, in bytes.
const EnvSignLimit = "MIR_SIGN_LIMIT"

const (
	// usualLimit is that of AWS KMS. Lists of codes keep to it unless EnvSignLimit is set.
	usualLimit = 4096
	// longMessage is the size from which a vault's failure may be due to its limit.
	longMessage = 512
)

// signLimit returns the value of EnvSignLimit, or 0 if it is not set.
func signLimit(cmd *cobra.Command) (int, error) {
	text := cli.Getenv(cmd, EnvSignLimit)
	limit, err := strconv.Atoi(text)
	if text != "" && (err != nil || limit <= 0) {
		return 0, fmt.Errorf("%s is %q: set it to a number of bytes, such as %d", EnvSignLimit, text, usualLimit)
	}
	return limit, nil
}

// FitCodes returns the payload with as many of its further codes as the key's vault can sign, chosen
// evenly. They cannot be divided among several records, because only an issuer's latest one counts.
// The payload must be complete. It is returned unchanged for a key in a file.
func (k SigningKey) FitCodes(p protocol.ContentCodePayload) protocol.ContentCodePayload {
	external, inVault := k.private.(*externalKey)
	if !inVault || p.Further == nil {
		return p
	}
	limit := external.limit
	if limit == 0 {
		limit = usualLimit
	}
	all := *p.Further
	for count := len(p.Codes()) - 1; count > 0 && len(p.Encode()) > limit; count-- {
		p.Further = &protocol.FurtherCodes{Crops: evenly(all.Crops, count), Frames: evenly(all.Frames, count)}
	}
	return p
}

// evenly returns count codes that are spread over the whole list, or the list if it has no more.
func evenly(codes []iscc.Code, count int) []iscc.Code {
	if len(codes) <= count {
		return codes
	}
	chosen := make([]iscc.Code, count)
	for i := range chosen {
		chosen[i] = codes[i*(len(codes)-1)/max(1, count-1)]
	}
	return chosen
}
