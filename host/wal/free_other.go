//go:build !linux

package wal

import "os"

// freeBytes is known only on Linux.
func freeBytes(*os.File) (bytes int64, known bool) { return 0, false }
