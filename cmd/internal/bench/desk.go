package bench

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"mirnode/cluster"
)

// desk is a folder in which a user runs the program against the first node of a cluster.
type desk struct {
	cluster      *cluster.Cluster
	program, dir string
}

// newDesk creates the folder of a desk, whose cluster the caller starts. An empty program is the
// one that is running.
func (w *suite) newDesk(name, program string) (_ *desk, err error) {
	switch {
	case program == "":
		program, err = os.Executable()
	case filepath.Base(program) != program:
		program, err = filepath.Abs(program) // it runs in another folder
	}
	if err != nil {
		return nil, err
	}
	d := &desk{program: program, dir: filepath.Join(w.dir, name+"-desk")}
	return d, os.Mkdir(d.dir, 0o700)
}

// run runs the program, and returns its output and what it has cost.
func (d *desk) run(ctx context.Context, args ...string) (output []byte, used commandCost, _ error) {
	var stdout, stderr bytes.Buffer
	command, state := exec.CommandContext(ctx, d.program, args...), d.cluster.State() //nolint:gosec // our own program
	command.Dir, command.Stdout, command.Stderr = d.dir, &stdout, &stderr
	command.Env = append(os.Environ(), "HOME="+d.dir, "XDG_CONFIG_HOME=", "MIR_IDENTITY=", "MIR_API_KEY=")
	for _, variable := range state.Environment() {
		command.Env = append(command.Env, variable[0]+"="+variable[1])
	}
	began := time.Now()
	if err := command.Start(); err != nil {
		return nil, used, err
	}
	ended, looks := make(chan error), time.NewTicker(20*time.Millisecond)
	defer looks.Stop()
	go func() { ended <- command.Wait() }()
	for {
		select {
		case <-looks.C:
			used.memory = max(used.memory, ownMemory(command.Process.Pid))
		case err := <-ended:
			if err != nil {
				err = fmt.Errorf("mir %s: %w: %s", strings.Join(args, " "), err, &stderr)
			}
			used.took = time.Since(began)
			used.busy = command.ProcessState.UserTime() + command.ProcessState.SystemTime()
			return stdout.Bytes(), used, err
		}
	}
}

// commandCost is what one run of the program has cost.
type commandCost struct {
	took   time.Duration
	busy   time.Duration // processor time
	memory int64         // the most bytes that it had, or 0 if that is unknown
}
