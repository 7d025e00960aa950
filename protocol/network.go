package protocol

// Network is the environment of a node and of everything that it signs. Every statement and the
// name of every log contain it, so networks cannot mix.
type Network string

// The networks.
const (
	Production  Network = "production"
	Staging     Network = "staging"
	Development Network = "development"
)

// ParseNetwork parses a network's name. The error is an [*Error] with [InvalidSchema].
func ParseNetwork(s string) (Network, error) {
	switch n := Network(s); n {
	case Production, Staging, Development:
		return n, nil
	}
	return "", refuse(InvalidSchema, "a network is production, staging or development", "%s is not a network", quote(s))
}

// logName is the part of a log's name after the domain.
func (n Network) logName() string {
	switch n {
	case Staging:
		return "mir-staging"
	case Development:
		return "mir-dev"
	default:
		return "mir"
	}
}
