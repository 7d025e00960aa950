package assertion

import (
	"cmp"
	"slices"

	"mirnode/client"
	"mirnode/cmd/mir/internal/archive"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// lostCopies says which copies readers do not find without a family.
var lostCopies = map[signing.Family]string{
	signing.Code:      "copies of this file by the codes that the stolen key has signed",
	signing.Detail:    "copies of this file, or what was changed in them, by the codes that the stolen key has signed",
	signing.Keypoints: "most crops and screenshots of this picture",
	signing.Sound:     "copies of this recording by their sound",
}

// successorPlan returns the codes of the statement that is about to supersede another, as
// [signing.Plan.Successor] does. It asks the home only if the answer can matter.
func (signer *assertionSigner) successorPlan(
	old *protocol.Assertion, stolen bool, kind protocol.AssertionType, file *artifact,
) (next signing.Plan, lost []signing.Family, err error) {
	plan := signing.Plan{MediaType: file.mime, Type: old.Payload.Type}
	if !file.remote || kind != plan.Type || stolen {
		statement := signing.Statement{ID: old.Payload.ID(), Hash: file.hash, Type: plan.Type}
		if plan.Published, err = archive.PublishedFor(signer.cmd, signer.home, statement); err != nil {
			return next, nil, err
		}
	}
	next, lost = plan.Successor(kind)
	if stolen {
		void, err := signer.renewStolenCodes(&next, old.Payload.ID())
		if err != nil {
			return next, nil, err
		}
		if file.remote {
			lost = append(lost, void...)
		}
	}
	becomesSearched := attachment.IsSearched(kind) && !attachment.IsSearched(plan.Type)
	if becomesSearched && scan.IsSound(file.mime) && !slices.Contains(lost, signing.Sound) {
		lost = append(lost, signing.Sound) // a claim gets no sound code, so the signer has not agreed to one
	}
	return next, lost, nil
}

// signedDuringTheft reports whether the home says that somebody else had an assertion's key when it was logged.
func signedDuringTheft(a *client.Assertion) bool {
	since := cmp.Or(a.KeyStolenSince, a.KeyCompromisedAt)
	return a.KeyStolen || (!since.IsZero() && !a.CreatedAt.Before(since))
}

// renewStolenCodes has a successor's plan publish the codes again that an assertion got during a theft. If there
// were any, it returns the most detailed family, which stands for all. The home still lists such content codes
// as published. It leaves out the detailed ones, so only their records show that the signer had agreed to them.
func (signer *assertionSigner) renewStolenCodes(next *signing.Plan, id string) (void []signing.Family, _ error) {
	next.Published = next.Published.Without(signing.Code, signing.Further)
	if next.Consent.Copies {
		void = []signing.Family{signing.Code}
	}
	for _, kind := range []protocol.Kind{protocol.KindDetailCode, protocol.KindAttachment} {
		page, _, err := cli.Get[client.DeclarationPage](signer.home, "/declarations/"+string(kind)+"?term="+id)
		if err != nil && cli.FaultOf(err).Refusal == nil { // a node need not support these kinds
			return nil, err
		}
		if err == nil && len(page.Declarations) > 0 {
			next.Consent.Detail = true
			next.Consent.Recordings = true
			return []signing.Family{signing.Detail}, nil
		}
	}
	return void, nil
}

// completeSuccessor publishes the codes that a successor lacks. If that needs the file, or the signer's
// consent, it says what readers will not find.
func (signer *assertionSigner) completeSuccessor(id string, plan signing.Plan, lost []signing.Family, file *artifact) error {
	path := file.path
	if file.remote {
		path = "FILE"
	}
	for _, family := range lost {
		if file.remote || !slices.Contains(plan.Wanted(), family) {
			cli.Note(signer.cmd, "warning: readers will not find %s. If the file is public, run: %s", lostCopies[family],
				archive.CodesCommand(signer.cmd, path, family))
		}
	}
	if file.remote || len(plan.Open(nil)) == 0 {
		return nil
	}
	statement := signing.Statement{ID: id, Issuer: signer.id.IssuerID, Hash: file.hash, Type: plan.Type}
	return signer.publisherOf(file).complete(statement, plan)
}
