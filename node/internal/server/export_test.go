package server

import "crypto/tls"

// Greet begins a handshake for a name, without a socket.
func (c *Certificates) Greet(name string) { _, _ = c.choose(&tls.ClientHelloInfo{ServerName: name}) }
