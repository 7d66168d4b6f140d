//go:build !linux

package faulttest

// reserve does nothing. On macOS, a bound socket that does not listen would let
// connections time out, whereas a dead server refuses them.
func reserve(string) (release func()) { return func() {} }
