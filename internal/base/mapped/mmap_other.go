//go:build !unix

package mapped

import "errors"

func create(*Folder, int) (*file, error) { return nil, errors.ErrUnsupported }

func unmap([]byte) {}
