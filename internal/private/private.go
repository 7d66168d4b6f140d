// Package private lets Tenet's packages call unexported methods of each other,
// which keeps those out of the API.
package private

// The package that has a method stores it here during its initialization. A caller
// imports that package, and asserts the type once, in a variable of its own.
var (
	// AdmitMember is a method of detector.Prober.
	AdmitMember any
	// ForgetMember is a method of detector.Prober.
	ForgetMember any
	// Greeting is a function of package detector.
	Greeting any
	// SessionExpired is a method of rsm.Replica.
	SessionExpired any
	// ReadsOneKey is a function of package kv.
	ReadsOneKey any
	// Diff is a method of kv.Frozen.
	Diff any
	// Sync is a method of kv.State.
	Sync any
	// EndSync is a method of kv.State.
	EndSync any
)

// Key is the parameter of a method that only Tenet's packages can implement.
type Key struct{}
