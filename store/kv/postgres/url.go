package postgres

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgpassfile"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
)

// ErrURL is wrapped by the errors of a URL that cannot be used as it is written.
var ErrURL = errors.New("the database's URL")

var (
	errForm = fmt.Errorf("%w must look like postgres://USER@HOST/DATABASE?sslmode=verify-full, "+
		"with %%-escapes in a password", ErrURL)
	errTLS = fmt.Errorf("%w needs sslmode=verify-full over TCP, and sslrootcert=FILE if you use your own "+
		"certificate authority. It may also have sslmode=verify-ca with sslrootcert, or sslmode=disable on loopback",
		ErrURL)
)

// IsURL reports whether a text is meant as the URL of a database.
func IsURL(text string) bool {
	return strings.HasPrefix(text, "postgres://") || strings.HasPrefix(text, "postgresql://")
}

// CheckURL returns what is wrong with a URL. No error of this package has the password.
func CheckURL(address string) error {
	_, err := parse(address)
	return err
}

// CheckPassfile is CheckURL, and reads the passfile that the URL names too.
func CheckPassfile(address string) error {
	config, err := parse(address)
	if err != nil {
		return err
	}
	return readPassword(config.ConnConfig)
}

func parameters(address string) url.Values {
	_, query, _ := strings.Cut(address, "?")
	values, _ := url.ParseQuery(query) // pgx reports what is wrong
	return values
}

func parse(address string) (*pgxpool.Config, error) {
	// An @ behind the host is the end of a password, whose parts would be taken for names, and shown.
	_, rest, _ := strings.Cut(address, "://")
	end := strings.IndexAny(rest+"/", "/?#")
	if !IsURL(address) || strings.Count(rest, "@") > 1 || strings.Contains(rest[end:], "@") {
		return nil, errForm
	}
	given := parameters(address)
	for _, name := range []string{"passfile", "sslrootcert", "sslcert", "sslkey"} {
		if strings.HasPrefix(given.Get(name), "~") {
			return nil, fmt.Errorf("%w needs the full path for %s, without ~", ErrURL, name)
		}
	}
	config, err := pgxpool.ParseConfig(address)
	if file, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, file
	} else if err != nil && strings.Contains(err.Error(), "sslmode is invalid") {
		return nil, errTLS
	} else if err != nil {
		return nil, errForm
	}
	c := config.ConnConfig
	for _, host := range hosts(c) {
		if !protected(host, given) {
			return nil, errTLS
		}
	}
	c.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsReadWrite
	c.ConnectTimeout = cmp.Or(c.ConnectTimeout, 3*time.Second)
	c.OnNotice = noteWarning
	config.BeforeConnect = func(_ context.Context, c *pgx.ConnConfig) error {
		forbidCancel(c)
		return readPassword(c)
	}
	return config, nil
}

// protected reports whether nobody on the network can pose as a host. Anything less than verify-full
// counts only if the URL itself asks for it.
func protected(host *pgconn.FallbackConfig, given url.Values) bool {
	switch mode := given.Get("sslmode"); {
	case strings.HasPrefix(host.Host, "/"):
		return true
	case host.TLSConfig == nil:
		return mode == "disable" && (host.Host == "localhost" || net.ParseIP(host.Host).IsLoopback())
	case host.TLSConfig.InsecureSkipVerify:
		root := given.Get("sslrootcert")
		return mode == "verify-ca" && root != "" && root != "system" && host.TLSConfig.VerifyPeerCertificate != nil
	}
	return true
}

// takeSchema returns the name of the schema, and removes it from the start-up parameters.
func takeSchema(c *pgx.ConnConfig) string {
	defer delete(c.RuntimeParams, "search_path")
	return cmp.Or(c.RuntimeParams["search_path"], "mirnode")
}

func hosts(c *pgx.ConnConfig) []*pgconn.FallbackConfig {
	return slices.Insert(slices.Clone(c.Fallbacks), 0,
		&pgconn.FallbackConfig{Host: c.Host, Port: c.Port, TLSConfig: c.TLSConfig})
}

// readPassword takes the password from the passfile that the URL names, if it names one. pgx would read that only once,
// so that a changed password needs a restart, and passes over every fault of the file.
func readPassword(c *pgx.ConnConfig) error {
	path := parameters(c.ConnString()).Get("passfile")
	if path == "" {
		return nil
	}
	text, err := textfile.Read(path, textfile.MaxSmall)
	if err != nil {
		return fmt.Errorf("passfile: %w", secret.File(err))
	}
	file, err := pgpassfile.ParsePassfile(bytes.NewReader(text))
	if err != nil {
		return fmt.Errorf("passfile %s: %w", path, err)
	}
	database, wanted := cmp.Or(c.Database, c.User), ""
	for _, h := range hosts(c) {
		host, port := h.Host, strconv.Itoa(int(h.Port))
		if strings.HasPrefix(host, "/") {
			host = "localhost" // as libpq names a socket
		}
		if c.Password = file.FindPassword(host, port, database, c.User); c.Password != "" {
			return nil
		}
		wanted = cmp.Or(wanted, strings.Join([]string{host, port, database, c.User, "PASSWORD"}, ":"))
	}
	return fmt.Errorf(`passfile %s has no line like %s, with \ before each : or \ of the password`, path, wanted)
}

// advised adds what to do to the error of a first connection.
func advised(err error) error {
	text := strings.ReplaceAll(err.Error(), "\t", "") // pgx indents a line for each host
	if _, unknown := errors.AsType[x509.UnknownAuthorityError](err); unknown {
		text += "; name the database's certificate authority with sslrootcert=FILE"
	}
	return reworded{text, err}
}

// reworded is an error with another text.
type reworded struct {
	text  string
	cause error
}

func (r reworded) Error() string { return r.text }

func (r reworded) Unwrap() error { return r.cause }
