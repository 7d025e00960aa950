package pemfile

import (
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"strings"

	"golang.org/x/crypto/ssh"

	"mirnode/internal/base/lazyregexp"
)

var (
	// ssh2Block matches a public key as PuTTYgen and `ssh-keygen -e` save it (RFC 4716).
	ssh2Block = lazyregexp.New(`(?s)---- BEGIN SSH2 PUBLIC KEY ----(.*?)---- END SSH2 PUBLIC KEY ----`)
	// ssh2Header matches one of its headers, which continues after a backslash at the end of a line.
	ssh2Header = lazyregexp.New(`(?m)^.*:(.*\\\n)*.*`)
)

// puttyPrivateKey begins a file in PuTTY's own format for private keys (.ppk).
const puttyPrivateKey = "PuTTY-User-Key-File-"

// sshBlocks converts the public keys of SSH in a text to blocks. A certificate stands for its key.
func sshBlocks(data []byte) (blocks []*pem.Block) {
	data = []byte(strings.NewReplacer("\r\n", "\n", "\r", "\n", "\u00a0", " ").Replace(string(data)))
	var keys []ssh.PublicKey
	for _, found := range ssh2Block.FindAllSubmatch(data, -1) {
		body := strings.Fields(ssh2Header.ReplaceAllString(string(found[1]), ""))
		if raw, err := base64.StdEncoding.DecodeString(strings.Join(body, "")); err == nil {
			if key, err := ssh.ParsePublicKey(raw); err == nil {
				keys = append(keys, key)
			}
		}
	}
	for {
		key, _, _, rest, err := ssh.ParseAuthorizedKey(data)
		if err != nil {
			break
		}
		keys, data = append(keys, key), rest
	}
	for _, key := range keys {
		if certificate, is := key.(*ssh.Certificate); is {
			key = certificate.Key
		}
		if public, is := key.(ssh.CryptoPublicKey); is {
			if der, err := x509.MarshalPKIXPublicKey(public.CryptoPublicKey()); err == nil {
				blocks = append(blocks, &pem.Block{Type: publicKeyType, Bytes: der})
			}
		}
	}
	return blocks
}
