package logtest

import (
	"log"
	"log/slog"
)

// Default collects the warnings and errors of slog.Default() until the end of a test,
// which must not be parallel.
func Default(t interface{ Cleanup(func()) }) *Log {
	logger, output, flags := slog.Default(), log.Writer(), log.Flags()
	t.Cleanup(func() {
		slog.SetDefault(logger)
		// SetDefault has redirected package log too.
		log.SetOutput(output)
		log.SetFlags(flags)
	})
	l := &Log{}
	slog.SetDefault(l.Logger(slog.LevelWarn))
	return l
}
