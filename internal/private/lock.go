package private

var (
	// InterceptLocks is a method of lock/client.Config.
	InterceptLocks any
)
