package cli

import (
	"errors"
	"os"

	"github.com/spf13/cobra"

	"mirnode/internal/format/sharelink"
)

// This file lets a command take the links and IDs that people pass on.

// RecordArguments returns the claims and assertions that the arguments name by their IDs or by links, or nil
// if none does. A file that exists takes precedence. Records and other arguments cannot be mixed, because one
// exit code could not speak for both.
func RecordArguments(args []string) (records []sharelink.Record, _ error) {
	other := ""
	for _, arg := range args {
		if record, found := sharelink.ParseRecord(arg); found && !IsFile(arg) {
			records = append(records, record)
		} else {
			other = arg
		}
	}
	if records != nil && other != "" {
		return nil, WithHint(records[0].ID+" names a record, and cannot be checked together with a file or a hash",
			"Run the command once for the files, and once for the IDs and the links to them.")
	}
	return records, nil
}

// IsFile reports whether a file, folder or link has a name. Unlike Exists, it is false for a name that
// is too long for a file.
func IsFile(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

// ReaderOfRecords is ReaderOfLinks for the results of RecordArguments.
func ReaderOfRecords(cmd *cobra.Command, records []sharelink.Record) (*Client, error) {
	sites := make([]string, len(records))
	for i, record := range records {
		sites[i] = record.Site
	}
	return ReaderOfLinks(cmd, sites)
}

// ReaderOfLinks is NewReader for arguments that may be links. sites has the node of each link, and "" for any
// other argument. A link's node is asked only if the user named none, because the author of a link must not
// choose who answers. It gets only an API key that the user names with a flag.
func ReaderOfLinks(cmd *cobra.Command, sites []string) (*Client, error) {
	if NamesNode(cmd) {
		return NewReader(cmd)
	}
	link := ""
	for _, site := range sites {
		if site == "" || site == link {
			continue
		}
		if link != "" {
			return nil, WithHint("the links point to different nodes", "Name the node to ask with --"+FlagNode+".")
		}
		link = site
	}
	if link == "" {
		return NewReader(cmd)
	}
	client, err := NewClientOf(cmd, link)
	if err != nil {
		return nil, err
	}
	client.Linked = true
	Note(cmd, "The look-up uses the link's node, %s; --%s names another.", link, FlagNode)
	return client, nil
}

// VerifyEach calls verify for each record, also after one has failed, and prints the errors. The result has exit
// code 1 if a record was rejected, and otherwise the code of the first error.
func VerifyEach(cmd *cobra.Command, records []sharelink.Record, verify func(sharelink.Record) error) error {
	if len(records) == 1 {
		return verify(records[0])
	}
	var end *Exit
	for _, record := range records {
		err := verify(record)
		if err == nil {
			continue
		}
		exit, isExit := errors.AsType[*Exit](err)
		if !isExit || cmd.Context().Err() != nil {
			return err
		}
		if exit.Err != nil {
			PrintError(cmd, err)
		}
		if end == nil || exit.Code == ExitRejected {
			end = &Exit{Code: exit.Code}
		}
	}
	if end == nil {
		return nil
	}
	return end
}
