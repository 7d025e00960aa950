//go:build !linux

package bench

import "errors"

func scratchBytes(int) int64 { return 0 }

func evictScratch(int) error { return errors.ErrUnsupported }
