package server

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/authpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/auth"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
)

// user is what a client may do: what both the permissions file and the Auth
// service allow. The zero value allows nothing.
type user struct {
	// name is the user of the permissions file, who owns the client's leases.
	name string
	// account is the user of the Auth service, or "" while Auth is disabled.
	account     string
	read, write prefixes
	// admin allows administering the cluster, and leases allows using leases.
	admin, leases bool
	// unknown is the error for a client that could not be identified.
	unknown error
	// fence is the kv.Command.Seen of the client's commands. See meta.Fence.
	fence uint64
}

// anybody may do everything, whatever the permissions are. It is for commands
// that the server issues itself.
var anybody = &user{read: prefixes{kv.Prefix("")}, write: prefixes{kv.Prefix("")}, admin: true, leases: true}

// access is a server's state for the Auth service.
type access struct {
	tokens auth.Tokens
	hasher *auth.Hasher
	mu     sync.Mutex // held to replace rules
	rules  atomic.Pointer[rules]
	guards guards
}

// rules is one generation of the users and roles. It is read-only.
type rules struct {
	*auth.State
	generation uint64
	corrupt    error
	users      sync.Map // identity to *user, for known identities
}

type identity struct{ name, account string }

// rules returns the local users and roles, which may be stale.
func (s *Server) rules() *rules {
	if r := s.access.rules.Load(); r != nil && r.generation == s.meta.Table().AuthGeneration() {
		return r
	}
	s.access.mu.Lock()
	defer s.access.mu.Unlock()
	r, t := s.access.rules.Load(), s.meta.Table()
	if r == nil || r.generation != t.AuthGeneration() {
		state, err := auth.Read(t)
		if r = (&rules{State: state, generation: t.AuthGeneration()}); err != nil {
			r.State, r.corrupt = &auth.State{Enabled: true}, status.Error(codes.DataLoss, err.Error())
		}
		if auth.NeedsSecret(t, s.origin) {
			r.ForgetSecret()
		}
		s.access.rules.Store(r)
	}
	return r
}

// token returns the token of a request, or "".
func token(ctx context.Context) string {
	for _, field := range [...]string{rpctypes.TokenFieldNameGRPC, rpctypes.TokenFieldNameSwagger} {
		if values := metadata.ValueFromIncomingContext(ctx, field); len(values) > 0 && values[0] != "" {
			return strings.TrimPrefix(values[0], "Bearer ")
		}
	}
	return ""
}

// user returns what the sender of a request may do under the local rules. The
// interceptors make sure that stale rules allow nothing.
func (s *Server) user(ctx context.Context) *user {
	if g, is := ctx.Value(guardKey{}).(*guard); is {
		return g.user()
	}
	return s.identify(ctx, s.rules())
}

// identify ignores the expiry of tokens, which matters only when a call begins.
func (s *Server) identify(ctx context.Context, r *rules) *user {
	var id identity
	listed := anybody
	if p := s.config.Permissions; p != nil {
		if id.name = commonName(ctx); p.users[id.name] == nil {
			return &user{unknown: rpctypes.ErrGRPCPermissionDenied}
		}
		listed = p.users[id.name]
	}
	if r.Enabled {
		var err error
		if id.account, err = r.account(ctx, s.access.tokens, s.config.TokensOnly); err != nil {
			return &user{unknown: err}
		}
	}
	if u, known := r.users.Load(id); known {
		return u.(*user)
	}
	u := *listed
	if u.account, u.fence = id.account, meta.Fence(r.generation); r.Enabled {
		u.read = u.read.intersect(r.Spans(id.account, authpb.Permission_READ))
		u.write = u.write.intersect(r.Spans(id.account, authpb.Permission_WRITE))
		u.admin = u.admin && r.Has(id.account, auth.Root)
	}
	r.users.Store(id, &u)
	return &u
}

// account returns the user of a request's token or, without a token and unless
// tokensOnly is set, the common name of its certificate.
func (r *rules) account(ctx context.Context, tokens auth.Tokens, tokensOnly bool) (string, error) {
	switch token, name := token(ctx), commonName(ctx); {
	case r.corrupt != nil:
		return "", r.corrupt
	case token != "":
		if name = tokens.User(r.State, token); name == "" {
			return "", rpctypes.ErrGRPCInvalidAuthToken
		}
		return name, nil
	case name == "" || tokensOnly:
		return "", rpctypes.ErrGRPCUserEmpty
	case r.Users[name] == nil:
		return "", rpctypes.ErrGRPCPermissionDenied
	default:
		return name, nil
	}
}

// administrator returns nil if the caller may administer the cluster, and
// otherwise the error for the client.
func (s *Server) administrator(ctx context.Context) error {
	if u := s.user(ctx); !u.admin {
		return u.denial()
	}
	return nil
}

func (u *user) denial() error { return cmp.Or(u.unknown, rpctypes.ErrGRPCPermissionDenied) }

// prefixes are spans with explicit ends.
type prefixes []kv.Span

// cover reports whether one prefix has all keys that a span could ever have.
func (all prefixes) cover(s kv.Span) bool {
	return slices.ContainsFunc(all, func(p kv.Span) bool {
		return p.Contains(s.Key) && (p.End == kv.Last || s.End != kv.Last && s.End <= p.End)
	})
}

// include reports whether all cover each of the others.
func (all prefixes) include(others prefixes) bool {
	return !slices.ContainsFunc(others, func(s kv.Span) bool { return !all.cover(s) })
}

func (all prefixes) intersect(others prefixes) (both prefixes) {
	for _, a := range all {
		for _, b := range others {
			if b.Key = max(a.Key, b.Key); b.End == kv.Last || a.End != kv.Last && a.End < b.End {
				b.End = a.End
			}
			if b.Contains(b.Key) {
				both = append(both, b)
			}
		}
	}
	return both
}

// sees reports whether the user may know of a lease.
func (u *user) sees(l kv.LeaseState) bool { return u.name == "" || l.User == u.name || u.admin }

// may reports whether the user may do all that an action might do, whichever
// conditions hold. The store checks whose a lease is, in the step that uses it.
func (u *user) may(action kv.Action) bool {
	switch t := action.(type) {
	case *kv.Txn:
		return !slices.ContainsFunc(t.If, func(c kv.Condition) bool { return !u.read.cover(c.Span) }) &&
			!slices.ContainsFunc(t.Then, u.mayNot) && !slices.ContainsFunc(t.Else, u.mayNot)
	case kv.Grant, kv.Renew, kv.Revoke:
		return u.leases
	}
	return u.admin
}

func (u *user) mayNot(o kv.Op) bool {
	switch o.Kind {
	case kv.KindGet:
		return !u.read.cover(o.Span)
	case kv.KindTxn:
		return !u.may(o.Txn)
	}
	return !u.write.cover(o.Span) || o.Previous && !u.read.cover(o.Span)
}

// permit returns nil if the user may execute an action.
func (s *Server) permit(ctx context.Context, u *user, action kv.Action) error {
	if u.unknown != nil || !u.may(action) {
		return u.denial()
	}
	if u.account == "" {
		return nil
	}
	return s.permitLeases(ctx, u, u.write, usedLeases(nil, action))
}

func usedLeases(leases []uint64, action kv.Action) []uint64 {
	switch a := action.(type) {
	case kv.Renew:
		return append(leases, a.Lease)
	case kv.Revoke:
		return append(leases, a.Lease)
	case *kv.Txn:
		for _, o := range slices.Concat(a.Then, a.Else) {
			if o.Kind == kv.KindTxn {
				leases = usedLeases(leases, o.Txn)
			} else if o.Lease != 0 && !slices.Contains(leases, o.Lease) {
				leases = append(leases, o.Lease)
			}
		}
	}
	return leases
}

// permitLeases applies the Auth service's rule for leases, which have no owner
// there: the user needs access to all keys that are attached to them.
func (s *Server) permitLeases(ctx context.Context, u *user, allowed prefixes, leases []uint64) (denied error) {
	if u.account == "" || len(leases) == 0 || allowed.cover(kv.Span{Key: "\x00", End: kv.Last}) {
		return nil
	}
	err := s.readFrozen(ctx, func(state *kv.State) {
		for _, lease := range leases {
			for key := range state.AttachedKeys(lease) {
				if !allowed.cover(kv.Span{Key: key}) {
					denied = rpctypes.ErrGRPCPermissionDenied
					return
				}
			}
		}
	})
	return cmp.Or(err, denied)
}
