//go:build !unix

package datadir

import (
	"log/slog"

	"github.com/tenet-go/tenet/host/disk"
)

// OpenAsOwner is disk.OS. On Windows, a new file inherits the access control list of its
// directory.
func OpenAsOwner(path string, _ *slog.Logger) (disk.Folder, error) { return disk.OS(path) }
