package private

import "context"

// Broadcast sends a query to all members of a cluster, and returns the first result
// that accept approves.
type Broadcast func(ctx context.Context, query string, accept func(result string) bool) (string, error)

// Broadcaster is a *replicated.Client or a *replicated.Node.
type Broadcaster interface {
	// Broadcaster returns nil unless self is the receiver. A user's wrapper inherits
	// this method by embedding, and a broadcast must not bypass that wrapper.
	Broadcaster(_ Key, self any) Broadcast
}
