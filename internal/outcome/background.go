package outcome

import "context"

// Background returns a context for a service's own calls of a replicated node or
// client, on which no caller bases a retry. A read with it does not wait for the
// commands whose outcome is unknown. A command with it does not make reads wait.
func Background(ctx context.Context) context.Context {
	return context.WithValue(ctx, backgroundKey{}, true)
}

// IsBackground reports whether ctx is derived from a result of Background.
func IsBackground(ctx context.Context) bool { return ctx.Value(backgroundKey{}) != nil }

type backgroundKey struct{}
