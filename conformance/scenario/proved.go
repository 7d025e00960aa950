package scenario

import (
	"context"
	"fmt"
	"net/url"

	"mirnode/conformance/reference/index"
)

// provedArgs are the members of "proved".
type provedArgs struct {
	logArgs
	// The artifact's hash.
	Hash string `json:"hash"`
}

// lookUpProved looks up an artifact with a proof for one log, and verifies the head and every path.
// If the node gives no proof, the answer has the node's reason in unproved. Otherwise it has size
// and the objects artifact, assertion and issuer, which map each name to a list of items. Each item
// has kind, index and body, which is null if the node did not send the record.
func lookUpProved(ctx context.Context, p *play, args *provedArgs) error {
	key, _, err := p.logKey(ctx, args.logArgs)
	if err != nil {
		return err
	}
	node, _ := p.node(args.Node) // logKey has found it
	var got struct {
		Index struct {
			Logs    []indexedLog    `json:"logs"`
			Records []fetchedRecord `json:"records"`
		} `json:"index"`
	}
	query := url.Values{"hash": {args.Hash}, "prove": {"true"}, "logs": {key.Origin}}
	if err := p.getJSON(ctx, node.URL+"/assertions?"+query.Encode(), &got); err != nil {
		return err
	}
	log, err := findLog(got.Index.Logs, key.Origin)
	if err != nil {
		return err
	}
	if log.Unproved != "" {
		p.answer, err = jsonAnswer(map[string]any{"unproved": log.Unproved})
		return err
	}
	head, err := index.ParseHead(log.Head, key.String())
	if err != nil {
		return err
	}
	bodies := make(map[string]*string)
	for _, record := range got.Index.Records {
		if record.Body != nil {
			bodies[hashOf(*record.Body)] = record.Body
		}
	}
	spaces := map[string]map[string][]any{"artifact": {}, "assertion": {}, "issuer": {}}
	for _, proof := range log.Keys {
		if err := proof.Verify(head.Root); err != nil {
			return fmt.Errorf("the proof for the %.20s %.100s: %w", proof.Space, proof.Name, err)
		}
		items := []any{}
		for _, item := range proof.Items {
			items = append(items, map[string]any{"kind": item.Kind, "index": item.Index, "body": bodies[item.Record]})
		}
		if names := spaces[proof.Space]; names != nil {
			names[proof.Name] = items
		}
	}
	p.answer, err = jsonAnswer(map[string]any{
		"size": head.Size, "artifact": spaces["artifact"], "assertion": spaces["assertion"], "issuer": spaces["issuer"],
	})
	return err
}
