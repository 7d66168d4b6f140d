//go:build !linux

package ledger

import bolt "go.etcd.io/bbolt"

// The example is tuned, and safe against power loss, only on Linux.
const mmapSize = 0

func releasePages(*bolt.Tx)      {}
func syncDirectory(string) error { return nil }
