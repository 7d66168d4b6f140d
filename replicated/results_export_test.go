package replicated

import "testing"

// RetainResults lowers the bound of the results for one test.
func RetainResults(t *testing.T, bytes uint64) {
	before := retention
	retention.Bytes = bytes
	t.Cleanup(func() { retention = before })
}
