package host

import (
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

func init() { private.HasMet = (*Host).hasMet }

// hasMet reports whether a data directory, given by its hexadecimal ID, is known as
// that of a current or former node of this cluster.
func (h *Host) hasMet(node machine.NodeID, directory string) bool {
	known, ok := h.folders()[node]
	return ok && known == directory
}
