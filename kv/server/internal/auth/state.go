// Package auth holds the users and roles of etcd's Auth service, and stores
// them in the metadata table.
package auth

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"strconv"

	"go.etcd.io/etcd/api/v3/authpb"
	"google.golang.org/protobuf/proto"

	"github.com/tenet-go/tenet/kv/server/internal/meta"
)

// State is the configuration of the Auth service. Users and roles are the
// messages that etcd stores in its buckets authUsers and authRoles.
type State struct {
	Enabled bool
	// Revision increases with every change except enabling. It is 0 before the
	// first change, which etcd reports as 1.
	Revision uint64
	// Users and Roles are indexed by name.
	Users map[string]*authpb.User
	Roles map[string]*authpb.Role

	// secret signs tokens. It exists while Enabled is set.
	secret string
	// epochs has the revision at which each user's password was set. It is part
	// of the signature of the user's tokens.
	epochs map[string]string
}

const (
	prefix      = "auth/"
	secretKey   = prefix + "secret"
	userPrefix  = prefix + "user/"
	epochPrefix = prefix + "epoch/"
	rolePrefix  = prefix + "role/"
)

// IsEnabled is State.Enabled, without the cost of Read.
func IsEnabled(t *meta.Table) bool { return t.Get(secretKey) != "" }

// Read returns the state that a table holds. The caller may modify it.
func Read(t *meta.Table) (*State, error) {
	s := &State{
		Enabled: IsEnabled(t), Revision: t.AuthGeneration() / 2, secret: t.Get(secretKey),
		Users: map[string]*authpb.User{}, Roles: map[string]*authpb.Role{}, epochs: map[string]string{},
	}
	var err error
	for name, value := range t.Under(userPrefix) {
		s.Users[name], s.epochs[name] = &authpb.User{}, t.Get(epochPrefix+name)
		err = cmp.Or(err, proto.Unmarshal([]byte(value), s.Users[name]))
	}
	for name, value := range t.Under(rolePrefix) {
		s.Roles[name] = &authpb.Role{}
		err = cmp.Or(err, proto.Unmarshal([]byte(value), s.Roles[name]))
	}
	if err != nil {
		return nil, fmt.Errorf("decode the users and roles: %w", err)
	}
	return s, nil
}

// Changes returns the changes that make a table hold s.
func (s *State) Changes(t *meta.Table) (meta.Changes, error) {
	changes := meta.Changes{}
	for key := range t.Under(prefix) {
		changes[prefix+key] = ""
	}
	// As in etcd, enabling creates no revision. It must create a generation.
	generation := 2 * s.Revision
	if s.Enabled {
		changes[secretKey] = cmp.Or(s.secret, rand.Text())
		generation++
	}
	if generation > 0 {
		changes[meta.FenceKey] = strconv.FormatUint(generation, 10)
	}
	var failed error
	put := func(key string, m proto.Message) {
		value, err := proto.Marshal(m)
		changes[key], failed = string(value), cmp.Or(failed, err)
	}
	for name, user := range s.Users {
		put(userPrefix+name, user)
		changes[epochPrefix+name] = s.epochs[name]
	}
	for name, role := range s.Roles {
		put(rolePrefix+name, role)
	}
	if s.Revision >= 1<<61 {
		failed = errors.New("the auth revision is out of range")
	}
	for key, value := range changes {
		if t.Get(key) == value {
			delete(changes, key)
		}
	}
	return changes, failed
}
