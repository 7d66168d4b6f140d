package auth

import (
	"context"
	"encoding/base64"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"golang.org/x/crypto/bcrypt"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Bounds for the cost of a password hash. Each step doubles the time, and a
// computation cannot be interrupted.
const (
	MinCost = bcrypt.MinCost
	MaxCost = 16
)

// maxWaiting is the maximum number of callers that run or wait for bcrypt.
const maxWaiting = 1024

// Hasher runs bcrypt on a limited number of cores.
type Hasher struct {
	cost    int
	cores   chan struct{}
	waiting atomic.Int32
}

// NewHasher returns a Hasher that creates hashes of the given cost.
func NewHasher(cost, cores int) *Hasher {
	return &Hasher{cost: cost, cores: make(chan struct{}, cores)}
}

func (h *Hasher) run(ctx context.Context, f func() error) error {
	defer h.waiting.Add(-1)
	if h.waiting.Add(1) > maxWaiting {
		return rpctypes.ErrGRPCRequestTooManyRequests
	}
	select {
	case h.cores <- struct{}{}:
		defer func() { <-h.cores }()
		return f()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Hash returns the hash to store for a request, which has a password or its
// hash in base64. If it has neither, the result is nil and matches no password.
func (h *Hasher) Hash(ctx context.Context, password, hashed string) (hash []byte, err error) {
	switch {
	case hashed != "":
		hash, err = base64.StdEncoding.DecodeString(hashed)
		if cost, malformed := bcrypt.Cost(hash); err != nil || malformed != nil || cost > MaxCost {
			return nil, status.Errorf(codes.InvalidArgument, "invalid password hash: expected bcrypt with a cost of at most %d, in base64", MaxCost)
		}
	case len(password) > 72:
		return nil, status.Errorf(codes.InvalidArgument, "the password has %d bytes, but bcrypt accepts at most 72", len(password))
	case password != "":
		err = h.run(ctx, func() (err error) {
			hash, err = bcrypt.GenerateFromPassword([]byte(password), h.cost)
			return err
		})
	}
	return hash, err
}

// Check returns nil if password is the user's.
func (h *Hasher) Check(ctx context.Context, s *State, user, password string) error {
	hash := s.Users[user].GetPassword()
	if cost, _ := bcrypt.Cost(hash); cost > MaxCost {
		return status.Errorf(codes.FailedPrecondition, "the imported password hash has cost %d, above the limit of %d: set the password again", cost, MaxCost)
	}
	return h.run(ctx, func() error {
		if len(hash) == 0 { // take as long as for a user with a password
			_, _ = bcrypt.GenerateFromPassword(nil, h.cost)
		}
		if bcrypt.CompareHashAndPassword(hash, []byte(password)) != nil {
			return rpctypes.ErrGRPCAuthFailed
		}
		return nil
	})
}
