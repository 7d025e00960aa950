package assertion

import (
	"mirnode/cmd/mir/internal/archive"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// matchedCodes adds the missing codes to each of the issuer's statements about one file.
type matchedCodes struct {
	matching  *matching
	publisher publisher

	isChecked bool
	wrong     []signing.Family // whose published records do not fit the file
}

// addTo publishes the codes that a statement lacks, and notes them in its result.
func (c *matchedCodes) addTo(result *matched) error {
	m, a := c.matching, c.publisher.file
	statement := signing.Statement{
		ID: result.AssertionID, Issuer: m.issuer, Hash: a.hash, Type: protocol.AssertionType(result.Type),
	}
	plan := signing.Plan{MediaType: a.mime, Type: statement.Type, Consent: consentOf(m.cmd)}
	if len(plan.Wanted()) > 0 {
		var err error
		if plan.Published, err = c.published(statement, plan); err != nil {
			return err
		}
	}
	c.publisher.added = func(family signing.Family, made signing.Made, count int) {
		switch family {
		case signing.Code:
			result.ContentCode = made.Records[0].Codes[0]
		case signing.Further:
			result.FurtherCodes = count
		default:
			result.DetailCode = true
		}
	}
	return c.publisher.complete(statement, plan)
}

// published returns the records of a statement that need not be published again.
func (c *matchedCodes) published(s signing.Statement, plan signing.Plan) (_ signing.Published, err error) {
	m, file := c.matching, c.publisher.file.scan(c.matching.cmd)
	if plan.Published, err = archive.PublishedFor(m.cmd, m.home, s); err != nil {
		return nil, err
	}
	if c.isChecked { // the content codes belong to the file, and the first statement has taken care of them
		return append(plan.Published.Without(c.wrong...), string(signing.Code), string(signing.Further)), nil
	}
	c.isChecked = true
	if isRegular := file.CheckRegular() == nil; !isRegular { // a pipe that could not be kept
		return plan.Published, nil
	}
	if c.wrong, err = plan.Wrong(m.cmd.Context(), m.home, file, s); err != nil {
		cli.Note(m.cmd, "warning: the published codes of %s are not checked: %s.", c.publisher.file.path,
			cli.FaultOf(err).Message)
	}
	return plan.Published.Without(c.wrong...), nil
}
