//go:build extended && !linux

package main

import "testing"

// runLock skips the line, because the tests can run tenet lock only on Linux.
func (*script) runLock(_ *testing.T, _ []string, r *commandResult) { r.skipped = true }
