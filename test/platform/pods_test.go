package platform_test

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"strings"

	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
)

// deployment is one node, as a manifest describes it.
type deployment struct {
	*platform
	domain, url string
	manifest    object
	secret      map[string]string
	settings    map[string]string // what the operator has changed in the ConfigMap
	pods        []*pod            // those that belong to it now
	spare       []*pod            // those that the balancer knows, but that have not run yet
}

// pod is a process with its own ports and its own /data.
type pod struct {
	*deployment
	name, address, relayPort, disk string
	process                        *exec.Cmd
}

func (d *deployment) newPod(number int) *pod {
	return &pod{
		deployment: d, name: fmt.Sprint(d.domain, "-", number), disk: d.folder(),
		address: proctest.FreeAddress(d.t).String(), relayPort: fmt.Sprint(proctest.FreeAddress(d.t).Port()),
	}
}

// addPod gives the deployment a pod with an empty disk, but does not start it.
func (d *deployment) addPod() *pod {
	p := d.spare[0]
	d.spare = d.spare[1:]
	d.pods = append(d.pods, p)
	return p
}

// environment returns the manifests' variables, with this pod's ports and folder in place of a container's.
func (p *pod) environment() []string {
	values := manifest(p.t, "common.yaml", "ConfigMap").Data
	for _, variable := range p.manifest.container().Env {
		values[variable.Name] = variable.Value
	}
	local := strings.NewReplacer("/data", p.disk, ":8080", p.address, "$(POD_IP)", "127.0.0.1", "7947", p.relayPort)
	for name, value := range values {
		values[name] = local.Replace(value)
	}
	maps.Copy(values, p.settings)
	maps.Copy(values, p.secret)
	list := []string{patience.Setting()}
	for name, value := range values {
		list = append(list, name+"="+value)
	}
	return list
}

func (w *platform) command(environment, args []string) *exec.Cmd {
	program, err := clustertest.Program()
	w.must(err)
	command := proctest.Command(w.t.Context(), w.t, program, args...)
	command.Env = environment
	command.Dir = w.t.TempDir()
	return command
}

// mir runs a command with exactly these variables, and returns its standard output.
func (w *platform) mir(environment []string, input []byte, args ...string) []byte {
	w.t.Helper()
	var messages bytes.Buffer
	command := w.command(environment, args)
	command.Stdin = bytes.NewReader(input)
	command.Stderr = &messages
	output, err := command.Output()
	if err != nil {
		w.t.Fatalf("mir %s: %v\n%s", strings.Join(args, " "), err, &messages)
	}
	return output
}

// exec does what `kubectl exec` does.
func (p *pod) exec(args ...string) []byte {
	p.t.Helper()
	return p.mir(p.environment(), nil, args...)
}

func (p *pod) start() {
	p.process = p.command(p.environment(), p.manifest.container().Args)
	p.background(p.name, p.process)
}

// awaitTraffic waits until the pod has passed its probes, and the balancer knows that.
func (p *pod) awaitTraffic() {
	p.t.Helper()
	p.awaitAnswer("http://"+p.address+p.manifest.container().Startup.Get.Path, "", http.StatusOK)
	p.awaitState("UP")
}

func (p *pod) end(signal os.Signal) {
	p.t.Helper()
	p.must(p.process.Process.Signal(signal))
	if err := p.process.Wait(); err != nil && signal != os.Kill {
		p.t.Fatalf("%s has ended with %v, want a clean stop", p.name, err)
	}
}
