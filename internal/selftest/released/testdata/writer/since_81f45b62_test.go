package released

// This file must use only the API that all releases since 81f45b62 have.

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func writeSince81f45b62(t *testing.T) {
	each(t, fixturesSince81f45b62, func(e *env) {
		write(e, func(service) {})
		e.saveDirectories()
	})
	each(t, fixturesSince81f45b62, (*env).saveTranscript)

	local := []fixture{{name: "coordinator-local", start: startLocalCoordinator}}
	each(t, local, writeLocalCoordinator)
	each(t, local, func(e *env) { e.save("coordinator-local.txt", e.openLocalCoordinator()) })
}

// writeLocalCoordinator cannot use write, because the size of that log's
// segments is fixed.
func writeLocalCoordinator(e *env) {
	e.writing = inSnapshot
	e.run(func(s service) {
		s.write(inSnapshot)
		written := e.segments(1)[0]
		// The segment is removed once a summary covers it.
		for slices.Contains(e.segments(1), written) {
			s.pad()
		}
	})
	e.writing = inTail
	e.run(func(s service) {
		settle()
		before := e.segments(1)
		s.write(inTail)
		settle()
		require.Equal(e, before, e.segments(1), "no summary covers the tail")
	})
	e.saveDirectories()
}
