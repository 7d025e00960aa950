package issuer

import (
	"crypto/ed25519"
	"encoding/pem"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/pemfile"
	"mirnode/protocol"
)

// keyRescue saves what a shop needs to erase its public events, before it stops them or leaves its home.
type keyRescue struct {
	cmd     *cobra.Command
	id      *Identity
	issuer  string
	home    *cli.Client
	present *client.EventKeys // of the verified domain; nil if the home has not shown them
	moving  string            // the domain whose claims the next home is going to erase, or ""
}

// run returns nil only if every key is on disk.
func (r *keyRescue) run() error {
	keys, err := r.fetchKeys()
	if err != nil {
		return err
	}
	var domains []string
	byDomain := map[string][]client.ErasureKey{}
	for _, key := range keys {
		domain, err := protocol.ParseDomain(key.Domain) // it becomes part of a file's name
		if err != nil {
			return cli.WrongAnswer("%q is not a domain", key.Domain)
		}
		if !slices.Contains(domains, domain) {
			domains = append(domains, domain)
		}
		byDomain[domain] = append(byDomain[domain], key)
	}
	for _, domain := range domains {
		if err := r.save(domain, byDomain[domain]); err != nil {
			return err
		}
	}
	return nil
}

func (r *keyRescue) eventsPath() string { return "/issuers/" + r.issuer + "/events" }

func (r *keyRescue) fetchKeys() ([]client.ErasureKey, error) {
	answer, _, err := cli.Send[client.ExportedEventKeys](r.home, http.MethodPost, r.eventsPath()+"/key/export",
		map[string]bool{"forErasure": true})
	switch {
	case err == nil && answer.ErasureKeys != nil:
		return answer.ErasureKeys, nil
	case err == nil || refusedWith(err, http.StatusBadRequest):
		return r.fetchFromOlderHome()
	}
	return nil, err
}

// fetchFromOlderHome gets the keys that a home before 1.0 exports, which are the present ones of the
// verified domain.
func (r *keyRescue) fetchFromOlderHome() (keys []client.ErasureKey, _ error) {
	if r.present == nil {
		return nil, cli.Rejected(errors.New("the node's version exports keys only while your domain is verified"))
	}
	cli.Note(r.cmd, "warning: the node's version cannot export replaced keys or those of earlier domains.")
	if len(r.present.Keys) == 0 {
		return nil, nil
	}
	published, err := hasPublicClaims(r.home, r.present.Domain)
	if err != nil {
		return nil, err
	}
	if r.present.Visibility == client.EventsPrivate && !published {
		return nil, nil
	}
	answer, _, err := cli.Send[client.ExportedEventKeys](r.home, http.MethodPost, r.eventsPath()+"/key/export", nil)
	if err != nil {
		return nil, err
	}
	if len(answer.PrivateKeys) != len(r.present.Keys) {
		return nil, cli.WrongAnswer("it has exported other keys than it shows")
	}
	for i, private := range answer.PrivateKeys {
		published := !r.present.Keys[i].PublishedSince.IsZero()
		keys = append(keys, client.ErasureKey{Domain: answer.Domain, PrivateKey: private, Published: published})
	}
	return keys, nil
}

func hasPublicClaims(node *cli.Client, domain string) (bool, error) {
	query := url.Values{"domain": {domain}, "limit": {"1"}}
	public, _, err := cli.Get[client.ClaimPage](node, "/claims?"+query.Encode())
	if err != nil {
		return false, err
	}
	return len(public.Claims) > 0 || public.NextCursor != "", nil
}

// save writes a domain's keys and its subject secret, and says how to erase with them.
func (r *keyRescue) save(domain string, keys []client.ErasureKey) error {
	name := eventsFileName(domain)
	var files []string
	best := len(keys) - 1 // the newest published key also erases what its predecessors have signed
	for i, key := range keys {
		private, err := parseExportedKey(key.PrivateKey)
		if err != nil {
			return err
		}
		fingerprint := protocol.Fingerprint(private.Public().(ed25519.PublicKey))
		file, err := r.id.keepSecret(name+"-"+fingerprint[:12], ".pem", []byte(key.PrivateKey))
		if err != nil {
			return err
		}
		files = append(files, file)
		if key.Published {
			best = i
		}
	}
	if domain == r.moving {
		cli.Note(r.cmd, "The keys of your public events are saved in %s. Keep them secret, and keep a copy.",
			strings.Join(files, ", "))
		return nil
	}
	secretFile, err := r.saveSecret(domain)
	if err == nil {
		files = append(files, secretFile)
	} else { // the home keeps the secret, so this must not prevent the stop
		secretFile = name + ".secret"
		cli.Note(r.cmd, "warning: the subject secret was not saved: %s", firstLine(err))
		cli.Note(r.cmd, "The node keeps it. To save it, run: mir issuer events export-secret --domain %s %s", domain,
			secretFile)
	}
	cli.Note(r.cmd, "Saved for the public events of %s: %s. Keep these files secret, and keep a copy.", domain,
		strings.Join(files, ", "))
	cli.Note(r.cmd, "To erase a user's public events while the domain publishes the key, put their ID into this command:")
	erase := r.home.Suggested("mir erasure request --domain " + domain + " --key " + cli.ShellQuote(files[best]))
	cli.Note(r.cmd, "  %s --subject \"$(%s)\"", erase,
		"mir subject --domain "+domain+" --secret-file "+cli.ShellQuote(secretFile)+" --user USER-ID")
	return nil
}

func (r *keyRescue) saveSecret(domain string) (file string, _ error) {
	exported, err := exportSecret(r.home, r.issuer, domain)
	if err != nil {
		return "", err
	}
	return r.id.keepSubjectSecret(domain, exported)
}

func parseExportedKey(text string) (ed25519.PrivateKey, error) {
	if block, _ := pem.Decode([]byte(text)); block != nil {
		key, _ := pemfile.ParseKey(block, nil) // any failure has the same answer
		if private, ok := key.(ed25519.PrivateKey); ok {
			return private, nil
		}
	}
	return nil, cli.WrongAnswer("it has exported something that is not a private key")
}

// explain says that nothing was deleted, and what the user can do. A refused API key would not have
// deleted anything either, so that error stays as it is.
func (r *keyRescue) explain(err error) error {
	isAboutKey := refusedWith(err, http.StatusUnauthorized) || refusedWith(err, http.StatusForbidden)
	if isAboutKey || r.cmd.Context().Err() != nil {
		return err
	}
	cause := cli.FaultOf(err)
	hint := "Correct that, and run this command again. To stop the signing at once, remove the key's TXT record from " +
		"your DNS. If the keys are lost for good, add --" + flagDiscardKeys + ", after which only the nodes' " +
		"operators can erase your public events."
	if cause.Hint != "" {
		hint = cause.Hint + "\n     " + hint
	}
	explained := cli.WithHint("nothing was deleted, because the keys for erasing your public events could not be saved: "+
		cause.Message, hint)
	if exit, ok := errors.AsType[*cli.Exit](err); ok {
		return &cli.Exit{Code: exit.Code, Err: explained}
	}
	return explained
}

// refusedWith reports whether an error is a node's refusal with a status.
func refusedWith(err error, status int) bool {
	fault, ok := errors.AsType[*cli.Fault](err)
	return ok && fault.Refusal != nil && fault.Refusal.Status == status
}
