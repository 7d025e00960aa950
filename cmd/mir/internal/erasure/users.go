package erasure

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/format/eventlist"
)

const (
	flagUserFile = "user-file"
	// maxUserFile bounds a file of users, in bytes.
	maxUserFile = 16 << 20
)

// usersToErase returns the users of --user and of --user-file, each once.
func usersToErase(cmd *cobra.Command, named []string) (users []string, _ error) {
	for _, user := range named {
		if strings.Contains(user, ",") {
			return nil, cli.WithHint("--user takes one ID, but this one has a comma",
				"Repeat --user for each user. If the comma is part of the ID, put that ID into --"+flagUserFile+".")
		}
	}
	if file := cli.Flag(cmd, flagUserFile); file != "" {
		listed, err := readUsers(cmd, file)
		if err != nil {
			return nil, err
		}
		named = append(named, listed...)
	}
	seen := map[string]bool{}
	for _, user := range named {
		if !seen[user] {
			seen[user], users = true, append(users, user)
		}
	}
	return users, nil
}

// readUsers reads one ID from each line. It refuses a table, whose rows would erase nobody.
func readUsers(cmd *cobra.Command, file string) (users []string, _ error) {
	text, err := cli.ReadText(cmd, file, maxUserFile)
	if err != nil {
		return nil, err
	}
	if bytes.ContainsRune(text, utf8.RuneError) { // this also finds invalid bytes
		return nil, cli.WithHint(cli.InputName(file)+" is not in UTF-8, and nobody was erased",
			"Save it as UTF-8, or convert it: iconv -f WINDOWS-1252 -t UTF-8.")
	}
	rows := 0
	for line := range strings.Lines(string(text)) {
		user := strings.TrimSpace(line)
		if len(user) > 1 && strings.HasPrefix(user, `"`) && strings.Index(user[1:], `"`) == len(user)-2 {
			users = append(users, user[1:len(user)-1]) // as CSV writes one cell
		} else if user != "" {
			users = append(users, user)
			if strings.ContainsAny(user, ",;\t\"") {
				rows++
			}
		}
	}
	switch {
	case len(users) == 0:
		return nil, fmt.Errorf("%s has no user's ID", cli.InputName(file))
	case rows > 0:
		return nil, cli.WithHint(cli.InputName(file)+" looks like a table, and nobody was erased",
			"Keep only the column with the IDs. If an ID has a comma or a semicolon, put it in quotation marks.")
	}
	return users, nil
}

// eraseUsers erases one user after another. A refused ID does not stop the others, but any other error does.
// The requests for public claims share one patience.
func eraseUsers(
	cmd *cobra.Command, home *cli.Client, users []string, patience time.Duration,
	erase func(client.ErasureOrder) (*client.ErasureStatus, error),
) error {
	failed, end := 0, time.Now().Add(patience)
	var unknown []string
	for done, user := range users {
		cli.Note(cmd, "User %s:", cli.Printable(user))
		order := client.ErasureOrder{User: user}
		status, err := erase(order)
		refusal, _ := errors.AsType[*client.Error](err)
		// A home that the issuer has left erases the user, and then answers with a conflict.
		goesOn := err == nil || refusal != nil &&
			(refusal.Status == http.StatusBadRequest || refusal.Status == http.StatusConflict)
		if err != nil {
			err = home.Explain(err)
		} else {
			err = conclude(cmd, home, order, status, time.Until(end))
			if foundNothing(status) {
				unknown = append(unknown, user)
			}
		}
		exit, _ := errors.AsType[*cli.Exit](err)
		switch {
		case err == nil:
		case goesOn && exit != nil && exit.Code == cli.ExitRejected:
			failed++
			out := cmd.ErrOrStderr()
			if refusal != nil && cli.WantsJSON(cmd) { // so that the output has one line for each user
				out = cmd.OutOrStdout()
			}
			cli.WriteError(out, cmd, exit.Err, cli.WantsJSON(cmd))
		default:
			cli.Note(cmd, "Stopped after %d of %s. It is harmless to repeat the command.", done,
				amount.Count(len(users), "user"))
			return err
		}
	}
	if len(unknown) > 0 {
		cli.Note(cmd, "warning: no events were found for %d of %s: %s", len(unknown), amount.Count(len(users), "user"),
			eventlist.Quoted(unknown))
	}
	if failed > 0 {
		return cli.Rejected(fmt.Errorf("the erasure of %d of %s is incomplete", failed, amount.Count(len(users), "user")))
	}
	return nil
}
