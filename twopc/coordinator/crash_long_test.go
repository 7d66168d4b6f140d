//go:build extended

package coordinator

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// Later processes crash during their recovery too.
func TestCrashesAndRestores(t *testing.T) {
	step := rapid.Map(rapid.IntRange(0, 29), func(i int) int { return (i+12)%30 + 1 }) // mostly amid transactions
	txns := rapid.SliceOfN(rapid.SampledFrom([]string{"ab", "ba", "bca", "c"}), 1, 3)
	failing := rapid.SliceOfN(rapid.SampledFrom([]string{"Commit b", "Prepare a", "Abort c", "Commit a", "Recover a", "Recover b", "Abort b"}), 0, 3)
	rapid.Check(t, func(t *rapid.T) {
		rapid.SyncTest(t, func(t *rapid.T) {
			w := newWorld(t, rapid.Uint64().Draw(t, "disk"))
			w.start().kill()
			h, restored := history{results: map[string]error{}, backup: w.backup()}, false
			for range rapid.IntRange(1, 3).Draw(t, "processes") {
				w.fail(failing.Draw(t, "failing")...)
				h.live(w, step.Draw(t, "crash"), rapid.IntRange(0, 8).Draw(t, "backup"), txns.Draw(t, "transactions")...)
				if rapid.Bool().Draw(t, "restore") {
					w.disk, restored = h.backup, true
				}
				h.backup = w.backup() // an earlier one may have a record that the crash has dropped
			}
			require.True(t, h.check(w) == 0 || restored, "a crash needs an operator")
		})
	})
}
