package group_test

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/grouptest"
)

// These tests follow the manual's advice for ErrUnknown.

// orders lists its commands. It ignores the repetition of a command that begins
// with "id:". A query returns the number of commands.
type orders struct{ list []string }

func (o *orders) Apply(_ uint64, command string) string {
	isRepeated := strings.HasPrefix(command, "id:") && slices.Contains(o.list, command)
	if !isRepeated {
		o.list = append(o.list, command)
	}
	return ""
}

func (o *orders) Query(string) string { return strconv.Itoa(len(o.list)) }

func (o *orders) Snapshot() io.WriterTo { return strings.NewReader(strings.Join(o.list, " ")) }

func (o *orders) Restore(r io.Reader) error {
	b, err := io.ReadAll(r)
	o.list = strings.Fields(string(b))
	return err
}

// An outage delays the next command of the cluster's client. It returns once
// that command has failed with ErrUnknown, and ends 10 s later.
type outage func(c *four, command string)

// slowDisks stalls two disks, so that no quorum can vote.
func slowDisks(c *four, command string) {
	for _, id := range []int{1, 2} {
		c.at[id].disk.Stall("*.wal")
		time.AfterFunc(10*time.Second, c.at[id].disk.Resume)
	}
	c.requireUnknown(command)
}

// lostLeader lets only the leader receive the command, and partitions that node
// from its peers. They skip its view, and it proposes the command when it is back.
func lostLeader(c *four, command string) {
	leader := 1 + int((c.at[1].Status().View-1)%4)
	leaderName := fmt.Sprint("n", leader)
	c.network.Isolate(leaderName)
	c.network.Isolate("client")
	c.network.Heal("client", leaderName)
	c.network.Heal(leaderName, "client")
	c.requireUnknown(command)
	require.Equal(c, 1, c.at[leader].Status().Pending)

	time.Sleep(2 * time.Second) // virtual: the client stops sending the command
	for id := 1; id <= 4; id++ {
		c.network.Reset("client", fmt.Sprint("n", id)) // which drops the copies in flight
	}
	c.network.Rejoin("client")
	time.AfterFunc(10*time.Second, func() { c.network.Rejoin(leaderName) })
}

func (c *four) requireUnknown(command string) {
	_, err := c.client.Do(c.within(time.Second), command)
	require.ErrorIs(c, err, group.ErrUnknown)
}

// runOrders runs a test on nodes whose only command so far is "first".
func runOrders(t *testing.T, test func(c *four, apps [5]*orders)) {
	runFour(t, 0, func(c *four) {
		var apps [5]*orders
		for id := 1; id <= 4; id++ {
			apps[id] = &orders{}
			require.NoError(c, c.start(id, apps[id]))
		}
		c.do("first")
		time.Sleep(time.Second) // virtual: all nodes reach the same view
		test(c, apps)
	})
}

// requireOrders checks all nodes, once no command waits at any of them.
func (c *four) requireOrders(apps [5]*orders, want ...string) {
	c.Helper()
	time.Sleep(time.Minute)
	for id := 1; id <= 4; id++ {
		require.Zero(c, c.at[id].Status().Pending, "node %d", id)
		require.NoError(c, c.at[id].ReadStale(func() { require.Equal(c, want, apps[id].list, "node %d", id) }))
	}
}

// otherClient returns a client with the same key, as a restarted process has.
func (c *four) otherClient() *group.Client {
	client, err := group.NewClient(group.ClientConfig{Members: c.members, Key: grouptest.Key("client", 1), Network: c.network.Host("other")})
	require.NoError(c, err)
	c.Cleanup(func() { require.NoError(c, client.Close()) })
	return client
}

func (c *four) countOrders(client *group.Client) string {
	count, err := client.Query(c.within(time.Minute), "")
	require.NoError(c, err)
	return count
}

func TestAQueryOfTheSameClientSettlesAnUnknownCommand(t *testing.T) {
	t.Run("slow disks", func(t *testing.T) {
		runOrders(t, func(c *four, apps [5]*orders) {
			slowDisks(c, "second")
			require.Equal(c, "2", c.countOrders(c.client))
			c.requireOrders(apps, "first", "second")
		})
	})
	t.Run("view change", func(t *testing.T) {
		runOrders(t, func(c *four, apps [5]*orders) {
			lostLeader(c, "second")
			require.Equal(c, "1", c.countOrders(c.client))
			c.do("second")
			c.requireOrders(apps, "first", "second")
		})
	})
}

// This is why the advice names the same client.
func TestAQueryOfAnotherClientSettlesNothing(t *testing.T) {
	runOrders(t, func(c *four, apps [5]*orders) {
		lostLeader(c, "second")
		require.Equal(c, "1", c.countOrders(c.otherClient()))
		c.requireOrders(apps, "first", "second")
	})
}

func TestARetryWithARequestIDTakesEffectOnce(t *testing.T) {
	for name, doubt := range map[string]outage{"slow disks": slowDisks, "view change": lostLeader} {
		t.Run(name, func(t *testing.T) {
			runOrders(t, func(c *four, apps [5]*orders) {
				doubt(c, "id:7")
				_, err := c.otherClient().Do(c.within(time.Minute), "id:7")
				require.NoError(c, err)
				c.requireOrders(apps, "first", "id:7")
			})
		})
	}
}

// The command is in doubt when its session expires, so no later request of that
// session can supersede it.
func TestAnUnknownCommandIsNotAppliedAfterItsSession(t *testing.T) {
	runOrders(t, func(c *four, apps [5]*orders) {
		lostLeader(c, "second")
		for range 16 {
			c.countOrders(c.otherClient())
		}
		_, err := c.client.Query(c.within(time.Minute), "")
		require.ErrorIs(c, err, group.ErrExpired)
		require.Equal(c, "1", c.countOrders(c.client))
		c.requireOrders(apps, "first")
	})
}

// verbose returns as many bytes as a command or query asks for.
type verbose struct {
	orders
	calls *atomic.Int64
}

func (v *verbose) Apply(_ uint64, command string) string { return v.Query(command) }

func (v *verbose) Query(query string) string {
	v.calls.Add(1)
	size, _ := strconv.Atoi(query)
	return strings.Repeat("x", size)
}

func TestAResultAboveTheLimitFailsOnceAndAtOnce(t *testing.T) {
	runFour(t, 0, func(c *four) {
		var calls atomic.Int64
		for id := 1; id <= 4; id++ {
			require.NoError(c, c.start(id, &verbose{calls: &calls}))
		}
		c.do(strconv.Itoa(group.MaxResult))

		tooLarge := strconv.Itoa(group.MaxResult + 1)
		_, err := c.client.Do(c.within(100*time.Millisecond), tooLarge)
		require.ErrorIs(c, err, group.ErrUnknown)
		require.ErrorContains(c, err, "the command was applied, but its result has more than 1048576 bytes")

		_, err = c.client.Query(c.within(100*time.Millisecond), tooLarge)
		require.ErrorIs(c, err, group.ErrNotApplied)
		require.ErrorContains(c, err, "the query's result has more than 1048576 bytes")

		time.Sleep(time.Minute)
		require.EqualValues(c, 3*4, calls.Load(), "each node executes each call once")
	})
}
