package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"mirnode/client"
	"mirnode/internal/base/wait"
)

// mirrorSettings lets a mirror find the names of a cluster, and keep their keys as long as the nodes do.
const mirrorSettings = `ready_file: %q
operator_listen: 127.0.0.1:0
limits: {%s}
discovery:
  resolvers: ["udp://%s"]
  allow_ranges: ["127.0.0.0/8"]
  extra_ca_file: %q
  well_known_port: %d
  min_ttl: 1h
`

// watcher waits until a process has got far enough with a log, as watchCatchUp does.
type watcher func(
	ctx context.Context, log client.HeldLog, began time.Time, pid int, operator string,
) (*mirroring, error)

// runMirror runs `mir mirror` in a folder until watch returns. limits has settings of that group, in YAML.
func (j joining) runMirror(ctx context.Context, folder, limits string, watch watcher) (_ *mirroring, err error) {
	ctx, cancel := context.WithTimeout(ctx, catchUpPatience)
	defer cancel()
	log, err := ownLog(ctx, j.Cluster, joinedHome)
	if err != nil {
		return nil, err
	}
	state := j.State()
	in := func(name string) string { return filepath.Join(state.Dir, folder+name) }
	settings := fmt.Appendf(nil, mirrorSettings, in("-ready.json"), limits,
		state.DNS, state.CAFile, state.WellKnownPort)
	if err := os.WriteFile(in(".yaml"), settings, 0o600); err != nil {
		return nil, err
	}
	program := j.program
	if program == "" {
		if program, err = os.Executable(); err != nil {
			return nil, err
		}
	}
	output, err := os.Create(in(".log"))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, output.Close()) }()
	//nolint:gosec // the program is the one that is measured
	mirror := exec.CommandContext(ctx, program, "mirror", state.Nodes[joinedHome].PublicURL,
		"--data-dir", in(""), "--listen", "127.0.0.1:0", "--config", in(".yaml"))
	// The user's MIR_* variables would override the mirror's settings.
	mirror.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "MIR_")
	})
	mirror.Stdout, mirror.Stderr = output, output
	mirror.Cancel = func() error { return mirror.Process.Signal(syscall.SIGTERM) }
	mirror.WaitDelay = time.Minute
	began := time.Now()
	if err := mirror.Start(); err != nil {
		return nil, err
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer cancel()
		_ = mirror.Wait() // an early end shows in the output
	}()
	defer func() {
		cancel()
		<-ended
		if printed, _ := os.ReadFile(in(".log")); err != nil {
			err = fmt.Errorf("the mirror: %w; its output:\n%s", err, printed)
		}
	}()
	operator, err := awaitOperator(ctx, in("-ready.json"))
	if err != nil {
		return nil, err
	}
	return watch(ctx, log, began, mirror.Process.Pid, operator)
}

// awaitOperator returns the URL of the operator's listener, once a node has written its ready file.
func awaitOperator(ctx context.Context, readyFile string) (string, error) {
	for wait.For(ctx, catchUpLook) {
		var ready struct {
			Operator string `json:"operator"`
		}
		if content, err := os.ReadFile(readyFile); err == nil {
			err = json.Unmarshal(content, &ready)
			return ready.Operator, err
		}
	}
	return "", ctx.Err()
}
