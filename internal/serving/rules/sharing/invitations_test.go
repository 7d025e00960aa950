package sharing_test

import (
	"testing"

	"mirnode/internal/serving/rules/sharing"
	"mirnode/protocol"
)

func TestOnlyADevelopmentNodeReturnsPeopleToLocalhost(t *testing.T) {
	for address, inDevelopment := range map[string]bool{
		"http://localhost:3000/checkout":  true,
		"https://shop.localhost/":         true,
		"http://127.0.0.1:8080/":          true,
		"http://[::1]:8080/":              true,
		"http://localhost.other.example/": false,
		"http://notlocalhost/":            false,
		"http://localhost@other.example/": false,
		"http://user@localhost/":          false,
		`http://other.example\.localhost`: false,
		"javascript://localhost/%0A1":     false,
		"http://shop.example/":            false,
	} {
		for network, want := range map[protocol.Network]bool{
			protocol.Development: inDevelopment, protocol.Production: false,
		} {
			if err := sharing.CheckReturnURL(address, "shop.example", network); (err == nil) != want {
				t.Errorf("CheckReturnURL(%q, %s) = %v, want accepted: %v", address, network, err, want)
			}
		}
	}
}
