// Package warnings provides the logger of a service that was given none.
package warnings

import (
	"context"
	"log/slog"
)

// Logger returns configured. If that is nil, it returns a logger that passes
// warnings and errors to slog.Default().
func Logger(configured *slog.Logger) *slog.Logger {
	if configured != nil {
		return configured
	}
	return slog.New(filter{slog.Default().Handler()})
}

// filter drops the records below slog.LevelWarn.
type filter struct{ slog.Handler }

func (f filter) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelWarn && f.Handler.Enabled(ctx, level)
}

func (f filter) WithAttrs(attrs []slog.Attr) slog.Handler { return filter{f.Handler.WithAttrs(attrs)} }
func (f filter) WithGroup(name string) slog.Handler       { return filter{f.Handler.WithGroup(name)} }
