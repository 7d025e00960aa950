package node

import "net/http"

// PublicServer returns the public listener's server, for a test's own listener.
func (n *Node) PublicServer() *http.Server { return n.listeners.Public() }
