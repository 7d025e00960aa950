//go:build !windows

package dnsclient

import "log/slog"

// systemResolvers returns the resolvers that the operating system is set up to use.
func systemResolvers(logger *slog.Logger) ([]resolver, error) {
	return readResolvConf("/etc/resolv.conf", logger)
}
