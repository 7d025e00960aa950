package node_test

import (
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

func TestTheProgramSurvivesAHangupAndAClosedOutput(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	network, o := newTestNetwork(t), &operated{t: t}
	network.publish(t, "node.test")
	program, err := clustertest.Program()
	o.must(err)
	// The node reads this file while it starts, and a named pipe holds it up there.
	keyFile := filepath.Join(t.TempDir(), "key.pem")
	o.must(syscall.Mkfifo(keyFile, 0o600))
	ready := filepath.Join(t.TempDir(), "ready.json")
	command := proctest.Command(t.Context(), t, program, "node", "--listen=127.0.0.1:0", "--data-dir", t.TempDir(),
		"--ready-file", ready, "--resolver", network.config.Discovery.Resolvers[0], "--domain=node.test",
		"--node-key", keyFile)
	reader, output, err := os.Pipe()
	o.must(err, reader.Close())
	command.Stdout, command.Stderr = output, output
	o.must(command.Start(), output.Close())

	var pipe *os.File
	o.until("the node reads its key", func() bool {
		pipe, err = os.OpenFile(keyFile, os.O_WRONLY|syscall.O_NONBLOCK, 0)
		return err == nil
	})
	o.must(command.Process.Signal(syscall.SIGHUP))
	der, err := x509.MarshalPKCS8PrivateKey(keyOf("node.test"))
	o.must(err, pem.Encode(pipe, &pem.Block{Type: "PRIVATE KEY", Bytes: der}), pipe.Close())
	o.until("the node has started", func() bool {
		_, err := os.Stat(ready)
		return err == nil
	})
	o.must(command.Process.Signal(syscall.SIGTERM))
	if err := command.Wait(); err != nil {
		t.Errorf("the node has ended with %v, want exit code 0", err)
	}
}
