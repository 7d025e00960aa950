package node_test

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"

	"mirnode/client"
	"mirnode/internal/serving/services/backup"
)

// failReads makes every read of a file fail that this process has open, by swapping its descriptor for one that can
// only write.
func failReads(t *testing.T, path string) (repair func()) {
	t.Helper()
	o := &operated{t: t}
	descriptors, err := filepath.Glob("/proc/self/fd/*")
	o.must(err)
	for _, descriptor := range descriptors {
		if target, _ := os.Readlink(descriptor); target != path {
			continue
		}
		number, badName := strconv.Atoi(filepath.Base(descriptor))
		original, notCopied := unix.FcntlInt(uintptr(number), unix.F_DUPFD_CLOEXEC, 0)
		writeOnly, notOpened := unix.Open(path, unix.O_WRONLY|unix.O_CLOEXEC, 0)
		o.must(badName, notCopied, notOpened)
		o.must(unix.Dup2(writeOnly, number), unix.Close(writeOnly))
		return func() { o.must(unix.Dup2(original, number), unix.Close(original)) }
	}
	t.Skipf("/proc does not show the descriptor of %s", path)
	return nil
}

// The test is not parallel, because another test's child would inherit the swapped descriptor and its lock.
func TestADiskThatFailsEveryReadIsNeitherDamageNorMissingData(t *testing.T) {
	network := newTestNetwork(t)
	network.publish(t, "shop.test")
	// A commit of the node's own may meet the failing disk. The store then stays read-only until its next probe.
	var commitFailed atomic.Bool
	probed := make(chan struct{})
	noteProbe := sync.OnceFunc(func() { close(probed) })
	n := network.runWatched(t, func(line string) {
		if strings.Contains(line, "the disk is not accepting writes") {
			commitFailed.Store(true)
		} else if strings.Contains(line, "writing again") {
			noteProbe()
		}
	})
	repair := failReads(t, filepath.Join(network.config.DataDir, backup.LogFile))

	// A backup looks at the files at once, as the node otherwise does every five seconds.
	if code, body := get(t, http.DefaultClient, n.Operator()+"/admin/backup"); code == http.StatusOK ||
		strings.Contains(body, "restore") {
		t.Errorf("GET /admin/backup = %d %.300q, want a failure that advises no restore", code, body)
	}
	status := n.status(t)
	if m := status.Machine; status.Ready || m.MissingData != "" || !strings.Contains(m.WriteError, unix.EBADF.Error()) {
		t.Errorf("the status has ready: %t, the missing data %q and the error %q, want only the system's error",
			status.Ready, m.MissingData, m.WriteError)
	}
	if slices.ContainsFunc(status.Problems, func(p client.Problem) bool { return p.Name == "damage" }) {
		t.Errorf("the status has the problems %+v, want no damage", status.Problems)
	}

	repair()
	if code, body := get(t, http.DefaultClient, n.Operator()+"/admin/backup"); code != http.StatusOK {
		t.Errorf("with the disk back, GET /admin/backup = %d %s, want 200", code, body)
	}
	if commitFailed.Load() {
		<-probed
	}
	submit(t, &child{url: n.URL()}, claim(t, "shop.test", 1))
}
