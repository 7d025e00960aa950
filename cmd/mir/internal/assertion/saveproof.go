package assertion

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/media/likeness/scan"
	"mirnode/protocol"
)

// This file has `mir proof`, and fetches proofs from a node.

// NewProofCommand returns `mir proof`.
func NewProofCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "proof (FILE | SHA-256 | LINK | ASSERTION-ID | CLAIM-ID)",
		Short: "Save what is on record as one HTML file that verifies itself offline",
		Long: "Saves the assertions about a file, one of them, or a claim, with keys, receipts and cosignatures,\n" +
			"and prints the name of the new file. Any browser opens it. `mir assertion verify FILE.html` checks\n" +
			"it independently.\n\n" +
			"The proof shows the answer of `mir lookup`. So for a picture or a video, content codes are sent to\n" +
			"find similar files. The proof has their statements and your file's hash, but no codes and no name.\n\n" +
			"Exit code 0: saved. 1: nothing is on record, which is not evidence of anything. 3: the node does not\n" +
			"answer.",
		Example: "  mir proof photo.jpg --out photo-proof.html",
		Args:    cobra.ExactArgs(1),
		RunE:    saveProof,
	}
	addReadFlags(cmd)
	cmd.Flags().String("out", "", "new file to write; - is standard output (default: mir-proof-….html)")
	cmd.Flags().Bool(flagNoCode, false, "do not look for similar pictures and videos, and send only the hash")
	return cmd
}

func saveProof(cmd *cobra.Command, args []string) error {
	about, err := subjectOfProof(cmd, args[0])
	if err != nil {
		return err
	}
	path := cmp.Or(cli.Flag(cmd, "out"), "mir-proof-"+about.hash[len(about.hash)-64:][:12]+".html")
	if path != cli.StdinName && cli.Exists(path) {
		return cli.WithHint(path+" already exists and will not be overwritten", "Name another file with --out.")
	}
	node, err := lookupClient(cmd, []*artifact{about})
	if err != nil {
		return err
	}
	question, err := questionToProve(cmd, node, about)
	if err != nil {
		return err
	}
	_, page, err := askProof(node, question, about.link.ID == "")
	if err != nil {
		cli.WarnIfRefused(cmd, node, err)
		return err
	}
	if path == cli.StdinName {
		_, err = cmd.OutOrStdout().Write(page)
		return err
	}
	if err := atomicfile.WriteFile(path, page, 0o644); err != nil {
		return fmt.Errorf("--out %s: %w", path, cmp.Or(errors.Unwrap(err), err))
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, map[string]string{"file": path})
	}
	return cli.Print(cmd, "%s\n", path)
}

// subjectOfProof returns the file that an argument names. For a record, its hash is that record's ID.
func subjectOfProof(cmd *cobra.Command, arg string) (*artifact, error) {
	records, _ := recordArguments([]string{arg}) // one argument cannot be a mixture
	if records == nil {
		return lookupArtifact(cmd, arg)
	}
	return &artifact{hash: records[0].ID, node: records[0].Site, link: records[0].Question(), remote: true}, nil
}

// questionToProve returns the question of a link or, for a file, the one that its look-up would share.
func questionToProve(cmd *cobra.Command, node *cli.Client, about *artifact) (sharelink.Question, error) {
	if about.link.ID != "" {
		return about.link, nil
	}
	if about.remote || !scan.Has(about.mime) {
		return sharelink.Question{ID: about.hash}, nil
	}
	found, err := askBest(cmd, node, about, about.question(cmd, nil), new(asker), nil)
	if err != nil {
		return sharelink.Question{}, err
	}
	return found.answer().Question(), nil
}

// askProof gets the proof that answers a question, and its page. fromFile is that of
// [sharelink.Question.ProofPath].
func askProof(node *cli.Client, q sharelink.Question, fromFile bool) (saved *proof.Saved, page []byte, _ error) {
	answer, err := node.Ask(http.MethodGet, q.ProofPath(fromFile), "", nil)
	if err != nil {
		return nil, nil, err
	}
	if err := answer.Err(); err != nil {
		return nil, nil, err
	}
	if saved, err = proof.ReadSaved(string(answer.Body)); err != nil {
		return nil, nil, cli.WrongAnswer("it is not a proof")
	}
	if !isAbout(saved, q) {
		return nil, nil, cli.WrongAnswer("it is not a proof about %s", q.ID)
	}
	return saved, answer.Body, nil
}

// isAbout reports whether a proof has a signed record that a question names, or one about its file.
func isAbout(saved *proof.Saved, q sharelink.Question) bool {
	id := q.ID
	if saved.Claim != nil {
		claim, err := protocol.ParseClaim([]byte(saved.Claim.Record))
		return err == nil && strings.EqualFold(claim.ID(), id)
	}
	return slices.ContainsFunc(saved.Assertions, func(raw json.RawMessage) bool {
		var proven client.ProvenAssertion
		_ = json.Unmarshal(raw, &proven) // a malformed proof has no record
		record, err := protocol.ParseAssertion([]byte(proven.Proof.Record))
		if err != nil {
			return false
		}
		// A link leads to what the issuer says about the similar file today, which may be a later statement.
		return len(q.Matches) > 0 || record.ID() == id || fmt.Sprintf("%x", record.Payload.Artifact) == id
	})
}
