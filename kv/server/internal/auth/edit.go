package auth

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"go.etcd.io/etcd/api/v3/authpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/tenet-go/tenet/kv"
)

// Root is the name of the role that allows everything, and of the user who must
// have it while Auth is enabled. The role need not exist to be granted.
const Root = "root"

// The methods of this file return etcd's errors. After an error, s is unchanged.

func (s *State) changed() { s.Revision = max(s.Revision, 1) + 1 }

// Has reports whether a user exists and has a role.
func (s *State) Has(user, role string) bool { return slices.Contains(s.Users[user].GetRoles(), role) }

// Enable turns Auth on.
func (s *State) Enable() error {
	switch {
	case s.Users[Root] == nil:
		return rpctypes.ErrGRPCRootUserNotExist
	case !s.Has(Root, Root):
		return rpctypes.ErrGRPCRootRoleNotExist
	}
	s.Enabled = true
	return nil
}

// Disable turns Auth off, which ends all tokens. It never fails.
func (s *State) Disable() error {
	if s.Enabled {
		s.Enabled, s.secret = false, ""
		s.changed()
	}
	return nil
}

// AddUser adds a user without roles.
func (s *State) AddUser(name string, hash []byte, noPassword bool) error {
	switch {
	case name == "":
		return rpctypes.ErrGRPCUserEmpty
	case s.Users[name] != nil:
		return rpctypes.ErrGRPCUserAlreadyExist
	}
	s.Users[name] = &authpb.User{Name: []byte(name), Options: &authpb.UserAddOptions{NoPassword: noPassword}}
	return s.SetPassword(name, hash)
}

// SetPassword replaces a user's password hash, which ends the user's tokens. A
// user who was added with NoPassword stays without a password.
func (s *State) SetPassword(name string, hash []byte) error {
	user := s.Users[name]
	if user == nil {
		return rpctypes.ErrGRPCUserNotFound
	}
	if !user.Options.GetNoPassword() {
		user.Password = hash
	}
	s.changed()
	s.epochs[name] = strconv.FormatUint(s.Revision, 10)
	return nil
}

// DeleteUser deletes a user, which ends the user's tokens.
func (s *State) DeleteUser(name string) error {
	switch {
	case s.Enabled && name == Root:
		return rpctypes.ErrGRPCInvalidAuthMgmt
	case s.Users[name] == nil:
		return rpctypes.ErrGRPCUserNotFound
	}
	delete(s.Users, name)
	s.changed()
	return nil
}

// GrantRole gives a role to a user.
func (s *State) GrantRole(name, role string) error {
	switch user := s.Users[name]; {
	case user == nil:
		return rpctypes.ErrGRPCUserNotFound
	case role != Root && s.Roles[role] == nil:
		return rpctypes.ErrGRPCRoleNotFound
	case !s.Has(name, role):
		user.Roles = append(user.Roles, role)
		slices.Sort(user.Roles)
		s.changed()
	}
	return nil
}

// RevokeRole takes a role from a user.
func (s *State) RevokeRole(name, role string) error {
	switch {
	case s.Enabled && name == Root && role == Root:
		return rpctypes.ErrGRPCInvalidAuthMgmt
	case s.Users[name] == nil:
		return rpctypes.ErrGRPCUserNotFound
	case !s.Has(name, role):
		return rpctypes.ErrGRPCRoleNotGranted
	}
	removeRole(s.Users[name], role)
	s.changed()
	return nil
}

func removeRole(user *authpb.User, role string) {
	user.Roles = slices.DeleteFunc(user.Roles, func(r string) bool { return r == role })
}

// AddRole adds a role without permissions.
func (s *State) AddRole(name string) error {
	switch {
	case name == "":
		return rpctypes.ErrGRPCRoleEmpty
	case s.Roles[name] != nil:
		return rpctypes.ErrGRPCRoleAlreadyExist
	}
	s.Roles[name] = &authpb.Role{Name: []byte(name)}
	s.changed()
	return nil
}

// DeleteRole deletes a role and takes it from all users.
func (s *State) DeleteRole(name string) error {
	switch {
	case s.Enabled && name == Root:
		return rpctypes.ErrGRPCInvalidAuthMgmt
	case s.Roles[name] == nil:
		return rpctypes.ErrGRPCRoleNotFound
	}
	delete(s.Roles, name)
	for _, user := range s.Users {
		removeRole(user, name)
	}
	s.changed()
	return nil
}

// Grant adds a permission to a role. It replaces those for the same range.
func (s *State) Grant(name string, p *authpb.Permission) error {
	role := s.Roles[name]
	switch {
	case p == nil:
		return rpctypes.ErrGRPCPermissionNotGiven
	case len(p.Key) == 0 || !span(p).Contains(string(p.Key)) || authpb.Permission_Type_name[int32(p.PermType)] == "":
		return rpctypes.ErrGRPCInvalidAuthMgmt
	case role == nil:
		return rpctypes.ErrGRPCRoleNotFound
	}
	removeRange(role, p.Key, p.RangeEnd)
	role.KeyPermission = append(role.KeyPermission, &authpb.Permission{PermType: p.PermType, Key: p.Key, RangeEnd: p.RangeEnd})
	slices.SortStableFunc(role.KeyPermission, func(a, b *authpb.Permission) int { return bytes.Compare(a.Key, b.Key) })
	s.changed()
	return nil
}

// Revoke removes a role's permission for exactly the given range.
func (s *State) Revoke(name string, key, end []byte) error {
	if s.Roles[name] == nil {
		return rpctypes.ErrGRPCRoleNotFound
	}
	if !removeRange(s.Roles[name], key, end) {
		return rpctypes.ErrGRPCPermissionNotGranted
	}
	s.changed()
	return nil
}

func removeRange(role *authpb.Role, key, end []byte) (found bool) {
	before := len(role.KeyPermission)
	role.KeyPermission = slices.DeleteFunc(role.KeyPermission, func(p *authpb.Permission) bool {
		return bytes.Equal(p.Key, key) && bytes.Equal(p.RangeEnd, end)
	})
	return len(role.KeyPermission) < before
}

// span returns the keys of a permission, with an explicit end.
func span(p *authpb.Permission) kv.Span {
	return kv.Span{Key: string(p.Key), End: cmp.Or(string(p.RangeEnd), string(p.Key)+"\x00")}
}

// Spans returns the keys for which a user's roles give READ or WRITE access.
// The spans are sorted, and neither overlap nor touch.
func (s *State) Spans(user string, access authpb.Permission_Type) (merged []kv.Span) {
	if s.Has(user, Root) {
		return []kv.Span{kv.Prefix("")}
	}
	var all []kv.Span
	for _, role := range s.Users[user].GetRoles() {
		for _, p := range s.Roles[role].GetKeyPermission() {
			if (p.PermType == access || p.PermType == authpb.Permission_READWRITE) && span(p).Contains(string(p.Key)) {
				all = append(all, span(p))
			}
		}
	}
	slices.SortFunc(all, func(a, b kv.Span) int { return cmp.Compare(a.Key, b.Key) })
	for _, next := range all {
		switch last := len(merged) - 1; {
		case last < 0 || merged[last].End != kv.Last && merged[last].End < next.Key:
			merged = append(merged, next)
		case merged[last].End != kv.Last && (next.End == kv.Last || next.End > merged[last].End):
			merged[last].End = next.End
		}
	}
	return merged
}
