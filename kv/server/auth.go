package server

import (
	"cmp"
	"context"
	"maps"
	"runtime"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/auth"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
)

// accounts implements etcd's Auth service.
type accounts struct {
	pb.UnimplementedAuthServer
	*Server
}

func (c *Config) newTokens() (auth.Tokens, error) {
	if c.JWT != "" {
		return auth.JWT(c.JWT)
	}
	return auth.Simple(cmp.Or(c.TokenTTL, 5*time.Minute)), nil
}

// startAuth registers the Auth service, and logs when Auth is enabled or disabled.
func (s *Server) startAuth() {
	s.access.hasher = auth.NewHasher(cmp.Or(s.config.BcryptCost, 10), max(runtime.GOMAXPROCS(0)/4, 1))
	pb.RegisterAuthServer(s.grpc, accounts{Server: s})
	log, enabled := s.config.Node.Logger, false
	report := func() {
		was := enabled
		if enabled = s.rules().Enabled; enabled == was {
			return
		}
		log.Info("authentication changed", "enabled", enabled)
	}
	s.background.Go(func() { s.followMetadata(s.running, report) })
	s.background.Go(func() { s.followMetadata(s.running, s.access.guards.check) })
}

// edit changes the users and roles, if the caller is an administrator under the
// rules that the change replaces.
func (s accounts) edit(ctx context.Context, change func(*auth.State) error) (*pb.ResponseHeader, error) {
	err := s.updateMetadata(ctx, func(t *meta.Table) (meta.Changes, error) {
		state, err := auth.Read(t)
		if err := cmp.Or(s.administrator(ctx), err); err != nil {
			return nil, err
		}
		if err := change(state); err != nil {
			return nil, err
		}
		return state.Changes(t)
	})
	return s.header(s.revision()), err
}

// inspect returns the latest rules. It fails unless the caller is an
// administrator, or own reports that the request is about the caller's account.
func (s accounts) inspect(ctx context.Context, own func(r *rules, account string) bool) (*rules, error) {
	if err := s.catchUp(ctx); err != nil {
		return nil, err
	}
	r := s.rules()
	if u := s.identify(ctx, r); !u.admin && (u.account == "" || own == nil || !own(r, u.account)) {
		return nil, u.denial()
	}
	return r, nil
}

func (s accounts) Authenticate(ctx context.Context, r *pb.AuthenticateRequest) (*pb.AuthenticateResponse, error) {
	ctx, cancel := s.limited(ctx)
	defer cancel()
	if err := s.catchUp(ctx); err != nil {
		return nil, err
	}
	if auth.NeedsSecret(s.meta.Table(), s.origin) {
		choose := func(t *meta.Table) (meta.Changes, error) { return auth.ChooseSecret(t, s.origin) }
		if err := s.updateMetadata(ctx, choose); err != nil {
			return nil, err
		}
	}
	// If the password changes during the check, the token is already invalid.
	rules := s.rules()
	if !rules.Enabled {
		return nil, rpctypes.ErrGRPCAuthNotEnabled
	}
	if err := s.access.hasher.Check(ctx, rules.State, r.Name, r.Password); err != nil {
		return nil, err
	}
	token, err := s.access.tokens.Issue(rules.State, r.Name, time.Now())
	return &pb.AuthenticateResponse{Header: s.header(s.revision()), Token: token}, err
}

func (s accounts) AuthStatus(ctx context.Context, _ *pb.AuthStatusRequest) (*pb.AuthStatusResponse, error) {
	err := s.catchUp(ctx)
	r := s.rules()
	return &pb.AuthStatusResponse{Header: s.header(s.revision()), Enabled: r.Enabled, AuthRevision: max(r.Revision, 1)}, err
}

func (s accounts) UserAdd(ctx context.Context, r *pb.AuthUserAddRequest) (*pb.AuthUserAddResponse, error) {
	hash, err := s.access.hasher.Hash(ctx, r.Password, r.HashedPassword)
	if err != nil {
		return nil, err
	}
	h, err := s.edit(ctx, func(a *auth.State) error { return a.AddUser(r.Name, hash, r.Options.GetNoPassword()) })
	return &pb.AuthUserAddResponse{Header: h}, err
}

func (s accounts) UserChangePassword(ctx context.Context, r *pb.AuthUserChangePasswordRequest) (*pb.AuthUserChangePasswordResponse, error) {
	hash, err := s.access.hasher.Hash(ctx, r.Password, r.HashedPassword)
	if err != nil {
		return nil, err
	}
	h, err := s.edit(ctx, func(a *auth.State) error { return a.SetPassword(r.Name, hash) })
	return &pb.AuthUserChangePasswordResponse{Header: h}, err
}

func (s accounts) AuthEnable(ctx context.Context, _ *pb.AuthEnableRequest) (*pb.AuthEnableResponse, error) {
	h, err := s.edit(ctx, func(a *auth.State) error { return cmp.Or(s.refuseSharedCA(), a.Enable()) })
	return &pb.AuthEnableResponse{Header: h}, err
}

func (s accounts) AuthDisable(ctx context.Context, _ *pb.AuthDisableRequest) (*pb.AuthDisableResponse, error) {
	h, err := s.edit(ctx, (*auth.State).Disable)
	return &pb.AuthDisableResponse{Header: h}, err
}

func (s accounts) UserDelete(ctx context.Context, r *pb.AuthUserDeleteRequest) (*pb.AuthUserDeleteResponse, error) {
	h, err := s.edit(ctx, func(a *auth.State) error { return a.DeleteUser(r.Name) })
	return &pb.AuthUserDeleteResponse{Header: h}, err
}

func (s accounts) UserGrantRole(ctx context.Context, r *pb.AuthUserGrantRoleRequest) (*pb.AuthUserGrantRoleResponse, error) {
	h, err := s.edit(ctx, func(a *auth.State) error { return a.GrantRole(r.User, r.Role) })
	return &pb.AuthUserGrantRoleResponse{Header: h}, err
}

func (s accounts) UserRevokeRole(ctx context.Context, r *pb.AuthUserRevokeRoleRequest) (*pb.AuthUserRevokeRoleResponse, error) {
	h, err := s.edit(ctx, func(a *auth.State) error { return a.RevokeRole(r.Name, r.Role) })
	return &pb.AuthUserRevokeRoleResponse{Header: h}, err
}

func (s accounts) RoleAdd(ctx context.Context, r *pb.AuthRoleAddRequest) (*pb.AuthRoleAddResponse, error) {
	h, err := s.edit(ctx, func(a *auth.State) error { return a.AddRole(r.Name) })
	return &pb.AuthRoleAddResponse{Header: h}, err
}

func (s accounts) RoleDelete(ctx context.Context, r *pb.AuthRoleDeleteRequest) (*pb.AuthRoleDeleteResponse, error) {
	h, err := s.edit(ctx, func(a *auth.State) error { return a.DeleteRole(r.Role) })
	return &pb.AuthRoleDeleteResponse{Header: h}, err
}

func (s accounts) RoleGrantPermission(ctx context.Context, r *pb.AuthRoleGrantPermissionRequest) (*pb.AuthRoleGrantPermissionResponse, error) {
	h, err := s.edit(ctx, func(a *auth.State) error { return a.Grant(r.Name, r.Perm) })
	return &pb.AuthRoleGrantPermissionResponse{Header: h}, err
}

func (s accounts) RoleRevokePermission(ctx context.Context, r *pb.AuthRoleRevokePermissionRequest) (*pb.AuthRoleRevokePermissionResponse, error) {
	h, err := s.edit(ctx, func(a *auth.State) error { return a.Revoke(r.Role, r.Key, r.RangeEnd) })
	return &pb.AuthRoleRevokePermissionResponse{Header: h}, err
}

func (s accounts) UserList(ctx context.Context, _ *pb.AuthUserListRequest) (*pb.AuthUserListResponse, error) {
	latest, err := s.inspect(ctx, nil)
	if err != nil {
		return nil, err
	}
	return &pb.AuthUserListResponse{Header: s.header(s.revision()), Users: slices.Sorted(maps.Keys(latest.Users))}, nil
}

func (s accounts) RoleList(ctx context.Context, _ *pb.AuthRoleListRequest) (*pb.AuthRoleListResponse, error) {
	latest, err := s.inspect(ctx, nil)
	if err != nil {
		return nil, err
	}
	return &pb.AuthRoleListResponse{Header: s.header(s.revision()), Roles: slices.Sorted(maps.Keys(latest.Roles))}, nil
}

func (s accounts) UserGet(ctx context.Context, r *pb.AuthUserGetRequest) (*pb.AuthUserGetResponse, error) {
	latest, err := s.inspect(ctx, func(_ *rules, account string) bool { return account == r.Name })
	if err != nil || latest.Users[r.Name] == nil {
		return nil, cmp.Or(err, rpctypes.ErrGRPCUserNotFound)
	}
	return &pb.AuthUserGetResponse{Header: s.header(s.revision()), Roles: latest.Users[r.Name].Roles}, nil
}

func (s accounts) RoleGet(ctx context.Context, r *pb.AuthRoleGetRequest) (*pb.AuthRoleGetResponse, error) {
	latest, err := s.inspect(ctx, func(latest *rules, account string) bool { return latest.Has(account, r.Role) })
	if err != nil || latest.Roles[r.Role] == nil {
		return nil, cmp.Or(err, rpctypes.ErrGRPCRoleNotFound)
	}
	permissions := latest.Roles[r.Role].KeyPermission
	if r.Role == auth.Root {
		permissions = []*authpb.Permission{{PermType: authpb.Permission_READWRITE, RangeEnd: []byte(kv.Last)}}
	}
	return &pb.AuthRoleGetResponse{Header: s.header(s.revision()), Perm: permissions}, nil
}
