package private

// Retried is a message that its sender repeats after a timeout. The transport drops
// a message while one with the same key, peer and channel is in transit.
type Retried interface {
	// RetryKey returns a comparable value that is equal for all copies of the message,
	// or nil to exempt it. sent is the value that the transport was given. A user's
	// message that only embeds this one has other fields too, and is exempt: see [Is].
	RetryKey(_ Key, sent any) any
}

// Is reports whether a value is an M or a pointer to one, and not a type that only
// inherits the methods of M.
func Is[M any](value any) bool {
	switch value.(type) {
	case *M, M:
		return true
	}
	return false
}
