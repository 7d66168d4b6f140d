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

// ChooseSecret returns the changes that give a table a secret if it lacks one.
func ChooseSecret(t *meta.Table) (meta.Changes, error) {
	s, err := Read(t)
	if err != nil || !LacksSecret(t) {
		return nil, err
	}
	s.secret = ""
	s.Revision++
	return s.Changes(t)
}
