package node_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
)

// withholdName creates an issuer, calls backUp, and then withholds the issuer's name.
func (o *operated) withholdName(backUp func()) {
	o.t.Helper()
	var made struct{ Issuer struct{ ID string } }
	o.must(json.Unmarshal([]byte(o.mir("admin", "issuer", "new", "Xyzzy", "--json")), &made))
	o.issuer = made.Issuer.ID
	backUp()
	o.mir("admin", "withhold", o.issuer, "--reason", "Case 17")
}

// wantNameWithheld checks the first answer about the issuer that is no fault of the node.
func (o *operated) wantNameWithheld() {
	o.t.Helper()
	var answer string
	o.until("the node answers", func() bool {
		var status int
		status, answer, _ = o.send("GET", "/issuers/"+o.issuer, "")
		return status < 500
	})
	o.says(answer, "!Xyzzy", "Case 17")
	o.until("the decision is in the log", func() bool {
		_, logged, _ := o.send("GET", "/declarations/operator-decision", "")
		return strings.Contains(logged, "Case 17")
	})
}

func TestARestoreKeepsAWithholding(t *testing.T) {
	t.Parallel()
	network, o, copied := newTestNetwork(t), &operated{t: t}, t.TempDir()
	var n running
	start := func() {
		n = network.run(t)
		o.url, o.operator = n.URL(), n.Operator()
		o.mir("status", "--wait", "1m")
	}
	start()
	data := network.config.DataDir
	o.withholdName(func() {
		o.must(n.stop(), os.CopyFS(copied, os.DirFS(data)))
		start()
	})
	o.wantNameWithheld()

	o.must(n.stop(), os.RemoveAll(data), os.CopyFS(data, os.DirFS(copied)))
	network.config.Origin.Epoch = 2 // it has no peers
	start()
	o.wantNameWithheld()
}

func TestAWithholdingOutlivesTheLeader(t *testing.T) {
	s := newShared(t)
	o := &operated{t: t, operator: s.operator(0)}
	leader := s.ready(s.process(0, ""))
	o.url = s.ready(s.process(1, "")).url
	o.withholdName(func() {})
	o.wantNameWithheld()
	leader.end(t, os.Kill)
	o.wantNameWithheld()
}
