package cli

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// This file decides the node, the issuer and the API key of a command. No other code reads their
// variables.

const (
	// FlagNode names the node that a command asks.
	FlagNode = "node"
	// FlagIdentity names issuer.json.
	FlagIdentity = "identity"
	// FlagIssuer is an issuer's ID.
	FlagIssuer = "issuer"
	// FlagAPIKeyFile names the file of an issuer's API key.
	FlagAPIKeyFile = "api-key-file" //nolint:gosec // the name of a flag

	// EnvNode is the variable for FlagNode.
	EnvNode = "MIR_NODE"
	// EnvIdentity is the variable for FlagIdentity.
	EnvIdentity = "MIR_IDENTITY"
	// EnvAPIKey contains the API key itself.
	EnvAPIKey = "MIR_API_KEY" //nolint:gosec // the name of a variable

	// DefaultNode is a node on this machine.
	DefaultNode = "http://127.0.0.1:8080"
	// DefaultIdentity is where `mir issuer new` writes the identity. Parent folders are not searched,
	// or the examples of a guide that is followed in a subfolder would act for a real issuer.
	DefaultIdentity = DefaultFolder + "/issuer.json"
)

// Kind says in which order a command looks for its node, before it falls back on DefaultNode.
type Kind string

const (
	// ActsForIssuer asks --node, the identity's home or MIR_NODE.
	ActsForIssuer Kind = "acts-for-issuer"
	// LooksUp checks a file, a claim or a proof. It asks the user's own mirror, --node, MIR_NODE or a
	// link's node. It never turns to the home, which would learn what the user is checking.
	LooksUp Kind = "looks-up"
	// AsksAnyNode is any other command. It asks --node, MIR_NODE or the identity's home.
	AsksAnyNode Kind = "asks-any-node"
)

// Origin says where a value of a [Context] comes from.
type Origin int

// The origins of a value.
const (
	FromDefault Origin = iota // nothing names the value
	FromFlag
	FromVariable
	FromIdentity
	FromMirror // the node is the user's own mirror
	FromAPIKey // the issuer is the one that the node has named for the API key
)

// Context is the node that a command asks, and the issuer and the API key with which it does so.
type Context struct {
	Node     string // a URL, a domain, or several of them with commas
	NodeFrom Origin

	IssuerID   string // "" if nothing names an issuer
	IssuerFrom Origin

	// APIKeyFrom is set by the methods that return a client with an API key. Which key may be sent
	// depends on the node's URL, which a domain does not show.
	APIKeyFrom Origin

	// File is the identity. It is never nil, and names no issuer if there is none that counts.
	File *IdentityFile

	cmd        *cobra.Command
	kind       Kind
	issuerFlag string // the flag that has named the issuer, if one has

	variableNode    string // the value of MIR_NODE
	variableKey     string // the value of MIR_API_KEY
	variableKeyNode string // the only node that may get variableKey
}

// ReadContext decides the node, the issuer and the API key of a command, from its flags, the
// variables and the identity. It contacts nobody. If the identity cannot be read, only the methods
// that depend on it fail.
func ReadContext(cmd *cobra.Command) *Context {
	c := &Context{cmd: cmd, kind: KindOf(cmd)}

	path, pathGiven := givenValue(cmd, FlagIdentity)
	if !pathGiven {
		path = Getenv(cmd, EnvIdentity)
	}
	c.File = readIdentity(cmd, cmp.Or(path, DefaultIdentity), path != "")

	flagNode, nodeGiven := givenValue(cmd, FlagNode)
	c.variableNode = Getenv(cmd, EnvNode)
	homeCounts := c.File.Node != "" && (c.kind == ActsForIssuer || c.kind == AsksAnyNode)
	switch {
	case HasOwnMirror(cmd):
		c.Node, c.NodeFrom = Setting(cmd, FlagOwnMirror, EnvOwnMirror), FromMirror
	case nodeGiven:
		c.Node, c.NodeFrom = cmp.Or(flagNode, DefaultNode), FromFlag
	case homeCounts && (c.kind == ActsForIssuer || c.variableNode == ""):
		c.Node, c.NodeFrom = c.File.Node, FromIdentity
	case c.variableNode != "":
		c.Node, c.NodeFrom = c.variableNode, FromVariable
	default:
		c.Node = DefaultNode
	}

	issuer, issuerGiven := givenValue(cmd, FlagIssuer)
	switch {
	case issuerGiven && !hasOtherMeaning(cmd, FlagIssuer):
		c.IssuerID, c.IssuerFrom = issuer, FromFlag
		c.issuerFlag = FlagIssuer
	case c.File.IssuerID != "":
		c.IssuerID, c.IssuerFrom = c.File.IssuerID, FromIdentity
	}

	c.variableKey = Getenv(cmd, EnvAPIKey)
	c.variableKeyNode = cmp.Or(c.variableNode, flagNode)
	return c
}

// givenValue returns the value of a flag, with commas between the items of a list, and reports
// whether the user has given that flag.
func givenValue(cmd *cobra.Command, name string) (value string, given bool) {
	flag := cmd.Flags().Lookup(name)
	if flag == nil || !flag.Changed {
		return "", false
	}
	if list, isList := flag.Value.(pflag.SliceValue); isList {
		return strings.Join(list.GetSlice(), ","), true
	}
	return flag.Value.String(), true
}

// NamesNode reports whether the user has chosen a node or a mirror, by a flag or a variable.
func NamesNode(cmd *cobra.Command) bool {
	from := ReadContext(cmd).NodeFrom
	return from != FromDefault && from != FromIdentity
}

// AsksHome reports whether the command's node is the home that the identity names.
func (c *Context) AsksHome() bool { return c.File.Node != "" && c.Node == c.File.Node }

// HasVariableKey reports whether MIR_API_KEY is set, whichever node it is for.
func (c *Context) HasVariableKey() bool { return c.variableKey != "" }

// NamesAPIKey reports whether the user has given an API key, by the flag or the variable.
func (c *Context) NamesAPIKey() bool {
	return c.cmd.Flags().Changed(FlagAPIKeyFile) || c.HasVariableKey()
}

// ActFor makes the command act for the issuer in a flag other than --issuer.
func (c *Context) ActFor(issuer, flag string) {
	c.IssuerID, c.IssuerFrom = issuer, FromFlag
	c.issuerFlag = flag
}

// nodeSource names the place where the user has written the node, for an error.
func (c *Context) nodeSource() string {
	switch c.NodeFrom {
	case FromFlag:
		return "--" + FlagNode
	case FromVariable:
		return EnvNode
	}
	return "the address"
}
