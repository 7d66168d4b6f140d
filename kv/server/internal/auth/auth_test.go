package auth

import (
	"context"
	"encoding/base64"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/authpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
)

// enabled returns a state with the users root and ann, as read from a table.
func enabled(t *testing.T) *State {
	s, err := Read(&meta.Table{})
	require.NoError(t, err)
	for _, err := range []error{
		s.AddUser(Root, nil, true), s.GrantRole(Root, Root), s.AddUser("ann", []byte("hash"), false), s.AddRole("r"), s.GrantRole("ann", "r"), s.Enable(),
	} {
		require.NoError(t, err)
	}
	changes, err := s.Changes(&meta.Table{})
	require.NoError(t, err)
	table, err := (&meta.Table{}).With(changes)
	require.NoError(t, err)
	s, err = Read(table)
	require.NoError(t, err)
	require.EqualValues(t, 6, s.Revision, "as in etcd: 1, and one for each change but Enable")
	return s
}

// All triples of ranges over three letters, against keys in and between them.
func TestSpansAreTheUnionOfThePermissions(t *testing.T) {
	var all []*authpb.Permission
	for _, key := range []string{"a", "b", "c"} {
		for _, end := range []string{"", "a", "b", "c", kv.Last} {
			all = append(all, &authpb.Permission{Key: []byte(key), RangeEnd: []byte(end)})
		}
	}
	s := enabled(t)
	for n := range len(all) * len(all) * len(all) {
		granted := []*authpb.Permission{all[n%len(all)], all[n/len(all)%len(all)], all[n/len(all)/len(all)]}
		s.Roles["r"].KeyPermission = granted
		spans := s.Spans("ann", authpb.Permission_READ)
		for _, key := range []string{"0", "a", "a\x00", "b", "b\x00", "c", "c\x00"} {
			want := slices.ContainsFunc(granted, func(p *authpb.Permission) bool {
				return kv.Span{Key: string(p.Key), End: string(p.RangeEnd)}.Contains(key)
			})
			require.Equal(t, want, slices.ContainsFunc(spans, func(s kv.Span) bool { return s.Contains(key) }), "%q in %v", key, granted)
		}
		for i := 1; i < len(spans); i++ {
			require.True(t, spans[i-1].End != kv.Last && spans[i-1].End < spans[i].Key, "%q are not merged", spans)
		}
		require.Nil(t, s.Spans("ann", authpb.Permission_WRITE))
	}
}

func TestTokensCannotBeAlteredOrRevived(t *testing.T) {
	valid := func(s *State, token string) bool {
		user, _ := s.Verify(token)
		return user != ""
	}
	s := enabled(t)
	token := s.Token("ann", time.Now())
	require.True(t, valid(s, token))
	require.False(t, valid(enabled(t), token), "another cluster")
	raw, err := base64.RawURLEncoding.DecodeString(token)
	require.NoError(t, err)
	for i := range raw {
		altered := slices.Clone(raw)
		altered[i]++
		require.False(t, valid(s, base64.RawURLEncoding.EncodeToString(altered)) || valid(s, token[:i]))
	}
	require.NoError(t, s.DeleteUser("ann"))
	require.False(t, valid(s, token))
	require.NoError(t, s.AddUser("ann", []byte("hash"), false))
	require.False(t, valid(s, token))
}

func TestHasherLimitsItsCoresItsQueueAndTheCost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, running := NewHasher(MinCost, 2), make(chan struct{}, maxWaiting)
		ctx, cancel := context.WithCancel(t.Context())
		var callers sync.WaitGroup
		for range maxWaiting {
			callers.Go(func() {
				assert.ErrorIs(t, h.run(ctx, func() error {
					running <- struct{}{}
					<-ctx.Done()
					return ctx.Err()
				}), context.Canceled)
			})
		}
		synctest.Wait()
		assert.Len(t, running, 2)
		assert.ErrorIs(t, h.Check(ctx, enabled(t), "stranger", ""), rpctypes.ErrGRPCRequestTooManyRequests) //nolint:testifylint // the waiters must be released
		cancel()
		callers.Wait()

		s := enabled(t)
		s.Users["ann"].Password = append([]byte("$2a$31$"), make([]byte, 53)...)
		require.ErrorContains(t, h.Check(t.Context(), s, "ann", ""), "has cost 31")
		_, err := h.Hash(t.Context(), "", base64.StdEncoding.EncodeToString(s.Users["ann"].Password))
		require.ErrorContains(t, err, "invalid password hash")
		require.ErrorIs(t, h.Check(t.Context(), s, Root, ""), rpctypes.ErrGRPCAuthFailed, "a user without a password")
	})
}
