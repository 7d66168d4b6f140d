package kv

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/clock"
)

// Session records the Causal writes that one client has made or observed, so
// that no node serves that client an older state (Terry et al., "Session
// Guarantees for Weakly Consistent Replicated Data", 1994). The zero Session is
// empty and ready to use. A Session is safe for concurrent use.
type Session struct {
	mu   sync.Mutex
	seen clock.Vector
}

// ErrToken means that a string is not a valid session token, or that a session has
// seen writes that are lost. No retry helps: start a new session.
var ErrToken = errors.New("not a valid session token")

// MaxToken is the maximum length of a session token, in bytes.
const MaxToken = 4096

type sessionKey struct{}

// WithSession returns a context whose reads and writes belong to a session.
func WithSession(ctx context.Context, s *Session) context.Context {
	return context.WithValue(ctx, sessionKey{}, s)
}

// SessionOf returns the session of a context, or nil.
func SessionOf(ctx context.Context) *Session {
	s, _ := ctx.Value(sessionKey{}).(*Session)
	return s
}

// Token encodes the session as a string that is safe in HTTP headers, cookies
// and URLs. The token takes a few bytes for each node that has accepted a
// write, and is neither secret nor signed. A nil session is treated as empty.
func (s *Session) Token() string {
	return base64.RawURLEncoding.EncodeToString(s.Seen().AppendTo(nil))
}

// Resume merges a token from [Session.Token] into the session. An empty token
// has no effect. An invalid token returns an error that wraps ErrToken.
func (s *Session) Resume(token string) error {
	if token == "" {
		return nil
	}
	if len(token) > MaxToken {
		return fmt.Errorf("kv: %w: it has %d bytes, expected at most %d", ErrToken, len(token), MaxToken)
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(token)
	var seen clock.Vector
	if err == nil {
		seen, err = clock.DecodeVector(b)
	}
	if err != nil {
		return fmt.Errorf("kv: %.40q is %w: %w", token, ErrToken, err)
	}
	s.See(seen)
	return nil
}

// Reset empties the session, as after [ErrToken]. Later reads may then return an
// older state than earlier ones. It does nothing on a nil session.
func (s *Session) Reset() {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen = clock.Vector{}
}

// Seen returns a copy of the session's version vector, which is empty for a nil
// session. It is for store implementations.
func (s *Session) Seen() clock.Vector {
	if s == nil {
		return clock.Vector{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.seen.Clone()
}

// See merges v into the session's version vector. It does nothing on a nil
// session. It is for store implementations.
func (s *Session) See(v clock.Vector) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen.Merge(v)
}
