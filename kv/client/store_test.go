package client

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

type user struct {
	Name string
	Age  int
}

// TestStoresOfBothKinds has one client in the process of a node, and one outside of
// the cluster.
func TestStoresOfBothKinds(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		near, far := at(t, c, follower(c)), New(c.Dial())
		ctx := limited(t, time.Hour)
		for _, both := range [][2]*Store{{near, far}, {far, near}} {
			a, b := kv.In[user](both[0], "users/"), kv.In[user](both[1], "users/")
			_, err := a.Get(ctx, "ann")
			require.ErrorIs(t, err, kv.ErrNotFound)
			revision, err := a.Create(ctx, "ann", user{"Ann", 30})
			require.NoError(t, err)
			_, err = b.Create(ctx, "ann", user{})
			require.ErrorIs(t, err, kv.ErrChanged)
			e, err := b.Get(ctx, "ann")
			require.NoError(t, err)
			require.Equal(t, kv.Entry[user]{Key: "ann", Value: user{"Ann", 30}, Revision: revision}, e)
			e, err = b.Update(ctx, "ann", func(u user) (user, error) { u.Age++; return u, nil })
			require.NoError(t, err)
			_, err = a.Replace(ctx, "ann", user{}, revision)
			require.ErrorIs(t, err, kv.ErrChanged)
			_, err = a.Put(ctx, "bob", user{Name: "Bob"})
			require.NoError(t, err)
			all, now, err := b.All(ctx)
			require.NoError(t, err)
			require.Len(t, all, 2)
			require.Equal(t, e, all[0])
			require.Equal(t, all[1].Revision, now)
			for _, key := range []string{"ann", "bob"} {
				_, err = b.Delete(ctx, key)
				require.NoError(t, err)
			}
			_, err = b.Delete(ctx, "ann")
			require.ErrorIs(t, err, kv.ErrNotFound)

			var seen []string
			for e, err := range a.Watch(ctx, revision) {
				require.NoError(t, err)
				seen = append(seen, e.Key+strconv.Itoa(e.Value.Age)+strconv.FormatBool(e.Deleted))
				if e.Key == "bob" && e.Deleted {
					break
				}
			}
			require.Equal(t, []string{"ann30false", "ann31false", "bob0false", "ann0true", "bob0true"}, seen)
		}
		for _, s := range []*Store{near, far} {
			_, err := s.Get(ctx, kv.Op{Kind: kv.KindGet, Span: kv.Prefix(""), Revision: 1 << 40}, 0)
			require.ErrorIs(t, err, kv.ErrFuture)
			_, err = s.Get(ctx, kv.Put("a", "b"), 0)
			require.ErrorContains(t, err, "the kind is 2, expected 1")
			_, err = s.Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put("", "b")}})
			require.ErrorContains(t, err, "the key is empty")
		}
	})
}

func TestWatchOfAnEmptyKeyFails(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		for _, s := range []*Store{at(t, c, 1), New(c.Dial())} {
			for from := range uint64(2) {
				var last error
				for _, last = range s.Watch(limited(t, 10*time.Second), kv.Span{}, from) {
				}
				require.ErrorContains(t, last, "key is empty")
			}
		}
	})
}

// TestWatchersEndWithTheirContextAndTheirNode: nobody waits for ever.
func TestWatchersEndWithTheirContextAndTheirNode(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		last := func(s *Store, ctx context.Context) <-chan error {
			end := make(chan error, 1)
			go func() {
				for _, err := range s.Watch(ctx, kv.Prefix(""), 0) {
					end <- err
				}
			}()
			time.Sleep(time.Second) // virtual
			require.Empty(t, end)
			return end
		}
		near, far := at(t, c, 1), New(c.Dial())
		ctx, cancel := context.WithCancelCause(t.Context())
		a, b := last(near, ctx), last(far, ctx)
		cancel(nil)
		require.ErrorIs(t, <-a, context.Canceled)
		require.ErrorIs(t, <-b, context.Canceled)
		e := last(near, t.Context())
		c.Stop(1)
		require.Error(t, <-e)
		require.Empty(t, near.near.service.watchers.bySpan)
		require.Empty(t, near.near.service.watchers.ranges)
	})
}

// TestStaleReadsNameTheirAge: a node that is cut off answers from its own state as
// long as that is not older than the caller accepts, and then not at all.
func TestStaleReadsNameTheirAge(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		id := follower(c)
		near, far := kv.In[int](at(t, c, id), ""), kv.In[int](at(t, c, c.Leader()), "")
		_, err := far.Put(t.Context(), "a", 1)
		require.NoError(t, err)
		e, err := near.GetWithin(limited(t, time.Second), "a", time.Minute)
		require.NoError(t, err)
		require.Equal(t, 1, e.Value, "a node that has not asked anybody asks first")
		c.Isolate(id)
		_, err = far.Put(limited(t, time.Minute), "a", 2)
		require.NoError(t, err)
		e, err = near.GetWithin(limited(t, time.Second), "a", 30*time.Second)
		require.NoError(t, err)
		require.Equal(t, 1, e.Value)
		time.Sleep(31 * time.Second) // virtual
		_, err = near.GetWithin(limited(t, time.Second), "a", 30*time.Second)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		c.Rejoin(id)
		e, err = near.GetWithin(limited(t, time.Minute), "a", 30*time.Second)
		require.NoError(t, err)
		require.Equal(t, 2, e.Value)
	})
}

// TestKeysEndWithTheirLease: while it is renewed its keys are there, through changes
// of the leader, and they end when it is lost, though nobody else writes.
func TestKeysEndWithTheirLease(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		owner, others := at(t, c, 1), at(t, c, 2)
		at(t, c, 3)
		lease, err := owner.Lease(t.Context(), 5*time.Second)
		require.NoError(t, err)
		put := kv.Put("nodes/1", "here")
		put.Lease = lease.ID()
		a, err := owner.Txn(t.Context(), kv.Txn{Then: []kv.Op{put}})
		require.NoError(t, err)
		count := func() uint64 {
			a, err := others.Get(limited(t, time.Minute), kv.Get(kv.Prefix("nodes/")), 0)
			require.NoError(t, err)
			return a.Results[0].Count
		}
		time.Sleep(time.Minute) // virtual
		require.EqualValues(t, 1, count())
		require.NoError(t, lease.Context().Err())

		c.Isolate(1)
		for change, err := range others.Watch(limited(t, 20*time.Second), kv.Prefix("nodes/"), a.Revision+1) {
			require.NoError(t, err)
			require.Equal(t, []kv.Pair{{Key: "nodes/1", ModRevision: change.Revision}}, change.Pairs)
			break
		}
		require.ErrorIs(t, context.Cause(lease.Context()), ErrLost, "the owner knew before")
		c.Rejoin(1)

		again, err := owner.Lease(limited(t, time.Minute), 5*time.Second)
		require.NoError(t, err)
		put.Lease = again.ID()
		_, err = owner.Txn(t.Context(), kv.Txn{Then: []kv.Op{put}})
		require.NoError(t, err)
		require.EqualValues(t, 1, count())
		require.NoError(t, again.Revoke(t.Context()))
		require.Zero(t, count())
		_, err = owner.Txn(t.Context(), kv.Txn{Then: []kv.Op{put}})
		require.ErrorIs(t, err, kv.ErrNoLease)
	})
}

// TestUpdateEndsWithTheErrorOfItsFunction also shows that nothing is written then.
func TestUpdateEndsWithTheErrorOfItsFunction(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		numbers := kv.In[int](at(t, c, 1), "n/")
		enough := errors.New("enough")
		_, err := numbers.Update(t.Context(), "a", func(int) (int, error) { return 7, enough })
		require.ErrorIs(t, err, enough)
		require.ErrorContains(t, err, `kv: update "n/a"`)
		_, err = numbers.Get(t.Context(), "a")
		require.ErrorIs(t, err, kv.ErrNotFound)
	})
}
