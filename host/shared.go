package host

import "github.com/tenet-go/tenet/internal/private"

func init() { private.SharedByGroups = (*Host).sharedByGroups }

// sharedByGroups returns a value that the groups of a service share for as long as
// the host runs: initial of the first call with this key.
func (h *Host) sharedByGroups(key, initial any) any {
	value, _ := h.groupValues.LoadOrStore(key, initial)
	return value
}
