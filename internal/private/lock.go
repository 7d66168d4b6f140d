package private

var (
	// Broadcaster is a function of package replicated.
	Broadcaster any
	// InterceptLocks is a method of lock/client.Config.
	InterceptLocks any
)
