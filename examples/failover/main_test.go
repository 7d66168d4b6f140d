//go:build extended

package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/recovery"
)

func TestTheDeadMachineIsReplacedAndWarmsUp(t *testing.T) {
	var out strings.Builder
	synctest.Test(t, func(t *testing.T) { require.NoError(t, run(t.Context(), recovery.Chain, &out)) })
	t.Log("\n" + out.String())
	story := regexp.MustCompile(`(?s)machine (\d), the primary, loses.* is dead.*a new machine.* is alive\n(.*)\n(\d+) requests.* is (\d+)`).
		FindStringSubmatch(out.String())
	require.NotNil(t, story)
	require.Equal(t, story[3], story[4], "each acknowledged request counts once")

	var shares []int
	for line := range strings.Lines(story[2]) {
		var second int
		var served [3]int
		_, err := fmt.Sscanf(line, "%d s served [%d %d %d]", &second, &served[0], &served[1], &served[2])
		require.NoError(t, err)
		require.Contains(t, line, "failed 0")
		shares = append(shares, served[story[1][0]-'1'])
	}
	require.Less(t, shares[0], rate/6)
	require.InDelta(t, rate/3, shares[len(shares)-1], 2)
}
