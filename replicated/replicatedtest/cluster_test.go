package replicatedtest_test

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

type counter struct{ value int }

func (c *counter) Apply(_ uint64, command string) string {
	n, _ := strconv.Atoi(command)
	c.value += n
	return strconv.Itoa(c.value)
}

// Query lets remote clients read the counter.
func (c *counter) Query(string) string { return strconv.Itoa(c.value) }

func (c *counter) Snapshot() io.WriterTo { return strings.NewReader(strconv.Itoa(c.value)) }

func (c *counter) Restore(r io.Reader) error {
	_, err := fmt.Fscan(r, &c.value)
	return err
}

func newCounter() rsm.StateMachine { return &counter{} }

func TestLeaderCrashes(t *testing.T) {
	replicatedtest.Run(t, replicatedtest.Config{App: newCounter}, func(t *testing.T, c *replicatedtest.Cluster) {
		for i := 1; i <= 10; i++ {
			leader := c.Leader()
			result, err := c.Node(leader).Do(t.Context(), "1")
			require.NoError(t, err)
			require.Equal(t, strconv.Itoa(i), result)
			c.Crash(leader)
			require.NotEqual(t, leader, c.Leader())
			c.Start(leader)
		}
	})
}
