package rsm_test

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/selftest/agreetest"
)

func drawMemoCommand[A any](t *rapid.T, _ A) string {
	return agreetest.Pick(t, "command", "", "a", "bbb")
}

func TestReplicasAgree(t *testing.T) {
	agreetest.Check(t, agreetest.Machine[*memo]{
		New:     func(*rapid.T) *memo { return new(memo) },
		Command: drawMemoCommand[*memo],
	})
}

// The sessions of a Persistent application restart from the journal. Only this
// test has large results, because those are slow.
func TestPersistentReplicasAgree(t *testing.T) {
	agreetest.Check(t, agreetest.Machine[*storedMemo]{
		New: func(*rapid.T) *storedMemo { return openMemo(commit{}) },
		Reopen: func(t *rapid.T, app *storedMemo) *storedMemo {
			return openMemo(agreetest.Pick(t, "surviving commit", app.commits[app.synced:]...))
		},
		Command: drawMemoCommand[*storedMemo],
		Large:   func(*rapid.T, *storedMemo) string { return largeCommand },
	})
}
