package kv

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/clock"
)

// Session is what one user has read and written of the keys that are Causal.
// With it, no node shows that user less (Terry et al., "Session Guarantees for
// Weakly Consistent Replicated Data", 1994). The zero Session has seen nothing.
// Its methods may be called by several goroutines at once.
type Session struct {
	mu   sync.Mutex
	seen clock.Vector
}

// ErrToken means that a text is not the token of a session.
var ErrToken = errors.New("not the token of a session")

// MaxToken is the greatest length of a token that is accepted, in bytes.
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

// Token returns the session as text that is safe in HTTP headers, cookies and
// URLs. It has a few bytes for each node at which something was written. It is
// neither secret nor signed. A nil session has seen nothing.
func (s *Session) Token() string {
	return base64.RawURLEncoding.EncodeToString(s.Seen().AppendTo(nil))
}

// Resume adds to the session what another one had seen when it returned a token.
// "" is the token of a session that has seen nothing. The error is an ErrToken.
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

// Seen returns a copy of what the session has seen. It is for stores. A nil
// session has seen nothing.
func (s *Session) Seen() clock.Vector {
	if s == nil {
		return clock.Vector{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.seen.Clone()
}

// See adds to what the session has seen. It is for stores, and does nothing to a
// nil session.
func (s *Session) See(v clock.Vector) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen.Merge(v)
}
