//go:build !unix

package mapped

import "errors"

func create(string, int) (*file, error) { return nil, errors.ErrUnsupported }

func unmap([]byte) {}
