package dnsclient

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"

	"mirnode/internal/base/textfile"
)

const (
	// maxNameservers is the number of nameservers that are used from resolv.conf (MAXNS in
	// resolv.conf(5)).
	maxNameservers = 3
	nameOne        = "name one, such as udp://127.0.0.1:53"
)

// readResolvConf reads the nameservers of a resolv.conf. It skips unusable ones with a warning.
func readResolvConf(path string, logger *slog.Logger) ([]resolver, error) {
	if logger == nil {
		logger = slog.New(slog.DiscardHandler)
	}
	text, err := textfile.Read(path, textfile.MaxSmall)
	if err != nil {
		return nil, fmt.Errorf("no resolver is configured and %s cannot be read: %w (%s)", path, err, nameOne)
	}
	var list []resolver
	trustAD := false
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		switch {
		case len(words) < 2:
		case words[0] == "options" && slices.Contains(words, "trust-ad"):
			trustAD = true
		case words[0] == "nameserver":
			r, err := nameserver(words[1])
			if err != nil {
				logger.Warn("ignoring a nameserver", "file", path, "nameserver", clip(words[1]), "error", err)
			} else if len(list) < maxNameservers {
				list = append(list, r)
			}
		}
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("no resolver is configured and %s has no usable one (%s)", path, nameOne)
	}
	for i := range list {
		list[i].trustsAD = list[i].trustsAD && trustAD
	}
	return list, nil
}

// nameserver parses an address, optionally with a zone, or [ADDRESS]:PORT as on BSD.
func nameserver(text string) (resolver, error) {
	host, port := text, "53"
	if strings.HasPrefix(text, "[") {
		var err error
		if host, port, err = net.SplitHostPort(text); err != nil || !isPort(port) {
			return resolver{}, errors.New("write ADDRESS or [ADDRESS]:PORT")
		}
	}
	ip, err := netip.ParseAddr(host)
	if err != nil {
		return resolver{}, errors.New("it is not an IP address")
	}
	address := net.JoinHostPort(ip.String(), port)
	return resolver{name: "udp://" + address, network: "udp", address: address, trustsAD: maySetAD(ip)}, nil
}
