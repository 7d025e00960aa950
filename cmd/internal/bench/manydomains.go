package bench

import (
	"context"
	"errors"
	"fmt"

	"mirnode/cluster"
)

const (
	// manyDomains is about four times the number of keys that can have a table in a node's verifier.
	manyDomains = 2_000
	// manyDomainsFirst is the number of claims after which a node knows every key, and its tables are in use.
	manyDomainsFirst = 15 * manyDomains
)

// compareManyDomains has a lone node of each build take batches from many equally active domains.
func (w *suite) compareManyDomains(ctx context.Context) (_ []Measurement, err error) {
	crowd := &suite{Options: w.Options, dir: w.dir, corpus: newCorpus(manyDomains)}
	first := min(manyDomainsFirst, w.Batch)
	claims, err := crowd.corpus.claims(ctx, 0, first+w.Batch)
	if err != nil {
		return nil, err
	}
	var sides [2]*contender
	for i, b := range w.builds() {
		var c *cluster.Cluster
		c, err = crowd.loneNode(ctx, b.folder+"-many-domains", b.program, claims[:first], noStorageBudget)
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, c.Close()) }()
		sides[i] = contenderOf(c.State().Nodes[0], b.name)
	}
	return compareRows(ctx, sides, []work{{
		name:  fmt.Sprintf("batches from %d domains", manyDomains),
		count: w.Batch,
		do:    submittingBatches(documents(claims[first:])),
	}})
}
