package platform_test

import (
	"fmt"
	"io"
	"net"
	"slices"
	"strings"

	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// Like a Service, HAProxy picks at random among the pods that pass their probe, and repeats no request.
const frontend = `global
  stats socket %s level admin
  maxconn 200
defaults
  mode http
  timeout connect 60s
  timeout check 60s
  timeout client 120s
  timeout server 120s
  retries 0
  balance random(1)
  option forwardfor
  default-server check inter 2s fastinter 200ms downinter 200ms fall 2 rise 1
frontend public
  bind %s ssl %s
  http-request set-header X-Forwarded-Proto https
  use_backend %%[req.hdr(host),word(1,:)]
`

// startBalancer returns once HAProxy has found that no pod runs. It first assumes that all of them do.
func (w *platform) startBalancer(nodes ...*deployment) {
	var certificates, backends strings.Builder
	for _, d := range nodes {
		certificate, key, err := w.names.Authority().PEMPair(d.domain)
		w.must(err)
		fmt.Fprintf(&certificates, " crt %s", w.write(slices.Concat(certificate, key)))
		fmt.Fprintf(&backends, "backend %s\n  option httpchk GET %s\n", d.domain, d.manifest.container().Readiness.Get.Path)
		for _, p := range d.spare {
			fmt.Fprintf(&backends, "  server %s %s\n", p.name, p.address)
		}
	}
	w.control = w.folder() + "/haproxy"
	config := w.write([]byte(fmt.Sprintf(frontend, w.control, w.public, &certificates) + backends.String()))
	w.background("haproxy", proctest.Command(w.t.Context(), w.t, testtier.Program(w.t, "haproxy"), "-db", "-f", config))
	for _, d := range nodes {
		for _, p := range d.spare {
			p.awaitState("DOWN")
		}
	}
}

func (w *platform) tellBalancer(command string) (string, error) {
	connection, err := net.Dial("unix", w.control)
	if err != nil {
		return "", err
	}
	defer connection.Close()
	fmt.Fprintln(connection, command)
	answer, err := io.ReadAll(connection)
	return string(answer), err
}

// awaitState waits until the balancer gives the pod a state.
func (p *pod) awaitState(want string) {
	p.t.Helper()
	const nameColumn, stateColumn = 1, 17
	p.await(p.name+" is "+want, func() error {
		table, err := p.tellBalancer("show stat")
		if err != nil {
			return err
		}
		for line := range strings.Lines(table) {
			row := strings.Split(line, ",")
			if len(row) > stateColumn && row[nameColumn] == p.name && row[stateColumn] == want {
				return nil
			}
		}
		return fmt.Errorf("the balancer shows %s", table)
	})
}

// withdraw takes the pod out of the balancer, as Kubernetes does during the pause before SIGTERM.
func (p *pod) withdraw() {
	_, err := p.tellBalancer("disable server " + p.domain + "/" + p.name)
	p.must(err)
	p.awaitState("MAINT")
}
