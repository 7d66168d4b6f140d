package settings

import (
	"maps"
	"slices"
)

// Services start after host.Open has stored the identity and the settings. If one
// fails, these may be wrong too, and must not keep the corrected start out.

// Begin stores the configured settings of a host that starts. The caller has compared
// them with the stored ones. unused means that the directory has no data. Begin must
// precede all concurrent calls.
func (s *Store) Begin(configured Values, unused bool) error {
	s.unused = unused
	stored := s.current().Host
	if stored.Includes(configured) {
		return nil
	}
	for name := range configured {
		_, known := stored[name]
		if !known && s.config.HasRecords() {
			s.adopted = append(s.adopted, name)
		}
	}
	return s.update(func(f *File) { maps.Copy(f.Host, configured) })
}

// RollBack undoes what a failed start has stored. It removes the settings that a
// directory with data has adopted, and marks an unused directory as provisional.
func (s *Store) RollBack() {
	s.rt.Lock(&s.starting)
	defer s.starting.Unlock()
	if len(s.adopted) == 0 && !s.unused {
		return
	}
	err := s.update(func(f *File) {
		for _, name := range s.adopted {
			delete(f.Host, name)
		}
		f.Provisional = s.unused
	})
	if err != nil {
		s.config.Logger.Warn("the settings of a failed start remain stored", "error", err)
	}
}

// Finalize ends the provisional state of identity and settings. Call it before a group
// starts.
func (s *Store) Finalize() error {
	s.rt.Lock(&s.starting)
	defer s.starting.Unlock()
	s.unused = false
	if !s.current().Provisional {
		return nil
	}
	return s.update(func(f *File) { f.Provisional = false })
}

// BindApplication compares an application's name with the stored one, or stores it if
// there is none. If existing data gets its name at this start, check must approve.
func (s *Store) BindApplication(name string, check func() error) error {
	given, _ := ValuesOf([]Setting{{Name: Application, Value: name}})
	stored := s.All()
	if err := CompareStored(stored, given); err != nil {
		return err
	}
	s.rt.Lock(&s.starting)
	defer s.starting.Unlock()
	_, named := stored[Application]
	if !named && s.config.HasRecords() {
		s.adopted = append(s.adopted, Application)
	}
	// Begin may have adopted the name too, from host.Config.Application.
	if slices.Contains(s.adopted, Application) {
		if err := check(); err != nil {
			return err
		}
	}
	if named {
		return nil
	}
	return s.update(func(f *File) { maps.Copy(f.Host, given) })
}
