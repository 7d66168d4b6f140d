package private

import "sync/atomic"

// Snapshots says which forms the snapshots of a replicated.Value may have.
type Snapshots struct {
	// Final, unless it is nil, is false while release 7 must be able to read them.
	Final *atomic.Bool
	// SameBytes means that they are compared between replicas, byte for byte.
	SameBytes bool
}

// PrepareState checks and initializes the replicated.Value that a new application
// embeds, if it has one. Call it before the application's first command.
func PrepareState(app any, s Snapshots) error {
	if value, ok := app.(interface{ PrepareState(Key, Snapshots) error }); ok {
		return value.PrepareState(Key{}, s)
	}
	return nil
}
