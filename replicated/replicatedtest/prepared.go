package replicatedtest

import (
	"testing"

	"github.com/tenet-go/tenet/internal/private"
)

// prepared returns a constructor whose applications are as replicated.Start leaves them.
// A simulation also runs instances without a node, and its nodes see only a wrapper.
func prepared[A any](t testing.TB, newApp func() A) func() A {
	t.Helper()
	if err := prepareState(newApp()); err != nil {
		t.Fatalf("replicatedtest: %v", err)
	}
	return preparing(newApp)
}

// preparing is prepared for a constructor that has been checked.
func preparing[A any](newApp func() A) func() A {
	return func() A {
		app := newApp()
		_ = prepareState(app) // it has passed for the first instance
		return app
	}
}

// prepareState prepares an instance whose snapshots are compared with those of others.
func prepareState(app any) error {
	return private.PrepareState(app, private.Snapshots{SameBytes: true})
}
