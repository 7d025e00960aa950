package walk_test

import (
	"bytes"
	"errors"
	"flag"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"mirnode/client"
	"mirnode/internal/serving/rules/problems"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/testtier"
)

var faultLasts = flag.Duration("lasts", 3*time.Minute, "how long each fault of the table goes on once it is a problem")

// A fault is something that goes wrong at an installed node.
type fault struct {
	// settings returns what the node needs for it. It runs outside virtual time, and may be nil.
	settings   func(t *testing.T) map[string]any
	isAlone    bool // the node has no peers
	staysReady bool // the node must still accept claims, and say so
	cause      func(m *member)
	problem    string
	remedy     string          // a part of the printed remedy
	follow     func(m *member) // does what that remedy says
}

func faults() map[string]fault {
	var database *pgtest.Pair
	setReadOnly := func(is bool) func(*member) {
		return func(*member) { database.SetReadOnly(is) }
	}
	mailServer := new(mailServer)
	return map[string]fault{
		"a full disk": {
			cause: func(m *member) {
				m.settings["limits.disk_reserve_mb"] = 1
				m.set("limits.store_mb", "2")
				m.write(m.dir+"/data/ballast", bytes.Repeat([]byte{1}, 2<<20))
			},
			problem: problems.DiskFull, remedy: "limits.store_mb, raise it",
			follow: func(m *member) { m.set("limits.store_mb", "1000") },
		},
		"a read-only database": {
			settings: func(t *testing.T) map[string]any {
				database = pgtest.StartSingle(t)
				return map[string]any{"store.url": withFullPools(database), "backup.dir": ""}
			},
			cause:   setReadOnly(true),
			problem: problems.Database, remedy: "is not read-only",
			follow: setReadOnly(false),
		},
		"failing backups": {
			settings: func(*testing.T) map[string]any { return map[string]any{"backup.every": "1m"} },
			cause: func(m *member) {
				m.must(os.RemoveAll(m.dir + "/backups"))
				m.write(m.dir+"/backups", nil)
			},
			problem: problems.BackupFailed, remedy: "check the folder in backup.dir",
			follow: func(m *member) { m.must(os.Remove(m.dir+"/backups"), os.Mkdir(m.dir+"/backups", 0o700)) },
		},
		"a dead resolver": {
			cause:   func(m *member) { m.setResolverDown(true) },
			problem: problems.Resolver, remedy: "Restart it",
			follow: func(m *member) { m.setResolverDown(false) },
		},
		"a broken domain": {
			cause:   func(m *member) { m.change(m.domain, func(d *testnet.Domain) { d.Rcode = "SERVFAIL" }) },
			problem: problems.OwnDomain, remedy: "mir domain check home.test", staysReady: true,
			follow: func(m *member) { m.change(m.domain, func(d *testnet.Domain) { d.Rcode = "" }) },
		},
		"a broken domain, and peers with slow name servers": {
			cause: func(m *member) {
				for _, founder := range m.founders {
					m.change(founder+".test", func(d *testnet.Domain) { d.DNSDelay = 1500 * time.Millisecond })
				}
				m.change(m.domain, func(d *testnet.Domain) { d.Rcode = "SERVFAIL" })
			},
			problem: problems.OwnDomain, remedy: "mir domain check home.test", staysReady: true,
			follow: func(m *member) { m.change(m.domain, func(d *testnet.Domain) { d.Rcode = "" }) },
		},
		"dead name servers, at a node without peers": {
			isAlone: true,
			cause:   func(m *member) { m.change(m.domain, func(d *testnet.Domain) { d.DropDNS = true }) },
			problem: problems.OwnDomain, remedy: "its name servers", staysReady: true,
			follow: func(m *member) { m.change(m.domain, func(d *testnet.Domain) { d.DropDNS = false }) },
		},
		"a dead proxy, and a restart": {
			cause: func(m *member) {
				m.behindProxy().stop()
				m.restart()
			},
			problem: problems.Unreachable, remedy: "Check the reverse proxy", staysReady: true,
			follow: (*member).pointAtItself,
		},
		"a website at the address": {
			cause:   (*member).pointAtWebsite,
			problem: problems.Unreachable, remedy: "A and AAAA records", staysReady: true,
			follow: (*member).pointAtItself,
		},
		"repeated crashes": {
			isAlone: true, // so that the hour can pass by a change of the clock
			cause: func(m *member) {
				for range 3 {
					m.kill()
					m.write(m.dir+"/data/running", nil) // unlike a real kill, the walk's lets the node remove it
					m.start()
					time.Sleep(5 * time.Second)
				}
			},
			problem: problems.Crashes, remedy: "ends after an hour", staysReady: true,
			follow: func(m *member) { m.set("clock_offset", "1h") },
		},
		"a failing mail server": {
			settings: mailServer.start,
			cause: func(m *member) {
				mailServer.failing.Store(true)
				m.operate("admin mail test operator@home.test")
			},
			problem: problems.Mail, remedy: "mir admin mail test ADDRESS",
			follow: func(m *member) {
				mailServer.failing.Store(false)
				m.mustOperate("admin mail test operator@home.test")
			},
		},
		"an expiring certificate": {
			cause:   useOldCertificate,
			problem: problems.CertificateExpiring, remedy: "renew it yourself",
			follow: func(m *member) { m.configFile() },
		},
		"a wrong clock": {
			cause:   func(m *member) { m.set("clock_offset", "1h") },
			problem: problems.Clock, remedy: "Synchronise this machine's clock",
			follow: func(m *member) { m.unset("clock_offset") },
		},
		"an unpublished key": {
			cause: func(m *member) {
				m.change(m.domain, func(d *testnet.Domain) { d.Keys = nil })
				m.write(m.dir+"/mir.json", []byte(`{"keys":[]}`))
				m.restart()
			},
			problem: problems.KeyUnpublished, remedy: "mir setup",
			follow: func(m *member) {
				if output, _ := m.operate("setup"); !strings.Contains(output, "mir-key="+m.key.public) {
					m.t.Errorf("mir setup prints:\n%s\nwant the record of the key %s", output, m.key.public)
				}
				m.publish(m.domain, m.key)
			},
		},
		"a mistyped peer": {
			cause: func(m *member) {
				m.mustOperate("admin peer add tpyo.test")
				const want = "no usable node was found for tpyo.test: _mir-node._tcp.tpyo.test has no SRV record"
				if !strings.Contains(m.log.String(), want) {
					m.t.Errorf("mir admin peer add has not said %q", want)
				}
			},
			problem: problems.PeerNotFound, remedy: "mir admin peer remove tpyo.test",
			follow: func(m *member) {
				m.mustOperate("admin peer remove tpyo.test")
				m.wantSilentCheck("right after the removal")
			},
		},
		"a peer in another network": {
			cause: func(m *member) {
				other := m.member("other")
				other.named, other.settings["network"] = []string{}, "staging"
				other.start()
				m.mustOperate("admin peer add other.test")
				if want := "no usable node was found for other.test: it is a node of the network staging"; !strings.Contains(m.log.String(), want) {
					m.t.Errorf("mir admin peer add has not said %q", want)
				}
			},
			problem: problems.PeerNotFound, remedy: "mir admin peer remove other.test",
			follow: func(m *member) { m.mustOperate("admin peer remove other.test") },
		},
		"origin.start_alone is left in the settings": {
			cause:   func(m *member) { m.set("origin.start_alone", "true") },
			problem: problems.StartAlone, remedy: "Remove that setting", staysReady: true,
			follow: func(m *member) { m.set("origin.start_alone", "false") },
		},
		"a damaged record": {
			isAlone: true, // peers would return the record within seconds
			cause:   damageRecord,
			problem: problems.Damage, remedy: "accept the loss",
			follow: func(m *member) {
				m.stop()
				m.mustOperate("store accept-loss")
				m.start()
				time.Sleep(time.Minute)
				m.mustOperate("backup " + m.dir)
			},
		},
	}
}

// `make soak-stories` lets each fault last for longer than a node waits for its peers.
func TestEachFaultRaisesItsOwnProblem(t *testing.T) {
	testtier.Scenario(t)
	all := faults()
	for _, name := range sorted(all) {
		t.Run(name, func(t *testing.T) {
			var settings map[string]any
			if all[name].settings != nil {
				settings = all[name].settings(t)
			}
			failures := playWithEnding(t, "founders 2", func(w *world) {
				m := w.install()
				for name, value := range settings {
					m.settings[name] = value
				}
				m.suffer(all[name])
			})
			if failures != "" {
				t.Error(failures)
			}
		})
	}
}

func (m *member) suffer(f fault) {
	if f.isAlone {
		m.named = []string{}
		m.start()
		time.Sleep(time.Minute)
	} else {
		m.join()
	}
	m.operate("setup") // it brings the recovery file up to date
	m.wantSilentCheck("before the fault")
	f.cause(m)
	time.Sleep(time.Minute + problems.Patience(f.problem))
	m.wantOnly(f)
	accepts := m.acceptsGoodClaim() // whether or not it does, there is something to publish or to refuse
	if status, body := m.get("/readyz"); f.staysReady && (!accepts || status != http.StatusOK) {
		m.t.Errorf("the node accepts claims: %t, and GET /readyz = %d %s, want true and 200", accepts, status, body)
	}
	time.Sleep(*faultLasts)
	m.wantOnly(f)
	if pending := ownProblems(problems.Pending(m.status())); len(pending) > 0 {
		m.t.Errorf("these would become problems too if the fault lasted: %v", pending)
	}

	running := m.process
	f.follow(m)
	for began := time.Now(); time.Since(began) < 10*time.Minute && len(ownProblems(m.status().Problems)) > 0; {
		time.Sleep(10 * time.Second)
	}
	m.wantSilentCheck("after the remedy")
	m.within(11*time.Minute, m.wantNoProblems)
	if begun, all := m.logged("begun", f.problem), m.logged("begun", ""); begun != 1 || all != 1 {
		m.t.Errorf("the node has logged the beginning of %d problems, and that of %s %d times, want only that, once",
			all, f.problem, begun)
	}
	if ended := m.logged("ended", f.problem); ended != 1 && m.process == running { // a restart forgets the problem
		m.t.Errorf("the node has logged the end of %s %d times, want once", f.problem, ended)
	}
}

// wantOnly checks that the command, its JSON and the gauge have the fault's problem and no other.
func (m *member) wantOnly(f fault) {
	m.t.Helper()
	output, err := m.operate("status --check")
	output = strings.ReplaceAll(output, " --config "+m.dir+"/node.yaml", "") // each suggested command repeats it
	listed := strings.Count(output, "\n  - ") - strings.Count(output, "[disk-low]")
	isRight := listed == 1 && strings.Contains(output, "["+f.problem+"]") && strings.Contains(output, f.remedy)
	if !isRight || err == nil || !strings.HasPrefix(err.Error(), "exit code 1") {
		m.t.Fatalf("mir status --check prints:\n%s\nand ends with %v, want only %s with the remedy %q, and 1",
			output, err, f.problem, f.remedy)
	}
	if list := ownProblems(m.status().Problems); len(list) != 1 || list[0].Name != f.problem {
		m.t.Errorf("mir status --json has the problems %v, want only %s", list, f.problem)
	}
	operator, err := client.NewOperator("http://"+m.address.String()+":81", client.Options{HTTP: m.browser, Patience: client.NoRetries})
	m.must(err)
	metrics, err := operator.Metrics(m.t.Context())
	m.must(err)
	raised := slices.DeleteFunc(strings.Split(string(metrics), "\n"), func(line string) bool {
		return !strings.HasPrefix(line, "mir_problem{") || strings.HasSuffix(line, " 0") || strings.Contains(line, "disk-low")
	})
	if want := []string{`mir_problem{name="` + f.problem + `"} 1`}; !slices.Equal(raised, want) {
		m.t.Errorf("the metrics have %q, want %q", raised, want)
	}
	for _, path := range []string{"/status", "/node", "/readyz"} {
		if _, body := m.get(path); bytes.Contains(body, []byte(f.remedy)) || bytes.Contains(body, []byte(`"problems"`)) {
			m.t.Errorf("GET %s shows the problems to the public: %s", path, body)
		}
	}
	if status, body := m.get("/readyz?for=traffic"); status != http.StatusOK {
		m.t.Errorf("GET /readyz?for=traffic = %d, want 200: %s", status, body)
	}
}

func (m *member) mustOperate(line string) {
	m.t.Helper()
	if _, err := m.operate("%s", line); err != nil {
		m.t.Fatalf("mir %s fails: %v", line, err)
	}
}

// useOldCertificate gives the node a certificate that has two of its 25 hours left.
func useOldCertificate(m *member) {
	earlier := func() time.Time { return time.Now().Add(-22 * time.Hour) }
	authority, err := testnet.OpenAuthority("walk", m.world.dir+"/ca.key", m.world.dir+"/ca.pem", earlier)
	m.must(err)
	certificate, key, err := authority.PEMPair(m.domain)
	m.must(err)
	m.write(m.dir+"/tls.crt", certificate)
	m.write(m.dir+"/tls.key", key)
}

// damageRecord overwrites a part of a record, and has a backup find that.
func damageRecord(m *member) {
	const name = "Rotting"
	m.mustOperate("admin issuer new --name " + name + " --api-key-file " + m.dir + "/api-key")
	path := m.dir + "/data/store/log.db"
	data, err := os.ReadFile(path)
	m.must(err)
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	m.must(err)
	for at := bytes.LastIndex(data, []byte(name)); at >= 0; at = bytes.LastIndex(data[:at], []byte(name)) {
		_, err := file.WriteAt([]byte("rotten"), int64(at))
		m.must(err)
	}
	m.must(file.Close())
	m.mustOperate("backup " + m.dir)
}

// mailServer accepts all mail on loopback, unless it is failing.
type mailServer struct{ failing atomic.Bool }

func (s *mailServer) start(t *testing.T) map[string]any {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return s, nil }))
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	return map[string]any{"accounts.smtp": "smtp://" + listener.Addr().String(), "accounts.from": "node@home.test"}
}

func (s *mailServer) Mail(string, *smtp.MailOptions) error {
	if s.failing.Load() {
		return errors.New("the queue is full")
	}
	return nil
}

func (s *mailServer) Data(message io.Reader) error {
	_, err := io.Copy(io.Discard, message)
	return err
}

func (*mailServer) Rcpt(string, *smtp.RcptOptions) error { return nil }
func (*mailServer) Reset()                               {}
func (*mailServer) Logout() error                        { return nil }
