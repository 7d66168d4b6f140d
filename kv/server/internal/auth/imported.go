package auth

import "github.com/tenet-go/tenet/kv/server/internal/meta"

// noSecret is the secret of an imported state. All members must import the same
// bytes, and a secret derived from the snapshot would let its readers forge
// tokens. So no token is valid until [ChooseSecret] has replaced it.
const noSecret = "none"

// Imported returns a state for which Changes is deterministic.
func Imported(enabled bool) *State { return &State{Enabled: enabled, secret: noSecret} }

// LacksSecret reports whether a table was imported and cannot sign tokens yet.
func LacksSecret(t *meta.Table) bool { return t.Get(secretKey) == noSecret }

// originKey has the origin of the cluster that has chosen the secret. It is outside prefix,
// which State.Changes replaces.
const originKey = "secret-origin"

// NeedsSecret reports whether Auth is enabled without a secret of this cluster. After a
// restore, a recovery or a detach, another cluster may still use the one in the table.
func NeedsSecret(t *meta.Table, origin string) bool {
	return LacksSecret(t) || IsEnabled(t) && t.Get(originKey) != origin
}

// ForgetSecret makes all tokens invalid, in a state of a table that needs a secret.
func (s *State) ForgetSecret() { s.secret = noSecret }

// ChooseSecret returns the changes that give a table a secret if it needs one.
func ChooseSecret(t *meta.Table, origin string) (meta.Changes, error) {
	s, err := Read(t)
	if err != nil || !NeedsSecret(t, origin) {
		return nil, err
	}
	s.secret = ""
	s.Revision++
	changes, err := s.Changes(t)
	changes[originKey] = origin
	return changes, err
}

// WithoutSecret returns a table with which nobody can sign a token.
func WithoutSecret(t *meta.Table) *meta.Table {
	if !IsEnabled(t) {
		return t
	}
	without, _ := t.With(meta.Changes{secretKey: noSecret}) // it does not grow
	return without
}
