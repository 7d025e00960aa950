package assertion

import (
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/archive"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/signing"
)

// This file publishes what package signing finds to be missing for a named file. publish_output.go has
// the messages.

const flagDetail = "detail-code"

// detailCodeHelp describes the flag --detail-code.
const detailCodeHelp = "also publish codes that show readers where a copy of a picture, a video or sound was changed; " +
	"they reveal something about faces and words, so do not use this for private files"

// consentOf returns what a command's flags allow for the files that it names.
func consentOf(cmd *cobra.Command) signing.Consent {
	isDetailed := cli.Flag(cmd, flagDetail) == "true"
	return signing.Consent{Copies: cli.Flag(cmd, flagNoCode) != "true", Detail: isDetailed, Recordings: isDetailed}
}

// publisher adds codes to the statements about one file.
type publisher struct {
	cmd    *cobra.Command
	file   *artifact
	dryRun bool
	// onlyNew leaves a family unmentioned if the home turns out to have it already.
	onlyNew bool
	signer  func() (*assertionSigner, error) // it may return nil in a dry run
	// added is told about each family as soon as it is published, or would be. count is that of its content codes.
	added func(family signing.Family, made signing.Made, count int)

	made     signing.Codes
	failures []error // that the signer has been told about
}

// publisherOf returns a publisher that tells the user about each family.
func (signer *assertionSigner) publisherOf(a *artifact) *publisher {
	p := &publisher{
		cmd: signer.cmd, file: a, dryRun: signer.flags.dryRun,
		signer: func() (*assertionSigner, error) { return signer, nil },
	}
	p.added = p.announce
	return p
}

// complete publishes the codes that a statement lacks. It returns an error if the key or its vault cannot sign
// them. Any other failure is only a warning, because the statement stands without its codes.
func (p *publisher) complete(s signing.Statement, plan signing.Plan) error {
	if p.made == nil {
		p.made = signing.Codes{}
		p.explainOmissions(plan)
	}
	if p.file.remote {
		return nil
	}
	var added []signing.Family
	for _, family := range plan.Wanted() {
		p.make(family, plan.Consent)
		missing := plan.Missing(p.made, family)
		if len(missing) == 0 {
			continue
		}
		count, isNew, err := p.send(s, missing)
		if err != nil {
			return p.unpublished(family, err)
		}
		if isNew || !p.onlyNew {
			added = append(added, family)
			p.added(family, p.made[family], count)
		}
	}
	if !p.dryRun && slices.Contains(added, signing.Frames) {
		return p.reportTwins(s)
	}
	return nil
}

// make computes a family once, and tells the signer what is wrong with it.
func (p *publisher) make(family signing.Family, consent signing.Consent) {
	if p.made.IsReady(family) {
		return
	}
	p.noteMade(family, consent, p.made.Make(p.cmd.Context(), p.file.scan(p.cmd), family))
}

// noteMade tells the signer what is wrong with a family. err is that of making it.
func (p *publisher) noteMade(family signing.Family, consent signing.Consent, err error) {
	if err == nil {
		p.noteLimits(family, consent)
	} else if !archive.IsRepeated(err, p.failures) {
		p.failures = append(p.failures, err)
		cli.Note(p.cmd, "%s", archive.Unmade(p.file.path, family, err))
	}
}

// send signs and sends records, and returns how many content codes they have. That is fewer than were made
// if the key's vault cannot sign them all.
func (p *publisher) send(s signing.Statement, records []signing.Record) (count int, isNew bool, _ error) {
	signer, err := p.signer()
	if err != nil {
		return 0, false, err
	}
	for _, record := range records {
		var fit signing.Fit
		if signer != nil {
			fit = signer.key.FitCodes
		}
		payload, codes, err := record.Payload(s, time.Now(), fit)
		if err != nil {
			return 0, false, err
		}
		count += codes
		if p.dryRun {
			isNew = true
			continue
		}
		signed, err := signer.sign(payload)
		if err != nil {
			return 0, false, err
		}
		written, _, err := cli.Send[client.Written](signer.home, http.MethodPost, "/assertions/"+s.ID+"/content-code", signed)
		if err != nil {
			return 0, false, err
		}
		isNew = isNew || !written.Duplicate
	}
	return count, isNew, nil
}

// unpublished returns an error if a vault has not signed a family, which ends the program with exit code 2
// like any other failure of a vault. Otherwise it prints a warning.
func (p *publisher) unpublished(family signing.Family, err error) error {
	command := archive.CodesCommand(p.cmd, p.file.path, family)
	if errors.Is(err, keyfile.ErrSigner) {
		return cli.WithHint("the file is signed, but its "+familyWords[family].subject+" not published: "+err.Error(),
			"Once the vault can sign, add what is missing with: "+command)
	}
	cli.Note(p.cmd, "warning: the %s not published for %s (%s). To try again: %s", familyWords[family].subject,
		p.file.path, cli.FaultOf(err).Message, command)
	return nil
}

// reportTwins follows the frames of a video.
func (p *publisher) reportTwins(s signing.Statement) error {
	signer, err := p.signer()
	if err == nil {
		twins := archive.Twins{Command: p.cmd, Home: signer.anybody(), Issuer: s.Issuer, Type: s.Type}
		twins.Report(p.file.path, s.Hash, p.file.scanned)
	}
	return err
}
