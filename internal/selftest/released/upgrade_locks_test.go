//go:build extended

package released

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
)

// mutexLoad lets all clients compete for one lock.
type mutexLoad struct {
	c      *processes
	mu     sync.Mutex
	grants []grant
}

type grant struct {
	token               uint64
	requested, received time.Time
	// heldUntil is zero unless Unlock has confirmed that the lock was still held.
	heldUntil time.Time
}

func newMutexLoad(c *processes) workload { return &mutexLoad{c: c} }

func (l *mutexLoad) round(ctx context.Context, client loadClient, _ string) error {
	g := grant{requested: time.Now()}
	token, err := client.post(ctx, "/lock", "")
	if err != nil {
		return err
	}
	g.received = time.Now()
	g.token = must(strconv.ParseUint(token, 10, 64))

	time.Sleep(20 * time.Millisecond) // so that the other clients have to wait
	end := time.Now()
	// The round's deadline must not prevent the release, since the holder would keep the lock.
	_, err = client.post(l.c.Context(), "/unlock", token)
	if err == nil {
		g.heldUntil = end
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.grants = append(l.grants, g)
	return err
}

// check requires that fencing tokens rise, and that each holder was alone.
func (l *mutexLoad) check() string {
	slices.SortFunc(l.grants, func(a, b grant) int { return cmp.Compare(a.token, b.token) })
	var last grant
	var lastRequest, lastHeld time.Time // among the lower tokens
	for _, g := range l.grants {
		require.Greater(l.c, g.token, last.token, "a token was granted twice")
		require.True(l.c, g.received.After(lastRequest), "token %d was granted before a lower one was requested", g.token)
		require.True(l.c, g.received.After(lastHeld), "token %d was granted before the holder of a lower one had finished", g.token)
		last = g
		if g.requested.After(lastRequest) {
			lastRequest = g.requested
		}
		if g.heldUntil.After(lastHeld) {
			lastHeld = g.heldUntil
		}
	}
	return fmt.Sprintf("%d grants are exclusive, with rising tokens", len(l.grants))
}

// claimsLoad watches the leases or locks that clients keep alive during the upgrade.
type claimsLoad struct {
	c     *processes
	names map[loadClient]string
}

func newClaimsLoad(c *processes, holders []loadClient) *claimsLoad {
	l := &claimsLoad{c: c, names: map[loadClient]string{}}
	for i, holder := range holders {
		l.names[holder] = fmt.Sprint("claim-", i)
		c.call(holder, "/claim", l.names[holder])
	}
	return l
}

func (l *claimsLoad) round(ctx context.Context, holder loadClient, _ string) error {
	state, err := holder.post(ctx, "/claimed", l.names[holder])
	if err == nil && state != "true" {
		err = fmt.Errorf("the state of %s is %q, although its holder runs", l.names[holder], state)
		l.c.Error(err)
	}
	return err
}

func (l *claimsLoad) check() string {
	for holder, name := range l.names {
		require.Equal(l.c, "true", l.c.call(holder, "/claimed", name), "the state of %s", name)
	}
	return fmt.Sprintf("%d leases or locks are still held", len(l.names))
}

// outlive kills another client that has a claim, and waits until that claim expires.
// So the other claims have lasted because the upgraded nodes accept their renewals.
func (l *claimsLoad) outlive(other endpoint, p *process) {
	const name = "abandoned"
	l.c.call(other, "/claim", name)
	require.Equal(l.c, "true", l.c.call(other, "/claimed", name))
	require.NoError(l.c, kill(p))
	for holder := range l.names {
		l.c.awaitResponse(holder, "/claimed", name, "false")
	}
	l.c.load.check()
}
