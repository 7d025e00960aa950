package settings

import (
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"

	"mirnode/internal/base/pemfile"
	"mirnode/internal/format/damage"
	"mirnode/internal/format/signedfile"
	"mirnode/protocol"
)

// nodeKeyName is the name of the node's key in the data folder, if node_key is not set.
const nodeKeyName = "node-key.pem"

func (c *Config) nodeKeyPath() string {
	if c.NodeKey != "" {
		return c.NodeKey
	}
	return filepath.Join(c.DataDir, nodeKeyName)
}

// LostKeyMend says what to do about a node's key that is gone.
const LostKeyMend = "Put it back from a backup. If there is none, raise origin.epoch, start the node, and publish the " +
	"new key that it makes: /manual/runbooks#a-lost-key"

// HasSigned reports whether the node of this domain and network has signed a checkpoint on this machine,
// in any epoch. The file may also have those of another node, such as one whose name was mistyped.
func (c *Config) HasSigned() bool {
	file, _ := c.effective().SignedFile()
	own := c.effective().LogOrigin()
	for name := range signedfile.Read(file) {
		origin, err := protocol.ParseOrigin(name)
		if err == nil && origin.Domain == own.Domain && origin.Network == own.Network {
			return true
		}
	}
	return false
}

// OpenNodeKey reads the node's key, which its domain publishes and which signs the log and the
// node's statements. If node_key is not set, a missing key is created.
func (c Effective) OpenNodeKey(logger *slog.Logger) (ed25519.PrivateKey, error) {
	path := c.nodeKeyPath()
	key, err := pemfile.ReadPrivateKey(path)
	if c.NodeKey == "" && errors.Is(err, fs.ErrNotExist) {
		if c.HasSigned() {
			logger.Error("the node's key is missing, although the node has signed with it; creating a new key, "+
				"which cannot continue that log", "file", path, "mend", damage.BeforeLostKey+LostKeyMend)
		}
		return makeNodeKey(path, logger)
	}
	if err != nil {
		return nil, fmt.Errorf("node_key: %w", err)
	}
	if pemfile.ReadableByOthers(path) {
		logger.Warn("other users can read the node's key: run chmod "+pemfile.PrivateMode(path), "file", path)
	}
	return key, nil
}

func makeNodeKey(path string, logger *slog.Logger) (ed25519.PrivateKey, error) {
	public, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	if err := pemfile.WriteKey(path, key); err != nil {
		return nil, fmt.Errorf("node_key: %w", err)
	}
	logger.Info("created the node's key: publish it for the node's domain, so that others can check the node's log",
		"file", path, "txt", protocol.KeyRecord(public))
	return key, nil
}
