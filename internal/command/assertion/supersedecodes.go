package assertion

import (
	"slices"

	"mirnode/internal/command/archive"
	"mirnode/internal/command/cli"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// lostCopies says which copies readers do not find without a family.
var lostCopies = map[signing.Family]string{
	signing.Keypoints: "most crops and screenshots of this picture",
	signing.Sound:     "copies of this recording by their sound",
}

// successorPlan returns the codes of the statement that is about to supersede another, as
// [signing.Plan.Successor] does. It asks the home only if the answer can matter.
func (signer *assertionSigner) successorPlan(
	old *protocol.Assertion, kind protocol.AssertionType, file *artifact,
) (next signing.Plan, lost []signing.Family, err error) {
	plan := signing.Plan{MediaType: file.mime, Type: old.Payload.Type}
	if !file.remote || kind != plan.Type {
		statement := signing.Statement{ID: old.Payload.ID(), Hash: file.hash, Type: plan.Type}
		if plan.Published, err = archive.PublishedFor(signer.cmd, signer.home, statement); err != nil {
			return next, nil, err
		}
	}
	next, lost = plan.Successor(kind)
	becomesSearched := attachment.IsSearched(kind) && !attachment.IsSearched(plan.Type)
	if becomesSearched && scan.IsSound(file.mime) && !slices.Contains(lost, signing.Sound) {
		lost = append(lost, signing.Sound) // a claim gets no sound code, so the signer has not agreed to one
	}
	return next, lost, nil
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
				matchCommand(signer.cmd, path, family))
		}
	}
	if file.remote || len(plan.Open(nil)) == 0 {
		return nil
	}
	statement := signing.Statement{ID: id, Issuer: signer.id.IssuerID, Hash: file.hash, Type: plan.Type}
	return signer.publisherOf(file).complete(statement, plan)
}
