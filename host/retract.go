package host

import (
	"slices"

	"github.com/tenet-go/tenet/host/disk"
)

// Services start after Open has stored the identity and the settings. If one
// fails, these may be wrong too, and must not keep the corrected start out.

// Retract rolls back the settings of a failed service start, and returns err.
// It does nothing if err is nil. If the data directory has data from an earlier
// start, Retract removes the settings that the failed start adopted. If the
// directory has no data and no group has started, Retract lets the next start
// replace all settings and the initial members.
func (h *Host) Retract(err error) error {
	if err == nil || h == nil {
		return err
	}
	a := &h.agreement
	h.rt.Lock(&a.starting)
	defer a.starting.Unlock()
	if len(a.adopted) == 0 && !a.unused {
		return err
	}
	if failed := h.store(func(s *storedSettings) {
		for _, name := range a.adopted {
			delete(s.Host, name)
		}
		s.Provisional = a.unused
	}); failed != nil {
		h.config.Logger.Warn("the settings of a failed start remain stored", "error", failed)
	}
	return err
}

// settle makes identity and settings final. It is called before a group starts.
func (h *Host) settle() error {
	a := &h.agreement
	h.rt.Lock(&a.starting)
	defer a.starting.Unlock()
	a.unused = false
	a.mu.Lock()
	provisional := a.stored.Provisional
	a.mu.Unlock()
	if !provisional {
		return nil
	}
	return h.store(func(s *storedSettings) { s.Provisional = false })
}

// correct gives a provisional directory the identity of c. Other directories keep
// id. The ID of the directory stays, since a peer may have seen it.
func correct(folder disk.Folder, c *Config, id Identity) (Identity, error) {
	stored, err := readSettings(folder)
	if err != nil || !stored.Provisional || id.Origin != "" || id.Repaired || id.Joined() {
		return id, err
	}
	known, err := readTable(folder, peersFile)
	// Peers that it has met have agreed on its name, and on the initial members if it
	// is Dynamic.
	if err != nil || len(known) > 0 && (c.Dynamic || id.Cluster != c.Cluster || id.Node != c.ID) {
		return id, err
	}
	if err := writeSettings(folder, storedSettings{Provisional: true}); err != nil {
		return id, err
	}
	corrected := newIdentity(c)
	corrected.Folder, corrected.Log = id.Folder, id.Log
	return firstStart(folder, c, corrected)
}

// Claim compares an application's name with the name stored in the data
// directory. It is for programs that know the name only after Open. Claim fails
// with ErrSettings if the names differ; unlike in Config.Application, "" counts
// as a name. If the directory had no name before this start, Claim stores the
// given name, unless check fails.
func (h *Host) Claim(application string, check func() error) error {
	claimed, _ := valuesOf([]Setting{{Name: applicationSetting, Value: application}})
	stored := values(h.Settings())
	if err := compareStored(stored, claimed); err != nil {
		return err
	}
	a := &h.agreement
	h.rt.Lock(&a.starting)
	defer a.starting.Unlock()
	_, named := stored[applicationSetting]
	if !named && len(h.Recorded()) > 0 {
		a.adopted = append(a.adopted, applicationSetting)
	}
	if slices.Contains(a.adopted, applicationSetting) {
		if err := check(); err != nil {
			return err
		}
	}
	if named {
		return nil
	}
	return h.store(func(s *storedSettings) { s.Host = s.Host.with(claimed) })
}
