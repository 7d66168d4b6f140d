// Package settings stores the configuration values that must stay the same across
// restarts, and compares such values.
package settings

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/machine"
)

// ErrDiffer is host.ErrSettings.
var ErrDiffer = errors.New("settings differ")

// Application is the name of host.Config.Application among the settings.
const Application = "application"

// maxValue is the length above which a value is abbreviated.
const maxValue = 100

// Setting is host.Setting.
type Setting struct {
	Name       string
	Value      string
	Changeable bool
}

// Values are settings by name. They are stored and sent as JSON.
type Values map[string]string

// ValuesOf returns the values of all settings, and of those that are not Changeable.
// Only the latter are stored. Neither result is nil.
func ValuesOf(settings []Setting) (all, fixed Values) {
	all = Values{}
	fixed = Values{}
	for _, s := range settings {
		value := abbreviate(s.Value)
		all[s.Name] = value
		if !s.Changeable {
			fixed[s.Name] = value
		}
	}
	return all, fixed
}

// abbreviate replaces a value by a prefix and a hash, if it is long or invalid UTF-8.
// JSON would replace invalid UTF-8, and so make different values equal.
func abbreviate(value string) string {
	prefix := strings.ToValidUTF8(value[:min(len(value), maxValue)], "")
	if prefix == value {
		return value
	}
	sum := sha256.Sum256([]byte(value))
	return fmt.Sprintf("%s... (hash %x)", prefix, sum[:8])
}

// With returns a copy of v with the values of w added or replaced. It is never nil.
func (v Values) With(w Values) Values {
	both := Values{}
	maps.Copy(both, v)
	maps.Copy(both, w)
	return both
}

// Includes reports whether v has all settings of w, with the same values.
func (v Values) Includes(w Values) bool { return maps.Equal(v.With(w), v) }

// Compare returns an ErrDiffer that lists the settings that v and w both have, with
// different values. atV and atW label the two sides.
func Compare(v Values, atV string, w Values, atW string) error {
	var differences []string
	for _, name := range slices.Sorted(maps.Keys(v)) {
		other, ok := w[name]
		if !ok || other == v[name] {
			continue
		}
		differences = append(differences, fmt.Sprintf("%s is %s %s, but %s %s",
			name, cmp.Or(v[name], "not set"), atV, cmp.Or(other, "not set"), atW))
	}
	if differences == nil {
		return nil
	}
	return fmt.Errorf("%w: %s", ErrDiffer, strings.Join(differences, "; "))
}

// CompareNodes is Compare for the values of two nodes.
func CompareNodes(self machine.NodeID, own Values, peer machine.NodeID, theirs Values) error {
	return Compare(own, fmt.Sprint("at node ", self), theirs, fmt.Sprint("at node ", peer))
}

// CompareStored returns an error if the configuration contradicts the data directory.
func CompareStored(stored, configured Values) error {
	err := Compare(stored, "in the data directory", configured, "in the configuration")
	if err != nil {
		return fmt.Errorf("host: %w: correct the configuration, "+
			`or see "Settings" in docs/operate/cluster.md`, err)
	}
	return nil
}
