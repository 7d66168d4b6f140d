package auth

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/tenet-go/tenet/internal/wire"
)

// Tokens issues and checks one kind of token. Its errors are for clients.
type Tokens interface {
	Issue(s *State, user string, now time.Time) (string, error)
	// User returns the user of a token, or "" if it is invalid. It ignores expiry.
	User(s *State, token string) string
	// Admit checks that a token for which User succeeds may begin a call.
	Admit(s *State, token string, now time.Time, administrative bool) error
	// Extend records another use of a token that was admitted. It revives none that
	// has expired.
	Extend(token string, now time.Time)
}

// Simple returns the tokens of [State.Token], which expire if unused for ttl.
func Simple(ttl time.Duration) Tokens { return &simple{Expiry{TTL: ttl}} }

type simple struct{ expiry Expiry }

func (*simple) Issue(s *State, user string, now time.Time) (string, error) {
	return s.Token(user, now), nil
}

func (*simple) User(s *State, token string) string {
	user, _ := s.Verify(token)
	return user
}

func (t *simple) Admit(s *State, token string, now time.Time, _ bool) error {
	if _, issued := s.Verify(token); !t.expiry.Use(token, issued, now) {
		return rpctypes.ErrGRPCInvalidAuthToken
	}
	return nil
}

func (t *simple) Extend(token string, now time.Time) { t.expiry.Use(token, time.Time{}, now) }

// Token returns a token for a user. It holds the name and the time, signed with
// the cluster's secret, so every member can verify it without a record of it.
func (s *State) Token(user string, now time.Time) string {
	claim := wire.AppendString(wire.AppendUint(nil, uint64(now.UnixMilli())), user)
	return base64.RawURLEncoding.EncodeToString(append(s.sign(user, claim), claim...))
}

func (s *State) sign(user string, claim []byte) []byte {
	mac := hmac.New(sha256.New, []byte(s.secret))
	mac.Write(wire.AppendStrings(nil, []string{string(claim), s.epochs[user], string(s.Users[user].GetPassword())}))
	return mac.Sum(nil)
}

// Verify returns the user and the issue time of a token. The user is "" if the
// token is malformed or forged, or if the user's password has been set, the user
// has been deleted or Auth has been disabled since.
func (s *State) Verify(token string) (user string, issued time.Time) {
	b, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil || len(b) < sha256.Size || !s.Enabled || s.secret == noSecret {
		return "", time.Time{}
	}
	signature, claim := b[:sha256.Size], b[sha256.Size:]
	r := wire.InPlace(claim)
	issued, user = time.UnixMilli(int64(r.Uvarint("time"))), r.String("user")
	if r.End() != nil || s.Users[user] == nil || !hmac.Equal(signature, s.sign(user, claim)) {
		return "", time.Time{}
	}
	return user, issued
}

// maxTracked is how many tokens in use a member is certain to remember. A token
// that it forgets expires by its issue time.
const maxTracked = 1 << 15

// Expiry expires tokens that have not been used at this member for TTL.
type Expiry struct {
	TTL time.Duration

	mu            sync.Mutex
	recent, older map[string]time.Time // last use, by signature
}

// Use reports whether a verified token is still valid, and if so extends it.
func (e *Expiry) Use(token string, issued, now time.Time) bool {
	id := token[:base64.RawURLEncoding.EncodedLen(sha256.Size)]
	e.mu.Lock()
	defer e.mu.Unlock()
	if min(now.Sub(issued), now.Sub(e.recent[id]), now.Sub(e.older[id])) >= e.TTL {
		return false
	}
	if e.recent == nil || len(e.recent) == maxTracked {
		e.recent, e.older = map[string]time.Time{}, e.recent
	}
	e.recent[strings.Clone(id)] = now
	return true
}
