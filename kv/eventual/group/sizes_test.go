package group_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/eventual/group"
)

func TestAValueMayTakeLongerToSendThanTheTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, value := newCluster(t, 2, group.Config{}), strings.Repeat("v", 400_000)
		time.Sleep(time.Second)
		s.network.Slow(name(1), name(2), 100_000)
		s.network.Slow(name(2), name(1), 100_000)
		s.put(1, "k", value)
		require.Len(t, s.read(1, "k").Values, 1)
	})
}
