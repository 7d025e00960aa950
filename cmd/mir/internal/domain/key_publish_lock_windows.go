package domain

import (
	"context"
	"os"
)

// On Windows, a file cannot be replaced while it is open, and a new one gets the rights of its folder.

func lockDocument(context.Context, string) (release func(), _ error) { return func() {}, nil }

func unkeptProperties(string, os.FileInfo) []string { return nil }

func lostAccess(_, _ os.FileInfo) string { return "" }
