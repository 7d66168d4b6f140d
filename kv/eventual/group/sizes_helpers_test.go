package group_test

const (
	largeBytes = 1 << 20
	// slowLink takes 15 s for largeBytes.
	slowLink = 70_000
)
