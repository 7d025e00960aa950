//go:build !unix

package mapped

import "errors"

func mapFile(string, int) (data []byte, unmap func(), err error) {
	return nil, nil, errors.ErrUnsupported
}
