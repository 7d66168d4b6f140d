//go:build extended

package digits

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGrouped(t *testing.T) {
	for n, want := range map[int]string{0: "0", 999: "999", 1000: "1,000", 12345678: "12,345,678", -1000: "-1,000", -100: "-100"} {
		require.Equal(t, want, Grouped(n))
	}
}
