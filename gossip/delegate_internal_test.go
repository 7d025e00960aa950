package gossip

import (
	"net/netip"
	"testing"

	"github.com/hashicorp/memberlist"

	"mirnode/internal/base/contain"
)

type buggyMembers struct{ members }

func (buggyMembers) KnownDescriptor(string, [32]byte) bool { panic("a bug") }

func TestAMemberThatSetsOffABugIsNotAccepted(t *testing.T) {
	d := &delegate{registry: buggyMembers{}, permit: func(netip.Addr) error { return nil }}
	member := &memberlist.Node{Name: "node2.test", Addr: []byte{127, 0, 0, 1}, Meta: make([]byte, 32)}
	if err := d.NotifyAlive(member); !contain.IsBug(err) {
		t.Errorf("NotifyAlive = %v, want a bug", err)
	}
	if err := d.NotifyMerge([]*memberlist.Node{member}); !contain.IsBug(err) {
		t.Errorf("NotifyMerge = %v, want a bug", err)
	}
}
