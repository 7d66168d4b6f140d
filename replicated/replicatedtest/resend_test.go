//go:build extended

package replicatedtest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestALargeCommandIsLoggedOnceIfTheLeaderChanges(t *testing.T) {
	const size = 128 << 10
	for _, remote := range []bool{false, true} {
		run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
			old := c.Leader()
			a, b := old%3+1, (old+1)%3+1
			do := c.Node(old).Do
			if remote {
				do = c.Dial().Do
			}
			time.Sleep(time.Second) // virtual: the client moves to the leader
			_, err := do(soon(t), "1")
			require.NoError(t, err)
			time.Sleep(time.Second)

			c.Disk(a).Stall("log/*")
			c.Disk(b).Stall("log/*")
			rejoined := make(chan struct{})
			time.AfterFunc(500*time.Millisecond, func() { // the followers have the command
				defer close(rejoined)
				c.Isolate(old)
				c.Disk(a).Resume()
				c.Disk(b).Resume()
				time.Sleep(10 * time.Second)
				c.Rejoin(old)
			})
			result, err := do(soon(t), strings.Repeat("0", size)+"1")
			<-rejoined
			require.NoError(t, err)
			require.Equal(t, "2", result)
			time.Sleep(time.Second)
			s, err := c.Node(a).Status()
			require.NoError(t, err)
			require.InEpsilon(t, size, s.Log.Bytes, 0.5)
		})
	}
}
