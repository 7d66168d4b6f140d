package replicated_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// sum adds up its commands.
type sum struct{ value int }

func (s *sum) Apply(_ uint64, command string) string {
	n, _ := strconv.Atoi(command)
	s.value += n
	return strconv.Itoa(s.value)
}
func (s *sum) Snapshot() io.WriterTo { return strings.NewReader(strconv.Itoa(s.value)) }
func (s *sum) Restore(r io.Reader) error {
	_, err := fmt.Fscan(r, &s.value)
	return err
}

// sums are nodes on simulated disks and a simulated network, in virtual time.
type sums struct {
	t       *testing.T
	network *transporttest.Net
}

func inBubble(t *testing.T, f func(*testing.T, sums)) {
	synctest.Test(t, func(t *testing.T) { f(t, sums{t, transporttest.NewLocal(1)}) })
}

func (s sums) config(id machine.NodeID, nodes ...machine.NodeID) replicated.Config {
	c := replicated.Config{
		ID: id, Peers: replicated.Peers{}, Cluster: "sums", SegmentBytes: 1 << 16,
		Folder: disktest.New(uint64(id)).Folder(), Network: s.network.Host(fmt.Sprint("host", id)),
	}
	for _, n := range nodes {
		c.Peers[n] = fmt.Sprintf("host%d:1", n)
	}
	return c
}

func (s sums) start(c replicated.Config) *replicated.Node {
	s.t.Helper()
	n, err := replicated.Start(s.t.Context(), &sum{}, c)
	require.NoError(s.t, err)
	return n
}

func (s sums) client() replicated.ClientConfig {
	return replicated.ClientConfig{Cluster: "sums", Network: s.network.Host("client")}
}

func (s sums) add(n *replicated.Node, command, want string) {
	s.t.Helper()
	result, err := n.Do(s.t.Context(), command)
	require.NoError(s.t, err)
	require.Equal(s.t, want, result)
}

// awaitProblem waits until a node says why it has no connection to another one.
func (s sums) close(nodes ...*replicated.Node) {
	s.t.Helper()
	for _, n := range nodes {
		require.NoError(s.t, n.Close(s.t.Context()))
	}
}

// requireWaiting checks that a node stays empty for some seconds, and says why.
func (s sums) requireWaiting(n *replicated.Node, reason string) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 10*time.Second)
	defer cancel()
	_, err := n.Do(ctx, "1")
	require.ErrorIs(s.t, err, replicated.ErrNoCluster)
	require.ErrorContains(s.t, err, reason)
}

func TestToolsAskRunningNodes(t *testing.T) { inBubble(t, toolsAskRunningNodes) }

func toolsAskRunningNodes(t *testing.T, s sums) {
	c := s.config(1, 1)
	n := s.start(c)
	s.add(n, "5", "5")
	synctest.Wait() // the answer leaves before Applied moves
	asked, err := replicated.FetchStatus(t.Context(), "host1:1", s.client())
	require.NoError(t, err)
	own, err := n.Status()
	require.NoError(t, err)
	require.Equal(t, own, asked, "nothing is lost as JSON")
	require.Equal(t, "leader", asked.Role)

	var backup bytes.Buffer
	info, err := replicated.FetchBackup(t.Context(), "host1:1", s.client(), &backup)
	require.NoError(t, err)
	require.Equal(t, own.Applied, info.Index)
	checked, err := replicated.CheckBackup(bytes.NewReader(backup.Bytes()))
	require.NoError(t, err)
	require.Equal(t, info, checked)

	other := s.client()
	other.Group = 2
	_, err = replicated.FetchStatus(t.Context(), "host1:1", other)
	require.ErrorContains(t, err, "serves this group")
	other.Cluster = "others"
	_, err = replicated.FetchBackup(t.Context(), "host1:1", other, io.Discard)
	require.ErrorIs(t, err, transport.OtherCluster)
	require.NoError(t, n.Close(t.Context()))
}

func TestRestoredClusterHasAllAndRefusesTheOldOne(t *testing.T) {
	inBubble(t, restoredClusterHasAllAndRefusesTheOldOne)
}

func restoredClusterHasAllAndRefusesTheOldOne(t *testing.T, s sums) {
	old := s.config(1, 1)
	n := s.start(old)
	s.add(n, "5", "5")
	var backup bytes.Buffer
	require.NoError(t, n.Backup(t.Context(), &backup))
	require.NoError(t, n.Close(t.Context()))

	var nodes []*replicated.Node
	for _, id := range []machine.NodeID{1, 2} {
		c := s.config(id, 1, 2, 3)
		require.NoError(t, replicated.Restore(c, bytes.NewReader(backup.Bytes())))
		nodes = append(nodes, s.start(c))
	}
	s.add(nodes[1], "2", "7")
	empty := s.start(s.config(3, 1, 2, 3))
	s.requireWaiting(empty, "nodes [1 2] were restored from a backup, and this one was not")
	s.close(append(nodes, empty)...)
}

func TestDamagedBackupsAreRefused(t *testing.T) { inBubble(t, damagedBackupsAreRefused) }

func damagedBackupsAreRefused(t *testing.T, s sums) {
	n := s.start(s.config(1, 1))
	s.add(n, "5", "5")
	var backup bytes.Buffer
	require.NoError(t, n.Backup(t.Context(), &backup))
	require.NoError(t, n.Close(t.Context()))
	whole := backup.Bytes()
	for i := range whole {
		_, err := replicated.CheckBackup(bytes.NewReader(whole[:i]))
		require.ErrorIs(t, err, replicated.ErrBackup, "the first %d bytes", i)
		changed := bytes.Clone(whole)
		changed[i] ^= 0x10
		_, err = replicated.CheckBackup(bytes.NewReader(changed))
		require.ErrorIs(t, err, replicated.ErrBackup, "byte %d is changed", i)
	}
	_, err := replicated.CheckBackup(bytes.NewReader(append(bytes.Clone(whole), 0)))
	require.ErrorIs(t, err, replicated.ErrBackup, "a byte follows")

	c := s.config(1, 1)
	require.ErrorIs(t, replicated.Restore(c, bytes.NewReader(whole[:len(whole)-1])), replicated.ErrBackup)
	_, err = replicated.Start(t.Context(), &sum{}, c)
	require.ErrorContains(t, err, "did not finish: run it again")
	require.NoError(t, replicated.Restore(c, bytes.NewReader(whole)))
	n = s.start(c)
	s.add(n, "1", "6")
	require.NoError(t, n.Close(t.Context()))
}

func TestRecoverFromTheLossOfAMajority(t *testing.T) { inBubble(t, recoverFromTheLossOfAMajority) }

func recoverFromTheLossOfAMajority(t *testing.T, s sums) {
	configs, nodes := map[machine.NodeID]replicated.Config{}, map[machine.NodeID]*replicated.Node{}
	for _, id := range []machine.NodeID{1, 2, 3} {
		configs[id] = s.config(id, 1, 2, 3)
		nodes[id] = s.start(configs[id])
	}
	s.add(nodes[1], "5", "5")
	require.NoError(t, nodes[1].Read(t.Context(), func() {}), "node 1 has applied it, so it has it")
	folder := replicated.Config{Folder: configs[1].Folder}
	_, err := replicated.Inspect(folder)
	require.ErrorContains(t, err, "in use by another process")
	for _, n := range nodes {
		require.NoError(t, n.Close(t.Context()))
	}

	left, err := replicated.Inspect(folder)
	require.NoError(t, err)
	require.Equal(t, machine.NodeID(1), left.Node)
	require.Len(t, left.Groups, 1)
	require.NotZero(t, left.Groups[0].Last)
	require.Error(t, replicated.Recover(replicated.Config{Folder: folder.Folder, ID: 2}), "it is another node")
	require.NoError(t, replicated.Recover(folder))
	sole := configs[1]
	sole.Peers = replicated.Peers{1: "host1:1"}
	n := s.start(sole)
	s.add(n, "1", "6")

	// A node of the old cluster that comes back does not start.
	_, err = replicated.Start(t.Context(), &sum{}, configs[2])
	require.ErrorIs(t, err, host.ErrTwoClusters)
	require.ErrorContains(t, err, "was restored or recovered")
	s.add(n, "1", "7")
	require.NoError(t, n.Close(t.Context()))
}

func TestStatusDoesNotWaitForADiskThatHangs(t *testing.T) { inBubble(t, statusDoesNotWait) }

func statusDoesNotWait(t *testing.T, s sums) {
	disk := disktest.New(1)
	c := s.config(1, 1)
	c.Folder = disk.Folder()
	n := s.start(c)
	s.add(n, "5", "5")
	require.NoError(t, n.Ready(t.Context()))
	hangs := disk.Stall("log/*")
	go n.Do(t.Context(), "1") //nolint:errcheck // the disk does not answer until the end
	<-hangs
	time.Sleep(3 * time.Second) // virtual, and more than StallTimeout
	status, err := n.Status()
	require.NoError(t, err)
	require.True(t, status.Paused)
	require.Equal(t, "leader", status.Role, "as it was")
	require.GreaterOrEqual(t, status.Log.Writing, 3*time.Second)
	require.ErrorContains(t, n.Ready(t.Context()), "node 1 has not responded for 500ms; the current disk write has taken 4s so far")
	disk.Resume()
	s.add(n, "1", "7")
	status, err = n.Status()
	require.NoError(t, err)
	require.False(t, status.Paused)
	require.NoError(t, n.Close(t.Context()))
}

// A session has the number of its entry in the log. After a restoration, the
// same number may be given again: the client that had it before must not
// continue.
func TestClientsOfTheOldClusterDialAnew(t *testing.T) { inBubble(t, clientsDialAnew) }

func clientsDialAnew(t *testing.T, s sums) {
	c := s.config(1, 1)
	n := s.start(c)
	s.add(n, "1", "1")
	var backup bytes.Buffer
	require.NoError(t, n.Backup(t.Context(), &backup))
	s.add(n, "0", "1") // takes the place of the next leader's first entry
	old, err := replicated.Dial(t.Context(), []string{"host1:1"}, s.client())
	require.NoError(t, err)
	result, err := old.Do(t.Context(), "10")
	require.NoError(t, err)
	require.Equal(t, "11", result)
	require.NoError(t, n.Close(t.Context()))

	c.Folder = disktest.New(2).Folder()
	require.NoError(t, replicated.Restore(c, &backup))
	n = s.start(c)
	next, err := replicated.Dial(t.Context(), []string{"host1:1"}, s.client())
	require.NoError(t, err)
	result, err = next.Do(t.Context(), "100")
	require.NoError(t, err)
	require.Equal(t, "101", result)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	_, err = old.Do(ctx, "1000")
	require.ErrorIs(t, err, replicated.ErrNotApplied)
	require.ErrorIs(t, err, replicated.ErrReplaced)
	require.ErrorContains(t, err, "call Dial again")
	result, err = next.Do(t.Context(), "7")
	require.NoError(t, err)
	require.Equal(t, "108", result)
	require.NoError(t, errors.Join(old.Close(), next.Close(), n.Close(t.Context())))
}

func TestTheReasonIsSaidOnce(t *testing.T) { inBubble(t, reasonOnce) }

func reasonOnce(t *testing.T, s sums) {
	disk := disktest.New(1)
	c := s.config(1, 1)
	c.Folder = disk.Folder()
	n := s.start(c)
	s.add(n, "5", "5")
	disk.FailSync("log/*")
	_, err := n.Do(t.Context(), "1")
	require.ErrorIs(t, err, replicated.ErrUnknown)
	err = n.Wait(t.Context())
	require.Equal(t, 1, strings.Count(err.Error(), "the disk failed"), err)
}

func copyFile(t *testing.T, from, to disk.Folder, name string) {
	t.Helper()
	in, err := from.Open(name)
	require.NoError(t, err)
	size, err := in.Size()
	require.NoError(t, err)
	text := make([]byte, size)
	_, err = in.ReadAt(text, 0)
	require.NoError(t, err)
	out, err := to.Create(name)
	require.NoError(t, err)
	_, err = out.WriteAt(text, 0)
	require.NoError(t, errors.Join(err, in.Close(), out.Sync(), out.Close(), to.Sync()))
}

// The folder is an old copy, from before anything was written.
func TestANodeThatHasLostItsLogDoesNotStart(t *testing.T) { inBubble(t, lostLog) }

func lostLog(t *testing.T, s sums) {
	configs, nodes := map[machine.NodeID]replicated.Config{}, map[machine.NodeID]*replicated.Node{}
	for _, id := range []machine.NodeID{1, 2, 3} {
		configs[id] = s.config(id, 1, 2, 3)
		nodes[id] = s.start(configs[id])
	}
	time.Sleep(5 * time.Second) // virtual: a node leads
	status, err := nodes[1].Status()
	require.NoError(t, err)
	leader, lost := status.Leader, status.Leader%3+1
	require.NoError(t, nodes[lost].Close(t.Context()))
	c := configs[lost]
	c.Folder = disktest.New(9).Folder()
	copyFile(t, configs[lost].Folder, c.Folder, "IDENTITY")
	from, err := configs[lost].Folder.Sub("log")
	require.NoError(t, err)
	to, err := c.Folder.Sub("log")
	require.NoError(t, err)
	files, err := from.Names()
	require.NoError(t, err)
	for _, name := range files {
		copyFile(t, from, to, name)
	}

	nodes[lost] = s.start(configs[lost])
	s.add(nodes[1], "5", "5")
	time.Sleep(time.Second) // virtual: all have it, and say so
	status, err = nodes[leader].Status()
	require.NoError(t, err)
	require.Equal(t, "leader", status.Role)
	require.Empty(t, status.Problems())
	require.NoError(t, nodes[lost].Close(t.Context()))
	delete(nodes, lost)
	_, err = replicated.Start(t.Context(), &sum{}, c)
	require.ErrorIs(t, err, host.ErrRejected)
	require.ErrorContains(t, err, "old copy")
	s.add(nodes[leader], "1", "6")
	for _, n := range nodes {
		require.NoError(t, n.Close(t.Context()))
	}
}
