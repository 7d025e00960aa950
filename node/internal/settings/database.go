package settings

import (
	"errors"
	"fmt"
	"net"
	"strings"

	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/secret"
	"mirnode/store/kv/postgres"
)

func (c *Config) databaseSettings() []Setting {
	return []Setting{
		text("store.url", "URL", "a PostgreSQL database for all data, which several processes may share", &c.Store.URL),
		text("store.listen", "ADDR:PORT", "the address at which the node's other processes reach this one, if "+
			"store.url is set", &c.Store.Listen),
		toggle("store.synchronous", "confirms that a failover loses no commits, if the database hides its standbys",
			&c.Store.Synchronous),
		{
			Key: "store.never_promoted", Unit: "NAME", list: true,
			Help: "application names or slot names of the database's backups and read replicas that are never promoted",
			get:  func() string { return c.Store.NeverPromoted },
			set:  func(v []string) error { c.Store.NeverPromoted = strings.Join(v, ","); return nil },
		},
	}
}

// ErrInDatabase is returned for work on the files of a node that has none.
var ErrInDatabase = errors.New("with store.url the data is in PostgreSQL: use its own tools")

func (c *Config) checkDatabase() error {
	if c.Store.URL == "" {
		return nil
	}
	if err := postgres.CheckURL(c.Store.URL); err != nil {
		return fmt.Errorf("store.url: %w", err)
	}
	host, _, _ := net.SplitHostPort(c.Store.Listen)
	switch {
	case c.Domain == "" || c.NodeKey == "" || c.Accounts.KeyFile == "":
		return errors.New("store.url needs domain, node_key and accounts.key_file, with the same keys for all processes")
	case host == "" || net.ParseIP(host).IsUnspecified():
		return errors.New("store.listen: write an address that the other processes reach, as in 10.0.0.5:7947")
	}
	if _, err := masterkey.Read(c.Accounts.KeyFile, false); err != nil {
		return fmt.Errorf("accounts.key_file: %w. If the node has run before, put its master key there, because a new "+
			"one cannot open the accounts or the secrets for events. For a new node, `openssl rand -hex 32` creates a "+
			"key, which all processes must share", secret.File(err))
	}
	return nil
}
