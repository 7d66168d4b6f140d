// Package overload tests the admission control of whole services, for Tenet's own tests.
//
// These tests are not in package admission, because go test would then compile
// every service a second time, against that package with its internal tests.
package overload
