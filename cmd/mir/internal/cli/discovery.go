package cli

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/net/http/httpproxy"

	"mirnode/discovery"
	"mirnode/internal/base/address"
	"mirnode/internal/base/pemfile"
)

// The flags of every command that looks up keys, and the environment variables that apply without
// them.
const (
	flagResolver      = "resolver"
	FlagCAFile        = "ca-file"
	FlagAllowRange    = "allow-range"
	flagWellKnownPort = "well-known-port"

	envResolvers     = "MIR_RESOLVERS"       // comma-separated
	envCAFile        = "MIR_CA_FILE"         // a path
	envAllowRanges   = "MIR_ALLOW_RANGES"    // comma-separated
	envWellKnownPort = "MIR_WELL_KNOWN_PORT" // a number
)

// AddDiscoveryFlags gives a command the flags that DiscoveryConfig reads.
func AddDiscoveryFlags(cmd *cobra.Command) {
	cmd.Flags().StringArray(flagResolver, nil,
		"ask this resolver: udp://ADDR:53, tcp://ADDR:53 or tls://ADDR:853#NAME; may be repeated (env "+envResolvers+
			"; default: the system's)")
	cmd.Flags().StringArray(FlagAllowRange, nil,
		"allow connections to this address range even though it is not public, such as 127.0.0.0/8; may be repeated "+
			"(env "+
			envAllowRanges+")")
	cmd.Flags().Int(flagWellKnownPort, 0, "port of the domains' HTTPS servers, for closed networks (env "+
		envWellKnownPort+"; default 443)")
	AddCAFlag(cmd)
}

// AddCAFlag gives a command --ca-file, unless it has it already.
func AddCAFlag(cmd *cobra.Command) {
	if cmd.Flags().Lookup(FlagCAFile) == nil {
		cmd.Flags().String(FlagCAFile, "",
			"trust the certificate authorities in this PEM file in addition to the system's (env "+envCAFile+")")
	}
}

// DiscoveryConfig builds a configuration from the flags and the environment. Invalid values are
// misuse. It fails if the user has declared their own mirror, so that no reader asks a domain by mistake.
func DiscoveryConfig(cmd *cobra.Command) (discovery.Config, error) {
	if HasOwnMirror(cmd) {
		return discovery.Config{}, NotPrivate("looking up a domain")
	}
	resolvers, err := resolversOf(cmd)
	if err != nil {
		return discovery.Config{}, err
	}
	cfg := discovery.Config{Proxy: proxyOf(cmd), Resolvers: resolvers}
	for _, text := range ListSetting(cmd, FlagAllowRange, envAllowRanges) {
		prefix, err := address.ParseRange(text)
		if err != nil {
			return cfg, fmt.Errorf("%s %q is not an address range: write it like 127.0.0.0/8 or fd00::/8",
				Source(cmd, FlagAllowRange, envAllowRanges), text)
		}
		cfg.AllowRanges = append(cfg.AllowRanges, prefix)
	}
	text := cmp.Or(Setting(cmd, flagWellKnownPort, envWellKnownPort), "0") // some commands have only the variable
	if text != "0" || cmd.Flags().Changed(flagWellKnownPort) {
		port, err := strconv.ParseUint(text, 10, 16)
		if err != nil || port == 0 {
			return cfg, fmt.Errorf("%s %q is not a port: give a number from 1 to 65535",
				Source(cmd, flagWellKnownPort, envWellKnownPort), text)
		}
		cfg.WellKnownPort = int(port)
	}
	cfg.ExtraCAs, err = extraAuthorities(cmd)
	return cfg, err
}

// resolversOf returns the resolvers that the user has named, or an error if one of them is malformed.
func resolversOf(cmd *cobra.Command) ([]string, error) {
	resolvers := ListSetting(cmd, flagResolver, envResolvers)
	if len(resolvers) == 0 {
		return nil, nil
	}
	if _, err := discovery.NewHTTPClient(discovery.Config{Resolvers: resolvers}); err != nil {
		return nil, fmt.Errorf("%s: %w", Source(cmd, flagResolver, envResolvers), err)
	}
	return resolvers, nil
}

// proxyOf returns the function that chooses a proxy by the command's environment, or nil if that names none.
func proxyOf(cmd *cobra.Command) func(*http.Request) (*url.URL, error) {
	settings := httpproxy.Config{
		HTTPSProxy: cmp.Or(Getenv(cmd, "HTTPS_PROXY"), Getenv(cmd, "https_proxy")),
		NoProxy:    cmp.Or(Getenv(cmd, "NO_PROXY"), Getenv(cmd, "no_proxy")),
	}
	if settings.HTTPSProxy == "" {
		return nil
	}
	choose := settings.ProxyFunc()
	return func(r *http.Request) (*url.URL, error) { return choose(r.URL) }
}

// NewDiscoverer returns the live discovery of keys that the flags configure. Close it after use.
func NewDiscoverer(cmd *cobra.Command) (*discovery.Discoverer, error) {
	cfg, err := DiscoveryConfig(cmd)
	if err != nil {
		return nil, err
	}
	return discovery.New(cfg)
}

// extraAuthorities reads the certificates of --ca-file, if it is given.
func extraAuthorities(cmd *cobra.Command) ([]*x509.Certificate, error) {
	path := Setting(cmd, FlagCAFile, envCAFile)
	if path == "" {
		return nil, nil
	}
	certificates, err := pemfile.ReadCertificates(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", Source(cmd, FlagCAFile, envCAFile), err)
	}
	return certificates, nil
}

// Setting returns the flag's value if it is given, else the environment variable, else the flag's
// default.
func Setting(cmd *cobra.Command, flag, env string) string {
	if value := Getenv(cmd, env); value != "" && !cmd.Flags().Changed(flag) {
		return value
	}
	return Flag(cmd, flag)
}

// Source returns the name by which an error should call a setting: that of the environment variable if the value
// came from there, and otherwise the flag with its dashes.
func Source(cmd *cobra.Command, flag, env string) string {
	if Getenv(cmd, env) != "" && !cmd.Flags().Changed(flag) {
		return env
	}
	return "--" + flag
}

// ListSetting returns the values of a repeatable flag if it is given, else those of the
// comma-separated environment variable.
func ListSetting(cmd *cobra.Command, flag, env string) []string {
	if cmd.Flags().Changed(flag) {
		values, _ := cmd.Flags().GetStringArray(flag) // the flag is there, since it is given
		return values
	}
	var values []string
	for value := range strings.SplitSeq(Getenv(cmd, env), ",") {
		if value = strings.TrimSpace(value); value != "" {
			values = append(values, value)
		}
	}
	return values
}
