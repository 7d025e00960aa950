package cli

import "github.com/spf13/cobra"

// This file adds the flags that ReadContext reads.

// kindAnnotation is the annotation that holds a command's kind.
const kindAnnotation = "kind"

// DeclareKind sets the kind of a command that asks a node. A command whose flags choose between two
// jobs may declare another kind while it runs, before it reads its context.
func DeclareKind(cmd *cobra.Command, kind Kind) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[kindAnnotation] = string(kind)
	if kind != LooksUp {
		AddIdentityFlag(cmd)
	}
}

// KindOf returns the kind that a command has declared, or "" if it has declared none.
func KindOf(cmd *cobra.Command) Kind { return Kind(cmd.Annotations[kindAnnotation]) }

// AddNodeFlags gives a command of some kind the flags with which it reaches one node.
func AddNodeFlags(cmd *cobra.Command, kind Kind) {
	addNodeFlags(cmd, kind, "URL or domain of the node")
}

// AddNodeListFlags gives a command the flags with which NewReader chooses among nodes, but not
// --own-mirror. Use it for a question that a mirror cannot answer.
func AddNodeListFlags(cmd *cobra.Command, kind Kind) {
	addNodeFlags(cmd, kind, "URL or domain of the node, or several with commas between them")
	annotate(cmd, FlagNode, takesList)
}

// AddReaderFlags gives a command all the flags that NewReader reads.
func AddReaderFlags(cmd *cobra.Command, kind Kind) {
	AddNodeListFlags(cmd, kind)
	AddOwnMirrorFlag(cmd)
}

func addNodeFlags(cmd *cobra.Command, kind Kind, usage string) {
	cmd.Flags().String(FlagNode, "", usage+" "+NodeDefault(kind))
	DeclareKind(cmd, kind)
	AddRetryFlag(cmd)
	AddCAFlag(cmd)
}

// NodeDefault returns the end of the help of --node, which says where a kind of command looks next.
func NodeDefault(kind Kind) string {
	switch kind {
	case ActsForIssuer:
		return "(default: the identity's home, or else env " + EnvNode + ")"
	case LooksUp:
		return "(default: env " + EnvNode + ", or else " + DefaultNode + ")"
	}
	return "(default: env " + EnvNode + ", the identity's home, or else " + DefaultNode + ")"
}

// AddIdentityFlag adds the flag that names issuer.json, unless the command has it already.
func AddIdentityFlag(cmd *cobra.Command) {
	if cmd.Flags().Lookup(FlagIdentity) == nil {
		cmd.Flags().String(FlagIdentity, DefaultIdentity,
			"file of the identity, as mir issuer new writes it (env "+EnvIdentity+"); unless you name it,\n"+
				"it is only used if mir issuer new wrote it on this machine")
	}
}

// AddAPIKeyFlags adds the flags that name an API key, directly or through the identity.
func AddAPIKeyFlags(cmd *cobra.Command) {
	AddIdentityFlag(cmd)
	cmd.Flags().String(FlagAPIKeyFile, "", "file with the issuer's API key, instead of the identity's (env "+
		EnvAPIKey+": the key itself; it is only sent to the\nnode of "+EnvNode+", or of --node)")
}
