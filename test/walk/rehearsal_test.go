package walk_test

import (
	"maps"
	"net/http"
	"os"
	"strings"
	"time"
)

// rehearse restores a backup on a second machine while the node runs, and starts it with the node's
// settings, as an operator would who has never heard of --inspect.
func rehearse(m *member, _ []string) error {
	if status, _ := m.get("/readyz"); status != http.StatusOK || m.resolverDown {
		return errPointless // the copy could not find its original
	}
	if len(m.peers()) == 0 {
		return errPointless // the restored copy of a node without peers refuses to start
	}
	if err := backUp(m, nil); err != nil {
		return err
	}
	second := m.secondMachine()
	if _, err := m.mir(second.dir, "restore %s --config %s", m.backup, second.configFile()); err != nil {
		return err
	}
	second.start()
	defer second.stop()
	time.Sleep(onePoll)
	second.expectWaiting("while its original runs")

	resume := m.pause()
	second.restart()
	time.Sleep(onePoll)
	second.expectWaiting("after a restart while its original is stopped")
	resume()
	time.Sleep(onePoll)
	return nil
}

// secondMachine returns a machine with the node's settings and key, at which no DNS record points.
func (m *member) secondMachine() *member {
	second := *m
	second.name = "copy of " + m.name
	second.process = nil
	second.dir = m.dir + m.unique("-copy%d")
	second.address = m.address.Next().Next()
	second.settings = maps.Clone(m.settings)
	second.settings["data_dir"] = second.dir + "/data"
	second.settings["listen"] = second.address.String() + ":443"
	second.settings["operator_listen"] = second.address.String() + ":81"
	second.settings["peers.outgoing_address"] = second.address.String()
	m.must(os.MkdirAll(second.dir, 0o700))
	return &second
}

// expectWaiting does what would make a node log an entry, and checks that the copy says why it waits.
func (m *member) expectWaiting(when string) {
	operator := "http://" + m.address.String() + ":81"
	_, err := m.admin("acknowledge-restore")
	m.must(err)
	_, err = m.mir(m.dir, "backup %s --operator %s", m.dir, operator)
	m.must(err)
	status, _ := m.mir(m.dir, "status --operator %s", operator)
	if !strings.Contains(status, "another process with this node's key") {
		m.wrongf("a copy does not wait", "%s, its status is: %s", when, status)
	}
}
