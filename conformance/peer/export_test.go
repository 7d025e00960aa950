package peer

// Show ends the fork: every client gets its second history, or the first.
func (p *Peer) Show(second bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if second && p.other != nil {
		p.log = p.other
	}
	p.other = nil
}
