package node

import "mirnode/client"

// describeResults adds the results of the node's tests of its address, its domain, its clock and its starts.
func (p *parts) describeResults(m *client.Machine) {
	m.Address = p.guard.Address()
	m.OutvotedClocks = p.clocks.Outvoted()
	m.UncleanStarts = p.crashes.Repeated(p.now())
	if p.federation != nil {
		m.Bugs = p.federation.Bugs()
	}
	if fault := p.resolver.domainFault.Load(); fault != nil {
		m.DomainError = *fault
	}
}
