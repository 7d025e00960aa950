package settings

import (
	"cmp"
	"net/http"
	"net/url"
	"strings"

	"golang.org/x/net/http/httpproxy"
)

// proxyVariables name the proxy that other programs use for HTTPS.
var proxyVariables = []string{"HTTPS_PROXY", "https_proxy", "ALL_PROXY", "all_proxy"}

// proxyIn returns the proxy that an environment names for HTTPS, and its exceptions.
func proxyIn(environ []string) httpproxy.Config {
	values := make(map[string]string)
	for _, line := range environ {
		name, value, _ := strings.Cut(line, "=")
		values[name] = value
	}
	return httpproxy.Config{
		HTTPSProxy: cmp.Or(values["HTTPS_PROXY"], values["https_proxy"]),
		NoProxy:    cmp.Or(values["NO_PROXY"], values["no_proxy"]),
	}
}

// chooseProxy returns the proxy for a request, or nil. Every client asks before it dials, and stops at an
// error, so this is also where MayContact applies.
func (c Effective) chooseProxy(r *http.Request) (*url.URL, error) {
	if c.MayContact != nil {
		if err := c.MayContact(r.Context()); err != nil {
			return nil, err
		}
	}
	if !c.Discovery.UseProxy {
		return nil, nil
	}
	return c.proxy.ProxyFunc()(r.URL)
}

// ProxyWarning says that discovery.use_proxy and the environment disagree, or returns "". It leaves out
// the proxy's URL, which may contain a password.
func (c Effective) ProxyWarning() string {
	switch {
	case c.Discovery.UseProxy && c.proxy.HTTPSProxy == "":
		return "discovery.use_proxy is set, but HTTPS_PROXY is not, so the node connects directly"
	case c.Discovery.UseProxy || c.proxyVariable == "":
		return ""
	}
	return c.proxyVariable + " is set, but a node does not use a proxy unless you set discovery.use_proxy. " +
		"Either way, it needs a resolver that knows public names"
}
