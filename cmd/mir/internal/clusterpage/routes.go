package clusterpage

import (
	"context"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"mime"
	"net/http"
	"path"

	"mirnode/api/pages"
	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
)

//go:embed web
var embedded embed.FS

func (p *Page) newRoutes() http.Handler {
	routes := http.NewServeMux()
	web, _ := fs.Sub(embedded, "web") // the name is valid
	routes.Handle("GET /", http.FileServerFS(web))
	for _, name := range []string{"/static/site.css", "/static/icon.svg"} {
		routes.HandleFunc("GET "+name, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", mime.TypeByExtension(path.Ext(name)))
			_, _ = w.Write(pages.Files()[name]) // the browser may be gone
		})
	}
	routes.Handle("GET /setup", answering(p.describeSetup))
	routes.Handle("GET /state", answering(p.describeState))
	routes.Handle("POST /sign", answering(p.sign))
	routes.Handle("POST /submit", answering(p.submit))
	routes.Handle("POST /key", answering(p.changeKey))
	routes.Handle("POST /command", answering(p.execute))
	routes.HandleFunc("GET /enter/{person}", p.enter)
	routes.HandleFunc("GET /enter/"+asStranger, p.enterAsStranger)
	return routes
}

// answering writes a handler's result as JSON, and its error as text. Only the cluster's owner knows
// the secret, so an error may say everything.
func answering(handle func(*http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		result, err := handle(r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(result) // the browser may be gone
	}
}

func readBody(r *http.Request, body any) error {
	decoder := json.NewDecoder(r.Body)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(body); err != nil {
		return fmt.Errorf("the request cannot be read: %w", err)
	}
	return nil
}

// setup is what stays the same while the cluster runs. Program, Dir and KeyFile are quoted for a shell.
type setup struct {
	Program string `json:"program"`
	Dir     string `json:"dir"`
	KeyFile string `json:"keyFile"`

	Shop    string `json:"shop"`    // its domain
	Subject string `json:"subject"` // of its customer

	CanCut            bool    `json:"canCut"`
	WarnsAfterSeconds float64 `json:"warnsAfterSeconds"`

	Portal  string `json:"portal"`           // logs in as the newsroom's editor
	History string `json:"history,omitzero"` // logs in as the customer, if there is one
	LogIn   string `json:"logIn"`            // logs out, and leads to the log-in page
}

// describeSetup is GET /setup.
func (p *Page) describeSetup(*http.Request) (any, error) {
	state := p.cluster.State()
	entrance := p.urlAt(p.accountsHost) + "enter/"
	s := setup{
		Program: p.options.Program, Dir: cli.ShellQuote(p.dir), KeyFile: cli.ShellQuote(p.shop.keyFile),
		Shop: shopDomain, Subject: p.shop.subject,
		CanCut: state.Partitions, WarnsAfterSeconds: p.options.WarnsAfter.Seconds(),
		Portal: entrance + asEditor, LogIn: entrance + asStranger,
	}
	if p.options.Customer != "" {
		s.History = entrance + asCustomer
	}
	return s, nil
}

// execute is POST /command, whose body is a command of the cluster's control socket.
func (p *Page) execute(r *http.Request) (any, error) {
	var command cluster.Command
	if err := readBody(r, &command); err != nil {
		return nil, err
	}
	// Reloading the page must not kill a node that is starting.
	return struct{}{}, p.cluster.Execute(context.WithoutCancel(r.Context()), command)
}
