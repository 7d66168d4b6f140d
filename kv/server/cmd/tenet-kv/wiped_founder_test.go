//go:build extended

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// grownCluster has members that were added one at a time, as kubeadm does it.
type grownCluster struct {
	t     *testing.T
	dir   string
	names []string
	urls  map[string]string
}

// flags returns those of a member whose --initial-cluster has all members so far.
func (c *grownCluster) flags(name, state string) string {
	var members []string
	for _, other := range c.names {
		members = append(members, other+"="+c.urls[other])
	}
	return fmt.Sprintf("--name %s --data-dir %s --initial-cluster-state %s --initial-cluster %s --listen-peer-urls %s",
		name, filepath.Join(c.dir, name), state, strings.Join(members, ","), c.urls[name])
}

// add adds a member through another, and waits until it votes.
func (c *grownCluster) add(through *clientv3.Client, name string) (*clientv3.Client, func()) {
	if c.urls[name] == "" {
		c.urls[name] = freeURL(c.t)
		c.names = append(c.names, name)
	}
	require.Eventually(c.t, func() bool {
		_, err := through.MemberAdd(c.t.Context(), []string{c.urls[name]})
		return err == nil
	}, time.Minute, 50*time.Millisecond)
	client, stop := startMember(c.t, c.flags(name, "existing"))
	require.Eventually(c.t, func() bool {
		status, err := client.Status(c.t.Context(), client.Endpoints()[0])
		return err == nil && !status.IsLearner
	}, time.Minute, 50*time.Millisecond)
	return client, stop
}

// On loopback, the first member does not listen for others before it founds a cluster.
// So it always loses that race, and must be stopped later.
func TestTheFirstMemberReturnsWithAnEmptyDisk(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	c := &grownCluster{t: t, dir: t.TempDir(), names: []string{"a"}, urls: map[string]string{"a": freeURL(t)}}
	firstFlags := c.flags("a", "new")
	first, stopFirst := startMember(t, firstFlags)
	put, err := first.Put(ctx, "owner", "the cluster")
	require.NoError(t, err)
	second, stopSecond := c.add(first, "b")
	third, _ := c.add(first, "c")

	stopFirst()
	require.NoError(t, os.RemoveAll(filepath.Join(c.dir, "a")))
	command := fmt.Sprintf("etcdctl member remove %x", put.Header.MemberId)
	for range 2 { // a supervisor restarts it
		code, out := output(ctx, strings.Fields(firstFlags+" --listen-client-urls http://127.0.0.1:0")...)
		require.NotZero(t, code, out)
		require.Contains(t, out, command)
	}

	// The rest follows the error, and then restarts a member.
	remove := func(id uint64) {
		require.Eventually(t, func() bool {
			_, err := second.MemberRemove(ctx, id)
			return err == nil
		}, time.Minute, 50*time.Millisecond)
	}
	remove(put.Header.MemberId)
	require.NoError(t, os.RemoveAll(filepath.Join(c.dir, "a")))
	_, stopFirst = c.add(second, "a")

	// Its unit file still has the first flags, and it loses its disk again.
	stopFirst()
	require.NoError(t, os.RemoveAll(filepath.Join(c.dir, "a")))
	code, out := output(ctx, strings.Fields(firstFlags+" --listen-client-urls http://127.0.0.1:0")...)
	require.NotZero(t, code, out)
	require.Contains(t, out, "etcdctl member list")
	list, err := second.MemberList(ctx)
	require.NoError(t, err)
	for _, member := range list.Members {
		if member.PeerURLs[0] == c.urls["a"] {
			remove(member.ID)
		}
	}
	require.NoError(t, os.RemoveAll(filepath.Join(c.dir, "a")))
	first, _ = c.add(second, "a")
	stopSecond()
	second, _ = startMember(t, c.flags("b", "existing"))
	for _, member := range []*clientv3.Client{first, second, third} {
		got, err := member.Get(ctx, "owner")
		require.NoError(t, err)
		require.Len(t, got.Kvs, 1)
	}
}
