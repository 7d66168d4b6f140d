package ledger

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/selftest/agreetest"
)

func TestReplicasAgree(t *testing.T) {
	sample.Rapid(t) // each commit syncs the disk
	dir, files := t.TempDir(), 0
	open := func(t *rapid.T, path string) *Ledger {
		l, err := Open(path)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, l.Close()) })
		return l
	}
	agreetest.Check(t, agreetest.Machine[*Ledger]{
		New: func(t *rapid.T) *Ledger {
			files++
			return open(t, filepath.Join(dir, fmt.Sprint(files)))
		},
		Reopen: func(t *rapid.T, l *Ledger) *Ledger {
			require.NoError(t, l.Close())
			return open(t, l.path)
		},
		Command: drawCommand,
		Goals: map[string]func(*Ledger, string) bool{
			"a command is accepted":  func(_ *Ledger, result string) bool { return !strings.HasPrefix(result, rejected) },
			"funds are insufficient": func(_ *Ledger, result string) bool { return strings.Contains(result, "insufficient funds") },
			"a balance is too large": func(_ *Ledger, result string) bool { return strings.Contains(result, "too large") },
		},
	})
}

func drawCommand(t *rapid.T, _ *Ledger) string {
	account := rapid.SampledFrom([]string{"ann", "bob", "eve"})
	words := []string{agreetest.Pick(t, "verb", "deposit", "transfer", "interest"), account.Draw(t, "account")}
	if words[0] == "transfer" {
		words = append(words, account.Draw(t, "to"))
	}
	amount := agreetest.Pick[uint64](t, "amount", 1, 50, 1000, maxAmount/2)
	return fmt.Sprint(strings.Join(words, " "), " ", amount)
}
