package format_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

// TestCallsKeepTheirRealTimeOrder checks that one call precedes another if its
// end is before the other's start, and otherwise only if both are of one
// process and meet at one time.
func TestCallsKeepTheirRealTimeOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := "client,op,value,start,end\n"
		for i := range rapid.IntRange(1, 8).Draw(t, "calls") {
			start, end := rapid.IntRange(0, 5).Draw(t, "start"), ""
			if length := rapid.IntRange(-1, 2).Draw(t, "length"); length >= 0 {
				end = fmt.Sprint(start + length)
			}
			text += fmt.Sprintf("%s,put,%d,%d,%s\n", rapid.SampledFrom([]string{"0", "1", "a", "b1"}).Draw(t, "client"), i, start, end)
		}
		h, info, err := format.Read(t.Context(), strings.NewReader(text), "calls", format.Options{})
		require.NoError(t, err)
		require.NoError(t, h.Validate())
		for i, a := range h.Operations {
			for k, b := range h.Operations {
				before, meets := a.Status == history.OK && a.ReturnTime < b.CallTime, a.Status == history.OK && a.ReturnTime == b.CallTime
				if !meets || a.Process != b.Process {
					require.Equal(t, before, a.Return < b.Call, "%d, %d", i, k)
				}
				if a.Process == b.Process && i < k && !strings.Contains(info.Notes, "too coarse") {
					require.Less(t, a.Return, b.Call, "a process runs one call at a time")
				}
			}
		}
	})
}
