package postgres

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync/atomic"
	"syscall"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// errNoAnswer marks the error of a connection that no host of the URL has accepted.
var errNoAnswer = errors.New("nothing answers at the database's address")

// IsGone reports whether an error shows that no node can be running on a database: nothing answers at any of its
// addresses, the server has no such database, or the node's tables are damaged. Any other error, such as a refused
// log-in, leaves that open.
func IsGone(err error) bool {
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok {
		return slices.Contains(goneCodes, refusal.Code)
	}
	return errors.Is(err, errNoAnswer) || errors.Is(err, errNoLease) || errors.Is(err, pgx.ErrNoRows)
}

// goneCodes lacks internal_error, with which some poolers refuse a log-in.
var goneCodes = []string{
	"3D000", // invalid_catalog_name
	"42P01", // undefined_table
	"58030", // io_error
	"58P01", // undefined_file
	"XX001", // data_corrupted
	"XX002", // index_corrupted
}

// connectFirst makes a server's first connection. It watches the attempts itself, because the error of pgx does not
// say whether a time-out came before or after a host had accepted the connection.
func connectFirst(ctx context.Context, config *pgx.ConnConfig) (*pgx.Conn, error) {
	var mayBeThere atomic.Bool
	watched := config.Copy()
	watched.LookupFunc = func(ctx context.Context, host string) ([]string, error) {
		addresses, err := config.LookupFunc(ctx, host)
		failure, _ := errors.AsType[*net.DNSError](err)
		if err != nil && (failure == nil || !failure.IsNotFound) {
			mayBeThere.Store(true)
		}
		return addresses, err
	}
	watched.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := config.DialFunc(ctx, network, address)
		if !isUnanswered(err) {
			mayBeThere.Store(true)
		}
		return conn, err
	}
	conn, err := pgx.ConnectConfig(ctx, watched)
	if err == nil {
		return conn, nil
	}
	err = advised(err)
	if mayBeThere.Load() {
		return nil, err
	}
	return nil, reworded{err.Error(), errors.Join(errNoAnswer, err)}
}

// isUnanswered reports whether dialling has failed because nobody is there. A socket that the user may not open, for
// example, fails for another reason.
func isUnanswered(err error) bool {
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return slices.Contains([]syscall.Errno{
			syscall.ECONNREFUSED, syscall.ENOENT, syscall.ETIMEDOUT, syscall.EHOSTDOWN, syscall.EHOSTUNREACH,
			syscall.ENETUNREACH, syscall.EADDRNOTAVAIL,
		}, errno)
	}
	failure, ok := errors.AsType[net.Error](err)
	return ok && failure.Timeout()
}
