package store

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

// session is a user of causal keys, whose token goes from client to client for as
// long as a run lasts. Only runs with long faults have such users.
type session struct {
	token string
	// known has the keys that it has seen or written, oldest first.
	known []knownKey
	// caller has its call in progress, unless it is nil or killed.
	caller *service.Client
}

// knownKey is a key, with the index of the oldest state that a session may still read.
type knownKey struct {
	*weakKey
	least int
}

const (
	sessionCount = 8
	// maxKnown is how many keys a session remembers.
	maxKnown = 16
)

// useSession continues a random session at a client.
func (k *weakKeys) useSession(ctx context.Context, c *service.Client) (err error) {
	s := &k.sessions[k.Rand().IntN(sessionCount)]
	if s.caller != nil && !s.caller.Killed() {
		return errors.New("the session has a call in progress")
	}
	s.caller = c
	switch choice := k.Rand().IntN(3); {
	case choice == 0 && len(s.known) > 0:
		err = k.readIn(ctx, c, s, pick(k.Run, s.known...))
	case choice == 1 && len(k.keys) > 0:
		err = k.readIn(ctx, c, s, knownKey{weakKey: k.keys[len(k.keys)-1]})
	default:
		err = k.writeIn(ctx, c, s)
	}
	s.caller = nil
	if errors.Is(err, kv.ErrToken) {
		// Only the cluster knows at which moment it removes a named node.
		if !k.Named {
			k.checkRefusal(c, s.token)
		}
		*s = session{}
	}
	return err
}

func (k *weakKeys) writeIn(ctx context.Context, c *service.Client, s *session) error {
	key := &weakKey{name: k.newName(), writer: c.ID, states: [][]string{nil}, token: s.token}
	k.keys = append(k.keys, key)
	if err := k.write(ctx, c, key, kv.Write{Value: "session"}, "session"); err != nil {
		return err
	}
	s.learn(key.token, knownKey{key, key.acknowledged})
	return nil
}

func (k *weakKeys) readIn(ctx context.Context, c *service.Client, s *session, key knownKey) error {
	r, err := weakRead.Call(ctx, c, weakRequest{k.level, s.token, kv.Write{Key: key.name}})
	if err != nil {
		return err
	}
	// Not even the loss of the writer's node excuses an older state: the call must fail then.
	values := slices.Sorted(slices.Values(r.Found.Values))
	newer := slices.IndexFunc(key.states[key.least:], func(state []string) bool { return slices.Equal(state, values) })
	if newer < 0 {
		k.Failf("a session never goes back", "at %s, the causal %s has %.12q, expected one of %.12q", c.Name, key.name, values, key.states[key.least:])
		return nil
	}
	key.least += newer
	s.learn(r.Token, key)
	return nil
}

func (s *session) learn(token string, key knownKey) {
	s.token = token
	s.known = append(s.known, key)
	s.known = s.known[max(len(s.known)-maxKnown, 0):]
}

// checkRefusal demands a cause for an ErrToken. A session waits for a member that is only down.
func (k *weakKeys) checkRefusal(c *service.Client, token string) {
	for node := range resume(token).Seen().All() {
		stays := func(id machine.NodeID) bool {
			_, leaves := k.leaving[id]
			return uint32(id) == uint32(node) && !leaves // a restored store uses the upper half
		}
		if !slices.ContainsFunc(k.Members(), stays) {
			return
		}
	}
	k.Failf(service.APIContract, "%s returns ErrToken for a session that has seen only writes of members: %v", c.Name, resume(token).Seen())
}

// checkSessions demands that no session waits for good. Besides the users' sessions,
// that is about the writers of keys that may have been lost with their node.
func (k *weakKeys) checkSessions() {
	isLost := func(id machine.NodeID) bool { return slices.Contains(k.lost, id) }
	if len(k.Serving()) < len(k.Members()) || slices.ContainsFunc(k.Members(), isLost) {
		return // a session may wait for any member
	}
	var sessions []*session
	for i := range k.sessions {
		if s := &k.sessions[i]; len(s.known) > 0 {
			sessions = append(sessions, s)
		}
	}
	for _, key := range slices.Backward(k.keys) {
		if len(sessions) < 2*sessionCount && key.acknowledged > 0 && slices.ContainsFunc(k.lost, key.mayBeFrom) {
			sessions = append(sessions, &session{token: key.token, known: []knownKey{{key, key.acknowledged}}})
		}
	}
	for _, s := range sessions {
		err := k.Within(k.Patience, func() error {
			return k.Everywhere(func(ctx context.Context, c *service.Client) error { return k.completes(ctx, c, s) })
		})
		if err != nil {
			k.Fail(service.SelfHealing, "no session waits for good", fmt.Sprintf("after %v: %v", k.Patience, err))
			return
		}
	}
}

// completes returns nil if a read in a session succeeds, or fails with ErrToken.
func (k *weakKeys) completes(ctx context.Context, c *service.Client, s *session) error {
	err := k.readIn(ctx, c, s, s.known[len(s.known)-1])
	if errors.Is(err, kv.ErrToken) {
		k.checkRefusal(c, s.token)
		return nil
	}
	return err
}
