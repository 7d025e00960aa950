package assertion

import (
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/amount"
	"mirnode/internal/media"
	"mirnode/internal/media/extent"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/signing"
)

// familyWords has each family as the subject of a sentence, and what it does for readers.
var familyWords = map[signing.Family]struct{ subject, noun, purpose string }{
	signing.Code:      {subject: "content code is", noun: "content code"},
	signing.Further:   {subject: "codes of crops or frames are", noun: "codes of crops or frames"},
	signing.Detail:    {subject: "detail code is", noun: "detail code"},
	signing.Keypoints: {"keypoints are", "keypoints", "help to recognise crops and screenshots"},
	signing.Frames: {
		"detailed frame codes are", "detailed frame codes",
		"show readers where the picture or the timing of a copy was changed",
	},
	signing.Sound: {"sound codes are", "sound codes", "show readers which seconds of a copy were changed"},
}

// explainOmissions tells the signer if the file gets no codes at all, although they have not asked for that.
func (p *publisher) explainOmissions(plan signing.Plan) {
	isSound := !p.file.remote && scan.IsSound(plan.MediaType)
	switch {
	case !plan.Consent.Copies, len(plan.Wanted()) > 0 && !p.file.remote:
	case isSound && plan.Consent.Recordings:
		cli.Note(p.cmd, "warning: %s gets no sound code, because only denials, disputes and labels are searched "+
			"by sound. Readers will find only this exact file.", p.file.path)
	case plan.Consent.Detail:
		cli.Note(p.cmd, "warning: %s gets no detail code, which needs a picture, a PDF, a video or sound. "+
			"Readers will find only this exact file.", p.file.path)
	case p.file.remote || cli.WantsJSON(p.cmd):
	case isSound:
		cli.Note(p.cmd, "Readers will find only exact copies of %s. If you deny, dispute or label a public "+
			"recording, --detail-code lets them find it by its sound.", p.file.path)
	default:
		cli.Note(p.cmd, "Readers will find only exact copies of %s, because it is not a picture, a video or a PDF.",
			p.file.path)
	}
}

// furtherWords returns what each further code is made of, and which copies those codes find.
func (p *publisher) furtherWords() (part, copies string) {
	if media.IsVideo(p.file.mime) {
		return "frame", "excerpts and stills"
	}
	return "crop", "cropped copies"
}

// noteLimits tells the signer which copies a family that has just been made will not find.
func (p *publisher) noteLimits(family signing.Family, consent signing.Consent) {
	made := p.made[family]
	if made.Caution != "" {
		cli.Note(p.cmd, "warning: %s %s.", p.file.path, made.Caution)
	}
	switch part, copies := p.furtherWords(); {
	case family != signing.Further, len(made.Records) > 0 && !made.Document, cli.WantsJSON(p.cmd):
	case consent.Detail || media.IsVideo(p.file.mime):
		cli.Note(p.cmd, "%s has too little detail for codes of %ss, so %s may not be found.", p.file.path, part, copies)
	default:
		cli.Note(p.cmd, "%s has too little detail for codes of crops, so %s may not be found. Readers who look "+
			"up a copy will see it only as possibly related, unless it has a detail code (--detail-code).",
			p.file.path, copies)
	}
}

// announce says that a family is published, or would be.
func (p *publisher) announce(family signing.Family, made signing.Made, count int) {
	if cli.WantsJSON(p.cmd) {
		return
	}
	is, are := "is published", "are published"
	if p.dryRun {
		is, are = "would be published", "would be published"
	}
	switch part, copies := p.furtherWords(); {
	case family == signing.Code:
		cli.Note(p.cmd, "The content code of %s %s too, so that re-encoded copies lead here: %s", p.file.path, is,
			made.Records[0].Codes[0])
		p.noteExtent()
	case family == signing.Further && made.Document:
		cli.Note(p.cmd, "Further codes %s for the picture without its margins, so that compressed copies lead "+
			"here too.", are)
	case family == signing.Further:
		cli.Note(p.cmd, "Further codes %s for %s, so that %s lead here too.", are, amount.Count(count, part), copies)
		if left := len(made.Records[0].Codes) - count; left > 0 {
			cli.Note(p.cmd, "The vault's limit (%s) leaves no room for %s.", keyfile.EnvSignLimit,
				amount.Count(left, "more "+part))
		}
	case family == signing.Detail:
		cli.Note(p.cmd, "Its detail code %s, so that readers see where a copy was changed.", is)
	default:
		cli.Note(p.cmd, "Its %s %s too. They %s.", familyWords[family].noun, are, familyWords[family].purpose)
	}
}

// noteExtent tells the signer if the codes describe only one page, frame or picture of the file.
func (p *publisher) noteExtent() {
	if p.file.mime == scan.PDF {
		cli.Note(p.cmd, "Its codes describe only its first page. To cover another page, sign a picture of that page.")
		return
	}
	switch part, err := p.file.scanned.Extent(p.cmd.Context()); {
	case err != nil || media.IsVideo(p.file.mime):
	case part == extent.FirstFrame:
		cli.Note(p.cmd, "Its codes describe only its first frame. To cover another frame, sign a picture of that frame.")
	case part == extent.OnePicture:
		cli.Note(p.cmd, "Its codes describe only one of its pictures. To cover another, sign it as a separate file.")
	}
}
