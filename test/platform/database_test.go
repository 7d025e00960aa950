package platform_test

import (
	"crypto/tls"
	"io"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/pgtest"
)

var (
	authorityCommand = regexp.MustCompile(`kubectl create configmap (?P<name>\S+) --from-file (?P<key>[^=\s]+)=`)
	authorityOption  = regexp.MustCompile(`sslmode=verify-full&sslrootcert=[\w/.-]+`)
)

// useDatabaseWithOwnAuthority starts a database whose certificate no system trusts, and gives the pods
// the ConfigMap and the URL that the guide describes.
func (d *deployment) useDatabaseWithOwnAuthority() {
	text := source(d.t, guide)
	command := authorityCommand.FindStringSubmatch(text)
	options := authorityOption.FindString(text)
	if command == nil || options == "" {
		d.t.Fatalf("%s has the command %q and the options %q, want both for a database's own authority", guide, command, options)
	}
	configMap, key := command[1], command[2]
	mounted := d.manifest.mountOf(configMap)
	if mounted == "" {
		d.t.Fatalf("the Deployment does not mount the optional ConfigMap %s, which the guide creates", configMap)
	}

	authority, err := testnet.NewAuthority("the database's authority", time.Now)
	d.must(err)
	certificate, err := authority.Certificate("localhost")
	folder := d.folder()
	d.must(err, os.WriteFile(filepath.Join(folder, key), authority.PEM(), 0o600))
	d.secret["MIR_STORE_URL"] = "postgres://mir@localhost:" + d.serveDatabase(certificate) + "/postgres?" +
		strings.Replace(options, mounted+"/", folder+"/", 1)
}

// serveDatabase starts PostgreSQL, and returns a port on which it speaks only TLS.
func (w *platform) serveDatabase(certificate *tls.Certificate) (port string) {
	database, err := url.Parse(pgtest.StartSingle(w.t).URL(""))
	w.must(err)
	folder, _, _ := strings.Cut(database.Query().Get("host"), ",")
	number, _, _ := strings.Cut(database.Query().Get("port"), ",")
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	w.must(err)
	w.t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go relayDatabase(client, certificate, filepath.Join(folder, ".s.PGSQL."+number))
		}
	}()
	_, port, _ = net.SplitHostPort(listener.Addr().String())
	return port
}

// relayDatabase agrees to a client's request for TLS, and then connects it to the database's socket.
func relayDatabase(client net.Conn, certificate *tls.Certificate, socket string) {
	defer client.Close()
	var sslRequest [8]byte
	if _, err := io.ReadFull(client, sslRequest[:]); err != nil {
		return
	}
	server, err := net.Dial("unix", socket)
	if err != nil {
		return
	}
	_, _ = io.WriteString(client, "S") // if that fails, so does the handshake
	secure := tls.Server(client, &tls.Config{Certificates: []tls.Certificate{*certificate}})
	go func() {
		defer server.Close()
		_, _ = io.Copy(server, secure)
	}()
	_, _ = io.Copy(secure, server)
}
