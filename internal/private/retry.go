package private

var retryKeys []func(message any) any

// Retried declares that the sender of a large M repeats it after a timeout. key
// returns a comparable value that is equal for all copies, or nil to exempt a
// message. The transport drops a message while one with the same key, peer and
// channel is in transit. Call Retried only during initialization.
func Retried[M any](key func(M) any) {
	retryKeys = append(retryKeys, func(message any) any {
		switch m := message.(type) {
		case *M:
			return key(*m)
		case M:
			return key(m)
		}
		return nil
	})
}

// RetryKey returns the key of a message, or nil. See [Retried].
func RetryKey(message any) any {
	for _, keyOf := range retryKeys {
		if key := keyOf(message); key != nil {
			return key
		}
	}
	return nil
}
