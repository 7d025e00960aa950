package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/clusterpage"
	"mirnode/internal/format/sharelink"
)

func (d *demo) print(text string) { fmt.Fprintln(d.out, text) }

// heading prints the name of a step.
func (d *demo) heading(number int, name string) {
	if d.run.detailed() {
		d.print("\n" + d.paint.Bold(fmt.Sprintf("%d. %s", number, name)))
		return
	}
	d.print(fmt.Sprintf("%3d. %s", number, name))
}

// line prints a labelled fact, if the user wants the details.
func (d *demo) line(name, fact string) {
	if d.run.detailed() {
		d.print(fmt.Sprintf("   %-15s %s", name, fact))
	}
}

// try prints a command that repeats the last step by hand.
func (d *demo) try(format string, args ...any) {
	d.line("try", d.paint.Dim(fmt.Sprintf(format, args...)))
}

// introduce prints what was started.
func (d *demo) introduce() {
	d.print(d.paint.Bold("A federation on this machine, in " + d.state.Dir))
	d.line("DNS server", d.state.DNS+", UDP and TCP")
	d.line("HTTPS server", d.state.WellKnownAddress+", for every domain")
	for _, node := range d.state.Nodes {
		d.line(node.Domain, node.URL)
	}
}

// invite prints what to try next, and ends with the address of the cluster's page.
func (d *demo) invite(page string) {
	mir := ownName()
	if d.run.detailed() {
		d.listAddresses()
	} else {
		d.print(d.paint.Dim("To see the requests and answers of each step, run `" + mir + " cluster --verbose`."))
	}
	d.print("\nEverything keeps running until you press Ctrl-C. Log-in links appear here instead of being emailed.")
	if d.run.temporary {
		d.print(d.paint.Dim("The folder is removed at the end. To keep it, run `" + mir + " cluster --dir DIR`."))
	}
	d.print("\nTo look up a forwarded fake in another terminal:")
	d.print(fmt.Sprintf(`   eval "$(%s cluster env --dir %s)"`, mir, cli.ShellQuote(d.state.Dir)))
	forwarded := cli.ShellQuote(d.picturePath(forwardedFile))
	d.print(fmt.Sprintf("   %s lookup %s --node %s", mir, forwarded, d.readerNode().URL))
	d.print("\n" + d.paint.Bold("Open this address to see the federation, and to break it:"))
	d.print("   " + page)
}

func (d *demo) listAddresses() {
	d.print("\n" + d.paint.Bold("In a browser:"))
	d.line("look up", d.readerNode().URL+"/")
	d.line("the denial", sharelink.To(d.node.URL, fmt.Sprintf("%x", d.fake.hash)))
	d.line("its badge", fmt.Sprintf("%s/badge?hash=%x", d.node.URL, d.fake.hash))
	d.line("the claim", sharelink.To(d.node.URL, d.claim.ID()))
	d.line("status", d.node.URL+"/status")
	d.line("the API", d.node.URL+"/docs")
	d.line("sign", d.node.AccountsURL+"/portal")
	d.line("log in", d.node.AccountsURL+"/login")
}

// printLinks prints the log-in links that it has not printed yet.
func (d *demo) printLinks(mails []clusterpage.Mail) {
	for _, mail := range mails {
		if mail.Number > d.lastMail && mail.Link != "" {
			d.lastMail = mail.Number
			d.print(fmt.Sprintf("\nA log-in link for %q:\n   %s", mail.To, mail.Link))
		}
	}
}

// reportJSON prints the one document of --json: the cluster's state and the demo's result.
func (d *demo) reportJSON() error {
	if !d.run.json {
		return nil
	}
	return cli.WriteJSON(d.jsonTo, map[string]any{"cluster": d.state, "walk": d.result})
}

// await tries until it is done, or the demo's patience is over: then late says what did not happen.
func (d *demo) await(ctx context.Context, late string, try func(context.Context) (done bool, err error)) error {
	patience := demoPatience + time.Duration(len(d.others))*nodePatience
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		done, err := try(ctx)
		if done {
			return err
		}
		if !cli.Sleep(ctx, demoPoll+time.Duration(len(d.others))*nodePoll) {
			return errors.Join(fmt.Errorf("%s within %v", late, patience), err)
		}
	}
}
