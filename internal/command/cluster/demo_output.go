package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mirnode/internal/command/cli"
	"mirnode/internal/format/sharelink"
)

func (d *demo) print(text string) { fmt.Fprintln(d.out, text) }

// line prints a labelled fact.
func (d *demo) line(name, fact string) { d.print(fmt.Sprintf("   %-15s %s", name, fact)) }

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

// stayUp prints what to try next.
func (d *demo) stayUp() {
	mir := ownName()
	if d.run.json {
		return
	}
	dir := cli.ShellQuote(d.state.Dir)
	d.print("\n" + d.paint.Bold("In a browser:"))
	d.line("look up", d.node.URL+"/")
	if d.result.Passed {
		d.line("the denial", sharelink.To(d.node.URL, fmt.Sprintf("%x", d.fake.hash), ""))
		d.line("its badge", fmt.Sprintf("%s/badge?hash=%x", d.node.URL, d.fake.hash))
		d.line("the claim", sharelink.To(d.node.URL, d.claim.ID(), ""))
	}
	d.line("status", d.node.URL+"/status")
	d.line("the API", d.node.URL+"/docs")
	d.line("sign", d.node.AccountsURL+"/portal")
	d.line("log in", fmt.Sprintf("%s/login; `%s cluster mail --dir %s` prints the emails", d.node.AccountsURL, mir, dir))

	d.print("\nEverything keeps running until you press Ctrl-C.")
	if d.run.temporary {
		d.print(d.paint.Dim("The folder is removed at the end. To keep it, run `" + mir + " cluster --dir DIR`."))
	}
	d.print("\n" + d.paint.Bold("Open this address, and click one of the pictures or the faked video:"))
	d.print("   " + d.readerNode().URL + "/")
	d.print("\n" + d.paint.Bold("Or try these two commands in another terminal:"))
	d.print(fmt.Sprintf(`   eval "$(%s cluster env --dir %s)"`, mir, dir))
	d.print(fmt.Sprintf("   %s lookup %s --node %s", mir, cli.ShellQuote(d.picturePath(forwardedFile)), d.readerNode().URL))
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
