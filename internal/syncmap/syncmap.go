// Package syncmap has a sync.Map for the fields of exported types.
//
// Go compiles all methods of an instantiated generic type in each package that
// can reach the type, even through unexported fields. A sync.Map contains such a
// type, so a field of type sync.Map slows down the build of every importer. An
// interface hides the map from them.
package syncmap

import "sync"

// Map is like [sync.Map]. Its zero value is empty, and it must not be copied.
type Map struct {
	once   sync.Once
	hidden methods
}

// methods is always a *sync.Map.
type methods interface {
	Load(key any) (value any, found bool)
	Store(key, value any)
	LoadOrStore(key, value any) (actual any, found bool)
	Delete(key any)
	Clear()
	Range(f func(key, value any) bool)
}

func (m *Map) get() methods {
	m.once.Do(m.create)
	return m.hidden
}

func (m *Map) create() { m.hidden = new(sync.Map) }

// Load is [sync.Map.Load].
func (m *Map) Load(key any) (value any, found bool) { return m.get().Load(key) }

// Store is [sync.Map.Store].
func (m *Map) Store(key, value any) { m.get().Store(key, value) }

// LoadOrStore is [sync.Map.LoadOrStore].
func (m *Map) LoadOrStore(key, value any) (actual any, found bool) {
	return m.get().LoadOrStore(key, value)
}

// Delete is [sync.Map.Delete].
func (m *Map) Delete(key any) { m.get().Delete(key) }

// Clear is [sync.Map.Clear].
func (m *Map) Clear() { m.get().Clear() }

// Range is [sync.Map.Range].
func (m *Map) Range(f func(key, value any) bool) { m.get().Range(f) }
