package archive

import (
	"context"
	"fmt"
	"slices"

	"mirnode/client"
	"mirnode/internal/format/detail"
	"mirnode/iscc/media"
	"mirnode/protocol"
)

// compareWithDenied takes a closer look at a picture that resembles files which the issuer has denied.
// Every letter on a letterhead resembles a forged one, so a picture is released if neither its content
// codes nor the detail codes find more than the layout alike. If it only differs from them, it may be the
// fake with a sticker, and a person has to decide. In any other case the objection stays as it is.
func (r *run) compareWithDenied(ctx context.Context, f *file) error {
	if media.IsVideo(f.cached.Facts.Type) {
		return nil
	}
	defer f.discardDownload()
	if err := r.fetchAgain(ctx, f); err != nil {
		return err
	}
	picture, err := media.Uncropped(ctx, f.path)
	if err != nil {
		return fmt.Errorf("it cannot be compared with the files that you have denied: %w", err)
	}
	var differsFrom string
	for _, denied := range f.status.Denied {
		outcome := detail.Unknown
		if code := parseDetail(denied.Detail); code != nil {
			outcome = code.Compare(picture).Outcome
		}
		switch {
		case outcome != detail.Layout && outcome != detail.Different:
			return nil
		case outcome == detail.Different || denied.Grade == client.GradeStrong:
			differsFrom = denied.ID
		}
	}
	if differsFrom != "" {
		command := "mir assert FILE --type ISSUED_BY"
		if slices.Contains(r.Codes, protocol.KindDetailCode) {
			command += " --detail-code" // without it, copies of the fake would match this picture too
		}
		r.settle(f, heldBack, fmt.Sprintf("looks like a file that you have denied (%s), but differs from it; if it "+
			"is yours, name it alone: %s", differsFrom, command))
		return nil
	}
	f.status.Opposite = nil
	return f.checkUnchanged()
}

// parseDetail returns the code in a record, or nil if this version cannot read it.
func parseDetail(text string) *detail.Code {
	record, err := protocol.ParseDetailCode([]byte(text))
	if err != nil {
		return nil
	}
	code, err := detail.Parse(record.Code)
	if err != nil {
		return nil
	}
	return code
}
