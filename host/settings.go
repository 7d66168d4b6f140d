package host

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// Setting is a configuration value that must be equal on all nodes. See
// Config.Shared and Host.Require.
//
// A setting is compared only if both sides (two peers, or the configuration and
// the data directory) have a setting with that name. So a program can add a
// setting in a rolling upgrade, and an existing data directory adopts it at the
// next start. Names, and the text of values, must stay the same between
// versions of a program.
type Setting struct {
	// Name is the setting's name in messages, such as "Limits.Idle".
	Name  string
	Value string
	// Changeable allows another value after a restart. Such a setting is compared
	// with peers, but not stored.
	Changeable bool
}

// ErrSettings means that a Setting or the application's name differs from the
// value in the data directory or at a peer.
var ErrSettings = errors.New("settings differ")

const (
	// settingsFile has a name that no application has given to a file of its own.
	settingsFile = "NODE-SETTINGS"
	// applicationSetting is the name of Config.Application among the settings.
	applicationSetting = "application"

	// maxValue is the length above which a value is abbreviated, and maxShared
	// the size of the settings in the handshake.
	maxValue  = 100
	maxShared = 1024
)

// values are settings by name. They are stored and sent as JSON.
type values map[string]string

// valuesOf returns the values of all settings, and of those that are stored.
func valuesOf(settings []Setting) (all, stored values) {
	all, stored = values{}, values{}
	for _, s := range settings {
		value := s.Value
		// JSON would replace invalid UTF-8, and so make different values equal.
		if short := strings.ToValidUTF8(value[:min(len(value), maxValue)], ""); short != value {
			sum := sha256.Sum256([]byte(value))
			value = fmt.Sprintf("%s... (hash %x)", short, sum[:8])
		}
		if all[s.Name] = value; !s.Changeable {
			stored[s.Name] = value
		}
	}
	return all, stored
}

// compare returns an ErrSettings that lists the settings in which v and w
// differ. atV and atW label the two sides.
func (v values) compare(atV string, w values, atW string) error {
	var differences []string
	for _, name := range slices.Sorted(maps.Keys(v)) {
		if other, ok := w[name]; ok && other != v[name] {
			differences = append(differences, fmt.Sprintf("%s is %s %s, but %s %s", name, cmp.Or(v[name], "not set"), atV, cmp.Or(other, "not set"), atW))
		}
	}
	if differences == nil {
		return nil
	}
	return fmt.Errorf("%w: %s", ErrSettings, strings.Join(differences, "; "))
}

// with returns v with the values of w added or replaced.
func (v values) with(w values) values {
	both := values{}
	maps.Copy(both, v)
	maps.Copy(both, w)
	return both
}

// shared returns the settings of c that are sent to peers, and those that are
// stored.
func (c *Config) shared() (sent, stored values) {
	if c.Application == "" {
		return valuesOf(c.Shared)
	}
	return valuesOf(append(slices.Clone(c.Shared), Setting{Name: applicationSetting, Value: c.Application}))
}

// storedSettings is the content of the settings file.
type storedSettings struct {
	Host   values            `json:"host,omitempty"`
	Groups map[uint64]values `json:"groups,omitempty"`
	// Provisional means that a service has failed to start before the directory had
	// any data. So the next start may correct it.
	Provisional bool `json:"provisional,omitempty"`
}

func readSettings(folder disk.Folder) (s storedSettings, err error) {
	err = readJSON(folder, settingsFile, &s)
	return s, err
}

func writeSettings(folder disk.Folder, s storedSettings) error {
	if err := metafile.WriteJSON(folder, settingsFile, s); err != nil {
		return fmt.Errorf("host: store the settings: %w", err)
	}
	return nil
}

// compareStored returns an error if the configuration contradicts the data
// directory.
func compareStored(stored, configured values) error {
	if err := stored.compare("in the data directory", configured, "in the configuration"); err != nil {
		return fmt.Errorf(`host: %w: correct the configuration, or see "Settings" in docs/operate/cluster.md`, err)
	}
	return nil
}

// checkSettings compares c with the settings of an existing data directory.
func checkSettings(folder disk.Folder, c *Config, id Identity) error {
	stored, err := readSettings(folder)
	if err != nil {
		return err
	}
	known, err := readTable(folder, peersFile)
	if err != nil {
		return err
	}
	_, configured := c.shared()
	if c.Dynamic && len(id.Nodes) > 1 && len(known) == 0 && id.Origin == "" {
		// Its groups need a majority, and it has never met a peer. So nothing is
		// committed, and the setting that kept the node out can be corrected.
		maps.DeleteFunc(configured, func(name, _ string) bool { return name != applicationSetting })
	}
	return compareStored(stored.Host, configured)
}

// loadSettings reads the stored settings, and adds those that are new.
// checkSettings has compared them.
func (h *Host) loadSettings() (err error) {
	a := &h.agreement
	a.tally = tally{map[uint64][]Setting{}, map[machine.NodeID]map[uint64]values{}, map[machine.NodeID]bool{}}
	if a.stored, err = readSettings(h.folder); err != nil || h.config.Offline {
		return err
	}
	a.unused = len(h.Recorded()) == 0 && h.identity.Origin == "" && !h.identity.Repaired && !h.identity.Joined() && !h.identity.cataloged
	_, configured := h.config.shared()
	if maps.Equal(a.stored.Host.with(configured), a.stored.Host) {
		return nil
	}
	for name := range configured {
		if _, ok := a.stored.Host[name]; !ok && len(h.Recorded()) > 0 {
			a.adopted = append(a.adopted, name)
		}
	}
	return h.store(func(s *storedSettings) { maps.Copy(s.Host, configured) })
}

// store changes the stored settings durably. change gets a copy without nil maps.
func (h *Host) store(change func(*storedSettings)) error {
	a := &h.agreement
	h.rt.Lock(&a.writing)
	defer a.writing.Unlock()
	if err := h.Err(); errors.Is(err, ErrClosed) {
		return err // the data directory may be unlocked
	}
	s := storedSettings{a.stored.Host.with(nil), map[uint64]values{}, a.stored.Provisional}
	for group, settings := range a.stored.Groups {
		s.Groups[group] = settings.with(nil)
	}
	change(&s)
	if err := writeSettings(h.folder, s); err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.stored = s
	return nil
}

// Settings returns the settings that the data directory stores, by name. The
// settings from Host.Require are named "group ID: NAME".
func (h *Host) Settings() map[string]string {
	a := &h.agreement
	a.mu.Lock()
	defer a.mu.Unlock()
	all := a.stored.Host.with(nil)
	for group, settings := range a.stored.Groups {
		for name, value := range settings {
			all[groupSetting(group, name)] = value
		}
	}
	return all
}

func groupSetting(group uint64, name string) string { return fmt.Sprintf("group %d: %s", group, name) }

// ForgetSetting removes a setting from the data directory, which adopts the
// configured value at its next start. name is a key of Host.Settings. Use
// ForgetSetting to rename an application, or to correct a value that was
// adopted by mistake. It does not convert the stored data to match the new
// value.
func (h *Host) ForgetSetting(name string) error {
	if _, ok := h.Settings()[name]; !ok {
		return fmt.Errorf("host: the data directory has no setting %q, expected one of %q", name, slices.Sorted(maps.Keys(h.Settings())))
	}
	return h.store(func(s *storedSettings) {
		delete(s.Host, name)
		for group, settings := range s.Groups {
			maps.DeleteFunc(settings, func(own, _ string) bool { return groupSetting(group, own) == name })
		}
	})
}
