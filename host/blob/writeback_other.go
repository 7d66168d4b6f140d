//go:build !linux || arm

package blob

import "github.com/tenet-go/tenet/host/disk"

// writeBackOf returns nil: package syscall has no sync_file_range here.
func writeBackOf(disk.File) writeBack { return nil }
